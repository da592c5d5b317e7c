import { Command } from "commander";

import { releaseLost } from "../../actions/workout/lostLot.ts";
import { payOff } from "../../actions/workout/payoff.ts";
import { DESCRIPTIONS } from "../descriptions.ts";
import { addActions } from "../groupVerbs.ts";
import { addAction } from "../verb.ts";

/** `rackbond workout`. Each verb shares its state file with the other commands of the party that sends it. */
export function workoutCommand(): Command {
  const command = new Command("workout").description(DESCRIPTIONS.workout);
  addAction(command, { whose: "sponsor" }, payOff);
  addAction(command, { whose: "operator" }, releaseLost);
  addActions(command, { whose: "office" });
  return command;
}
