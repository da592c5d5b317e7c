import { counted } from "../../../server/protocol/plural.ts";
import { inBoth } from "../../language.tsx";

/** Texts about what a facility lists, and the protections that it lacks. */
export const listingWords = inBoth({
  en: {
    PlantedLease: "A lease that it never accepted",
    FormerLeaseOwes: "A former lease owes it rent",
    FormerLeaseOpen: "A former lease lacks its last invoice",
    Callable: "The sponsor can buy the equity out",
    OlderContracts: "Contracts before 0.3.0",
    NoWorkout: "Contracts of 0.3.0",
    NoOwner: "No declared owner",
    NothingListed: "Nothing is listed",
    NoReserve: "No funded reserve",
    NoLtvCovenant: "No loan-to-value covenant",
    NoBonds: "No performance deposit required",
    knownIssue: (number: number, title: string) => `Known issue ${number}: ${title}`,
    title: "Listed lots and leases",
    warnings: (count: number) => ` (${counted(count, "warning")})`,
    lead: "The facility's money can be drawn only on these lots. A listed lease binds the holders on its terms, also after the lot is sold. The list cannot be changed.",
  },
  ja: {
    PlantedLease: "承諾のないリース",
    FormerLeaseOwes: "旧リースの未払賃料",
    FormerLeaseOpen: "未請求の旧リース",
    Callable: "スポンサーによる劣後持分の買取り",
    OlderContracts: "バージョン0.3.0より前のコントラクト",
    NoWorkout: "バージョン0.3.0のコントラクト",
    NoOwner: "所有者の定めなし",
    NothingListed: "対象資産の指定なし",
    NoReserve: "積立済みの準備金なし",
    NoLtvCovenant: "LTV条項なし",
    NoBonds: "履行保証金の要件なし",
    knownIssue: (number, title) => `既知の問題${number}：${title}`,
    title: "対象のロットとリース",
    warnings: (count) => `（注意${count}件）`,
    lead: "案件の資金は、これらのロットに対してのみ引き出せます。対象リースは、ロットの売却後も、その条件で保有者を拘束します。この一覧は変更できません。",
  },
});
