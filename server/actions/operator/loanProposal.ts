import { ZeroAddress, ZeroHash } from "ethers";

import { dayOf } from "../../model/deal/dates.ts";
import { decimalOf } from "../../model/dealFigures.ts";
import { obstacle } from "../../model/financing/advance.ts";
import { newestMeterOf, siteObstacles } from "../../model/financing/covenants.ts";
import { leasedLotOf } from "../../model/financing/leasedLot.ts";
import { loanLimitsOf, loanOf } from "../../model/financing/loan.ts";
import { closingOf, LOAN_TERMS, monthsLeftOf, type LeasedLot } from "../../model/financing/loanFile.ts";
import { min } from "../../protocol/bigints.ts";
import { listingOf } from "../../protocol/currencies.ts";
import { listableLeaseOf } from "../../protocol/financing/listing.ts";
import { counted } from "../../protocol/plural.ts";
import { demand } from "../../protocol/refusal.ts";
import { DAY_SEC } from "../../protocol/seconds.ts";
import type { LeaseTermsJson } from "../../protocol/leasing/drafts.ts";
import { demandNewBusiness } from "../../protocol/released.ts";
import { termsFromFields, USUAL } from "../../wording/draftFields.ts";
import type { AnyObstacle } from "../../wording/obstacleWords.ts";
import { badValue, demandTyped } from "../../wording/typed.ts";
import { bpsIn } from "../../wording/typedRate.ts";
import { typedDayStart } from "../../wording/typedTime.ts";
import { chainTimeAt, type ActionContext, type Field, type Input } from "../action.ts";
import { optional, textField, wholeField } from "../fields.ts";
import type { Text } from "../figures.ts";
import { unitOf } from "../stablecoin/wallet.ts";
import { formatterOf, typedAssets } from "./amounts.ts";

// Proposes a facility of the operator's own: a loan on one leased lot.

const { minMonths, usualMonths, leadDays } = LOAN_TERMS;
const DEAL_CURRENCIES = ["USD", "EUR", "JPY"];

function couponIn(text: string): number {
  const typed = bpsIn(text);
  if (typed.kind === "amount" && typed.units >= 100n && typed.units <= 5_000n) return Number(typed.units);
  throw badValue(
    text,
    "The coupon must be from 1% to 50%, with at most two decimals.",
    "表面利率は1%から50%まで、小数2桁以内で入力してください。",
  );
}

function priceField(label: Text, about: string): Field<string> {
  const read = (text: string) => decimalOf(typedAssets(text, { symbol: "", decimalCount: 6 }));
  return { kind: "amount", label, about: `${about}, in the lease's currency; default: assumed for the country`, read };
}

/** What an operator may choose. */
export const LOAN_FIELDS = {
  amount: optional(textField({ en: "Loan amount", ja: "借入額" }, "principal; default: the most possible", "amount")),
  months: optional(
    wholeField(
      { en: "Term in months", ja: "期間（月）" },
      `term; default: the rest of the lease, up to ${usualMonths}`,
    ),
  ),
  coupon: optional({
    kind: "percent",
    label: { en: "Coupon in %", ja: "表面利率（%）" },
    about: `yearly interest that you offer; default: ${LOAN_TERMS.couponBps / 100}`,
    read: couponIn,
  }),
  start: optional({
    kind: "day",
    label: { en: "Earliest day of the draw", ja: "最短の引き出し日" },
    about: `earliest day of the draw; default: in ${counted(leadDays, "day")}`,
    read: (text) => demandTyped(typedDayStart, text),
  }),
  powerPrice: optional(priceField({ en: "Price of a kWh", ja: "1 kWhの電力単価" }, "your price of a kWh")),
  colocationPrice: optional(
    priceField({ en: "Colocation for a kW-month", ja: "1 kWあたりの月額コロケーション料" }, "your price of a kW-month"),
  ),
};

/** For a lot without a lease, the portal first asks for a rent. */
export const ESTIMATE_FIELDS = {
  rent: optional(
    textField({ en: "Monthly rent in dollars", ja: "月額賃料（米ドル）" }, "rent of the assumed lease", "amount"),
  ),
  ...LOAN_FIELDS,
};

export type Proposal = Awaited<ReturnType<typeof proposeLoan>>;

/**
 * Refuses a lot that can carry no loan. What its operator can still put right is listed as `obstacles`. With a `rent`,
 * the result is only an estimate, for the lease that the portal's form proposes. Its lease's id is then 0.
 */
export async function proposeLoan(
  context: ActionContext,
  lotId: bigint,
  wishes: Input<typeof LOAN_FIELDS>,
  rent?: string,
) {
  demandNewBusiness(context.deployment);
  const nowAt = await chainTimeAt(context);
  const draft =
    rent === undefined ? undefined : usualLease(context, lotId, rent, wishes.start ?? nowAt + BigInt(DAY_SEC));
  const token = await tokenOfLoan(context, lotId, draft?.asset);
  const unit = await unitOf(context, token.token);
  const dollarDecimalCount = context.asset.decimalCount;
  const leased = await leasedLotOf(context.contracts, lotId, { ...token, dollarDecimalCount }, nowAt, draft);

  const fromAt = wishes.start === undefined ? Number(nowAt) + leadDays * DAY_SEC : Number(wishes.start);
  demand(fromAt > nowAt, "Loan_BadTerms", {
    en: `The draw must be after ${dayOf(Number(nowAt))}, with time for the approval and the raise.`,
    ja: `引き出し日は、承認と募集の期間を見込んで${dayOf(Number(nowAt))}より後にしてください。`,
  });
  const closing = closingOf(leased.lease, fromAt);
  const leftCount = closing === undefined ? 0 : monthsLeftOf(leased.lease, closing);
  demand(closing !== undefined && leftCount >= minMonths, "Loan_NoLease", {
    en: `A loan needs at least ${counted(minMonths, "month")} of rent after its draw, and lease ${leased.leaseId} has ${leftCount}. Borrow once it is renewed or replaced.`,
    ja: `融資には引き出し後${minMonths}か月以上の賃料が必要ですが、リース${leased.leaseId}の残りは${leftCount}か月です。更新後または新しいリースで申し込んでください。`,
  });
  const sizing = sizingOf(leased, leftCount, wishes);
  const limits = loanLimitsOf(leased, closing, sizing);
  demand(limits.byCoverAssets > 0n, "Loan_TooSmall", {
    en: "The operating costs leave too little of the rent for a loan. If power or colocation costs you less than assumed, name your own prices.",
    ja: "運営実費を差し引くと、返済に充てる賃料が残りません。電力やコロケーションが想定より安い場合は、実際の単価を指定してください。",
  });
  demand(limits.byValueAssets > 0n, "Loan_TooSmall", {
    en: "The lot's value carries no loan over this term. Its age, downtime or a cheap purchase option can cause that. Try a shorter term.",
    ja: "ロットの価値では、この期間の融資を受けられません。経年、停止時間、低い購入オプション価格が原因になります。期間を短くしてください。",
  });
  const mostAssets = min(limits.byCoverAssets, limits.byValueAssets);
  const tokenAssets = 10n ** BigInt(unit.decimalCount);
  const assets = wishes.amount === undefined ? mostAssets : typedAssets(wishes.amount, unit);
  const most = formatterOf(unit).amount(mostAssets);
  demand(assets >= 100n * tokenAssets && assets <= mostAssets && assets % tokenAssets === 0n, "Loan_BadTerms", {
    en: `The loan must be a whole amount from 100 to ${most}.`,
    ja: `借入額は100から${most}までの整数にしてください。`,
  });
  const loan = { ...limits, ...loanOf(leased, closing, sizing, assets) };
  return { asset: token.token, unit, leased, loan, obstacles: draft ? [] : await obstaclesOf(context, leased) };
}

/** The usual terms in dollars, firm for their whole term. The account stands in for the lessee. */
function usualLease({ account, asset, deployment }: ActionContext, lotId: bigint, rent: string, startAt: bigint) {
  const baseRentAssets = typedAssets(rent, asset);
  demand(baseRentAssets > 0n, "Loan_BadTerms", {
    en: "The rent must be more than 0.",
    ja: "賃料は0より大きい額にしてください。",
  });
  const named = { lotId: String(lotId), lessee: account, startDay: dayOf(Number(startAt)), baseRent: "0" };
  const place = { payee: account, asset: deployment.addresses.asset, assetDecimalCount: asset.decimalCount };
  const fields = { ...USUAL, ...named };
  const terms = termsFromFields(fields, { ...place, indexSource: ZeroAddress, salt: ZeroHash }) as LeaseTermsJson;
  return { ...terms, baseRentAssets: String(baseRentAssets) };
}

function sizingOf({ clauses }: LeasedLot, leftCount: number, wishes: Input<typeof LOAN_FIELDS>) {
  const { powerPrice: powerPerKWh, colocationPrice: colocationPerKWMonth } = wishes;
  const months = Number(wishes.months ?? Math.min(leftCount, usualMonths));
  const couponBps = wishes.coupon ?? LOAN_TERMS.couponBps;
  demand(months >= minMonths && months <= leftCount, "Loan_BadTerms", {
    en: `The term must be from ${counted(minMonths, "month")} to the ${leftCount} that the lease has left.`,
    ja: `期間は${minMonths}か月から、リースの残りの${leftCount}か月までにしてください。`,
  });
  demand(!clauses.tripleNet || (powerPerKWh ?? colocationPerKWMonth) === undefined, "Loan_BadTerms", {
    en: "The lease is triple-net, so its lessee pays for power and colocation. Leave their prices out.",
    ja: "トリプルネットのリースでは、電力とコロケーションはリース先の負担です。単価は指定しないでください。",
  });
  const operatingCosts = {
    ...(powerPerKWh !== undefined && { powerPerKWh }),
    ...(colocationPerKWMonth !== undefined && { colocationPerKWMonth }),
  };
  return { months, couponBps, operatingCosts };
}

/** The token of the lot's rent. Refuses a lot that no facility could list and value. */
async function tokenOfLoan(context: ActionContext, lotId: bigint, draftAsset: string | undefined) {
  const { contracts, deployment } = context;
  const { registry, leases, valuation } = contracts;
  const { modelId } = await registry.lot(lotId);
  demand((await registry.lienHolder(lotId)) === ZeroAddress, "Loan_Obstacles", {
    en: `Lot ${lotId} is pledged already. It can secure a new loan once its facility has released it. Wait for that, or choose another lot.`,
    ja: `ロット${lotId}はすでに担保提供されています。新しい融資は、担保の解除後に申し込めます。解除を待つか、別のロットを選んでください。`,
  });
  const leaseId = await leases.leaseOf(lotId);
  const asset = draftAsset ?? (leaseId === 0n ? undefined : (await leases.lease(leaseId)).terms.asset);
  const isListable = async (token: string) => (await listableLeaseOf(contracts, lotId, token)) !== 0n;
  demand(asset !== undefined && (draftAsset !== undefined || (await isListable(asset))), "Loan_NoLease", {
    en: `A loan is repaid from a fixed rent, so lot ${lotId} needs a take-or-pay lease without a default or a notice. Open one first.`,
    ja: `融資は固定賃料から返済されるため、ロット${lotId}には債務不履行や解約予告のないテイク・オア・ペイのリースが必要です。先にリースを開始してください。`,
  });
  const token = await listingOf(contracts, deployment, asset);
  demand(token !== undefined && DEAL_CURRENCIES.includes(token.code) && token.decimalCount >= 6, "Loan_NoLease", {
    en: `The rent is paid in ${asset}. A loan needs a lease in a token that is listed for dollars, euros or yen. Ask the platform to list the token.`,
    ja: `賃料は${asset}で支払われています。融資には、ドル、ユーロ、円の登録トークン建てのリースが必要です。プラットフォームにトークンの登録を依頼してください。`,
  });
  demand((await valuation.curve(modelId)).residualBps.length > 0, "Loan_TooSmall", {
    en: "The lot's model has no value curve, so the lot counts for nothing. Ask the risk manager to set one.",
    ja: "このモデルには価値曲線がないため、ロットを評価できません。リスク担当に設定を依頼してください。",
  });
  return token;
}

async function obstaclesOf({ contracts }: ActionContext, { lotId, leaseId }: LeasedLot): Promise<AnyObstacle[]> {
  const { registry, bonds, leases } = contracts;
  const [{ operator }, level, standingAssets, bondAssets, meter] = await Promise.all([
    registry.lot(lotId),
    registry.evidenceClass(lotId),
    bonds.standingAssets(await bonds.lotBondId(lotId)),
    bonds.requiredLotAssets(lotId),
    newestMeterOf(contracts, lotId),
  ]);
  const covenants = { countries: [], minCoverageBps: BigInt(LOAN_TERMS.minCoverageBps) };
  return [
    (await registry.isRetired(lotId)) && obstacle("Retired"),
    (await registry.isFrozen(lotId)) && obstacle("Frozen"),
    level < LOAN_TERMS.minEvidenceClass && obstacle("WeakEvidence", level, BigInt(LOAN_TERMS.minEvidenceClass)),
    !(await bonds.isBonded(lotId)) && obstacle("NotBonded", standingAssets, bondAssets),
    (await leases.payeeOf(leaseId)) !== operator && obstacle("RentElsewhere"),
    ...(await siteObstacles(contracts, lotId, meter, covenants)),
  ].filter((one) => one !== false);
}
