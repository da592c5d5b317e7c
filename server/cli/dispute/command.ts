import { readFileSync, statSync } from "node:fs";

import { Command, InvalidArgumentError } from "commander";

import type { ActionContext, Plan } from "../../actions/action.ts";
import { disputeOf, hashesOf, STATES } from "../../actions/disputes.ts";
import { messageOf } from "../../base/failure.ts";
import { keccakHex } from "../../protocol/keccak.ts";
import type { Sentences } from "../../wording/refusals/telling.ts";
import { demandTerminal } from "../asking.ts";
import { hourIn } from "../auditor/command.ts";
import { wholeNumber, withKey, withPlace, type PlaceOptions, type SendingOptions } from "../commandContext.ts";
import { DESCRIPTIONS } from "../descriptions.ts";
import { runReading, runSending, type VerbStyle } from "../verb.ts";
import { answering, claiming, closing, opening } from "./plans.ts";
import { allDisputes } from "./records.ts";

interface Options extends SendingOptions {
  readonly lot: bigint;
  readonly hour: bigint;
  readonly dispute: bigint;
  /** The hash of the file. */
  readonly evidence: string;
  readonly yes?: boolean;
}

const SENTENCES: Sentences = {
  Disputes_Late: (f) =>
    `The time to answer ended at ${f.time("deadlineAt")}, so the operator loses. Close it with: rackbond dispute close`,
  Disputes_WrongState: (f) =>
    `Dispute ${f.text("disputeId")} is already in the state ${STATES[Number(f.text("state"))]!}. See: rackbond dispute show`,
  Proof_LotNotReported: (f) =>
    `Lot ${f.text("lotId")} has no figures in epoch ${f.text("epoch")}. Check --lot and --hour.`,
  Telemetry_NotFiled: (f) =>
    `Epoch ${f.text("epoch")} is not reported; the newest is ${f.text("lastEpoch")}. Give --hour in UTC.`,
};
const STYLE: VerbStyle = { whose: "party", stateFile: "rackbond-dispute.json", sentences: SENTENCES };
const ID = ["--dispute <id>", "id of the dispute", wholeNumber] as const;
const MAX_FILE_MB = 100;

/** `rackbond dispute` (docs/guide/auditor.md). The arbiter rules with `rackbond staff rule`. */
export function disputeCommand(): Command {
  const command = new Command("dispute").description(DESCRIPTIONS.dispute);
  const sending = (name: string, about: string) =>
    withKey(command.command(name), STYLE.whose, STYLE.stateFile).description(about);
  sending("open", "stake money that a lot's figures in an hour are false")
    .requiredOption("--lot <id>", "id of the lot", wholeNumber)
    .requiredOption("--hour <time>", "hour in UTC, as 2026-01-31T13:00, or the number of its epoch", hourIn)
    .requiredOption("--evidence <file>", "file that shows the fault; only its hash is sent", hashOfFile)
    .option("--yes", "send without asking")
    .action((given: Options, own: Command) => {
      demandTerminal(given);
      const isAsking = given.yes !== true;
      return send(given, own, (context) => opening(context, given.lot, given.hour, given.evidence), { isAsking });
    });
  withPlace(command.command("list"))
    .description("list the disputes with their states and deadlines, newest first")
    .option("--lot <id>", "only those of this lot", wholeNumber)
    .action(list);
  withPlace(command.command("show"))
    .description("show a dispute with the hashes of both sides' files")
    .requiredOption(...ID)
    .option("--evidence <file>", "say whose file this is; the exit code is 1 if it is neither side's", hashOfFile)
    .action(show);
  sending("answer", "as the lot's operator: answer before the deadline, or the dispute is lost")
    .requiredOption(...ID)
    .requiredOption("--evidence <file>", "file with your answer; only its hash is sent", hashOfFile)
    .action((given: Options, own: Command) =>
      send(given, own, (context) => answering(context, given.dispute, given.evidence)),
    );
  sending("close", "end a dispute whose deadline has passed, if no keeper has done so")
    .requiredOption(...ID)
    .action((given: Options, own: Command) => send(given, own, (context) => closing(context, given.dispute)));
  sending("claim", "collect your stake, and what disputes and fault proofs have won you").action(
    (given: Options, own: Command) => send(given, own, claiming, { isRepeatable: true }),
  );
  return command;
}

function send(
  options: SendingOptions,
  command: Command,
  plan: (context: ActionContext) => Promise<Plan>,
  style: Partial<VerbStyle> = {},
): Promise<void> {
  return runSending(options, command, { ...STYLE, ...style }, async (context) => context.carryOut(() => plan(context)));
}

function list(given: PlaceOptions & { readonly lot?: bigint }): Promise<void> {
  return runReading(given, STYLE, async (context) => {
    const all = await allDisputes(context);
    return { json: { disputes: all.filter(({ lotId }) => lotId === (given.lot ?? lotId)).reverse() } };
  });
}

function show(given: PlaceOptions & { readonly dispute: bigint; readonly evidence?: string }): Promise<void> {
  return runReading(given, STYLE, async (context) => {
    const json = { ...(await disputeOf(context, given.dispute)), ...(await hashesOf(context, given.dispute)) };
    if (given.evidence === undefined) return { json };
    const [isEvidence, isAnswer] = [json.evidenceHash === given.evidence, json.answerHash === given.evidence];
    const file = { hash: given.evidence, isEvidence, isAnswer };
    return { json: { ...json, file }, isAmiss: !isEvidence && !isAnswer };
  });
}

/** The keccak256 of a file's bytes as they are. */
function hashOfFile(file: string): string {
  try {
    const { size } = statSync(file);
    if (size === 0 || size > MAX_FILE_MB * 1e6) throw new Error(`It has ${size} bytes`);
    return keccakHex(readFileSync(file));
  } catch (error) {
    throw new InvalidArgumentError(`${messageOf(error)}; name a file of 1 byte to ${MAX_FILE_MB} MB`);
  }
}
