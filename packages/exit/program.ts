import "../agent/node20.ts";

import { exitCommand } from "../../server/cli/exit/command.ts";
import { runProgram } from "../../server/cli/runProgram.ts";
import manifest from "./package.json" with { type: "json" };

// The program of the package rackbond-exit: `rackbond exit` by itself.

await runProgram(exitCommand().name("rackbond-exit").version(manifest.version));
