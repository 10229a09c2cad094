/** Vitest's default reporter without the files that pass. Unlike its `minimal`, it keeps the live count on a terminal. */
import { DefaultReporter, type TestCase, type TestModule, type TestModuleState } from 'vitest/node';

export class FailuresOnly extends DefaultReporter {
  constructor() {
    super({ silent: 'passed-only' });
  }

  protected override printTestModule(module: TestModule): void {
    if (module.state() === 'failed') super.printTestModule(module);
  }

  protected override printTestCase(moduleState: TestModuleState, test: TestCase): void {
    if (test.result().state === 'failed') super.printTestCase(moduleState, test);
  }
}
