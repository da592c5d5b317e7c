import { EventFragment, type Interface, type Log, type Provider } from "ethers";

import { openBook, type Book } from "./compute/book.ts";
import { INTERFACES, answerOr, contractsAt, interfacesOf } from "./contracts.ts";
import type { PublicDeployment } from "./deployment.ts";
import { plainEvent, type PlainEvent } from "./plainEvent.ts";
import { searchedLogs, type IsAll } from "./searches.ts";
import { deployedContracts, type SystemContract } from "./systemContracts.ts";

// Reads the events of some contracts for a program that has no store.

type Place = Pick<PublicDeployment, "addresses" | "startBlock">;

/** Where an event is on the chain. */
export type Position = Pick<Log, "blockNumber" | "index">;

const SLICE_MS = 50;

/**
 * The events that a book of the compute market is read from. It needs no approvals, which anyone can make for little gas,
 * and none of the events that only older markets have.
 */
export const BOOK_EVENTS = INTERFACES.compute.fragments
  .filter((fragment) => EventFragment.isFragment(fragment))
  .map(({ name }) => name)
  .filter((name) => name !== "ApprovalForAll");

/** Whether an event is a transfer of no GPU-hours, which anyone can make without holding any. */
function isEmptyTransfer({ contract, name, args }: PlainEvent<SystemContract>): boolean {
  if (contract !== "compute") return false;
  if (name === "TransferSingle") return args.value === 0n;
  return name === "TransferBatch" && args.values.every((value) => value === 0n);
}

/** A loop over a list that strangers can make long. It lets timers run, which renew leases and pass alerts on. */
export async function forEachYielding<T>(items: Iterable<T>, work: (item: T) => unknown): Promise<void> {
  let sinceMs = performance.now();
  for (const item of items) {
    work(item);
    if (performance.now() - sinceMs < SLICE_MS) continue;
    await new Promise((resolve) => setTimeout(resolve));
    sinceMs = performance.now();
  }
}

/**
 * The events of those of these contracts that a deployment has, from one block to another, in the chain's order. With
 * `eventNames`, the node is asked only for events of these names.
 */
export async function eventsBetween<Name extends SystemContract>(
  provider: Provider,
  { addresses }: Place,
  names: readonly Name[],
  [fromBlock, toBlock]: readonly [number, number],
  eventNames?: readonly string[],
): Promise<(PlainEvent<Name> & Position)[]> {
  const { filter, decode } = selectEvents(addresses, names, eventNames);
  if (filter.address.length === 0 || fromBlock > toBlock) return [];
  return await decode(await provider.getLogs({ ...filter, fromBlock, toBlock }));
}

/** The same for one contract since the deployment, by a search that takes no hints. `isAll` is that of `searchedLogs`. */
export async function allEvents<Name extends SystemContract>(
  provider: Provider,
  deployment: Place,
  name: Name,
  eventNames?: readonly string[],
  isAll?: IsAll,
): Promise<(PlainEvent<Name> & Position)[]> {
  const { filter, decode } = selectEvents(deployment.addresses, [name], eventNames);
  const [address] = filter.address;
  if (address === undefined) return [];
  return await decode(await searchedLogs({ provider, deployment }, { address, topics: filter.topics ?? [] }, isAll));
}

/** The filter for some events of some contracts, and the function that decodes its logs, without empty transfers. */
export function selectEvents<Name extends SystemContract>(
  addresses: Place["addresses"],
  names: readonly Name[],
  eventNames: readonly string[] | undefined,
) {
  const watched = new Map<string, Name>();
  for (const [name, address] of deployedContracts(addresses))
    if (names.includes(name as Name)) watched.set(address.toLowerCase(), name as Name);
  const abis = [...watched.values()].map((name): Pick<Interface, "getEvent"> => interfacesOf(addresses)[name]);
  const topics = eventNames?.flatMap((event) => abis.flatMap((abi) => abi.getEvent(event)?.topicHash ?? []));
  const address = [...watched.keys()];
  const decode = async (logs: readonly Log[]) => {
    const events: (PlainEvent<Name> & Position)[] = [];
    await forEachYielding(logs, (log) => {
      const event = plainEvent(addresses, watched.get(log.address.toLowerCase())!, log);
      if (event === undefined || isEmptyTransfer(event)) return;
      events.push({ ...event, blockNumber: log.blockNumber, index: log.index });
    });
    return events;
  };
  return { filter: topics === undefined ? { address } : { address, topics: [topics] }, decode };
}

/** How many of these logs are of one event. */
export function countEvents(logs: readonly Pick<Log, "topics">[], { topicHash }: EventFragment): bigint {
  return BigInt(logs.filter(({ topics }) => topics[0] === topicHash).length);
}

/** The book of the compute market at the newest block. It is empty if the deployment has no market. */
export async function readBook(provider: Provider, deployment: Place): Promise<Book> {
  const book = openBook();
  const events = await allEvents(provider, deployment, "compute", BOOK_EVENTS, async (logs, at) => {
    // The market has no counter, but numbers its allocations from 1.
    const nextId = countEvents(logs, INTERFACES.compute.getEvent("Allocated")) + 1n;
    const next = await answerOr(
      contractsAt(deployment.addresses, provider).compute!.allocationOf(nextId, at),
      undefined,
    );
    return next === undefined || next.gpuCount === 0n;
  });
  for (const event of events) book.add(event);
  return book;
}
