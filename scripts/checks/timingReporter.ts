import { relative, sep } from "node:path";
import Mocha from "mocha";

import { processorSec } from "./processorTime.ts";
import { writeTimes, type Time } from "./times.ts";

const pathOf = (suite: Mocha.Suite) => relative(process.cwd(), suite.file!).replaceAll(sep, "/");

/**
 * A reporter that names only the files, the skipped tests and the failures, and writes each file's time to `timesFile`.
 * A file's time runs from its first hook to its last; loading the modules is not in it.
 */
export function timingReporter(timesFile: string): Mocha.ReporterConstructor {
  return class extends Mocha.reporters.Base {
    constructor(runner: Mocha.Runner, options: Mocha.MochaOptions) {
      super(runner, options);
      const times: Record<string, Time> = {};
      let begun = { ms: 0, processorSec: 0 };
      runner.on("suite", (suite) => {
        if (suite.parent?.root !== true) return;
        console.log(`  ${pathOf(suite)}: ${suite.title}`);
        begun = { ms: performance.now(), processorSec: processorSec() };
      });
      runner.on("pending", (test) => console.log(`  not run: ${test.fullTitle()}`));
      runner.on("fail", (test) => console.log(`  failed: ${test.fullTitle()}`));
      runner.on("suite end", (suite) => {
        if (suite.parent?.root !== true) return;
        const file = pathOf(suite);
        const before = times[file] ?? { elapsedSec: 0, processorSec: 0, testCount: 0 };
        times[file] = {
          elapsedSec: before.elapsedSec + (performance.now() - begun.ms) / 1000,
          processorSec: before.processorSec + processorSec() - begun.processorSec,
          testCount: before.testCount + suite.total(),
        };
      });
      runner.once("end", () => {
        writeTimes(timesFile, times);
        this.epilogue();
      });
    }
  };
}
