import { AsyncLocalStorage } from "node:async_hooks";
import { setTimeout as sleep } from "node:timers/promises";

import type { Allowance } from "../base/allowance.ts";
import { RetryLater } from "../base/retryLater.ts";
import { BEHIND_HEADER, MIN_BLOCK_HEADER } from "../protocol/serverLag.ts";
import type { PlatformSources } from "../readmodel/platformSources.ts";
import { clientOf, type Api } from "./http.ts";
import type { AllowanceOf } from "./nodeBudget.ts";
import { HttpProblem } from "./problems.ts";

// A request can name a block that its answer should include. If the server has not read it, the request waits for a
// look at the chain. There is one look at a time, which all waiting requests share, and which their clients pay
// for. A request that cannot wait, or has waited in vain, is answered from the blocks that are there, and is told so.

declare module "fastify" {
  interface FastifyRequest {
    /** The block that the request names, and whether the server lacks it. For `latest`, it is the stored head. */
    minBlock: { readonly number: bigint; readonly isBehind: boolean; readonly isLatest: boolean } | undefined;
  }
}

/** How a server reads the chain ahead of its timer. */
export interface Following {
  readonly provider: {
    getBlockNumber(): Promise<number>;
    counting<T>(count: (requestCount: number) => void, work: () => Promise<T>): Promise<T>;
  };
  readonly follower: { extraTurn(): Promise<void> };
}

interface Waiter {
  /** Undefined for `latest`, until a look has asked the node. */
  wanted: bigint | undefined;
  /** The user's node can be ahead of the server's, so a request gets a few looks. */
  leftCount: number;
  readonly allowance: Allowance;
  readonly end: () => void;
}

const LOOK_COUNT = 3;
/** The least time from one look to the next: after one that read the wanted blocks, and after one that did not. */
const PAUSE_MS = { served: 100, inVain: 1_000 };
const WAIT_MS = 10_000;
/** One client may have half of the places that are left. A page sends about twenty requests at once. */
const MAX_WAITING_COUNT = 512;

/** Handles the header `x-min-block` of all routes below /v1. Without `following`, the server only says if it is behind. */
export function minBlock(
  app: Api,
  sources: Pick<PlatformSources, "head">,
  allowanceOf: AllowanceOf,
  following: Following | undefined,
): void {
  const storedHead = async () => (await sources.head())?.number ?? -1n;
  const waitFor = following && openLooks(app, storedHead, following);
  app.decorateRequest("minBlock", undefined);

  // This comes after the rate limits, and before a session's roles are read.
  app.addHook("preValidation", (request, reply, done) => {
    const named = request.headers[MIN_BLOCK_HEADER];
    if (named === undefined || request.routeOptions.url?.startsWith("/v1/") !== true) {
      done();
      return;
    }
    const settle = async () => {
      const isLatest = named === "latest";
      let wanted = isLatest ? undefined : blockIn(named);
      if (waitFor !== undefined && (wanted === undefined || wanted > (await storedHead())))
        wanted = await waitFor(clientOf(request), wanted, allowanceOf(request, "catchUp"));
      const head = await storedHead();
      request.minBlock = { number: wanted ?? head, isBehind: wanted === undefined || wanted > head, isLatest };
      void reply.header(BEHIND_HEADER, String(request.minBlock.isBehind));
    };
    settle().then(() => done(), done);
  });
}

function blockIn(header: string | string[]): bigint {
  if (typeof header === "string" && /^\d{1,18}$/.test(header)) return BigInt(header);
  throw new HttpProblem(400, "Request_Invalid", "the header x-min-block must be a block's decimal number, or latest");
}

/** Returns a function that waits for a block, within the limits, and gives its number if that is known. */
function openLooks(app: Api, storedHead: () => Promise<bigint>, { provider, follower }: Following) {
  const waiters = new Set<Waiter>();
  const countsByClient = new Map<string, number>();
  let isLooking = false;
  let nextAtMs = 0;
  // A look must not take on the context of the request that happens to begin it.
  const asOwnWork = AsyncLocalStorage.snapshot();

  /** The node is asked for its head first, so that an invented number costs one request and no turn. */
  const look = async (served: readonly Waiter[]): Promise<bigint> => {
    const [newest, stored] = [BigInt(await provider.getBlockNumber()), await storedHead()];
    for (const waiter of served) waiter.wanted ??= newest;
    if (served.some(({ wanted }) => wanted! > stored && wanted! <= newest)) await follower.extraTurn();
    return await storedHead();
  };

  const lookWhileWanted = async () => {
    while (waiters.size > 0) {
      if (nextAtMs > performance.now()) await sleep(nextAtMs - performance.now());
      for (const waiter of waiters) if (isSpent(waiter.allowance)) waiter.end();
      const served = [...waiters];
      if (served.length === 0) break;
      // The clients share the cost, so that nobody can have its looks paid by another.
      const count = (requestCount: number) => {
        for (const { allowance } of served) allowance.count(requestCount / served.length);
      };
      const head = await provider
        .counting(count, () => look(served))
        .catch((error: unknown) => {
          app.log.warn({ err: error }, "cannot read the block that a request names; the next turn tries again");
          return -1n;
        });
      for (const waiter of served) waiter.leftCount--;
      const isMet = ({ wanted }: Waiter) => wanted !== undefined && wanted <= head;
      nextAtMs = performance.now() + (served.some(isMet) ? PAUSE_MS.served : PAUSE_MS.inVain);
      for (const waiter of waiters) if (isMet(waiter) || waiter.leftCount === 0) waiter.end();
    }
    isLooking = false;
  };

  app.addHook("preClose", (done) => {
    for (const waiter of waiters) waiter.end();
    done();
  });

  return (client: string, wanted: bigint | undefined, allowance: Allowance): Promise<bigint | undefined> =>
    new Promise((resolve) => {
      const ownCount = countsByClient.get(client) ?? 0;
      if (ownCount >= MAX_WAITING_COUNT - waiters.size || isSpent(allowance)) {
        resolve(wanted);
        return;
      }
      const end = () => {
        if (!waiters.delete(waiter)) return;
        clearTimeout(timer);
        const leftCount = countsByClient.get(client)! - 1;
        if (leftCount === 0) countsByClient.delete(client);
        else countsByClient.set(client, leftCount);
        resolve(waiter.wanted);
      };
      const waiter: Waiter = { wanted, leftCount: LOOK_COUNT, allowance, end };
      const timer = setTimeout(end, WAIT_MS);
      waiters.add(waiter);
      countsByClient.set(client, ownCount + 1);
      if (isLooking) return;
      isLooking = true;
      void asOwnWork(lookWhileWanted);
    });
}

function isSpent(allowance: Allowance): boolean {
  try {
    allowance.demand();
    return false;
  } catch (error) {
    if (error instanceof RetryLater) return true;
    throw error;
  }
}
