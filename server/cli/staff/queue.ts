import type { Command } from "commander";

import { queueOf } from "../../actions/staff/queue.ts";
import { QUEUE_KINDS, type QueueItem } from "../../actions/staff/queueItem.ts";
import { utcText } from "../../protocol/calendar.ts";
import { printable } from "../../protocol/printable.ts";
import { commandLine, ROLE_WORDS } from "../../wording/deadlineWords.ts";
import { apiOption } from "../apiOption.ts";
import { withKey, type SendingOptions } from "../commandContext.ts";
import { indented } from "../printer.ts";
import { runReading, runWithKey, signedIn, type ChainContext, type VerbResult } from "../verb.ts";

interface Flags extends SendingOptions {
  readonly api: string;
  readonly all?: boolean;
  readonly public?: boolean;
}

export function addQueue(staff: Command): void {
  const queue = withKey(staff.command("queue"), "office");
  queue
    .description("list the admissions, deals, ratings, curves, disputes and workouts that wait, with their commands")
    .addOption(apiOption().makeOptionMandatory())
    .option("--all", "also list what is not due yet")
    .option("--public", "use no key and do not sign in; this leaves out admissions and deals")
    .on("option:public", () => queue.options.find(({ long }) => long === "--gas-key")!.makeOptionMandatory(false))
    .action((flags: Flags, own: Command) =>
      flags.public === true
        ? runReading(flags, {}, (context) => listing(context, flags))
        : runWithKey(flags, own, {}, async (context) => {
            await signedIn(context);
            return await listing(context, flags, context.account);
          }),
    );
}

async function listing(context: ChainContext, { api, all }: Flags, account?: string): Promise<VerbResult> {
  const items = (await queueOf(context, api, account)).filter(({ state }) => all === true || state !== "later");
  const lines = items.flatMap((item) => [...linesOf(item, account), ""]);
  const scope =
    account === undefined
      ? "Admissions and deals are private, and are left out."
      : "Admissions are listed only for their KYC provider, and deals for the issuer and the risk manager.";
  return { json: { items }, lines: [...(items.length === 0 ? ["Nothing waits."] : lines), scope] };
}

function linesOf(item: QueueItem, account: string | undefined): string[] {
  const { kind, state, role, accounts, actByAt, isOverdue, what, details, commands } = item;
  const who = accounts.some((one) => one === account) ? "you" : accounts.join(", ") || "vacant";
  const by = actByAt === null ? "" : `, ${isOverdue === true ? "OVERDUE since" : "by"} ${utcText(actByAt)}`;
  return [
    `[${state}] ${QUEUE_KINDS[kind].en}: ${what.en}`,
    ...indented([`${ROLE_WORDS[role].en} (${who})${by}`, ...details.map(({ en }) => en), ...commands.map(commandLine)]),
  ].map(printable);
}
