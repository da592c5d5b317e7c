import { Command } from "commander";

import { GRADE_MEANINGS, gradeText } from "../../wording/ratingScale.ts";
import { DESCRIPTIONS } from "../descriptions.ts";
import { tableLines } from "../printer.ts";
import { addActions } from "../groupVerbs.ts";
import { addQueue } from "./queue.ts";

/** `rackbond staff` (docs/guide/running/govern.md). */
export function staffCommand(): Command {
  const command = new Command("staff").description(DESCRIPTIONS.staff);
  addQueue(command);
  addActions(command, { whose: "office" });
  const scale = GRADE_MEANINGS.map(({ en }, bucket) => [gradeText(bucket).en, en]);
  command.commands
    .find((verb) => verb.name() === "rate")!
    .addHelpText("after", ["", ...tableLines(["grade", "the lessee"], scale)].join("\n"));
  return command;
}
