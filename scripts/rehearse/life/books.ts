import { ZeroAddress } from "ethers";

import { tableLines } from "../../../server/cli/printer.ts";
import { centsOf, decimalOf } from "../../../server/model/dealFigures.ts";
import { sum } from "../../../server/protocol/bigints.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import { expectedOf } from "./expected.ts";
import type { Happening } from "./happening.ts";
import { SAFE_PARTIES, type Stage } from "./stage.ts";

// Compares the token's transfers and balances with the model.

const PARTIES = [...SAFE_PARTIES, "keeper"] as const;

export interface Account {
  readonly name: string;
  readonly paidAssets: bigint;
  readonly gotAssets: bigint;
  /** What it should have got, less what it should have paid. */
  readonly modelAssets: bigint;
}

export interface Books {
  readonly accounts: readonly Account[];
  readonly dateCount: number;
  readonly suppliedAssets: bigint;
  /** The sum of the accounts' balances. */
  readonly heldAssets: bigint;
}

export async function readBooks(stage: Stage): Promise<Books> {
  const { addresses, facilities } = stage.deployment();
  const facility = facilities[0]!.address;
  const { netAssets, facilityAssets, leaseAssets, bondAssets, dateCount } = expectedOf(
    await happeningsOf(stage, facility),
    stage.plot,
  );
  const places = [
    ...PARTIES.map((name) => ({ name, address: stage.addressOf(name), modelAssets: netAssets[name] })),
    { name: "facility contract", address: facility, modelAssets: facilityAssets },
    { name: "lease contract", address: addresses.leases, modelAssets: leaseAssets },
    { name: "bond contract", address: addresses.bonds, modelAssets: bondAssets },
    { name: "market contract", address: addresses.markets, modelAssets: netAssets.market },
  ];
  const token = stage.contracts.classToken(addresses.asset); // only its ERC-20 part is used
  const transfers = (await token.queryFilter(token.filters.Transfer(), 0)).map(({ args }) => args);
  const total = (isCounted: (from: string, to: string) => boolean) =>
    sum(transfers.map(([from, to, assets]) => (isCounted(from, to) ? assets : 0n)));
  return {
    accounts: places.map(({ name, address, modelAssets }) => ({
      name,
      paidAssets: total((from) => from === address),
      gotAssets: total((from, to) => to === address && from !== ZeroAddress),
      modelAssets,
    })),
    dateCount,
    suppliedAssets: total((from) => from === ZeroAddress),
    heldAssets: sum(await Promise.all(places.map(({ address }) => token.balanceOf(address)))),
  };
}

async function happeningsOf({ provider, deployment, addressOf }: Stage, facility: string): Promise<Happening[]> {
  const happenings: Happening[] = [];
  const { leases, markets } = deployment().addresses;
  const sources = {
    [facility]: INTERFACES.facility,
    [leases]: INTERFACES.leases,
    [markets]: INTERFACES.markets,
    [deployment().facilities[0]!.prices[0]!]: INTERFACES.classPrice,
  };
  for (const log of await provider.getLogs({ address: Object.keys(sources), fromBlock: 0 })) {
    const event = sources[log.address]!.parseLog(log);
    if (event === null) continue;
    const { name, args } = event;
    const isKeepers = name === "AuctionStarted" && (await log.getTransaction()).from === addressOf("keeper");
    const party = PARTIES.find((one) => addressOf(one) === args.toObject()["onBehalf"]);
    happenings.push({ name, at: BigInt((await log.getBlock()).timestamp), args: args.toObject(), isKeepers, party });
  }
  return happenings;
}

/** An amount with its sign, cut to whole cents. */
export function dollarText(assets: bigint): string {
  return assets < 0n ? `-${dollarText(-assets)}` : centsOf(assets).replace(/\B(?=(\d{3})+\.)/g, ",");
}

/** Throws unless each account agrees with the model to the unit, and all the test money is in these accounts. */
export function checkBooks({ accounts, suppliedAssets, heldAssets }: Books): void {
  const faults = accounts.flatMap(({ name, paidAssets, gotAssets, modelAssets }) => {
    const assets = gotAssets - paidAssets - modelAssets;
    return assets === 0n ? [] : `the ${name} differs from the model by ${assets} base units`;
  });
  if (heldAssets !== suppliedAssets)
    faults.push(`${decimalOf(suppliedAssets)} was supplied, but the accounts hold ${decimalOf(heldAssets)}`);
  if (faults.length > 0) throw new Error(faults.join("; "));
}

export function bookLines({ accounts }: Books): string[] {
  const rows = accounts.map(({ name, paidAssets, gotAssets, modelAssets }) => [
    name,
    ...[paidAssets, gotAssets, gotAssets - paidAssets, modelAssets].map(dollarText),
  ]);
  return tableLines(["dollars", "paid", "got", "net", "net by the model"], rows, 1);
}
