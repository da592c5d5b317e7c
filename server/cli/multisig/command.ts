import { resolve } from "node:path";

import { Command, InvalidArgumentError } from "commander";
import { isHexString, ZeroHash, type Interface, type Log, type TransactionReceipt } from "ethers";

import type { Call } from "../../actions/action.ts";
import { apiAt } from "../../base/apiClient.ts";
import { Failure } from "../../base/failure.ts";
import { interfacesOf } from "../../protocol/contracts.ts";
import { minedReceipt } from "../../protocol/mined.ts";
import { carriesCalls, hasInnerFailure, hasInnerSuccess } from "../../protocol/safe.ts";
import { withPlace, type PlaceOptions } from "../commandContext.ts";
import { DESCRIPTIONS } from "../descriptions.ts";
import { readBatchFile } from "../govern/safeFile.ts";
import { indented } from "../printer.ts";
import { runReading, type ChainContext, type VerbResult } from "../verb.ts";
import { isSameCall } from "./batches.ts";
import { prefixedAccountIn, removeOwnPrefix, SESSION_OPTION } from "./flags.ts";
import { withSession } from "./sessionFile.ts";

interface Options extends PlaceOptions {
  readonly safeFile: string;
  readonly as: string;
  readonly session?: string;
}

const SHOWN_EVENT_COUNT = 30;

/** `rackbond multisig` (docs/guide/multisig.md). */
export function multisigCommand(): Command {
  const command = new Command("multisig").description(DESCRIPTIONS.multisig);
  withPlace(command.command("check"))
    .description("say whether a batch took effect; a call that failed inside a Safe counts as failed")
    .argument("<hashes...>", "hash of the transaction on the chain; from a custodian, one for each call", hashesIn)
    .requiredOption("--safe-file <file>", "the batch")
    .option(...SESSION_OPTION)
    .action((hashes: string[], options: Options) => runReading(options, {}, (chain) => check(chain, hashes, options)));
  withPlace(command.command("sign-out"))
    .description("end the account's saved sessions at all portals")
    .requiredOption("--as <address>", "the account", prefixedAccountIn)
    .hook("preAction", removeOwnPrefix)
    .option(...SESSION_OPTION)
    .action((options: Options) => runReading(options, {}, (chain) => signOut(chain, options)));
  return command;
}

async function check({ provider, deployment }: ChainContext, hashes: string[], options: Options): Promise<VerbResult> {
  const { from, calls } = readBatchFile(options.safeFile, deployment.chainId);
  const resultOf = (state: string, line: string) => ({
    json: { state, from, events: [] },
    lines: [line],
    isAmiss: true,
  });
  const receipts: TransactionReceipt[] = [];
  let left = calls;
  for (const hash of hashes) {
    const receipt = await minedReceipt(provider, hash);
    if (receipt === undefined)
      return resultOf(
        "waiting",
        `Waiting: the node finds ${hash} in no block. If the Safe shows it as executed, give its transaction hash, not its safeTxHash. ` +
          "If it is older than the node's index of transactions, it cannot be checked with this node.",
      );
    const count = await carriedCount(receipt, from, left);
    if (count === 0)
      throw new Failure(
        "Multisig_OtherTransaction",
        `${hash} does not have the calls of ${options.safeFile} in their order; check the hash and the file`,
      );
    if (receipt.status !== 1)
      return resultOf(
        "failed",
        `Failed: ${hash} was reverted. A Safe can still execute it later, so reject it there before you save a new batch with --again.`,
      );
    if (hasInnerFailure(receipt, from) && hasInnerSuccess(receipt, from))
      throw new Failure(
        "Multisig_OtherTransaction",
        `${hash} executed several transactions of the Safe, and only some failed. Look this batch up in the Safe's history before you save it again`,
      );
    if (hasInnerFailure(receipt, from))
      return resultOf(
        "failed",
        `Failed: the calls of ${hash} failed inside the Safe, and none took effect. Run the command again for the reason, or for a new batch.`,
      );
    if (receipt.from !== from && !hasInnerSuccess(receipt, from))
      throw new Failure(
        "Multisig_OtherTransaction",
        `${from} neither sent ${hash} nor executed it as a Safe. For another kind of wallet, look the result up in that wallet`,
      );
    receipts.push(receipt);
    left = left.slice(count);
  }
  if (left.length > 0)
    return resultOf(
      "waiting",
      `Waiting: no hash was given for call ${calls.length - left.length + 1} of ${calls.length}.`,
    );
  await settle(options, deployment.chainId, from, calls, receipts[0]!);
  const events = receipts.flatMap(({ logs }) => logs).flatMap((log) => eventOf(deployment, log));
  const shown = events.slice(-SHOWN_EVENT_COUNT).map(({ name, args }) => {
    const ids = Object.entries(args).filter(([field]) => field.endsWith("Id"));
    return [name, ...ids.map(([field, value]) => `${field} ${String(value)}`)].join(", ");
  });
  const lead = `Executed in block ${receipts.at(-1)!.blockNumber}. Its ${shown.length < events.length ? "last " : ""}events:`;
  return { json: { state: "executed", from, events }, lines: [lead, ...indented(shown)] };
}

/** How many of these calls a transaction has: the first if the account sent it itself, and otherwise all. */
async function carriedCount(receipt: TransactionReceipt, account: string, calls: readonly Call[]): Promise<number> {
  const { from, to, data } = await receipt.getTransaction();
  if (from === account && calls[0] !== undefined && isSameCall(calls[0], { to: to ?? "", data })) return 1;
  return (from !== account || to === account) && carriesCalls(data, calls) ? calls.length : 0;
}

/** Takes the batch off the list of those that wait. Last month's transaction can have the same calls as this month's. */
function settle(options: Options, chainId: number, from: string, calls: readonly Call[], first: TransactionReceipt) {
  return withSession(options.session, chainId, from, (session) => {
    const { state } = session;
    const same = state.batches.filter(
      (batch) => batch.calls.length === calls.length && batch.calls.every((call, at) => isSameCall(call, calls[at]!)),
    );
    const later = same.filter(({ blockNumber }) => blockNumber >= first.blockNumber);
    if (later.some(({ file }) => file === resolve(options.safeFile)))
      throw new Failure(
        "Multisig_OtherTransaction",
        `${first.hash} is older than ${options.safeFile}; check the hash and the file`,
      );
    state.batches = state.batches.filter((batch) => !same.includes(batch) || later.includes(batch));
    session.save();
  });
}

function eventOf(
  { addresses }: ChainContext["deployment"],
  log: Log,
): { address: string; name: string; args: Record<string, unknown> }[] {
  for (const known of Object.values<Interface>(interfacesOf(addresses))) {
    const inputs = known.getEvent(log.topics[0] ?? ZeroHash)?.inputs;
    if (inputs?.filter(({ indexed }) => indexed).length !== log.topics.length - 1) continue;
    const { name, args } = known.parseLog(log)!;
    return [{ address: log.address, name, args: args.toObject() }];
  }
  return [];
}

function signOut({ deployment }: ChainContext, options: Options): Promise<VerbResult> {
  return withSession(options.session, deployment.chainId, options.as, async (session) => {
    const portals: string[] = [];
    for (const [portal, { cookie }] of Object.entries(session.state.signIns)) {
      if (cookie === undefined) continue;
      await apiAt(portal).signOut(cookie);
      session.state.signIns[portal] = {};
      session.save();
      portals.push(portal);
    }
    return {
      json: { portals },
      lines: [portals.length === 0 ? "No session is saved." : `Signed out of ${portals.join(", ")}`],
    };
  });
}

function hashesIn(text: string, earlier: string[] = []): string[] {
  if (!isHexString(text, 32)) throw new InvalidArgumentError("not 0x and 64 hexadecimal digits");
  return [...new Set([...earlier, text.toLowerCase()])];
}
