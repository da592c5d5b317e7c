import "./node20.ts";

import { Command } from "commander";

import { VERSION } from "../../server/base/version.ts";
import { agentCommand } from "../../server/cli/agent/command.ts";
import { gatewayCommand } from "../../server/cli/gateway/command.ts";
import { withHelpLayout } from "../../server/cli/help.ts";
import { runProgram } from "../../server/cli/runProgram.ts";
import manifest from "./package.json" with { type: "json" };

// The program of the package rackbond-agent: the commands of `rackbond` that a GPU host needs. Without the name of a
// command it is `rackbond agent`.

await runProgram(
  new Command("rackbond-agent")
    .description(manifest.description)
    .version(VERSION)
    .addCommand(withHelpLayout(agentCommand()), { isDefault: true })
    .addCommand(withHelpLayout(gatewayCommand())),
);
