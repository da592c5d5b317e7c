import { Command, Option } from "commander";

import { apiAt } from "../../base/apiClient.ts";
import { replaceFile } from "../../base/disk.ts";
import { utcText } from "../../protocol/calendar.ts";
import { checkCommand } from "../../schemas/deadlineCommands.ts";
import { DEADLINE_KINDS, ROLE_FILTERS, type Deadline } from "../../schemas/deadlines.ts";
import { actorText, commandLine } from "../../wording/deadlineWords.ts";
import { typedAddress } from "../../wording/typedAddress.ts";
import { apiOption } from "../apiOption.ts";
import { DESCRIPTIONS } from "../descriptions.ts";
import { demandWritable } from "../invest/outFile.ts";
import { indented, jsonText, plainLines } from "../printer.ts";
import { argumentOf } from "../typedArgument.ts";

interface Options {
  readonly api: string;
  readonly account?: string;
  readonly role?: string;
  readonly facility?: string;
  readonly kind?: string;
  readonly near?: boolean;
  readonly json?: boolean;
  readonly ics?: string;
}

/** `rackbond deadlines`: prints a portal's list of deadlines, or saves it as a calendar. */
export function deadlinesCommand(): Command {
  const address = (text: string) => argumentOf(typedAddress(text));
  return new Command("deadlines")
    .description(DESCRIPTIONS.deadlines)
    .addOption(apiOption().makeOptionMandatory())
    .option("--account <address>", "only what this account must do, or what concerns it", address)
    .addOption(
      new Option("--role <role>", "only the duties of this role; staff means the platform's roles").choices(
        ROLE_FILTERS,
      ),
    )
    .option("--facility <address>", "only what concerns this facility", address)
    .addOption(new Option("--kind <kind>", "only deadlines of this kind").choices(DEADLINE_KINDS))
    .option("--near", "only what needs attention now")
    .option("--json", "print the list as one line of JSON")
    .addOption(new Option("--ics <file>", "save the list as an iCalendar file").conflicts("json"))
    .action(run);
}

async function run({ api: address, near, json, ics, ...filters }: Options): Promise<void> {
  const api = apiAt(address);
  const query = { ...filters, ...(near === true && { isNear: "true" }) };
  if (ics !== undefined) {
    demandWritable(ics, "--ics");
    const path = `v1/deadlines.ics?${new URLSearchParams(query).toString()}`;
    await replaceFile(ics, (await api.answer("GET", path)).body.toString());
    const feed = `${address.replace(/\/$/, "")}/${path.replace(/\?$/, "")}`;
    process.stdout.write(plainLines([`Saved ${ics}. To keep a calendar up to date, subscribe to ${feed}`]));
    return;
  }
  const asker = { portal: address, account: filters.account };
  const deadlines = (await api.list<Deadline>("v1/deadlines", "after", query)).map((one) => checkCommand(one, asker));
  if (json === true) process.stdout.write(`${jsonText({ deadlines })}\n`);
  else process.stdout.write(deadlines.map((one) => plainLines(deadlineLines(one))).join("\n") || "No deadlines.\n");
}

export function deadlineLines(deadline: Deadline): string[] {
  const { actByAt, severity, isOverdue, isChoice, what, otherwise, command } = deadline;
  const marks = [severity, isOverdue && "overdue", isChoice && "optional"].filter(Boolean).join(", ");
  return [
    `${utcText(actByAt)}  ${marks && `[${marks}] `}${what.en}`,
    ...indented([
      otherwise.en,
      `Who: ${actorText(deadline)}`,
      ...(command === null ? [] : [`Run: ${commandLine(command)}`]),
    ]),
  ];
}
