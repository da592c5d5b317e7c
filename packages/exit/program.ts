import "../agent/node20.ts";

import { VERSION } from "../../server/base/version.ts";
import { exitCommand } from "../../server/cli/exit/command.ts";
import { withHelpLayout } from "../../server/cli/help.ts";
import { runProgram } from "../../server/cli/runProgram.ts";

// The program of the package rackbond-exit: `rackbond exit` by itself.

await runProgram(withHelpLayout(exitCommand()).name("rackbond-exit").version(VERSION));
