import { toBeHex, type Interface, type Provider } from "ethers";

import { Failure } from "../../base/failure.ts";
import {
  FACILITY_EVENTS,
  INCOME_EVENTS,
  LEASE_EVENTS,
  type EnergyEvent,
  type EnergyFacts,
} from "../../model/energy/facts.ts";
import { min } from "../../protocol/bigints.ts";
import { readBlock } from "../../protocol/blocks.ts";
import { contractsAt, interfacesOf, type Contracts } from "../../protocol/contracts.ts";
import type { PublicDeployment } from "../../protocol/deployment.ts";
import { jsonFields, type EventName, type NamedEvent } from "../../protocol/eventJson.ts";
import { filingAt } from "../../protocol/filingAt.ts";
import { readInPages } from "../../protocol/pages.ts";
import { searchedLogs } from "../../protocol/searches.ts";
import { meterWordsOf } from "../../protocol/telemetry/report.ts";
import { epochEndAt } from "../../protocol/units.ts";

// Reads the chain's side of a budget's comparison from the auditor's own node.

/** Nodes limit the values of one topic, geth to 1,000. */
const TOPIC_COUNT = 200;

type Place = Pick<PublicDeployment, "addresses" | "startBlock">;

/** A facility's sponsor and all facts but the prospectus, as they were after a block. */
export async function chainFactsOf(
  provider: Provider,
  deployment: Place,
  address: string,
  blockTag: number,
): Promise<Omit<EnergyFacts, "prospectuses"> & { sponsor: string }> {
  const { telemetry } = contractsAt(deployment.addresses, provider);
  // The node of a fast chain keeps this block's state for less time than the events take.
  const lastEpoch = await telemetry.lastEpoch({ blockTag });
  const read = eventReader(provider, deployment, address, blockTag);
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
  const found = [
    ...own,
    ...(await read("registry", ["LotRegistered"], lotIds)),
    ...(await read("leases", LEASE_EVENTS, leaseIds)),
    ...(await read("leases", INCOME_EVENTS, lotIds)),
  ];
  const blocks = [...new Set(found.map(({ block }) => block))];
  const times = new Map(
    await readInPages(blocks, async (block) => [block, BigInt((await readBlock(provider, block)).timestamp)] as const),
  );
  const events = found.map((event): EnergyEvent => ({ ...event, at: times.get(event.block)! }));
  const { settings } = created.args;
  return {
    address,
    sponsor: settings.sponsor,
    settings,
    datesAt: dates?.args.datesAt ?? null,
    events,
    filedUntilAt: epochEndAt(lastEpoch),
    meterWordsAt: reportReader(telemetry, lastEpoch),
  };
}

function eventReader(provider: Provider, deployment: Place, facility: string, toBlock: number) {
  const addresses = { ...deployment.addresses, facility };
  /** Some events of a contract. With `keys`, only those whose indexed argument at `place` is one of them. */
  return async <Name extends "facilities" | "facility" | "leases" | "registry", Event extends EventName<Name>>(
    contract: Name,
    names: readonly Event[],
    keys?: readonly (string | bigint)[],
    place: 1 | 2 = 1,
  ) => {
    const abi: Interface = interfacesOf(deployment.addresses)[contract];
    const hashes = names.map((name) => abi.getEvent(name)!.topicHash);
    const values = [...new Set(keys)].map((key) => toBeHex(key, 32));
    const filters: (string[] | null)[][] = keys === undefined ? [[hashes]] : [];
    while (values.length > 0) filters.push([hashes, ...(place === 2 ? [null] : []), values.splice(0, TOPIC_COUNT)]);
    const logs = await Promise.all(
      filters.map((topics) => searchedLogs({ provider, deployment }, { address: addresses[contract], topics })),
    );
    return logs
      .flat()
      .filter(({ blockNumber }) => blockNumber <= toBlock)
      .map((log) => {
        const { name, fragment, args } = abi.parseLog(log)!;
        const event = { contract, name, args: jsonFields(fragment.inputs, args) } as NamedEvent<Name, Event>;
        return { ...event, block: log.blockNumber };
      });
  };
}

/** Finds the meters of the newest standing report up to an epoch. A skipped hour has those of the report before it. */
export function reportReader(telemetry: Contracts["telemetry"], lastEpoch: bigint): EnergyFacts["meterWordsAt"] {
  return async (epoch) => meterWordsOf((await filingAt(telemetry, min(epoch, lastEpoch))).meters);
}
