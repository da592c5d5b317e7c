import { priceWad } from "../model/book.ts";
import { answerOr } from "../protocol/contracts.ts";
import { FACILITY_STATES } from "../protocol/deal.ts";
import type { ActionContext, Plan } from "./action.ts";
import { figureText, price, type Text } from "./figures.ts";

// The one rule for every price of shares that a person names or takes. All prices here include accrued interest.

const FAR_PERCENT = 10n;

/** What one share is worth to a seller and to a buyer. */
export interface ShareValue {
  readonly exitWad: bigint;
  readonly entryWad: bigint;
  /** Without an appraisal these are the outstanding principal, and that with the interest owed. */
  readonly isAppraised: boolean;
}

/** A purchase or sale of shares, in one or more parts. */
export interface Trade {
  readonly shareToken: string;
  readonly asset: string;
  readonly isBuying: boolean;
  readonly pricesWad: readonly bigint[];
}

const WORDS = {
  value: { en: "its value", ja: "評価額" },
  owed: { en: "what is outstanding on it", ja: "未償還額" },
  notAppraised: {
    en: "No value is known for these shares. The price was compared only with what is outstanding on them.",
    ja: "この持分には評価額がありません。価格は未償還額とのみ比較しています。",
  },
  notCompared: {
    en: "No value is known for these shares in this currency, so the price was not checked. Check it yourself.",
    ja: "この持分にはこの通貨での評価額がないため、価格は検証されていません。ご自身で確認してください。",
  },
};

/** The value by the newest appraisal, however old. Undefined for a token that is no class with shares in this asset. */
export async function shareValueOf(
  { contracts }: Pick<ActionContext, "contracts">,
  { shareToken, asset }: Pick<Trade, "shareToken" | "asset">,
): Promise<ShareValue | undefined> {
  const token = contracts.classToken(shareToken);
  const address = await answerOr(token.facility(), undefined);
  // A vault names itself as its facility.
  if (address === undefined || address.toLowerCase() === shareToken.toLowerCase()) return undefined;
  const facility = contracts.facility(address);
  const [shares, ownAsset, state, classCount] = await Promise.all([
    token.totalSupply(),
    facility.asset(),
    facility.state(),
    facility.classCount(),
  ]);
  const tokens = await Promise.all(Array.from({ length: Number(classCount) }, (_, at) => facility.classToken(at)));
  const classIndex = tokens.findIndex((one) => one.toLowerCase() === shareToken.toLowerCase());
  if (classIndex < 0 || shares === 0n || ownAsset.toLowerCase() !== asset.toLowerCase()) return undefined;
  const perShare = (assets: bigint) => priceWad({ assets, shares });
  const value = await contracts.valuation.classValue(address, classIndex);
  const stateName = FACILITY_STATES[Number(state)];
  // No appraisal counts what a closed facility may still recover.
  if (value.computedAt > 0n && stateName !== "Closed")
    return { exitWad: perShare(value.exitAssets), entryWad: perShare(value.entryAssets), isAppraised: true };
  const principalAssets = stateName === "Raising" ? shares : await facility.outstandingAssets(classIndex);
  const claimAssets = await answerOr(facility.claimAssets(classIndex), 0n);
  const owedAssets = claimAssets > principalAssets ? claimAssets : principalAssets;
  return { exitWad: perShare(principalAssets), entryWad: perShare(owedAssets), isAppraised: false };
}

/** The side on which a price is far from a value; undefined if it is near. */
export function farSideOf(atWad: bigint, { exitWad, entryWad }: ShareValue): "below" | "above" | undefined {
  if (atWad * 100n < exitWad * (100n - FAR_PERCENT)) return "below";
  return atWad * 100n > entryWad * (100n + FAR_PERCENT) ? "above" : undefined;
}

/**
 * Judges a trade by its worst price. A far price by which the account loses needs a second confirmation. One in its
 * favour is added to the plan's `warnings`, and so is a missing value.
 */
export async function priceCheck(
  context: Pick<ActionContext, "contracts">,
  trade: Trade,
  warnings: readonly Text[] = [],
): Promise<Pick<Plan, "warnings" | "farPrice">> {
  const { isBuying, pricesWad } = trade;
  if (pricesWad.length === 0) return { warnings };
  const value = await shareValueOf(context, trade);
  if (value === undefined) return { warnings: [...warnings, WORDS.notCompared] };
  const notes = value.isAppraised ? warnings : [...warnings, WORDS.notAppraised];
  const worstWad = pricesWad.reduce((worst, one) => ((isBuying ? one > worst : one < worst) ? one : worst));
  const side = farSideOf(worstWad, value);
  if (side === undefined) return { warnings: notes };
  const shown = (wad: bigint) => figureText(price(wad, { symbol: "" }));
  const [at, worth] = [shown(worstWad), shown(side === "below" ? value.exitWad : value.entryWad)];
  const measure = value.isAppraised ? WORDS.value : WORDS.owed;
  const text = {
    en: `You would ${isBuying ? "pay" : "get"} ${at} for a share. That is more than ${FAR_PERCENT} % ${side} ${measure.en}, ${worth}.`,
    ja: `1口あたりの${isBuying ? "支払額" : "受取額"} ${at} は、${measure.ja} ${worth} を${FAR_PERCENT}%超${side === "below" ? "下回り" : "上回り"}ます。`,
  };
  return side === (isBuying ? "above" : "below") ? { warnings: notes, farPrice: text } : { warnings: [...notes, text] };
}
