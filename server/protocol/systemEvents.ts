import type { Interface, Log, Provider } from "ethers";

import { openBook, type Book } from "./compute/book.ts";
import { INTERFACES } from "./contracts.ts";
import type { PublicDeployment } from "./deployment.ts";
import { plainEvent, type PlainEvent } from "./plainEvent.ts";
import { deployedContracts, type SystemContract } from "./systemContracts.ts";

// Reads the events of some contracts for a program that has no store.

type Place = Pick<PublicDeployment, "addresses" | "startBlock">;

/** Where an event is on the chain. */
export type Position = Pick<Log, "blockNumber" | "index">;

const SLICE_MS = 50;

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
  const watched = new Map<string, Name>();
  for (const [name, address] of deployedContracts(addresses))
    if (names.includes(name as Name)) watched.set(address.toLowerCase(), name as Name);
  if (watched.size === 0 || fromBlock > toBlock) return [];
  const abis = names.map((name): Pick<Interface, "getEvent"> => INTERFACES[name]);
  const topics = eventNames?.flatMap((event) => abis.flatMap((abi) => abi.getEvent(event)?.topicHash ?? []));
  const filter = { address: [...watched.keys()], fromBlock, toBlock };
  const logs = await provider.getLogs(topics === undefined ? filter : { ...filter, topics: [topics] });
  const events: (PlainEvent<Name> & Position)[] = [];
  await forEachYielding(logs, (log) => {
    const event = plainEvent(watched.get(log.address.toLowerCase())!, log);
    if (event !== undefined) events.push({ ...event, blockNumber: log.blockNumber, index: log.index });
  });
  return events;
}

/** The book of the compute market at the newest block. It is empty if the deployment has no market. */
export async function readBook(provider: Provider, deployment: Place): Promise<Book> {
  const book = openBook();
  const blocks = [deployment.startBlock, await provider.getBlockNumber()] as const;
  for (const event of await eventsBetween(provider, deployment, ["compute"], blocks)) book.add(event);
  return book;
}
