// A Vitest reporter that saves the results after every test, so that they survive the end of a time
// limit. It writes the fields of Vitest's JSON report that summary.mjs reads.

import { renameSync, writeFileSync } from 'node:fs';

export default class PartialResults {
  #files = new Map();

  onTestModuleQueued({ moduleId }) {
    const now = Date.now();
    this.#files.set(moduleId, {
      name: moduleId,
      startTime: now,
      endTime: now,
      assertionResults: [],
    });
  }

  onTestCaseResult(test) {
    this.#add(test.module, test.fullName, test.result().state);
  }

  onTestModuleEnd(module) {
    // An import or a hook can fail without a failed test.
    const errors = [module, ...module.children.allSuites()].flatMap((suite) => suite.errors());
    for (const { message } of errors) this.#add(module, message, 'failed');
  }

  #add({ moduleId }, fullName, status) {
    const file = this.#files.get(moduleId);
    file.endTime = Date.now();
    file.assertionResults.push({ fullName: fullName.replaceAll(' > ', ' '), status });
    const path = process.env.DEEP_RESULTS;
    writeFileSync(`${path}.tmp`, JSON.stringify({ testResults: [...this.#files.values()] }));
    renameSync(`${path}.tmp`, path);
  }
}
