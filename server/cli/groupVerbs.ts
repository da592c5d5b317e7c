import type { Command } from "commander";

import type { Action } from "../actions/action.ts";
import { CATALOGUE } from "../actions/catalogue.ts";
import { addAction, type VerbStyle } from "./verb.ts";

// This is apart from verb.ts, so that a program with a few verbs, such as the exit's package, needs no catalogue.

/** Adds a verb for each action of this command's group. A verb that the command has already keeps its own flags. */
export function addActions(command: Command, style: VerbStyle, actions: readonly Action[] = CATALOGUE): void {
  const taken = command.commands.map((verb) => verb.name());
  for (const action of actions)
    if (action.group === command.name() && !taken.includes(action.name)) addAction(command, style, action);
}
