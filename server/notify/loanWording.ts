import { figureText, percent } from "../actions/figures.ts";
import { roomBpsOf, toneOf } from "../actions/lending/markets.ts";
import { fullBonusWad } from "../model/liquidation.ts";
import { PRICE_SCALE } from "../model/market.ts";
import { utcText } from "../protocol/calendar.ts";
import { printable } from "../protocol/printable.ts";
import { BPS, WAD } from "../protocol/units.ts";
import type { Liquidation } from "../schemas/markets.ts";
import { decimalText, shownDebt } from "../wording/shownAmounts.ts";
import { runText, type Notice } from "./notice.ts";
import type { PriceOutlook } from "./priceFalls.ts";
import type { Money } from "./wording.ts";

// What a borrower is told, and when.

export interface LoanPlace {
  readonly id: string;
  /** Of the collateral. */
  readonly symbol: string;
  readonly money: Money;
  /** Of the loan token, and so of the shares. */
  readonly decimalCount: number;
}

export interface Loan {
  /** The debt less the income of the collateral. */
  readonly debtAssets: bigint;
  readonly collateralShares: bigint;
  readonly lltvWad: bigint;
  /** Null if there is no usable one. */
  readonly price: bigint | null;
  /** 0 without a flag. */
  readonly flaggedAt: bigint;
}

const percentText = (bps: bigint | number) => figureText(percent(BigInt(bps), 1));

/**
 * A flag, a loan that can be liquidated or is close to it, and each fall of the price that it would not survive. An
 * outlook of null could not be computed.
 */
export function riskNotices(place: LoanPlace, loan: Loan, outlook: PriceOutlook | null | undefined): Notice[] {
  const { id, money } = place;
  const { debtAssets, collateralShares, lltvWad, price, flaggedAt } = loan;
  const name = `Your loan of ${money(shownDebt(debtAssets, place.decimalCount))} against ${printable(place.symbol)}`;
  const limitAt = (at: bigint) => (((collateralShares * at) / PRICE_SCALE) * lltvWad) / WAD;
  const healthAt = (at: bigint) => ({ healthWad: (limitAt(at) * WAD) / debtAssets });
  const limitText = (at: bigint) => money(limitAt(at));
  const told = (key: string, severity: Notice["severity"], text: string, verb = ["repay", "--amount", "AMOUNT"]) => {
    // A command with today's amount would change with each check, and be sent each time.
    const command = ["invest", ...verb, "--market", id];
    return {
      id: `loan/${id}/${key}`,
      subject: "LoanAtRisk",
      severity,
      text: `${text} ${runText(command)}`,
      endText: `An earlier warning about your loan against ${printable(place.symbol)} has ended, or another has replaced it.`,
      page: `markets/${id}`,
      task: { command, blanks: verb.filter((word) => word === "AMOUNT") },
    } satisfies Notice;
  };

  const flagged = `${name} was flagged for liquidation at ${utcText(flaggedAt)}.`;
  const bonus = percentText((fullBonusWad(lltvWad) * BPS) / WAD);
  if (price !== null && limitAt(price) < debtAssets) {
    const state = flaggedAt > 0n ? flagged : `${name} can be liquidated now.`;
    const text = `${state} Its shares carry only ${limitText(price)}, so anyone can buy them, with a bonus of up to ${bonus}. Repay or add collateral at once.`;
    return [told(flaggedAt > 0n ? "flag" : "unhealthy", "critical", text)];
  }
  const notices: Notice[] = [];
  if (flaggedAt > 0n)
    notices.push(
      price === null
        ? told("flag", "critical", `${flagged} The sale of its shares goes on as soon as they have a price again.`)
        : told("flag", "warning", `${flagged} It is healthy again, so remove the flag.`, ["unflag"]),
    );
  const tone = price === null ? undefined : toneOf(healthAt(price));
  if (tone !== undefined) {
    const text = `${name} can be liquidated if the share price falls by ${percentText(roomBpsOf(healthAt(price!)))}, or if interest takes it above ${limitText(price!)}.`;
    notices.push(told("near", tone === "bad" ? "warning" : "notice", text));
  }
  if (outlook === undefined) return notices;
  if (outlook === null) {
    const text = `${name} cannot be checked for a coming fall of the share price, because the deal cannot be appraised.`;
    return [...notices, told("unknown", "warning", text)];
  }

  // Fees and ageing take a little more by the day of the fall, so a loan that would only just survive is warned too.
  const isExposedAt = (at: bigint) => toneOf(healthAt(at)) === "bad" && (price === null || at < price);
  const falls = outlook.falls.flatMap(({ key, cause, price: after }) => {
    if (after === null)
      return told(
        key,
        "warning",
        `${cause} ${name} can be liquidated as soon as it exceeds ${percentText((lltvWad * BPS) / WAD)} of the shares' new value.`,
      );
    if (!isExposedAt(after)) return [];
    const text = `${name} is at risk. ${cause} The share price can then fall in one step, and the shares would carry about ${limitText(after)}. A larger loan can be liquidated at once, so repay or add collateral before.`;
    return told(key, "critical", text);
  });
  if (outlook.suspension !== undefined) {
    const text = `${name} may lose its price. ${outlook.suspension} Without a price you cannot borrow more or take shares back, and nobody can liquidate the loan. You can still repay.`;
    notices.push(told("suspension", "notice", text));
  }
  if (isExposedAt(outlook.barePrice)) {
    const text = `${name} depends on the deal's rent. If its lessees fail or lose their ratings, the shares carry only about ${limitText(outlook.barePrice)}, and a larger loan can be liquidated at once.`;
    notices.push({ ...told("exposed", "notice", text), isRecord: true });
  }
  return [...falls, ...notices];
}

/** Income of posted shares stays in the market until its owner takes it. */
export function incomeNotices({ id, symbol, money }: LoanPlace, assets: bigint, hasDebt: boolean): Notice[] {
  if (assets === 0n) return [];
  const command = ["invest", hasDebt ? "repay-from-income" : "claim-income", "--market", id];
  const use = hasDebt
    ? "It earns no interest, and lowers your debt only when you apply it"
    : "It is not sent by itself";
  return [
    {
      id: `claim/${id}/${assets}`,
      subject: "ClaimReady",
      severity: "notice",
      text: `Your collateral in ${printable(symbol)} has earned ${money(assets)}. ${use}. ${runText(command)}`,
      page: `markets/${id}`,
      isRecord: true,
      task: { command, blanks: [] },
    },
  ];
}

export function liquidationNotice({ id, symbol, money, decimalCount }: LoanPlace, done: Liquidation): Notice {
  const { transactionHash, liquidatedAt, seizedShares, repaidAssets, badDebtAssets } = done;
  const shares = `${decimalText(BigInt(seizedShares), decimalCount)} of your ${printable(symbol)} shares`;
  const rest =
    badDebtAssets === "0"
      ? "Any other shares stay posted as your collateral."
      : `No shares are left, and the lenders have lost the remaining ${money(badDebtAssets)}.`;
  return {
    id: `loan/${id}/liquidation/${transactionHash}/${repaidAssets}`,
    subject: "LoanLiquidated",
    // Only this severity is never told again.
    severity: "notice",
    text: `At ${utcText(liquidatedAt)}, a liquidation sold ${shares} and repaid ${money(repaidAssets)} of your loan. ${rest}`,
    page: `markets/${id}`,
    isRecord: true,
  };
}
