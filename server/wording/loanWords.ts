import { counted } from "../protocol/plural.ts";

// A proposed loan in words, for the portal and the command line.

const en = {
  received: "Cash after deposit",
  receivedNote: (principal: string, reserve: string, deposit: string) =>
    `${principal} loan, less ${reserve} reserve and ${deposit} deposit; both come back`,
  deposit: "Performance deposit, locked during the loan",
  debt: "You owe",
  debtText: (principal: string, coupon: string, count: number, first: string) =>
    `${principal} at ${coupon}, ${counted(count, "payment")} from ${first}`,
  rate: "All-in rate",
  rateNote: (coupon: string, interest: string) =>
    `with reserve and deposit; coupon ${coupon}, total interest ${interest}`,
  payment: "Monthly payment",
  paymentNote: (count: number, first: string) => `taken from the rent ${counted(count, "time")}, first on ${first}`,
  back: "Back to you each month",
  leastBack: "Back to you each month, at least",
  backNote: (costs: string) => `${costs} of it is for your operating costs, and is paid before the lenders`,
  netNote: "the lessee pays the operating costs",
  lienEnd: "The lien ends by",
  lienNote: (day: string) => `or pay off sooner without a premium, from noon UTC on ${day}`,
  date: "Payment date",
  columns: {
    rentAssets: "Rent",
    paymentAssets: "Payment",
    interestAssets: "of which interest",
    backAssets: "Back to you",
    costsAssets: "of which for costs",
    owedAssets: "Still owed",
  },
  terms: "Terms and assumptions",
  inTheWay: "Resolve first",
  size: (byCover: string, byValue: string, cover: string, ltv: string, book: string) =>
    `The rent after operating costs carries a loan of ${byCover}, and the lot's value one of ${byValue}. If the lessee stays, this loan has a debt service cover of ${cover} on its weakest date. It is ${ltv} of the book value of ${book}.`,
  closing: (day: string, interest: string) =>
    `The raise ends and you draw on ${day}. Each day earlier adds about ${interest} of interest to the first payment. From the draw on, all rent goes through the facility.`,
  window: (earlyDays: number, last: string) =>
    `End the raise and draw on one day: at most ${counted(earlyDays, "day")} earlier, and by ${last} at the latest. Otherwise the first payment has too much interest or no rent, and your spare rent can be held back for months.`,
  evidence: (day: string | null) =>
    `${day === null ? "" : `The lot's evidence expires on ${day}. `}An auditor must keep renewing the evidence, usually every 30 to 90 days. A lapse can take the lot's value to zero, which traps your spare rent and can lead to early amortisation.`,
  proposal:
    "The coupon is your offer. The issuer has to approve the loan, and investors have to subscribe all of it. You need a credential, because you hold the facility's equity.",
  costs: (power: string, space: string) =>
    `Operating costs assume ${power} for a kWh and ${space} for a kW-month of colocation, with staff, spares and insurance. You bear any difference.`,
  punctual:
    "The lessee pays in full when due, and gets no service credits. The performance deposit is held in dollars, earns nothing, and counts from the draw until you can withdraw it. Taxes, gas and the auditor's fees are left out.",
  noCash: "The performance deposit locks as much as this loan pays out, or more, so the loan leaves you no cash.",
  covenants: (cover: string, ltv: string, coverage: string) =>
    `You get only the operating costs while the cover is below ${cover}, the debt is above ${ltv} of the value after haircuts, under ${coverage} of the GPUs report, or the lot is in another country. A falling rent index or a lapsed attestation lowers that value. If a breach lasts, all spare rent can go to repay the loan. If the loan is not paid, the lot can be sold.`,
  mayLeave: (day: string) =>
    `The lessee may leave from ${day}. You then have to lease the lot again or pay the loan off. The credit report counts the later months as sales by the hour, so its cover can be much lower.`,
  mayRenew: "If the lessee renews, the lien lasts until the renewed lease ends or you pay the loan off.",
  mayBuy: (price: string, day: string) =>
    `The lessee may buy the lot for ${price} from ${day}. The rent then ends, and the price repays the loan first.`,
  expiresFirst: (day: string) =>
    `The lot's evidence expires on ${day}, before the draw. Have an auditor renew it, or nothing can be drawn.`,
  slowPayer: (count: number, total: string) =>
    `If the lessee takes its full time to pay, ${counted(count, "invoice")} of about ${total} in all will be open on the day of the draw. Nothing can be drawn while one is open, so agree on early payment before you apply.`,
  tooEarly: (day: string) =>
    `This loan is planned to close on ${day}, but interest runs from the end of the raise. The first payment has to bear all of it, which can trap the borrower's spare rent. Wait until nearer that day.`,
  tooLate: (lotId: bigint) =>
    `Rent of lot ${lotId} that this loan counts on was invoiced before the draw, so the facility does not get it. The first payment can fall short, which can trap the borrower's spare rent for months.`,
};

const ja: typeof en = {
  received: "履行保証金差引後の手取額",
  receivedNote: (principal, reserve, deposit) =>
    `借入額${principal}から準備金${reserve}と履行保証金${deposit}を控除（いずれも完済後に返還）`,
  deposit: "借入期間中に拘束される履行保証金",
  debt: "借入額",
  debtText: (principal, coupon, count, first) => `${principal}（表面利率${coupon}、${first}から${count}回返済）`,
  rate: "実質年率",
  rateNote: (coupon, interest) => `準備金と履行保証金を含む。表面利率${coupon}、利息総額${interest}`,
  payment: "毎月の返済額",
  paymentNote: (count, first) => `賃料から${count}回返済、初回は${first}`,
  back: "毎月の受取額",
  leastBack: "毎月の最低受取額",
  backNote: (costs) => `うち${costs}は運営実費に充てる運営報酬で、貸し手より先に支払われます`,
  netNote: "運営実費はリース先が負担します",
  lienEnd: "担保権の最終日",
  lienNote: (day) => `${day}の正午（UTC）以降は、手数料なしで繰上完済できます`,
  date: "分配日",
  columns: {
    rentAssets: "賃料",
    paymentAssets: "返済額",
    interestAssets: "うち利息",
    backAssets: "受取額",
    costsAssets: "うち運営報酬",
    owedAssets: "残債務",
  },
  terms: "条件と前提",
  inTheWay: "先に解消が必要な事項",
  size: (byCover, byValue, cover, ltv, book) =>
    `借入の上限は、運営報酬控除後の賃料からは${byCover}、ロットの価値からは${byValue}です。リース先が解約しない場合、この融資のDSCR（元利金カバー率）は最も低い分配日で${cover}です。簿価${book}に対する比率は${ltv}です。`,
  closing: (day, interest) =>
    `${day}に募集を終了して引き出す前提です。1日早めるごとに、初回の利息が約${interest}増えます。引き出し後の賃料はすべて案件を経由します。`,
  window: (earlyDays, last) =>
    `募集の終了と引き出しは、予定日の${earlyDays}日前から${last}までの同じ日に行ってください。この期間を外れると、初回の利息が過大になるか初回の賃料がなくなり、余剰賃料が数か月留保されることがあります。`,
  evidence: (day) =>
    `${day === null ? "" : `ロットの証明は${day}に失効します。`}証明は、通常30日から90日ごとに監査人による更新が必要です。失効するとロットの価値がゼロになり、余剰賃料の留保や早期償還につながることがあります。`,
  proposal:
    "表面利率はご自身の提示条件です。発行者の承認と、投資家による全額の申し込みが必要です。劣後持分を保有するため、ご自身にも保有資格が必要です。",
  costs: (power, space) =>
    `運営実費の見積もりは、電力を1 kWhあたり${power}、コロケーションを1 kWあたり月額${space}とし、人件費、予備部品、保険料を含みます。差額はご自身の負担です。`,
  punctual:
    "リース先は期日に全額を支払い、SLAによる減額はないものとします。履行保証金は米ドル建て・無利息で、借入日から返還可能日までを算入します。税金、ガス代、監査人の報酬は含みません。",
  noCash: "履行保証金が入金額以上となるため、この融資では手元資金が増えません。",
  covenants: (cover, ltv, coverage) =>
    `DSCRが${cover}未満、債務が掛目後の価値の${ltv}超、報告するGPUが${coverage}未満、またはロットが国外にある間は、運営報酬だけが支払われます。賃料指数の下落や証明の失効は価値を下げます。違反が続くと、余剰賃料はすべて返済に充てられることがあります。返済が滞ると、ロットは売却されることがあります。`,
  mayLeave: (day) =>
    `リース先は${day}以降に解約できます。その場合は、別のリース先にリースするか完済する必要があります。審査報告書はそれ以降の月を時間貸しとして計算するため、DSCRが大幅に低くなることがあります。`,
  mayRenew: "リース先が更新した場合、担保権は更新後のリースの終了または期限前完済まで続きます。",
  mayBuy: (price, day) =>
    `リース先は${day}以降、ロットを${price}で購入できます。その場合は賃料が終了し、代金はまず返済に充てられます。`,
  expiresFirst: (day) => `ロットの証明は、引き出し前の${day}に失効します。監査人が更新しないと引き出せません。`,
  slowPayer: (count, total) =>
    `リース先が支払期日に支払う場合、引き出し日には${count}件、合計約${total}の請求が未払いです。未払いの請求がある間は引き出せないため、申し込む前に早期の支払いを取り決めてください。`,
  tooEarly: (day) =>
    `この融資の実行予定日は${day}ですが、利息は募集終了時から発生します。その全額が初回の返済に加わり、借り手の余剰賃料が留保されることがあります。予定日が近づくまでお待ちください。`,
  tooLate: (lotId) =>
    `この融資が見込むロット${lotId}の賃料は引き出し前に請求済みのため、案件には入りません。初回の返済が不足し、借り手の余剰賃料が数か月留保されることがあります。`,
};

export const LOAN_WORDS = { en, ja };
export const LOAN_COLUMNS = Object.keys(en.columns) as (keyof typeof en.columns)[];
