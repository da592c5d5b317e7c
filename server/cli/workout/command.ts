import { Command } from "commander";

import { payOff } from "../../actions/workout/payoff.ts";
import { DESCRIPTIONS } from "../descriptions.ts";
import { addActions } from "../groupVerbs.ts";
import { addAction } from "../verb.ts";

/** `rackbond workout`. Each verb shares its state file with the other commands of the party that sends it. */
export function workoutCommand(): Command {
  const command = new Command("workout").description(DESCRIPTIONS.workout);
  addAction(command, { whose: "sponsor" }, payOff);
  addActions(command, { whose: "office" });
  return command;
}
