import { relative, sep } from "node:path";
import Mocha from "mocha";

import { processorSec } from "./processorTime.ts";
import { writeTimes, type Time } from "./times.ts";

/**
 * Mocha's usual reporter, which also writes each test file's time to `timesFile`. A file's time runs from its first
 * hook to its last; loading the modules is not in it.
 */
export function timingReporter(timesFile: string): Mocha.ReporterConstructor {
  return class extends Mocha.reporters.Spec {
    constructor(runner: Mocha.Runner, options: Mocha.MochaOptions) {
      super(runner, options);
      const times: Record<string, Time> = {};
      let begun = { ms: 0, processorSec: 0 };
      runner.on("suite", ({ parent }) => {
        if (parent?.root === true) begun = { ms: performance.now(), processorSec: processorSec() };
      });
      runner.on("suite end", (suite) => {
        if (suite.parent?.root !== true) return;
        const file = relative(process.cwd(), suite.file!).replaceAll(sep, "/");
        const before = times[file] ?? { elapsedSec: 0, processorSec: 0, testCount: 0 };
        times[file] = {
          elapsedSec: before.elapsedSec + (performance.now() - begun.ms) / 1000,
          processorSec: before.processorSec + processorSec() - begun.processorSec,
          testCount: before.testCount + suite.total(),
        };
      });
      runner.once("end", () => writeTimes(timesFile, times));
    }
  };
}
