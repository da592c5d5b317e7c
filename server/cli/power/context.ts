import type { JsonRpcProvider } from "ethers";

import type { NamedEvent } from "../../chain/eventFields.ts";
import { decimalCountOf } from "../../chain/provider.ts";
import { Failure } from "../../base/failure.ts";
import type { Commitment, PowerEvent, Programme } from "../../protocol/api/power.ts";
import { INTERFACES, answerOr, contractsAt, type Contracts } from "../../protocol/contracts.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import { jsonFields } from "../../protocol/eventJson.ts";
import type { Unit } from "../../protocol/refusals/telling.ts";
import { demandContract } from "../../protocol/systemContracts.ts";
import { powerBookOf, type PowerBook } from "../../model/power/book.ts";

/** The power programmes at the newest block, as every verb of `rackbond power` begins with them. */
export interface PowerContext {
  readonly provider: JsonRpcProvider;
  readonly contracts: Contracts;
  readonly deployment: Deployment;
  readonly power: NonNullable<Contracts["power"]>;
  readonly book: PowerBook;
  readonly nowAt: bigint;
  readonly asset: Unit;
}

/** Reads the programmes from the chain's events. Refuses a deployment without the contract. */
export async function openProgrammes(provider: JsonRpcProvider, deployment: Deployment): Promise<PowerContext> {
  const { addresses, startBlock } = deployment;
  const contracts = contractsAt(addresses, provider);
  const power = demandContract(contracts, "power");
  const head = (await provider.getBlock("latest"))!;
  const logs = await provider.getLogs({ address: power.target, fromBlock: startBlock, toBlock: head.number });
  const nowAt = BigInt(head.timestamp);
  const asset = {
    symbol: await answerOr(contracts.classToken(addresses.asset).symbol(), ""),
    decimalCount: await decimalCountOf(provider, addresses.asset),
  };
  return { provider, contracts, deployment, power, nowAt, asset, book: powerBookOf(logs.map(eventOf), nowAt) };
}

/** The event in a log of the contract. */
export function eventOf(log: { readonly topics: readonly string[]; readonly data: string }): NamedEvent<"power"> {
  const { name, fragment, args } = INTERFACES.power.parseLog(log)!;
  return { contract: "power", name, args: jsonFields(fragment.inputs, args) } as unknown as NamedEvent<"power">;
}

export function programmeIn({ book }: PowerContext, id: bigint): Programme {
  return known(book.programmes, "programme", id);
}

export function eventIn({ book }: PowerContext, id: bigint): PowerEvent {
  return known(book.events, "event", id);
}

export function commitmentIn({ book }: PowerContext, id: bigint): Commitment {
  return known(book.commitments, "commitment", id);
}

/** A lot of the registry; refuses an id that none has. */
export async function lotIn({ contracts }: PowerContext, lotId: bigint) {
  const lot =
    lotId <= (await contracts.registry.lotCount()) && lotId > 0n ? await contracts.registry.lot(lotId) : undefined;
  if (lot === undefined)
    throw new Failure("Config_Unknown", `there is no lot ${lotId}; check the id and the deployment`);
  return lot;
}

/** Ids count from 1 without gaps. */
function known<Item>(items: readonly Item[], what: string, id: bigint): Item {
  const item = items[Number(id) - 1];
  if (item !== undefined) return item;
  throw new Failure("Config_Unknown", `there is no ${what} ${id}; rackbond power list shows those that there are`);
}
