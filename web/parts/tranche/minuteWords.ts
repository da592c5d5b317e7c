import { counted, plural } from "../../../server/protocol/plural.ts";
import { withLabels } from "../../words/labels.ts";

/** The sentences that explain a facility to a newcomer. */
export const minuteWords = withLabels({
  en: {
    kind: {
      loan: "Investors lend against GPUs, and lessees pay rent for them. The operator keeps the GPUs once the loan is repaid, and the equity is the borrower's own stake.",
      purchase:
        "Investors buy GPUs, and lessees pay rent for them. In the end the GPUs are auctioned, and the price goes to the investors.",
      undeclared: "Investors' money pays for GPUs, and lessees pay rent for them.",
    },
    works: "How it works",
    how: "On each payment date the rent pays fees, then interest and principal of the senior tranche. The equity gets what is left, and loses first.",
    nav: "Collateral value",
    navParts: (lots: string, cash: string, invoices: string, owed: string) =>
      `GPU lots with their future rent (${lots}), cash (${cash}) and unpaid invoices (${invoices}). The senior tranche is owed ${owed} of it.`,
    navRaising: (raised: string, target: string) =>
      `So far only the money subscribed: ${raised} of ${target}. Subscribers get it back if the raise fails.`,
    navWaiting: (paid: string) => `Lessees have also paid ${paid} that waits for a payment date.`,
    navNone: "There is no valid appraisal. The next one normally comes within minutes.",
    navStale: "This value is not usable now, so no loan or deposit is based on it.",
    reserveCovers: (target: string, count: number, monthly: string) =>
      `Cash that pays the senior tranche when rent is short. It covers ${counted(count, "month")} of interest and fixed fees, at ${monthly} a month; its target is ${target}.`,
    reserveTarget: (target: string) =>
      `Cash that pays the senior tranche when rent is short. It is filled up to ${target} before the equity gets anything.`,
    reserveNone: "This facility keeps no reserve: when rent is short, the senior tranche gets less at once.",
    dscr: "Debt service coverage",
    dscrParts: (net: string, service: string, count: number) =>
      `Rent after fees (${net}) divided by the senior interest and principal due (${service}), over the last ${plural(count, "payment date", counted(count, "payment date"))}.`,
    dscrNone:
      "Rent after fees divided by the senior interest and principal due. It is known after the first payment date.",
    dscrTrap: (trap: string) => `Below ${trap}, the equity gets nothing.`,
    dscrLater: (count: number) =>
      `The covenant is tested once there ${plural(count, "is", "are")} ${counted(count, "date")}.`,
    risks: "What can go wrong",
    rentRisk:
      "A lessee stops paying. The reserve pays for a while. Then payments are missed, and the GPUs can be sold.",
    useRisk: "Rent by use is not committed. A lessee that uses no GPU pays nothing, and is not in default.",
    valueRisk: (room: string) =>
      `GPUs lose value. The collateral value can fall by ${room} before it is less than the senior debt.`,
    valueRiskPlain:
      "GPUs lose value. If rent and a sale of the hardware bring less than the debt, holders lose the difference.",
    relatedRisk: (part: string) =>
      `${part} of the rent comes from companies related to the sponsor, which may fail together with it.`,
    evidenceRisk: (evidence: string) =>
      `The GPUs may not be what their operator says. The least verified lot is: ${evidence}.`,
    bondRisk: (count: number) =>
      `Lots whose operator's performance deposit is too small or missing: ${count}. If their GPUs are registered twice, little or nothing is paid.`,
    rateRisk:
      "The coupon floats. A lower index lowers your interest; a higher one raises the payments, but not the rent that pays them.",
    bidderRisk:
      "Nobody else bids for the GPUs. Their price then falls from auction to auction, and the operator can buy them cheaply.",
    agentRisk:
      "The security agent is absent or dishonest when the GPUs must be sold. They are then sold late, or cheaply to a lone bidder.",
    standstillRisk: "The security agent can delay enforcement by up to 180 days in all, while the GPUs lose value.",
    saleRisk: "You may not find a buyer. Before the last payment date, you get out only by selling to another holder.",
    codeRisk: "The contracts, the oracles or the settlement token can fail. No deposit insurance covers this.",
    simulated: "What is simulated",
    onLocalChain:
      "This is a local test chain. The money is worthless, and GPUs, lessees and other investors are played by a program, and the clock can be moved ahead. The contracts and every calculation are the real ones.",
    projected:
      "Past payments and balances are read from the chain. Yields, coming payments and the value of the GPUs are estimates, not promises.",
  },
  ja: {
    kind: {
      loan: "投資家はGPUを担保に融資し、リース先がその賃料を支払います。完済後もGPUはGPU事業者のもので、劣後持分は借り手自身の持分です。",
      purchase:
        "投資家がGPUを購入し、リース先がその賃料を支払います。GPUは最後にオークションで売却され、代金は投資家のものになります。",
      undeclared: "投資家の資金でGPUを購入し、リース先がその賃料を支払います。",
    },
    works: "仕組み",
    how: "賃料は分配日ごとに、費用、シニアトランシェの利息と元本の順に充てられます。劣後持分は残りを受け取り、損失を最初に負担します。",
    nav: "担保評価額",
    navParts: (lots: string, cash: string, invoices: string, owed: string) =>
      `将来賃料を含むGPUロット（${lots}）、現金（${cash}）、未収賃料（${invoices}）の合計です。うち${owed}はシニアトランシェへの債務です。`,
    navRaising: (raised: string, target: string) =>
      `現在は申込金のみで、目標${target}のうち${raised}です。募集が不成立の場合は返金されます。`,
    navWaiting: (paid: string) => `このほか、リース先が支払済みの${paid}が分配日を待っています。`,
    navNone: "有効な評価がありません。通常は数分以内に再評価されます。",
    navStale: "この評価額は現在利用できないため、借入や預入に使われません。",
    reserveCovers: (target: string, count: number, monthly: string) =>
      `賃料が不足したときにシニアトランシェへ支払う現金です。利息と固定手数料（月額${monthly}）の${count}か月分にあたり、目標額は${target}です。`,
    reserveTarget: (target: string) =>
      `賃料が不足したときにシニアトランシェへ支払う現金です。劣後への分配より先に、${target}まで積み立てられます。`,
    reserveNone: "この案件に準備金はありません。賃料が不足すると、シニアトランシェへの支払いが直ちに減ります。",
    dscr: "DSCR（元利金カバー率）",
    dscrParts: (net: string, service: string, count: number) =>
      `直近${count}回の分配日について、費用控除後賃料（${net}）をシニア元利払い（${service}）で割った値です。`,
    dscrNone: "費用控除後賃料をシニア元利払いで割った値です。最初の分配日の後に表示されます。",
    dscrTrap: (trap: string) => `${trap}未満では劣後への分配を留保します。`,
    dscrLater: (count: number) => `コベナンツの判定は、分配日が${count}回に達してから行われます。`,
    risks: "想定されるリスク",
    rentRisk:
      "リース先が支払いを止める。しばらくは準備金から支払われますが、その後は不払いとなり、GPUが売却されることがあります。",
    useRisk: "従量の賃料は確定していません。GPUを使わないリース先に支払いは生じず、債務不履行にもなりません。",
    valueRisk: (room: string) =>
      `GPUの価値が下がる。担保評価額が${room}下落すると、シニアトランシェへの債務を下回ります。`,
    valueRiskPlain:
      "GPUの価値が下がる。賃料とハードウェアの売却代金が債務に満たない場合、差額は保有者の損失になります。",
    relatedRisk: (part: string) =>
      `賃料の${part}はスポンサーの関連当事者からのもので、スポンサーと同時に破綻するおそれがあります。`,
    evidenceRisk: (evidence: string) => `GPUが申告どおりでない。最も検証レベルの低いロットは「${evidence}」です。`,
    bondRisk: (count: number) =>
      `GPU事業者の履行保証金が不足しているロットが${count}件あります。GPUが二重に登録されても、ほとんど補償されません。`,
    rateRisk: "金利が変動する。指標が下がると利息が減り、上がると支払額は増えますが、その原資の賃料は増えません。",
    bidderRisk: "GPUに他の入札者が現れない。価格はオークションのたびに下がり、GPU事業者が安く購入できます。",
    agentRisk:
      "GPUの売却が必要なときに、担保エージェントが対応しない、または不正を行う。売却が遅れたり、唯一の入札者に安く売却されたりします。",
    standstillRisk: "担保エージェントは担保権実行を通算180日まで遅らせることができ、その間もGPUの価値は下がります。",
    saleRisk: "買い手が見つからない。最終分配日より前に換金するには、他の保有者に売却するしかありません。",
    codeRisk: "コントラクト、オラクル、決済トークンに障害が起きる。預金保険の対象ではありません。",
    simulated: "シミュレーションの範囲",
    onLocalChain:
      "これはローカルのテストチェーンです。資金に価値はなく、GPU・リース先・他の投資家はプログラムが演じ、時計は先に進められます。コントラクトとすべての計算は本物です。",
    projected:
      "過去の支払いと残高はチェーンから読み取った値です。利回り、今後の支払い、GPUの評価額は見積もりであり、保証ではありません。",
  },
});
