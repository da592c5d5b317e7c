// The high and medium defects of the contracts, and the deals that each can hurt. `deal --check`, the facility's page
// and docs/rules/known-issues.md all come from this table. A number is never used again: 7, 9 to 14, 30 to 32 and 34
// belong to older deployments.

/** The terms of a deal that decide its exposure. */
export interface SetUp {
  readonly ownership: "loan" | "purchase";
  readonly listsLots: boolean;
  readonly isCallable: boolean;
  /** More than one lot can be pledged. */
  readonly isPool: boolean;
  /** The debt can exceed what the hardware and the rated lessees' listed rent bring (server/model/loanGap.ts). */
  readonly hasGap: boolean;
  /** A lot has no listed lease. Only a take-or-pay lease can be listed, so any lot with hourly rent is one. */
  readonly hasUnlistedLease: boolean;
  /** A listed lease has service credits or an efficiency clause. */
  readonly hasCredits: boolean;
}

const isLoan = ({ ownership }: SetUp) => ownership === "loan";

/** Kinds of deals. A deal may be left out of a high issue only where a test shows that the move fails on it. */
export const DEAL_KINDS = {
  "all deals": () => true,
  loans: isLoan,
  purchases: (setUp) => !isLoan(setUp),
  "purchases and pools": (setUp) => !isLoan(setUp) || setUp.isPool,
  "callable purchases": (setUp) => !isLoan(setUp) && setUp.isCallable,
  "unlisted leases": ({ hasUnlistedLease }) => hasUnlistedLease,
  "loans that list no lots": (setUp) => isLoan(setUp) && !setUp.listsLots,
  "loans with a gap": (setUp) => isLoan(setUp) && setUp.hasGap,
  "loans with a gap, and with credits or an unlisted lease": (setUp) =>
    isLoan(setUp) && setUp.hasGap && (setUp.hasCredits || setUp.hasUnlistedLease),
} satisfies Record<string, (setUp: SetUp) => boolean>;

/** The issues that only a loan with a gap has. */
export const GAP_ISSUES: readonly number[] = [5, 6];

/** An issue that is "assumed" away is high as soon as an office neglects its duty, or the token refuses a transfer of zero. */
export const SEVERITIES = {
  high: { en: "High", ja: "重要度：高" },
  assumed: { en: "Only if a duty or an assumption fails", ja: "担当者の義務や前提が守られない場合に限る" },
  medium: { en: "Medium", ja: "重要度：中" },
};

/** What can be added to any deal after its closing. */
export const USES = {
  lending: { en: "loans against shares", ja: "持分を担保とする借入" },
  hours: { en: "GPU-hours", ja: "GPU時間の販売" },
};

export type Use = keyof typeof USES;

export interface KnownIssue {
  readonly number: number;
  readonly severity: keyof typeof SEVERITIES;
  /** The deals that it can hurt, or the uses without which it hurts none. */
  readonly exposed: keyof typeof DEAL_KINDS | readonly Use[];
  readonly title: Readonly<Record<"en" | "ja", string>>;
}

const makeIssue =
  (severity: KnownIssue["severity"]) =>
  (number: number, exposed: KnownIssue["exposed"], en: string, ja: string): KnownIssue => ({
    number,
    severity,
    exposed,
    title: { en, ja },
  });
export const [high, assumed, medium] = [makeIssue("high"), makeIssue("assumed"), makeIssue("medium")];

export const KNOWN_ISSUES: readonly KnownIssue[] = [
  assumed(1, "purchases and pools", "A feigned casualty frees a lot", "滅失を装ってロットを解放できます"),
  medium(2, "purchases", "A staged breach brings the sale forward", "意図的な違反で売却を早められます"),
  assumed(3, "all deals", "A lone bidder sets the price", "入札者が一人だと価格を決められます"),
  assumed(4, "all deals", "An idle lot is not sold", "遊休ロットが売却されません"),
  high(5, "loans with a gap", "Gifts put off enforcement", "資金の贈与で担保権の実行を遅らせられます"),
  high(
    6,
    "loans with a gap, and with credits or an unlisted lease",
    "Faked downtime lowers the rent",
    "停止を装って賃料を減らせます",
  ),
  assumed(
    8,
    "unlisted leases",
    "An unresolved halt holds hourly escrows",
    "報告の停止が続くと従量賃料の前払金が戻りません",
  ),
  assumed(15, "callable purchases", "A call takes the equity's profit", "期限前償還で劣後持分の利益が奪われます"),
  high(
    16,
    "loans that list no lots",
    "The operator keeps hardware for nothing",
    "GPU事業者がハードウェアを無償で手に入れます",
  ),
  assumed(
    17,
    "all deals",
    "A blocklisted lease contract stops payments and enforcement",
    "リースのコントラクトがブロックリストに載ると分配も担保権の実行も止まります",
  ),
  medium(18, "loans", "A bid can precede a payoff", "一括返済より先にロットが落札されることがあります"),
  medium(19, "purchases", "Downtime lowers a purchase's price", "停止時間によって買取価格が下がります"),
  medium(20, "unlisted leases", "A lessee can keep lot and price", "リース先がロットと代金の両方を得ることがあります"),
  medium(21, "all deals", "One used GPU forfeits a whole bond", "中古GPU一枚で履行保証金の全額を失います"),
  medium(22, "purchases", "A cash trap can be kept up", "資金留保を意図的に続けられます"),
  medium(23, "all deals", "A provoked sale ends a lessee's rights", "意図的な売却でリース先の権利が消えます"),
  medium(24, "all deals", "A bid misses a swap", "入札はGPUの入れ替えを検知しないことがあります"),
  medium(25, "all deals", "Parties, invoices and defaults are final", "当事者、請求書、債務不履行は変更できません"),
  medium(26, "all deals", "An oracle can escape its penalty", "オラクルは没収を免れることがあります"),
  medium(27, "all deals", "An auditor can frame a lot", "監査人は正当なロットを凍結させられます"),
  medium(28, "all deals", "A lot can stay without a meter", "ロットが計測されないままになることがあります"),
  medium(29, "all deals", "A GPU can be pledged under two names", "GPUを別の名前で二重に担保提供できます"),
  medium(33, ["hours"], "No contract sees a buyer's login", "コントラクトは買い手がログインできるかを確認できません"),
  assumed(
    35,
    "purchases",
    "The agent sells a lot that was let again",
    "担保エージェントは別のリース先へリース中のロットを売却できます",
  ),
  medium(
    36,
    "all deals",
    "A late hold or a wrong offer is final",
    "遅れた価格の据え置きや誤った売出しは取り消せません",
  ),
  medium(
    37,
    "all deals",
    "Blocklisted leases get a willing payer enforced",
    "リースのコントラクトがブロックリストに載ると支払う意思があっても担保権が実行されます",
  ),
  medium(38, ["lending"], "The first depositor to withdraw escapes a loss", "先に引き出した貸し手は損失を免れます"),
  medium(39, ["lending"], "A deposit pays par for troubled loans", "貸付に問題があっても預入は額面で受け付けられます"),
  medium(
    40,
    ["lending"],
    "An operator can get a doomed loan paid out",
    "GPU事業者は返済の見込みのない借入を実行させられます",
  ),
  medium(41, ["lending"], "A borrower can keep a deposit lent", "借り手は再借入によって預入金を拘束し続けられます"),
  medium(
    42,
    ["lending"],
    "Income stops no interest until it repays the loan",
    "分配金は返済に充当されるまで利息を止めません",
  ),
  medium(
    43,
    ["lending"],
    "A sponsor can borrow against an overstated cost",
    "スポンサーは過大な取得原価をもとに借入できます",
  ),
];

/** The numbers of the issues that can hurt a deal without any further use of it. */
export function listExposures(setUp: SetUp): number[] {
  const isExposed = ({ exposed }: KnownIssue) => typeof exposed === "string" && DEAL_KINDS[exposed](setUp);
  return KNOWN_ISSUES.filter(isExposed).map(({ number }) => number);
}

/** Each use, with the issues that it adds to any deal. */
export function listUses(all = KNOWN_ISSUES) {
  return (Object.keys(USES) as Use[]).map((use) => {
    const issues = all.filter(({ exposed }) => typeof exposed !== "string" && exposed.includes(use));
    return { words: USES[use], issues, numbers: issues.map(({ number }) => number) };
  });
}
