import { formerLeaseWords, type FormerLease } from "./formerLeases.ts";

// The protections that a facility lacks. The API, the portal and the commands all warn with these sentences.

export const CAUTIONS = [
  "OlderContracts",
  "NothingListed",
  "NoReserve",
  "NoLtvCovenant",
  "NoBonds",
  "NoWorkout",
  "NoOwner",
] as const;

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
  readonly hasWorkout: boolean;
  readonly hasOwner: boolean;
}

export function cautionsOf({
  isOlder,
  listedLotCount,
  hasReserve,
  hasLtvCovenant,
  needsBonds,
  hasWorkout,
  hasOwner,
}: Protections): Caution[] {
  const applies: Record<Caution, boolean> = {
    OlderContracts: isOlder,
    // Older contracts cannot list anything, and their own caution says what that means.
    NothingListed: !isOlder && listedLotCount === 0,
    NoReserve: !hasReserve,
    NoLtvCovenant: !hasLtvCovenant,
    NoBonds: !isOlder && !needsBonds,
    NoWorkout: !isOlder && !hasWorkout,
    NoOwner: !hasOwner,
  };
  return CAUTIONS.filter((caution) => applies[caution]);
}

interface StrayLeases {
  readonly plantedLeaseIds: readonly string[];
  readonly formerLeases: readonly FormerLease[];
}

/** The cautions for planted and former leases, in the form of the others. */
export function plantingCautions({ plantedLeaseIds, formerLeases }: StrayLeases) {
  const planted =
    plantedLeaseIds.length === 0 ? [] : [{ code: "PlantedLease", words: CAUTION_WORDS.PlantedLease } as const];
  return [...planted, ...formerLeaseWords(formerLeases)].map((one) => ({ ...one, text: one.words.en }));
}

/** The states in which a payoff is still to come or possible. */
export const CALLABLE_STATES: readonly string[] = ["Raising", "Funding", "Performing", "CashTrap", "EarlyAmortisation"];

type Callable = { readonly state: string } & Readonly<
  Record<"ownership" | "callableAt" | "paidOffAt" | "unwoundAt", string | null>
>;

/** Whether the sponsor can still buy the equity out. */
export function isCallablePurchase({ state, ownership, callableAt, paidOffAt, unwoundAt }: Callable): boolean {
  return ownership === "purchase" && Boolean(callableAt) && !paidOffAt && !unwoundAt && CALLABLE_STATES.includes(state);
}

/** The caution for such a facility, in the form of the others. */
export function callCautions(facility: Callable & { readonly callPrices?: object }) {
  const words = chooseCallCaution(facility.callPrices !== undefined);
  return isCallablePurchase(facility) ? [{ code: "Callable", text: words.en, words } as const] : [];
}

export function chooseCallCaution(hasTable: boolean) {
  return CAUTION_WORDS[hasTable ? "CallableAtTable" : "Callable"];
}

/** What each caution means for a holder. */
export const CAUTION_WORDS: Record<
  Caution | "PlantedLease" | "Callable" | "CallableAtTable",
  Readonly<Record<"en" | "ja", string>>
> = {
  PlantedLease: {
    en: "A lease was assigned to this facility before its creation, and the facility never accepted it. Its lessee can pay in money that counts as the facility's cash and is later refunded. That can hold off enforcement while the hardware loses its value, and falsify the share prices and the payoff price. This cannot be repaired. Do not invest; the deal needs a new facility.",
    ja: "この案件には、作成前に、案件の承諾のないリースが譲渡されています。そのリース先は、案件の現金として計上され、後で返金される資金を払い込むことができます。これにより、ハードウェアの価値が下がる間も担保権の実行が妨げられ、持分の価格や一括返済額が歪められるおそれがあります。修復はできません。投資しないでください。案件を組成し直す必要があります。",
  },
  Callable: {
    en: "From the call date, the sponsor can buy the equity out. A staged breach or a lapsed rating lowers that price, and can take the equity's whole profit although all rent is paid. Unless you control the sponsor, judge the equity by its yield to worst.",
    ja: "期限前償還の開始日以降、スポンサーは劣後持分を買い取れます。意図的なコベナンツ違反や格付けの失効でその価格は下がり、賃料が全額支払われても劣後持分の利益がすべて失われることがあります。スポンサーを支配していない場合は、最低利回りで判断してください。",
  },
  CallableAtTable: {
    en: "From the call date, the sponsor can buy the equity out, by paying the facility at least the price in its table of call prices. The table does not bind a casualty release, an auction or a listed purchase option, and does not protect rent by the hour. Unless you control the sponsor, judge the equity by its yield to worst.",
    ja: "期限前償還の開始日以降、スポンサーは償還価格表の価格以上を案件に支払って、劣後持分を買い取れます。この表は、滅失ロットの精算、オークション、対象リースの購入オプションには適用されず、従量制の賃料も保護しません。スポンサーを支配していない場合は、最低利回りで判断してください。",
  },
  OlderContracts: {
    en: "This facility runs on older contracts, which have known errors and cannot be changed. Its sponsor, an operator or a lessee can use them to take collateral or cash that should repay the holders, for example by letting a pledged lot to a friend for nothing. Loans against its shares can be liquidated far below their value. A holder has to trust these parties.",
    ja: "この案件は旧版のコントラクトで動作しており、既知の不具合があり、変更もできません。スポンサー、GPU事業者、リース先は、担保ロットを関係者に無償で貸すなどして、保有者への返済に充てるべき担保や現金を奪うことができます。持分を担保とする借入は、価値を大きく下回る価格で清算されるおそれがあります。保有者はこれらの当事者を信頼するほかありません。",
  },
  NoWorkout: {
    en: "This facility runs on contracts of version 0.3.0, which cannot be changed. One late rent can start early amortisation for good, and a deal with several senior tranches can then be enforced although all rent is paid. Its values ignore senior fees, and count future rent in full even if the lessee is in arrears or the GPUs are down. Nobody can grant a standstill, pay it off in cash, settle a lost lot or unwind it.",
    ja: "この案件はバージョン0.3.0のコントラクトで動作しており、変更できません。一度の賃料の遅れで早期償還が始まって元に戻らず、シニアトランシェが複数ある場合は、賃料が全額支払われていても担保権が実行されることがあります。評価額は優先費用を考慮せず、リース先の延滞中やGPUの停止中も将来賃料を全額算入します。スタンドスティル、現金での一括返済、滅失ロットの精算、解消はできません。",
  },
  NoOwner: {
    en: "This facility does not say who owns the hardware. Its lots go back to their operator once all principal is repaid. The operator can bring that about early, for example by breaking a covenant, and keep hardware that the equity paid for. That tranche is safe from this only if the operator holds it.",
    ja: "この案件はハードウェアの所有者を定めていません。元本がすべて返済されると、ロットはGPU事業者に戻ります。GPU事業者はコベナンツ違反などでその時期を早め、劣後持分の資金で購入したハードウェアを手元に残すことができます。このリスクがないのは、GPU事業者自身が劣後持分を保有する場合だけです。",
  },
  NothingListed: {
    en: "This facility lists no lots and no leases. Its sponsor can choose the hardware after the subscribers have paid, and the lots can be let to anyone at any rent. Such a lease can be ended only by a sale in enforcement.",
    ja: "この案件は、投資対象のロットとリースを特定していません。スポンサーは申込金の払込後にハードウェアを選ぶことができ、ロットは誰にでも任意の賃料で貸し出せます。そのようなリースは、担保権実行による売却でしか終了させられません。",
  },
  NoReserve: {
    en: "This facility has no reserve that is funded at closing. Until rent has filled one, a single late rent can make it miss a payment.",
    ja: "この案件には、開始時に積み立てられる準備金がありません。賃料で準備金が積み立てられるまでは、一度の賃料の遅れで不払いとなるおそれがあります。",
  },
  NoLtvCovenant: {
    en: "This facility has no loan-to-value covenant. The equity goes on being paid even if the collateral is worth less than the senior debt.",
    ja: "この案件にはLTV条項がありません。担保の価値がシニア債務を下回っても、劣後持分への分配は続きます。",
  },
  NoBonds: {
    en: "This facility can draw on a lot that has no bond. If the lot's boards are pledged twice, no bond makes up for a part of the loss.",
    ja: "この案件は、履行保証金のないロットにも資金を実行できます。ロットのGPUが二重に担保提供されても、損失の一部を補填する履行保証金はありません。",
  },
};
