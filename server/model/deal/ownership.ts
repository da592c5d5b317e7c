import { assetsOf } from "../dealFigures.ts";
import { EXTRA_MONTHS } from "./letting.ts";
import type { Deal } from "./types.ts";

// Who owns a deal's hardware, in the sentences that its author, its issuer and its investors all read.

export const OWNERSHIP_WORDS = {
  title: { en: "Ownership", ja: "所有権" },
  loan: {
    en: "This is a loan. The operator keeps the hardware, which secures the debt until it is repaid. Only the borrower can subscribe to the equity.",
    ja: "これは融資です。ハードウェアはGPU事業者のもので、完済まで債務の担保となります。劣後持分に申し込めるのは借り手だけです。",
  },
  purchase: {
    en: "This is a purchase. The operator sells the hardware to the investors, and does not get it back. In the end each lot is sold for them.",
    ja: "これは買取です。GPU事業者はハードウェアを投資家に売却し、返還は受けません。各ロットは最終的に投資家のために売却されます。",
  },
  undeclared: {
    en: "The owner of the hardware is not declared. An operator that causes early repayment can keep hardware that the equity paid for, so only the operator should hold the equity.",
    ja: "ハードウェアの所有者が宣言されていません。GPU事業者は早期返済を引き起こすことで、劣後持分が代金を支払ったハードウェアを手元に残せます。劣後持分はGPU事業者だけが保有すべきです。",
  },
};

export const DECLARE_OWNER = {
  en: 'Set "ownership" in the deal file to "purchase" if outside equity pays for the hardware, or to "loan" if the operator borrows against it.',
  ja: '案件ファイルの"ownership"を、外部の出資でハードウェアを購入する場合は"purchase"、GPU事業者が担保にして借り入れる場合は"loan"にしてください。',
};

const UNDECLARED_NOTE = `${OWNERSHIP_WORDS.undeclared.en} ${DECLARE_OWNER.en}`;

/**
 * A deal file as if it did not declare an owner. The template's limit on later leases goes with the other default rules
 * for them, which the oldest factories do not take.
 */
export function withoutOwner(json: unknown): object {
  const file = { ...(json as { letting?: unknown }), ownership: undefined };
  const isUsual = JSON.stringify(file.letting) === JSON.stringify({ extraMonths: EXTRA_MONTHS });
  return isUsual ? { ...file, letting: undefined } : file;
}

/** Terms that work against the owner of the hardware. */
export function ownershipNotesOf({
  ownership,
  callableMonth,
  callPricesBps,
  fees,
  residual,
  covenants,
  leases,
  classes,
}: Deal): string[] {
  if (ownership === undefined) return [UNDECLARED_NOTE];
  const fixedFees = fees.filter(({ fixed, cap }) => assetsOf(fixed) > 0n && assetsOf(cap) > 0n);
  return [
    ownership === "loan" &&
      callableMonth === undefined &&
      "The loan has no call date, so it can never be paid off early or refinanced. Set callableMonth.",
    ownership === "purchase" &&
      callableMonth !== undefined &&
      buyOutNote({ callableMonth, ...(callPricesBps && { callPricesBps }) }),
    ownership === "loan" &&
      assetsOf(residual.target) > assetsOf("1") &&
      "The lots stay pledged until the equity is repaid too, and can be sold for it. Leave the equity out, so that it is one token.",
    covenants.minCoverageBps === 0 &&
      "Without a coverage covenant, a destroyed lot cannot be released for cash. Set covenants.minCoverage above 0.",
    noteBalloon({ classes }),
    leases.some(({ purchase = "0" }) => assetsOf(purchase) > 0n) &&
      "A destroyed lot cannot be released for cash while its lease has a purchase option.",
    ...fixedFees.map(
      ({ name }) =>
        `The fixed fee of ${name} is paid before interest even while no rent comes, and lowers the collateral's value. A part of the rent (collectionsBps) stops with the rent.`,
    ),
  ].filter((note) => note !== false);
}

export function noteBalloon({ classes }: Pick<Deal, "classes">): string | false {
  return (
    classes.some(({ principal, balloon = "0" }) => principal === "Balloon" || assetsOf(balloon) > 0n) &&
    "If the rent stops, whoever pays the interest and instalments keeps the lenders from enforcing while the hardware ages. A balloon above the hardware's value at maturity is then lost in part."
  );
}

/** The risk of a purchase's call date, and its remedy. */
export function buyOutNote({ callableMonth, callPricesBps }: Pick<Deal, "callableMonth" | "callPricesBps">): string {
  if (callPricesBps !== undefined)
    return `From month ${callableMonth} the sponsor can buy the investors out at the greater of the appraised value and the table of call prices: see the yield to worst.`;
  return `From month ${callableMonth} the sponsor can buy the investors out at the appraised value, which can be far less than their rent and hardware would bring: see the yield to worst. Leave callableMonth out, unless the equity's holders control the sponsor.`;
}
