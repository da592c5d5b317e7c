import type { Bilingual } from "./reportData.ts";

function defined(term: string, text: string, termJa: string, textJa: string): { term: Bilingual; text: Bilingual } {
  return { term: { en: term, ja: termJa }, text: { en: text, ja: textJa } };
}

/** What each figure of a simulation or a credit report means. Every output takes its words from here. */
export const DEFINITIONS = {
  largestDebt: defined(
    "Largest debt",
    "The most debt, to three digits, that meets four tests in the leading case on the agreed schedule: the target cover after bills, the advance on the first day's market curve value, the loan to value on every date, and repayment by maturity without a refinancing or an auction. All tranches and balloons scale alike, and the equity pays the rest. A size is no offer.",
    "借入可能額の上限",
    "主シナリオと約定返済のもとで、実費控除後DSCR、初日の市場価値に対する融資比率、各分配日のLTV、借換えやオークションによらない満期までの完済をすべて満たす最大の債務（有効数字3桁）。融資の提示ではありません。",
  ),
  realCover: defined(
    "Cover after bills",
    'As the covenant\'s cover, but the real operating costs come off the rent where they exceed their fee, and no balloon counts. A tranche that is all balloon counts as repaid in equal parts. "On the agreed schedule", nothing is repaid early or enforced, earlier instalments count as paid, and a sequential tranche is repaid in equal parts while there is rent.',
    "実費控除後DSCR",
    "コベナンツのDSCRと同じ計算で、運営実費が運営報酬を上回る場合は実費を差し引きます。バルーンは含めず、一括返済は均等返済とみなします。約定返済ベースでは、早期償還も担保権の実行もないものとします。",
  ),
  worstDefault: defined(
    "Loss in the worst month",
    "The loss if all lessees stop paying in the worst month of the leading case, no lot is let again, and resale prices follow their curve. The months until the sale count from the end of the first unpaid month. Bills and interest are paid before principal. By the contracts' rules, the loss is also tried with an operator that pays the bills, because the reserve then lasts longer and delays the sale. The loss is a part of the principal at the start, and by those rules the lots sell as soon as their auction meets the bid. The portal's loss is that of a default today, with a sale 90 days after enforcement or a lease's end, so it can be higher.",
    "最悪の月の不履行時の損失",
    "主シナリオで最も不利な月に全リース先が支払いを止め、別のリース先へのリースがなく、中古価格が残価曲線に従う場合の損失。コントラクトの規則に従う場合は、運営実費を案件が支払う場合と、GPU事業者が負担して売却が遅れる場合のうち、大きい方を示します。損失は当初元本に対する割合で、コントラクトの規則では競売が入札額に達し次第売却します。ポータルの損失率は本日の債務不履行と担保権実行またはリース終了の90日後の売却を前提とするため、これを上回ることがあります。",
  ),
  withoutAgent: defined(
    "Loss without an agent",
    "The loss in the worst month if the security agent never acts; all other figures assume one that acts in time. No idle lot is then offered, no loan is accelerated, and an auction falls below the market curve value by only a fifth at a time. A lender's own months until the sale do not apply. A dishonest agent can cost more.",
    "担保エージェント不在時の損失",
    "担保エージェントが何もしない場合の、最悪の月の不履行時の損失。他の数値は、適時に対応する担保エージェントを前提とします。遊休ロットの売出しも期限の利益の喪失もなく、オークションの価格は簿価を下回ると1回につき2割ずつしか下がりません。貸し手が設定した売却までの月数は適用しません。不誠実な担保エージェントによる損失は、これを上回ることがあります。",
  ),
  yield: defined(
    "Yield",
    "The yearly rate at which all payments to a tranche are worth what it paid in (XIRR, actual/365). It compounds, so it is a little above a coupon that is paid in full.",
    "利回り",
    "トランシェへの全支払いの現在価値が払込額に等しくなる年率（XIRR、実日数/365）。複利のため、クーポンを少し上回ります。",
  ),
  yieldToWorst: defined(
    "Yield to worst",
    "The equity's lowest yield in a purchase with a call date, if all rent is paid but no lessee is rated, and the sponsor chooses when to breach a covenant and when to pay off. It is at most the base yield. A default or lower hardware values can leave less.",
    "最低利回り",
    "期限前償還が可能な買取で、賃料は全額支払われるもののリース先に格付けがなく、スポンサーがコベナンツ違反と償還の時期を選ぶ場合の、劣後持分の最も低い利回り。基本シナリオの利回りを上限とします。債務不履行やハードウェアの値下がりがあれば、さらに下回ります。",
  ),
  averageLifeYears: defined(
    "Average life",
    "The years from funding to each repayment of principal, weighted by its amount. For the equity every payment counts, until it has its money back.",
    "平均残存年数",
    "資金調達から各元本返済までの年数を金額で加重した平均。劣後持分では、払込額を回収するまでの全支払いを数えます。",
  ),
  loss: defined(
    "Loss",
    "For a senior tranche, the principal that is never repaid; unpaid interest lowers only its yield. For the equity, what it paid in less all that it received, if that is above zero. In percent, it is a part of what the tranche paid in. It is not discounted.",
    "損失",
    "シニアトランシェでは返済されない元本（未払利息は利回りにのみ反映）。劣後持分では払込額から全受取額を引いた不足分。率は払込額に対する割合で、割引はしません。",
  ),
  writtenOff: defined(
    "Written off",
    "The principal that the contract still showed at the close. The equity can have some without a loss, because what it gets before the debt is repaid is booked as income.",
    "償却額",
    "終了時にコントラクト上に残っていた元本。完済前の受取りは収益として記帳されるため、劣後持分では損失がなくても生じます。",
  ),
  expectedLoss: defined(
    "Expected loss",
    "The mean loss over all random paths, for the deal's whole life. Its standard error says how much another seed would move it, not how good the assumptions are.",
    "期待損失",
    "全ランダムパスにおける全期間の損失の平均。標準誤差は乱数による振れを示し、前提の正しさは示しません。",
  ),
  unlinkedLoss: defined(
    "Expected loss, unlinked",
    "The expected loss if defaults, rents and resale prices were each as likely, but independent.",
    "期待損失（相関なし）",
    "債務不履行、賃料、中古価格が同じ確率のまま互いに独立だとした場合の期待損失。",
  ),
  lossChance: defined(
    "Chance of a loss",
    "The share of random paths on which the tranche has any loss.",
    "損失確率",
    "トランシェに損失が生じるランダムパスの割合。",
  ),
  tailLoss: defined(
    "Loss in the worst 1 %",
    "The mean loss on the tranche's worst hundredth of the paths.",
    "最悪1%の損失",
    "トランシェにとって最悪の1%のパスにおける損失の平均。",
  ),
  breakEvenDefault: defined(
    "Break-even default",
    "The lowest yearly default rate, in whole percents, at which the tranche has a loss. Each year this part of the remaining rent stops for good, and no deposit or purchase option pays. That describes a large pool: a single default can cause a loss at any rate.",
    "損失が始まる債務不履行率",
    "トランシェに損失が生じる最小の年間債務不履行率（1%刻み）。毎年、残る賃料のこの割合が止まり、リース保証金と購入オプションは見込みません。",
  ),
  breakEvenRentFall: defined(
    "Break-even fall of rents",
    "The smallest fall, in whole percents, at which the tranche has a loss, if all rents and resale prices fall by it from the first month and purchase options lapse. Budgeted operating costs are still paid in full. A take-or-pay rent falls only if it is renegotiated.",
    "損失が始まる賃料下落率",
    "初月からすべての賃料と中古価格が下落し、購入オプションが失効する場合に、損失が生じる最小の下落率（1%刻み）。予算上の運営実費は全額支払われるものとします。固定賃料は再交渉がなければ下がりません。",
  ),
  exposedUntilMonth: defined(
    "Exposed until",
    "The last month in which the tranche has a loss if all lessees stop paying then and no lot is let again. With few lessees it says more than a default rate.",
    "損失リスクが続く月",
    "全リース先がその月に支払いを止め、別のリース先へのリースもない場合に、トランシェに損失が生じる最後の月。",
  ),
  forDebtService: defined(
    "Cash for debt service",
    "Rent less all fees, and less the bills that the fee for operating costs does not pay.",
    "元利返済に充当できる資金",
    "賃料から、各手数料と、運営実費のうち運営報酬を超える分を差し引いた額。",
  ),
  operatorMargin: defined(
    "Operator's margin",
    "The fee for operating costs less these costs, until each lease's term ends or its lot leaves. An empty lot uses no power, but costs all the rest. In the scenarios and random paths a shortfall comes out of the rent, before interest.",
    "GPU事業者の収支",
    "運営報酬から運営実費を引いた額（リース期間の終了またはロットの離脱まで）。空いたロットには電力費以外の費用がかかります。シナリオとランダムパスでは、不足分を利息に先立って賃料から支払います。",
  ),
  cover: defined(
    "Debt service cover (DSCR)",
    "The covenant's cover: rent after capped fees ÷ interest and scheduled principal, over as many dates as the covenant averages. A balloon counts, unless it follows monthly level payments at a fixed coupon and a year of 360 days. Bullet and sequential tranches count as repaid in equal parts, but no principal counts that was repaid ahead of time.",
    "DSCR",
    "上限内の手数料控除後の賃料 ÷ 利息と約定元本（コベナンツが平均する回数分）。固定金利・毎月払い・年360日計算の元利均等に限りバルーンは含めず、一括返済とシーケンシャルは均等返済とみなします。前倒しで返済済みの元本は数えません。",
  ),
  coverage: defined(
    "Coverage over life",
    "All rent after capped fees, and all sales ÷ all interest and principal of the tranche and those above it.",
    "全期間のカバー率",
    "手数料控除後の全賃料と売却代金 ÷ そのトランシェと上位トランシェの全利息と元本。",
  ),
  loanToCost: defined(
    "Loan to cost",
    "What the senior tranches are owed ÷ the cost of the lots.",
    "取得原価に対する負債の割合",
    "シニアトランシェへの債務 ÷ ロットの取得原価。",
  ),
  loanToValue: defined(
    "Loan to value (LTV)",
    'What the senior tranches are owed ÷ the collateral value. It is above the loan to cost where haircuts and age take more from the value than rent and reserve add. "Without leases" counts every lot as empty.',
    "LTV",
    "シニアトランシェへの債務 ÷ 担保価値。ヘアカットと経年による減額が賃料と準備金を上回ると、対取得原価の比率より高くなります。",
  ),
  value: defined(
    "Collateral value",
    "The reserve, prices not yet paid out, and the lots. A lot counts with its market curve value less the haircut. If a rated lessee has it under take-or-pay, it counts with the discounted firm rent, after the largest service credit, plus the discounted hardware after the lease less the haircut; at most with its cost. Overdue rent does not count. Senior fees come off: their share of the rent, and their fixed part until 270 days after the last lease.",
    "担保価値",
    "準備金、未分配の売却代金、ロットの合計。ロットは簿価からヘアカットを控除した額です。格付けのあるリース先の固定賃料リースがあれば、最大のSLA減額後の確定賃料と、掛目後のリース終了時価値の現在価値（取得原価が上限）です。延滞中の賃料は数えません。優先する手数料（賃料に比例する分と、最後のリース終了の270日後までの固定分）を差し引きます。",
  ),
  bookValue: defined(
    "Market curve value",
    "A lot's cost × its model's residual curve at its age, at the exchange rate of the day. The contracts call it book value. A collateral report uses the straight-line book value instead.",
    "簿価",
    "取得原価 × 経過年数に応じた残価曲線（その日の為替レートで換算）。",
  ),
  haircut: defined(
    "Haircut",
    "The part of the hardware's value that does not count. The weaker the evidence that the GPUs exist, the larger it is.",
    "ヘアカット",
    "ハードウェアの価値のうち評価に含めない割合。GPUの実在の証拠が弱いほど大きくなります。",
  ),
  worstState: defined(
    "Worst state",
    "The furthest that the facility goes while it has senior debt. A cash trap holds back the equity's money, early amortisation repays debt with it, and enforcement sells the lots.",
    "最悪の状態",
    "シニア債務がある間に達する最も悪い状態。資金留保は劣後持分への支払いを留保し、早期償還はそれで債務を返済し、担保権の実行はロットを売却します。",
  ),
};

export const SIZING_TESTS = {
  cover: { en: "cover", ja: "DSCR" },
  advance: { en: "advance rate", ja: "融資比率" },
  value: { en: "loan to value", ja: "LTV" },
  repayment: { en: "repayment by maturity", ja: "満期までの完済" },
  cost: { en: "the cost that is left to finance", ja: "調達が必要な取得原価" },
};

export type FigureName = keyof typeof DEFINITIONS;

/** Term and text of these figures, in English. */
export function definitionRows(...names: FigureName[]): string[][] {
  return names.map((name) => [DEFINITIONS[name].term.en, DEFINITIONS[name].text.en]);
}
