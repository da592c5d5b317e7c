import { INTERFACES } from "../../server/protocol/contracts.ts";
import { askChain } from "../chaos/pace.ts";
import { INDEXED_BLOCK_COUNT, SHORT_INDEX } from "./hours.ts";
import type { Opened } from "./opening.ts";
import type { Paid } from "./outcome.ts";
import type { Services } from "./services.ts";

// An outsider's commands check what the rehearsal has recorded. They ask the node itself, without a provider between.

interface Audited {
  readonly reportCount: number;
  readonly income: { readonly lots: readonly { readonly leaseAssets: string }[] };
}

interface PaidStep {
  readonly step: { readonly kind: string; readonly subjectIndex: number | string };
  readonly paid: { readonly modelled: string };
}

/** Throws unless the contracts are the shipped ones, every hour is proven, and rent and claim are recomputed. */
export async function auditRecord(
  opened: Opened,
  { apiUrl: api }: Services,
  hourCount: number,
  paid: Paid | undefined,
): Promise<void> {
  const { cast, host, network, startAt, run } = opened;
  const resultOf = async <T>(verbs: string, flags: Record<string, string | true>) =>
    JSON.parse(await run(cast.auditor, verbs, { ...flags, json: true })) as T;
  const rpc = network.url;
  const sources = { rpc, files: api, "allow-private": true } as const;

  await forgetFirstReport(opened);
  await run(cast.auditor, "deploy verify", { rpc });
  const hour = new Date(startAt * 1_000).toISOString().slice(0, 16);
  await run(cast.auditor, "auditor hour", { rpc, api, gpu: host.boards[0]!.name, hour });
  const searched = await resultOf<{ reportCount: number; unseen: string[] }>("prove", { ...sources, "dry-run": true });
  demandEqual("the hours that prove searched", searched.reportCount - searched.unseen.length, hourCount);
  const { reportCount, income } = await resultOf<Audited>("audit", sources);
  demandEqual("the audited hours", reportCount, hourCount);
  if (paid === undefined) return;

  demandEqual("the audited rent", income.lots[0]?.leaseAssets, paid.rentAssets);
  const { dates } = await resultOf<{ dates: { steps: PaidStep[] }[] }>("auditor payments", { api });
  const seniorAssets = dates
    .flatMap(({ steps }) => steps)
    .filter(({ step }) => ["Interest", "Principal", "Turbo"].includes(step.kind) && Number(step.subjectIndex) === 0)
    .reduce((sum, step) => sum + BigInt(step.paid.modelled), 0n);
  // The holder has all senior shares, and the income of a share is rounded down.
  if (![0n, 1n].includes(seniorAssets - BigInt(paid.claimedAssets)))
    throw new Error(`the holder claimed ${paid.claimedAssets}, but the model pays the senior tranche ${seniorAssets}`);
}

function demandEqual<T>(what: string, found: T, expected: T): void {
  if (found !== expected) throw new Error(`${what}: found ${String(found)}, expected ${String(expected)}`);
}

/** Makes sure that Geth cannot find the first report by its hash. */
async function forgetFirstReport({ network, deployment, log }: Opened): Promise<void> {
  const { geth, url } = network;
  if (geth === undefined) return;
  await network.mineUpTo(network.nowAt() + 2 * INDEXED_BLOCK_COUNT * network.shape.blockSec);
  // Until it restarts, Geth remembers the hashes that it was asked for.
  await geth.stop();
  await geth.start(SHORT_INDEX);
  const topics = [INTERFACES.telemetry.getEvent("Submitted").topicHash];
  const filter = { address: deployment.addresses.telemetry, topics, fromBlock: "0x0" };
  const [{ transactionHash }] = (await askChain(url, "eth_getLogs", [filter])) as [{ transactionHash: string }];
  if ((await askChain(url, "eth_getTransactionByHash", [transactionHash])) !== null)
    throw new Error("Geth still knows the first report's transaction");
  log("Geth has forgotten the first report's transaction");
}
