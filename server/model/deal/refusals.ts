import { Refusal } from "../../protocol/refusal.ts";
import { explainUselessTable, findHighestPrice, findLowestPrice } from "../call/dealTable.ts";
import { yieldToWorstOf } from "../call/dealWorst.ts";
import { amountOf, measureFirmBps, type Deal } from "../dealFile.ts";
import { judgeDebt } from "../debtLimits.ts";
import { MAX_RATIO_BPS } from "./fields.ts";
import { percent } from "./figureTexts.ts";
import { makeOffer } from "./gap.ts";
import { DECLARE_OWNER } from "./ownership.ts";
import { MIN_AUCTION_DAYS, MIN_FLOOR_BPS } from "./sale.ts";

// Why no facility may be created from a deal file. Such a file has no fault: it is read, and gets its credit report.

/** The facts `en` and `ja` of each refusal give the figure that fails, and what would pass. */
export function listRefusals(deal: Deal): Refusal[] {
  return [...judgeTerms(deal), ...(deal.ownership ? judgeDebt(makeOffer(deal), readAcceptedGap(deal)) : [])];
}

/** Those that hold whatever lots, leases and ratings the chain has. */
export function judgeTerms(deal: Deal): Refusal[] {
  return [
    ...judgeOwner(deal),
    ...judgeAuction(deal),
    ...(deal.ownership === "purchase" ? [...judgeLeases(deal), ...judgeTable(deal)] : []),
    ...judgeStaleTable(deal),
  ];
}

/** Throws the first refusal, with the words of all, so that one attempt shows everything that must change. */
export function demandNoRefusal(refusals: readonly Refusal[]): void {
  if (refusals.length === 0) return;
  const join = (language: string, gap: string) => refusals.map(({ facts }) => String(facts[language])).join(gap);
  throw new Refusal(refusals[0]!.code, { en: join("en", " "), ja: join("ja", "") });
}

/** The gap that a file accepts, in base units of its token. */
export function readAcceptedGap(deal: Deal): bigint {
  return amountOf(deal, deal.acceptedGap ?? "0");
}

function judgeOwner({ ownership }: Deal): Refusal[] {
  if (ownership !== undefined) return [];
  return [
    new Refusal("Deal_NoOwner", {
      en: `The deal does not say who owns the hardware, and the factory creates only loans and purchases. Set "ownership" to "purchase" if outside equity pays for it, or to "loan" if the operator borrows against it.`,
      ja: `ハードウェアの所有者が宣言されていません。作成できる案件は融資と買取だけです。${DECLARE_OWNER.ja}`,
    }),
  ];
}

function judgeAuction({ auction: { days, floorBps } }: Deal): Refusal[] {
  const [floor, least] = [percent(floorBps), percent(MIN_FLOOR_BPS)];
  return [
    days < MIN_AUCTION_DAYS &&
      new Refusal("Deal_ShortAuction", {
        en: `An auction of ${days} days leaves rivals too little time to bid. Set auction.days to ${MIN_AUCTION_DAYS} or more.`,
        ja: `${days}日間のオークションでは、他の買い手が入札する時間が足りません。auction.daysを${MIN_AUCTION_DAYS}以上にしてください。`,
      }),
    floorBps < MIN_FLOOR_BPS &&
      new Refusal("Deal_LowFloor", {
        en: `An auction could fall to ${floor} of its price. Set auction.floorBps to ${least} or more.`,
        ja: `オークションの価格が${floor}まで下がるおそれがあります。auction.floorBpsを${least}以上にしてください。`,
      }),
  ].filter((refusal) => refusal !== false);
}

function judgeLeases({ lots, leases }: Deal): Refusal[] {
  const isFirm = (index: number) =>
    leases.some((one) => one.lot === index && one.pricing === "TakeOrPay" && measureFirmBps(one) === 10_000);
  const names = lots.flatMap(({ name }, index) => (isFirm(index) ? [] : name));
  return names.length === 0 ? [] : [refuseLooseRent(names)];
}

export function refuseUnlisted(): Refusal {
  return new Refusal("Deal_NothingListed", {
    en: "The facility would list no lots, so its sponsor could draw on any operator's lot, and nobody could tell what secures the debt. Register the lots, open their leases, and name the lots with --lots.",
    ja: "対象ロットが明示されていないため、スポンサーはどのGPU事業者のロットでも引き出せ、債務の担保を確認できません。ロットを登録してリースを開始し、--lotsで指定してください。",
  });
}

export function refuseLooseRent(lotNames: readonly string[]): Refusal {
  return new Refusal("Deal_LooseRent", {
    en: `In a purchase, each lot needs a take-or-pay lease in the deal's currency without service or efficiency credits, because the operator could lower any other rent. These lack one: ${lotNames.join(", ")}. Give them such a lease, or set "ownership" to "loan".`,
    ja: `買取では、各ロットに案件の通貨建てで、SLAや効率による減額のないテイク・オア・ペイのリースが必要です。それ以外の賃料はGPU事業者が下げられるためです。該当するリースがないロット：${lotNames.join("、")}。そのようなリースにするか、"ownership"を"loan"にしてください。`,
  });
}

function judgeTable(deal: Deal): Refusal[] {
  if (deal.callableMonth === undefined) return [];
  if (deal.callPricesBps === undefined)
    return [
      new Refusal("Deal_NoCallPrices", {
        en: `From month ${deal.callableMonth} the sponsor could buy the equity out, but the deal has no table of call prices. Write the proposed one with \`rackbond deal --call-prices\`, or leave callableMonth out.`,
        ja: `${deal.callableMonth}か月目以降、スポンサーは劣後持分を買い取れますが、償還価格表がありません。\`rackbond deal --call-prices\` で提案された表を書き込むか、callableMonthを省いてください。`,
      }),
    ];
  const low = findLowestPrice(deal);
  if (low === undefined) return deal.acceptedYieldToWorstBps === undefined ? [] : [refuseNeedlessYield()];
  const worstBps = Math.min(MAX_RATIO_BPS, Math.max(-10_000, Math.floor(yieldToWorstOf(deal)!.yield * 10_000)));
  const acceptedBps = deal.acceptedYieldToWorstBps;
  if (acceptedBps !== undefined && acceptedBps <= worstBps) return [];
  const [has, wanted, worst] = [percent(low.has), percent(low.wanted), percent(worstBps)];
  const accepted = acceptedBps === undefined ? undefined : percent(acceptedBps);
  const field = `"acceptedYieldToWorst": "${worst}"`;
  return [
    new Refusal("Deal_LowCallPrices", {
      en: `The table of call prices is below the proposed one, most from ${low.day}, with ${has} instead of ${wanted}. The equity's yield to worst is ${worst}${accepted ? `, below the accepted ${accepted}` : ""}. Write the proposed table with \`rackbond deal --call-prices\`. To keep this one, write ${field} into the deal file and submit it as an application; its prospectus then states that yield first.`,
      ja: `償還価格表が提案された表を下回っています。差が最も大きいのは${low.day}からで、${wanted}のところが${has}です。劣後持分の最低利回りは${worst}です${accepted ? `（承諾済みの値は${accepted}）` : ""}。\`rackbond deal --call-prices\` で提案された表を書き込んでください。この表のまま進めるには、案件ファイルに${field}と記載して申請してください。目論見書の冒頭にその利回りが記載されます。`,
    }),
  ];
}

/** A table that a change of the deal has left behind can make its sponsor pay what nobody meant. */
function judgeStaleTable(deal: Deal): Refusal[] {
  if (deal.callPricesBps === undefined || deal.callPricesAgreed === true) return [];
  const useless = explainUselessTable(deal);
  if (useless !== undefined)
    return [
      new Refusal("Deal_UselessCallPrices", {
        en: `${useless.en} If the parties agreed on this table, write "callPricesAgreed": true instead.`,
        ja: `${useless.ja}当事者が合意した表であれば、"callPricesAgreed": trueと記載してください。`,
      }),
    ];
  const high = findHighestPrice(deal);
  if (high === undefined) return [];
  const [has, wanted] = [percent(high.has), percent(high.wanted)];
  return [
    new Refusal("Deal_StaleCallPrices", {
      en: `The table of call prices does not follow from the deal's present terms. It differs most from ${high.day}, with ${has} instead of ${wanted}. Write it again with \`rackbond deal --call-prices\`. If the parties agreed on these prices, write "callPricesAgreed": true into the deal file.`,
      ja: `償還価格表が現在の案件の条件と一致しません。差が最も大きいのは${high.day}からで、${wanted}のところが${has}です。\`rackbond deal --call-prices\` で作成し直してください。当事者が合意した価格であれば、案件ファイルに"callPricesAgreed": trueと記載してください。`,
    }),
  ];
}

/** Its prospectus would lead with a yield that nothing has checked. */
function refuseNeedlessYield(): Refusal {
  return new Refusal("Deal_NeedlessAcceptance", {
    en: "The table of call prices is not below the proposed one, so there is no yield to accept. Leave acceptedYieldToWorst out.",
    ja: "償還価格表は提案された表を下回っていないため、承諾する利回りはありません。acceptedYieldToWorstを省いてください。",
  });
}
