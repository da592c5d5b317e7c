import { ENGLISH_REFUSALS } from "../../wording/refusals/sentences.ts";
import type { Unit } from "../../wording/refusals/telling.ts";
import type { VerbStyle } from "../verb.ts";

/** What the verbs of `rackbond invest` have in common. */
export const INVEST: VerbStyle = {
  whose: "investor",
  json: (json, { asset }) => ({ ...json, decimals: decimalsOf(asset) }),
  sentences: {
    Config_NoOrder: () => "Give --order with a file, or --hash with an order's hash and --api, or --all.",
    Invest_WhichFacility: (f) =>
      `There are ${f.text("facilityCount")} facilities. Name a tranche by its symbol with --class, or give --facility; invest facilities lists them.`,
    Invest_WhichClass: (f) =>
      f.text("classCount") === "0"
        ? `No tranche has the symbol ${f.text("symbol")}; invest facilities lists them.`
        : `Several tranches have the symbol ${f.text("symbol")}. Give --facility too.`,
    Invest_WhichMarket: () =>
      "This does not name one lending market. Give its collateral with --class, or its id with --market.",
    Invest_MayNotTransfer: (f) =>
      BigInt(f.text("askedShares")) > BigInt(f.text("heldShares"))
        ? `You need ${f.amount("askedShares", "up")}; you have ${f.number("heldShares", "down")}.`
        : ENGLISH_REFUSALS["ERC7943CannotTransfer"]!(f),
    Invest_NotFillable: (f) =>
      f.text("status") === "0" && f.text("fillableShares") !== "0"
        ? `This order can be filled with up to ${f.number("fillableShares", "down", "asset")} shares.`
        : ENGLISH_REFUSALS[f.has("reason") ? f.text("reason") : "ShareExchange_NotFillable"]!(f),
  },
};

/** The decimals of the amounts in a result, which are in base units. */
export function decimalsOf({ decimalCount }: Unit) {
  return { assets: decimalCount, shares: decimalCount };
}
