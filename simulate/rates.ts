import { id } from "ethers";

import { BPS } from "../server/protocol/units.ts";
import { signQuotes } from "../world/quotes.ts";
import { tokenPriceWad } from "./fixings.ts";
import { todaysAssets } from "./prices.ts";
import { rentBps, type Scenario } from "./scenario.ts";
import type { Scene } from "./stage.ts";
import { amountOf } from "../server/model/dealFile.ts";

/** The price index for rents that follow the market. `fix` sets the price of a GPU-hour on a day of a month. */
export interface Rates {
  address: string;
  fix(month: number, dayAt: number): Promise<void>;
}

/** The index with its publishers listed; undefined if the scenario's rents are as agreed. */
export async function openRates(scene: Scene, scenario: Scenario): Promise<Rates | undefined> {
  if (scenario.rents.length === 0) return undefined;
  const { deal, chain, parties, as } = scene;
  const { computeIndex } = as(parties.admin);
  for (const { address } of parties.publishers) await chain.send(() => computeIndex.listPublisher(address, true));
  const fixed = new Set<number>();
  return {
    address: await sourceOf(scene),
    async fix(month, dayAt) {
      if (fixed.has(dayAt)) return;
      fixed.add(dayAt);
      for (const model of new Set(deal.leases.map(({ lot }) => deal.lots[lot]!.model))) {
        const todaysWad = (todaysAssets(deal, model) * tokenPriceWad(deal)) / amountOf(deal, "1");
        const rateWad = (todaysWad * BigInt(rentBps(deal, scenario, month))) / BPS;
        const quoted = { modelId: id(model), dayAt, rateWad };
        const [quotes, signatures] = await signQuotes(computeIndex, parties.publishers, quoted);
        await chain.send(() => computeIndex.fix(quotes, signatures));
      }
    },
  };
}

/** The index in the deal's currency. Its publishers quote dollars. */
async function sourceOf({ deal, chain, addresses, asset, parties, as }: Scene): Promise<string> {
  if ((deal.currency?.code ?? "USD") === "USD") return addresses.computeIndex;
  const currencies = as(parties.keeper).currencies!;
  await chain.send(() => currencies.convertIndex(addresses.computeIndex, asset));
  return await currencies.convertedIndexOf(addresses.computeIndex, asset);
}
