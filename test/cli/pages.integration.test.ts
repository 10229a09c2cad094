/** The pages that single commands write have no serious finding of axe-core. test/reports has those of the report. */
import { pathToFileURL } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { expectAccessible } from '../accessibility.ts';
import { launchBrowser, newPage } from '../browser.ts';
import { hasTool } from '../prerequisites.ts';
import { counterpoint, folderWith, splitArguments } from './terminal.ts';

const folder = folderWith({});
afterAll(folder.remove);

test.runIf(hasTool('chromium'))(
  'the pages of demo, workflow and alerts are accessible',
  async () => {
    const commands = {
      demo: 'demo',
      workflow: 'workflow docs/examples/order.asl.json docs/examples/shipping.bpmn',
      alerts:
        'alerts docs/examples/rules.yml --incident incidents --scenario dependency-down --runs 1',
    };
    const browser = await launchBrowser();
    try {
      const problems: string[] = [];
      const page = await newPage(browser, problems);
      for (const [name, line] of Object.entries(commands)) {
        const file = folder.file(`${name}.html`);
        const { code, err } = await counterpoint([...splitArguments(line), '--out', file]);
        expect(code, err).toBeLessThan(2);
        await page.goto(pathToFileURL(file).href);
        await expectAccessible(page);
      }
      expect(problems).toEqual([]);
    } finally {
      await browser.close();
    }
  },
);
