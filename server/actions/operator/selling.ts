import { limitOf, type Lender } from "../../model/financing/advance.ts";
import { min } from "../../protocol/bigints.ts";
import { ownershipOf } from "../../protocol/financing/ownershipOf.ts";
import { BPS } from "../../protocol/units.ts";
import type { Advance } from "../../schemas/operators.ts";
import type { ActionContext } from "../action.ts";
import type { Text } from "../figures.ts";
import { lotsOf } from "../pledged.ts";
import { stopping, type Warning } from "../risks.ts";
import { formatterOf, namedUnitOf } from "./amounts.ts";
import { budgetAssetsOf } from "./salePrice.ts";

// What an operator gives up to a purchase, or to somebody else's loan.

const FOR_GOOD = {
  en: "The investors get all rent and the whole price of a later sale. You get neither the hardware nor any surplus back, even when all debt is repaid.",
  ja: "賃料の全額と後の売却代金の全額は投資家のものです。債務が完済されても、ハードウェアも余剰金も戻りません。",
};

function borrowerWarnings(borrower: string | null, operator: string): Text[] {
  if (borrower === null || borrower.toLowerCase() === operator.toLowerCase()) return [];
  return [
    {
      en: `This is a loan to ${borrower}. Your hardware secures that debt, and all rent that fees and senior tranches leave goes to that borrower's equity, not to you.`,
      ja: `これは${borrower}へのローンです。ご自身のハードウェアがその債務を担保し、手数料とシニアノートへの支払い後に残る賃料は、ご自身ではなく借り手の劣後持分に支払われます。`,
    },
  ];
}

/** What a lot's operator has to know before it offers the lot. `amount` formats the facility's token. */
export function offerWarnings(advance: Advance, operator: string, amount: (assets: string) => string): Text[] {
  const { ownership, borrower, sponsor, stage } = advance;
  if (ownership !== "purchase") return borrowerWarnings(borrower, operator);
  if (stage === "Pledged") return [FOR_GOOD];
  const most = amount(advance.advanceAssets);
  const sale = {
    en: `You are SELLING this hardware. The price is what the sponsor draws, at most ${most}, and it is paid to the sponsor ${sponsor}. The first draw makes the sale, however small it is.`,
    ja: `これはハードウェアの売却です。代金はスポンサーが引き出す額（最大${most}）で、スポンサー${sponsor}に支払われます。金額にかかわらず、最初の引き出しで売却が成立します。`,
  };
  return [sale, FOR_GOOD];
}

/** An operator's consent to another's deal stops. The refusal has `losses` too, because it is all that a script prints. */
export function stopOthersDeal(sponsor: string, operator: string, losses: readonly Text[]): readonly Warning[] {
  if (BigInt(sponsor) === BigInt(operator)) return losses;
  const trust = {
    en: `No contract makes the sponsor ${sponsor} pass on what it draws, so agree on your payment first.`,
    ja: `スポンサー${sponsor}が引き出した資金を渡すことをコントラクトは強制しないため、支払いについて事前に合意してください。`,
  };
  return [...losses, trust].map((text) => stopping("othersDeal", text));
}

type Successor = Pick<Lender, "address"> & Partial<Lender>;

/**
 * What the account has to know before its lots pass from one facility to another. Only events have the successor's
 * advance rate and reserve. Without them, the price is bounded less tightly.
 */
export async function successorWarnings(
  context: ActionContext,
  from: string,
  { address, advanceBps = BPS, initialReserveAssets = 0n }: Successor,
): Promise<readonly Warning[]> {
  const { contracts, account } = context;
  const successor = contracts.facility(address);
  const [old, next] = await Promise.all([ownershipOf(contracts.facility(from)), ownershipOf(successor)]);
  const sponsor = await successor.sponsor();
  if (next.ownership !== "purchase") return stopOthersDeal(sponsor, account, borrowerWarnings(next.borrower, account));
  if (old.ownership === "purchase") return [FOR_GOOD];
  let mostAssets = 0n;
  for (const lotId of await lotsOf(context, from))
    if ((await contracts.registry.lot(lotId)).operator.toLowerCase() === account.toLowerCase())
      mostAssets += (await limitOf(contracts, { address, advanceBps, isOlder: false }, lotId)).limitAssets;
  if (mostAssets === 0n) return stopOthersDeal(sponsor, account, [FOR_GOOD]);
  const { amount } = formatterOf(await namedUnitOf(context, await successor.asset()));
  const most = amount(min(mostAssets, await budgetAssetsOf(context, address, initialReserveAssets)));
  const sale = {
    en: `The successor is a purchase, so you are SELLING your hardware, for at most ${most}. That money pays the holders of the present facility, and any rest goes to the sponsor ${sponsor}.`,
    ja: `借り換え先は買取型のため、これはハードウェアの売却です。代金は最大${most}で、現在の案件の保有者に支払われ、残額はスポンサー${sponsor}が受け取ります。`,
  };
  return stopOthersDeal(sponsor, account, [sale, FOR_GOOD]);
}
