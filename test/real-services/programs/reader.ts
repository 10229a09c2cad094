/** A client that reads files in many ways, and loads one package only after a fault. Its system module reads too. */

export const reader = {
  '.git': '',
  'node_modules/fee/package.json': '{ "main": "a.js" }',
  'node_modules/fee/a.js': "require('rate'); try { require('optional'); } catch {}",
  'node_modules/rate/index.js': '',
  'node_modules/retry/index.js': '',
  'node_modules/debug/index.js': 'Object.keys(process.env);',
  'limits-1.json': '1',
  'node_modules/base/tsconfig.json': '{ "extends": "./strict.json" }',
  'node_modules/base/strict.json': '{ "compilerOptions": { "useDefineForClassFields": false } }',
  'tsconfig.json': '{ "extends": "base/tsconfig.json" }',
  'bound-1.txt': '1',
  'bound-2.json': '2',
  'mail.html': '',
  'bounds/a.txt': '',
  'rules/a.rule': '',
  'bank.cjs': "require('http').createServer((_, response) => response.end()).listen(80);",
  'user.cjs': `const fs = require('fs');
      require('fee');
      require('./limits-' + 1);
      fs.readFileSync(__dirname + '/mail.html', 'utf8');
      fs.readdirSync(__dirname + '/rules');
      fs.existsSync(__dirname + '/closed');
      exports.pay = () => fetch('http://bank').then(() => 1, () => import('retry'));`,
  'system.mjs': `import { client, defineRealServices, program } from 'counterpoint/real-services';
      import fs, { readFile } from 'node:fs/promises';
      import { createRequire } from 'node:module';
      import { env } from 'node:process';
      await readFile(new URL(['bound-1', 'txt'].join('.'), import.meta.url));
      createRequire(import.meta.url)('./bound-' + 2);
      await (fs.glob ? Array.fromAsync(fs.glob('bounds/*.txt')) : fs.readdir('bounds'));
      const settings = [env['BOUND' + 1], process.env.token, Object.hasOwn(env, 'STRICT')];
      await import('debug');
      const file = (name) => new URL(name + '.cjs', import.meta.url);
      const nodes = { bank: program(file('bank')), user: client(file('user'), { operations: [{ type: 'pay' }] }) };
      let predicate = () => true;
      export const system = defineRealServices({ name: 'reads', nodes, invariants: { fine: () => predicate() } });`,
};

/** Additions to the system module, each after the reason for which `--parts` rejects it. */
export const untrackedInputs: [use: string, code: string][] = [
  [
    'starts a process',
    `import { spawnSync } from 'child_process'; spawnSync(process.execPath, ['-v']);`,
  ],
  [
    'starts a process',
    `import { execSync } from 'child_process'; predicate = () => !!execSync('exit');`,
  ],
  ['starts a thread', `import { Worker } from 'worker_threads'; new Worker('', { eval: true });`],
  ['uses the network', `await fetch('data:,1');`],
];
