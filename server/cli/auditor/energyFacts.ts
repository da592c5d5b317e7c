import { toBeHex, type Interface, type Provider } from "ethers";

import { Failure } from "../../base/failure.ts";
import {
  FACILITY_EVENTS,
  INCOME_EVENTS,
  LEASE_EVENTS,
  type EnergyEvent,
  type EnergyFacts,
} from "../../model/energy/facts.ts";
import { contractsAt, INTERFACES } from "../../protocol/contracts.ts";
import type { Addresses } from "../../protocol/deployment.ts";
import { jsonFields, type EventName, type NamedEvent } from "../../protocol/eventJson.ts";
import { MissingHistory } from "../../protocol/history.ts";
import { epochEndAt } from "../../protocol/units.ts";

// Reads the chain's side of a budget's comparison from the auditor's own node.

/** Nodes limit the values of one topic, geth to 1,000. */
const TOPIC_COUNT = 200;

type ReadEvents = ReturnType<typeof eventReader>;

/** A facility's sponsor and all facts but the prospectus, as they were after a block. */
export async function chainFactsOf(
  provider: Provider,
  addresses: Addresses,
  address: string,
  blockTag: number,
): Promise<Omit<EnergyFacts, "prospectuses"> & { sponsor: string }> {
  // The node of a fast chain keeps this block's state for less time than the events take.
  const lastEpoch = await contractsAt(addresses, provider).telemetry.lastEpoch({ blockTag });
  const read = eventReader(provider, { ...addresses, facility: address }, blockTag);
  const meterWordsAt = await reportReader(read);
  const [created] = await read("facilities", ["FacilityCreated"], [address]);
  if (created === undefined)
    throw new Failure(
      "Config_Facility",
      `the chain has no facility ${address}; check that --api and --deployment belong together`,
    );
  const [dates] = await read("facilities", ["DatesSet"], [address]);
  const own = await read("facility", FACILITY_EVENTS);
  const lotIds = own.flatMap(({ name, args }) => (name === "Pledged" ? [args.lotId] : []));
  const leaseIds = (await read("leases", ["Opened"], lotIds, 2)).map(({ args }) => args.leaseId);
  const events: EnergyEvent[] = [];
  const times = new Map<number, bigint>();
  for (const event of [
    ...own,
    ...(await read("registry", ["LotRegistered"], lotIds)),
    ...(await read("leases", LEASE_EVENTS, leaseIds)),
    ...(await read("leases", INCOME_EVENTS, lotIds)),
  ]) {
    if (!times.has(event.block)) times.set(event.block, BigInt((await provider.getBlock(event.block))!.timestamp));
    events.push({ ...event, at: times.get(event.block)! });
  }
  const { settings } = created.args;
  return {
    address,
    sponsor: settings.sponsor,
    settings,
    datesAt: dates?.args.datesAt ?? null,
    events,
    filedUntilAt: epochEndAt(lastEpoch),
    meterWordsAt,
  };
}

export function eventReader(provider: Provider, addresses: Addresses & { facility: string }, toBlock: number) {
  /** Some events of a contract. With `keys`, only those whose indexed argument at `place` is one of them. */
  return async <
    Name extends "facilities" | "facility" | "leases" | "registry" | "telemetry",
    Event extends EventName<Name>,
  >(
    contract: Name,
    names: readonly Event[],
    keys?: readonly (string | bigint)[],
    place: 1 | 2 = 1,
  ) => {
    const abi: Interface = INTERFACES[contract];
    const hashes = names.map((name) => abi.getEvent(name)!.topicHash);
    const values = [...new Set(keys)].map((key) => toBeHex(key, 32));
    const filters: (string[] | null)[][] = keys === undefined ? [[hashes]] : [];
    while (values.length > 0) filters.push([hashes, ...(place === 2 ? [null] : []), values.splice(0, TOPIC_COUNT)]);
    const logs = await Promise.all(
      filters.map((topics) => provider.getLogs({ address: addresses[contract], topics, fromBlock: 0, toBlock })),
    );
    return logs.flat().map((log) => {
      const { name, fragment, args } = abi.parseLog(log)!;
      const event = { contract, name, args: jsonFields(fragment.inputs, args) } as NamedEvent<Name, Event>;
      return { ...event, block: log.blockNumber, logIndex: log.index };
    });
  };
}

/** Finds the newest standing report up to an epoch. It looks further back only over skipped hours. */
export async function reportReader(read: ReadEvents): Promise<EnergyFacts["meterWordsAt"]> {
  const [opened] = await read("telemetry", ["Opened"]);
  if (opened === undefined) throw new MissingHistory("it does not give the events of the deployment");
  const rollbacks = (await read("telemetry", ["Resolved"])).filter(({ args }) => args.rolledBack);
  return async (epoch) => {
    for (let last = epoch, count = 1; last >= BigInt(opened.args.epoch); last -= BigInt(count), count *= 4) {
      const epochs = Array.from({ length: count }, (_, index) => last - BigInt(count - 1 - index));
      const standing = (await read("telemetry", ["Submitted"], epochs)).findLast(({ args, block, logIndex }) =>
        rollbacks.every(
          (one) => BigInt(one.args.epoch) > BigInt(args.epoch) || (one.block - block || one.logIndex - logIndex) < 0,
        ),
      );
      if (standing !== undefined) return standing.args.report.meterWords;
    }
    return [];
  };
}
