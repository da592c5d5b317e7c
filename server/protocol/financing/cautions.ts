// The protections that a facility lacks. The API, the portal and the commands all warn with these sentences.

export const CAUTIONS = ["OlderContracts", "NothingListed", "NoReserve", "NoLtvCovenant", "NoBonds"] as const;

export type Caution = (typeof CAUTIONS)[number];

/** What is fixed when a facility is created. */
export interface Protections {
  readonly isOlder: boolean;
  readonly listedLotCount: number;
  /** A reserve is funded at closing. */
  readonly hasReserve: boolean;
  readonly hasLtvCovenant: boolean;
  /** A draw needs the lot's bond. */
  readonly needsBonds: boolean;
}

export function cautionsOf({
  isOlder,
  listedLotCount,
  hasReserve,
  hasLtvCovenant,
  needsBonds,
}: Protections): Caution[] {
  const applies: Record<Caution, boolean> = {
    OlderContracts: isOlder,
    // Older contracts cannot list anything, and their own caution says what that means.
    NothingListed: !isOlder && listedLotCount === 0,
    NoReserve: !hasReserve,
    NoLtvCovenant: !hasLtvCovenant,
    NoBonds: !isOlder && !needsBonds,
  };
  return CAUTIONS.filter((caution) => applies[caution]);
}

/** What each caution means for a holder. */
export const CAUTION_WORDS: Record<Caution, Readonly<Record<"en" | "ja", string>>> = {
  OlderContracts: {
    en: "This facility runs on older contracts, which have known errors and cannot be changed. Its sponsor, an operator or a lessee can use them to take collateral or cash that should repay the holders, for example by letting a pledged lot to a friend for nothing. Loans against its shares can be liquidated far below their value. A holder has to trust these parties.",
    ja: "このファシリティは旧版のコントラクトで動作しており、既知の不具合があり、変更もできません。スポンサー、GPU事業者、賃借人は、担保ロットを知人に無償で貸すなどして、保有者への返済に充てるべき担保や現金を奪うことができます。持分を担保とする借入は、価値を大きく下回る価格で清算されるおそれがあります。保有者はこれらの当事者を信頼するほかありません。",
  },
  NothingListed: {
    en: "This facility lists no lots and no leases. Its sponsor can choose the hardware after the subscribers have paid, and the lots can be let to anyone at any rent. Such a lease can be ended only by a sale in enforcement.",
    ja: "このファシリティはロットもリースも掲載していません。スポンサーは申込金の払込後にハードウェアを選ぶことができ、ロットは誰にでも任意の賃料で貸し出せます。そのようなリースは、担保権実行による売却でしか終了させられません。",
  },
  NoReserve: {
    en: "This facility has no reserve that is funded at closing. Until rent has filled one, a single late rent can make it miss a payment.",
    ja: "このファシリティには、開始時に積み立てられる準備金がありません。賃料で準備金が積み立てられるまでは、一度の賃料の遅れで不払いとなるおそれがあります。",
  },
  NoLtvCovenant: {
    en: "This facility has no loan-to-value covenant. The residual class goes on being paid even if the collateral is worth less than the senior debt.",
    ja: "このファシリティには LTV コベナンツがありません。担保の価値がシニア債務を下回っても、劣後持分への支払いは続きます。",
  },
  NoBonds: {
    en: "This facility can draw on a lot that has no bond. If the lot's boards are pledged twice, no bond makes up for a part of the loss.",
    ja: "このファシリティは、保証金のないロットでも引き出せます。ロットのボードが二重に担保提供されても、損失の一部を補填する保証金はありません。",
  },
};
