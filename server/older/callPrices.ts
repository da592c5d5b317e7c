import type { Contracts } from "../protocol/contracts.ts";
import { demand } from "../protocol/refusal.ts";
import { isBeforeRevision } from "./marks.ts";

/** Refuses a table of call prices on a deployment of 0.9.0 or earlier, whose factory would only say `Facilities_BadClass`. */
export async function demandCallPrices(
  contracts: Pick<Contracts, "valuation">,
  table: readonly unknown[] = [],
  readCode?: (address: string) => Promise<string>,
): Promise<void> {
  if (table.length === 0) return;
  demand(!(await isBeforeRevision(contracts, readCode)), "Deploy_OlderContracts", {
    en: "The contracts of this deployment are from version 0.9.0 or earlier, and take no table of call prices. Use a new deployment. Or leave callPricesBps out, and with outside equity callableMonth too.",
    ja: "このデプロイのコントラクトはバージョン0.9.0以前のもので、償還価格表に対応していません。新しいデプロイを使ってください。または、callPricesBpsを省き、外部から出資を募る場合はcallableMonthも省いてください。",
  });
}
