import { toQuantity } from "ethers";

import { messageOf } from "../../base/failure.ts";
import { shownAddress } from "../../chain/accessKey.ts";
import { blockCountIn } from "../../chain/logs.ts";
import { paceOf } from "../../chain/pace.ts";
import { connectChain } from "../../chain/provider.ts";
import type { SwitchingProvider } from "../../chain/rpc.ts";
import { kindOf, reasonIn } from "../../protocol/nodeError.ts";
import type { Finding } from "../../status/findings.ts";
import { spanText } from "../../status/network.ts";

// Measures how many blocks a node searches at a time, and what that costs an oracle. It only warns, because an oracle
// works behind narrow ranges for as long as it keeps its database and its account has requests left.

/** The widths that are tried. A wider search would only burden a node that has no index. */
const TRIED_COUNTS = [10_000, 100_000, 1_000_000];
/** No contract has this address, so no limit on results refuses its search. */
const NOBODY = `0x${"1".repeat(40)}`;
const [DAY_SEC, YEAR_SEC] = [86_400, 365 * 86_400];
/** A range takes its events and a header. A service asks for both twice: for new blocks, and for a wide and empty range. */
const RANGE_REQUEST_COUNT = 4;
/** What a free account answers in a second. */
const SEC_REQUEST_COUNT = 12;
/** A first start should take no more than a night. */
const NIGHT_SEC = 12 * 3_600;
/** An idle oracle makes about 20,000 requests a day if the ranges are wide. */
const MOST_DAY_REQUEST_COUNT = 50_000;

const figure = (count: number) => Number(count.toPrecision(2)).toLocaleString("en-US");

/** Examines one node. `startBlock` is the deployment's, if there is one yet. */
export async function rangeFinding(url: string, chainId: number, startBlock: number | undefined): Promise<Finding> {
  const node = shownAddress(url);
  let provider: SwitchingProvider | undefined;
  try {
    provider = await connectChain([url], chainId);
    const head = await provider.getBlockNumber();
    const { count, isLimit } = await widestRange(provider, head);
    const width = `${node} searches ${count < TRIED_COUNTS[0]! && isLimit ? "only" : "at least"} ${count.toLocaleString("en-US")} blocks at a time`;
    if (!isLimit) return { state: "ok", text: width };
    const blockSec = (await paceOf(provider, chainId, 1)).blockMs / 1_000;
    const requestCountOf = (blockCount: number) => Math.ceil(blockCount / count) * RANGE_REQUEST_COUNT;
    const [historyCount, yearCount] = [head - (startBlock ?? head), blockCountIn(YEAR_SEC, blockSec)];
    const startCount = requestCountOf(Math.max(historyCount, yearCount));
    const [startSec, dayCount] = [startCount / SEC_REQUEST_COUNT, requestCountOf(blockCountIn(DAY_SEC, blockSec))];
    const history = historyCount > yearCount ? "the deployment's history" : "a year of history";
    const start = `a new database reads ${history} in about ${figure(startCount)} requests, or ${spanText(Math.ceil(startSec))}`;
    const isCostly = dayCount > MOST_DAY_REQUEST_COUNT;
    if (!isCostly && startSec <= NIGHT_SEC) return { state: "ok", text: `${width}, so ${start}` };
    const keepingUp = `keeping up takes about ${figure(dayCount)} more requests a day, and `;
    return {
      state: "warn",
      text: `${width}, which is too narrow: ${isCostly ? keepingUp : ""}${start}`,
      remedy: isCostly
        ? "Use a node that searches 10,000 blocks or more (docs/guide/running/networks.md)"
        : "Make a first start at a node with wider ranges, and keep a backup (docs/guide/running/networks.md)",
    };
  } catch (error) {
    return { state: "warn", text: `the ranges of ${node} are not known: ${messageOf(error)}` };
  } finally {
    provider?.destroy();
  }
}

/** The widest range that was accepted, and whether a wider one was refused. It is exact below the first tried width. */
async function widestRange(provider: SwitchingProvider, head: number): Promise<{ count: number; isLimit: boolean }> {
  // Another node behind the same address may lack the newest blocks.
  const toBlock = Math.max(head - 100, 0);
  const isTaken = async (count: number): Promise<boolean> => {
    const search = { address: NOBODY, fromBlock: toQuantity(toBlock - count + 1), toBlock: toQuantity(toBlock) };
    const [{ error } = {}] = await provider.askNode([{ method: "eth_getLogs", params: [search] }], () => true);
    if (error === undefined) return true;
    if (count > 1 && kindOf(error, "eth_getLogs") === "rejected") return false;
    throw new Error(reasonIn(error));
  };
  let taken = 0;
  for (const tried of TRIED_COUNTS.map((count) => Math.min(count, toBlock + 1))) {
    // A search that is wide enough may also run out of time, or reach blocks that the node has pruned.
    if (await (taken === 0 ? isTaken(tried) : isTaken(tried).catch(() => false))) {
      taken = tried;
      continue;
    }
    for (let refused = taken === 0 ? tried : 0; refused - taken > 1;) {
      const middle = Math.floor((taken + refused) / 2);
      if (await isTaken(middle)) taken = middle;
      else refused = middle;
    }
    return { count: taken, isLimit: true };
  }
  return { count: taken, isLimit: false };
}
