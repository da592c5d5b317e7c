import { dateAt } from "../../model/dates.ts";
import { indexStaleAt } from "../../protocol/financing/referenceDay.ts";
import { printable } from "../../protocol/printable.ts";
import { YEAR_SEC } from "../../protocol/seconds.ts";
import { indexNameOf } from "../../wording/debtTerms.ts";
import { blank, days, utc, type Duty } from "./duty.ts";
import { concerning, dealsWith, type Deal, type Facts } from "./facts.ts";
import { callOf, officeDuty } from "./offices.ts";

// The deadlines of what values, coupons and reports rest on: ratings, curves, the index, reference rates and oracles.

/** An expired input that no facility depends on leaves the list after this time. */
const FORGOTTEN_SEC = days(30);
/** A reference rate that is at most this old at the start of a period counts as its fixing. */
const FIXING_SEC = days(5);

const NO_VALUE = {
  en: "Without it these lots have no current value, so share prices and the loan-to-value test stop.",
  ja: "その後はロットの評価が更新されず、持分の価格、LTVの判定が止まります。",
};

/** A missing input is needed by the end of the raise, when the first draw values the lots. Later it is told once. */
function missingFor(deals: readonly Deal[]) {
  const isDrawing = deals.some(({ state }) => state === "Raising" || state === "Funding");
  const sinceAt = Math.min(...deals.map(({ createdAt }) => createdAt));
  return {
    dueAt: Math.min(...deals.map(({ raiseUntilAt }) => raiseUntilAt)),
    stages: () => (isDrawing ? { warning: sinceAt } : { notice: sinceAt }),
  };
}

/** The price of a call follows the appraisal, which counts only the rent of a rated lessee. */
function cheaperCall(facts: Facts, callable: readonly Deal[]) {
  if (callable.length === 0) return { en: "", ja: "" };
  const names = callable.map(({ address }) => facts.nameOf(address));
  return {
    en: ` It can also lower the price at which the sponsor may pay off ${names.join(" and ")}, at the cost of any other holder of the equity.`,
    ja: `スポンサーが${names.join("、")}を一括返済する際の価格も下がり、スポンサー以外のエクイティ保有者が損をするおそれがあります。`,
  };
}

export function ratingDuties(facts: Facts): Duty[] {
  const ratings = new Map(facts.ratings.map(({ args }) => [args.lessee, args.rating]));
  const leasesOf = Map.groupBy(facts.leases, ({ lessee }) => lessee);
  // Buyers of GPU-hours are rated too, and have no lease.
  return [...new Set([...ratings.keys(), ...leasesOf.keys()])].flatMap((lessee) => {
    const counted = leasesOf
      .get(lessee)
      ?.filter(
        ({ leaseId, state, relatedParty }) =>
          state === "Running" && !(relatedParty && facts.relatedByTerms.has(leaseId)),
      );
    if (counted?.length === 0) return [];
    const deals = dealsWith(facts, counted ?? []);
    const [rating, name, call] = [ratings.get(lessee), facts.nameOf(lessee), callOf(facts, "rate", lessee)];
    const shared = { deadlineId: `rating/${lessee}`, target: lessee, ...concerning(deals) };
    const command = ["staff", "rate", "--lessee", lessee];
    const callable = deals.filter(({ callableAt }) => callableAt !== 0);
    const payoff = cheaperCall(facts, callable);
    const isWithdrawn = rating?.maxAgeSec === "0";
    // A withdrawal is the rater's own decision, but the owners of a callable purchase must hear of it.
    if (rating === undefined || (isWithdrawn && callable.some(({ isPurchase }) => isPurchase))) {
      // Only a fixed rent counts ahead of its invoice.
      if (deals.length === 0 || counted!.every(({ pricing }) => pricing !== "TakeOrPay")) return [];
      return officeDuty(facts, call, {
        ...shared,
        ...missingFor(deals),
        kind: "RatingMissing",
        isChoice: isWithdrawn,
        what: { en: `Rate the lessee ${name}.`, ja: `リース先${name}に格付けを付与してください。` },
        otherwise: {
          en: `Without a rating its future rent adds nothing to the facility's value, which raises the loan to value.${payoff.en}`,
          ja: `格付けがない間は将来の賃料が案件の評価額に加算されず、LTVが高くなります。${payoff.ja}`,
        },
        command: [...command, "--grade", blank("GRADE")],
      });
    }
    const sinceAt = Number(rating.asOfAt);
    const dueAt = sinceAt + Number(rating.maxAgeSec);
    if (isWithdrawn || (deals.length === 0 && facts.nowAt > dueAt + FORGOTTEN_SEC)) return [];
    return officeDuty(facts, call, {
      ...shared,
      kind: "RatingExpiring",
      sinceAt,
      dueAt,
      what: { en: `Review and renew the rating of ${name}.`, ja: `${name}の格付けを見直し、更新してください。` },
      otherwise: {
        en: `It is valid until ${utc(dueAt)}. Without it the rent is in doubt, and within 30 days it no longer counts. That can break the loan-to-value covenant and trap cash.${payoff.en}`,
        ja: `有効期限は${utc(dueAt)}です。失効すると賃料に疑義が生じ、30日以内に評価から外れます。LTV条項に抵触し、資金が留保されるおそれがあります。${payoff.ja}`,
      },
      command,
    });
  });
}

/** The curve of each model that has lots, and the index if the curve follows it. */
export function curveDuties(facts: Facts): Duty[] {
  const curves = new Map(facts.curves.map(({ args }) => [args.modelId, args.curve]));
  return [...Map.groupBy(facts.lots, ({ modelId }) => modelId)].flatMap(([modelId, lots]) => {
    const [curve, deals, call] = [curves.get(modelId), dealsWith(facts, lots), callOf(facts, "setCurve", modelId)];
    const target = lots[0]!.modelName;
    const name = printable(target);
    const shared = { deadlineId: `curve/${modelId}`, target, ...concerning(deals) };
    const command = ["staff", "curve", "--model", name === target ? name : modelId];
    if (curve === undefined) {
      if (deals.length === 0) return [];
      return officeDuty(facts, call, {
        ...shared,
        ...missingFor(deals),
        kind: "CurveMissing",
        what: { en: `Set a value curve for ${name}.`, ja: `${name}の価値曲線を設定してください。` },
        otherwise: {
          en: "Without it the value of these lots is unknown.",
          ja: "設定するまでロットの評価額は不明です。",
        },
        command: [...command, "--values", blank("VALUES")],
      });
    }
    const sinceAt = Number(curve.asOfAt);
    const dueAt = sinceAt + Number(curve.maxAgeSec);
    const duties = [
      officeDuty(facts, call, {
        ...shared,
        kind: "CurveExpiring",
        sinceAt,
        dueAt,
        what: {
          en: `Review and renew the value curve of ${name}.`,
          ja: `${name}の価値曲線を見直し、更新してください。`,
        },
        otherwise: {
          en: `It is valid until ${utc(dueAt)}. ${NO_VALUE.en}`,
          ja: `有効期限は${utc(dueAt)}です。${NO_VALUE.ja}`,
        },
        command,
      }),
    ];
    if (curve.referenceWad !== "0") {
      const staleAt = indexStaleAt(facts.fixedDays.get(modelId) ?? 0);
      const { role, accounts, delaySec } = facts.officeOf(call.target, call.selector);
      const publishers = facts.publishers.flatMap(({ args }) => (args.isListed ? [args.publisher] : []));
      duties.push({
        ...shared,
        deadlineId: `index/${modelId}`,
        kind: "IndexStale",
        role,
        accounts,
        ...concerning(deals, ...publishers),
        dueAt: staleAt,
        // An index that is fixed daily is always four days or more from being stale.
        stages: { warning: staleAt - days(3), critical: staleAt - Math.min(delaySec, days(3)) },
        what: {
          en: `Fix the price index of ${name} from the publishers' quotes.`,
          ja: `公表者の気配から${name}の価格指数を確定してください。`,
        },
        otherwise: {
          en: `The newest fixing is valid until ${utc(staleAt)}. ${NO_VALUE.en} If the publishers have stopped, propose a curve without the index by ${utc(staleAt - delaySec)}.`,
          ja: `直近の確定値は${utc(staleAt)}まで有効です。${NO_VALUE.ja}公表が止まった場合は、${utc(staleAt - delaySec)}までに指数に連動しない価値曲線を提案してください。`,
        },
        command: ["index", "fix", "--quotes", blank("FOLDER")],
        page: "staff",
      });
    }
    return duties.filter((duty) => deals.length > 0 || facts.nowAt <= duty.dueAt + FORGOTTEN_SEC);
  });
}

/** For each reference rate: the next interest period that would start with an old one. */
export function fixingDuties(facts: Facts): Duty[] {
  return [...new Set(facts.deals.flatMap(({ indexIds }) => indexIds))].flatMap((indexId) => {
    const publishedAt = facts.rates.find(({ args }) => args.indexId === indexId)?.at ?? 0;
    const afterAt = Math.max(facts.nowAt, publishedAt + FIXING_SEC);
    const deals = facts.deals.filter(
      ({ indexIds, state, classes }) =>
        indexIds.includes(indexId) &&
        (state === "Raising" || classes.slice(0, -1).some(({ outstandingAssets }) => outstandingAssets > 0n)),
    );
    if (deals.length === 0) return [];
    const dueAt = Math.min(...deals.map((deal) => periodStartAfter(deal, afterAt)));
    const name = indexNameOf(indexId);
    return officeDuty(facts, callOf(facts, "publish", indexId), {
      deadlineId: `fixing/${indexId}/${dueAt}`,
      kind: "FixingDue",
      target: name,
      ...concerning(deals),
      dueAt,
      stages: (actByAt) => ({ notice: actByAt - FIXING_SEC, warning: actByAt - days(2) }),
      what: { en: `Publish the current ${name} rate.`, ja: `${name}の最新の金利を公表してください。` },
      otherwise: {
        en: `An interest period starts at ${utc(dueAt)}. It would keep the rate of ${utc(publishedAt)}, and that cannot be corrected later.`,
        ja: `${utc(dueAt)}に利息期間が始まります。公表がなければ${utc(publishedAt)}の金利が適用され、後から訂正できません。`,
      },
      command: [
        "govern",
        "publish-rate",
        name,
        ...(name === "SOFR" ? ["--file", blank("FILE")] : ["--rate", blank("PERCENT")]),
      ],
    });
  });
}

/** The first period starts with the funding, which is expected at the end of the raise. */
function periodStartAfter({ state, raiseUntilAt, dates, paymentCount }: Deal, afterAt: number): number {
  if (state === "Raising" && raiseUntilAt > afterAt) return raiseUntilAt;
  let index = paymentCount;
  while (dateAt(dates, index) <= afterAt) index++;
  return Number(dateAt(dates, index));
}

export function oracleDuties(facts: Facts): Duty[] {
  const call = callOf(facts, "setConfig");
  const verb = facts.officeOf(call.target, call.selector).delaySec > 0 ? "propose" : "call";
  return facts.oracleSets.map(({ at: sinceAt, args: { signers, faultyCount, expiresAt } }) => {
    const dueAt = Number(expiresAt);
    // Whole years, so that the command stays the same from day to day.
    const nextAt = dueAt + YEAR_SEC * (1 + Math.max(0, Math.round((facts.nowAt - dueAt) / YEAR_SEC)));
    return officeDuty(facts, call, {
      deadlineId: "oracles",
      kind: "OracleSetExpiring",
      ...concerning(facts.deals, ...signers),
      sinceAt,
      dueAt,
      what: { en: "Renew the set of oracles.", ja: "オラクルの構成を更新してください。" },
      otherwise: {
        en: `Its signatures are accepted until ${utc(dueAt)}. After that no hour is reported, so invoices wait for their meters and values go stale.`,
        ja: `署名が受理されるのは${utc(dueAt)}までです。その後は報告が止まり、請求は計測値を待ち、評価も更新されません。`,
      },
      command: ["govern", verb, "telemetry.setConfig", signers.join(","), faultyCount, utc(nextAt).slice(0, 10)],
    });
  });
}

/** No contract checks an oracle's bond, and a new oracle can give notice for it before it is appointed. */
export function oracleBondDuties(facts: Facts): Duty[] {
  return facts.shortOracleBonds.map(({ signer, assets, unbondingAssets, requiredAssets }) => {
    const money = (units: bigint | string) => facts.money(String(units), facts.addresses.asset);
    const [standing, required] = [money(BigInt(assets) - BigInt(unbondingAssets)), money(requiredAssets)];
    const dueAt = facts.oracleSets[0]!.at;
    return {
      deadlineId: `oracle-bond/${signer}`,
      kind: "OracleBondShort",
      isChoice: true,
      role: "admin",
      accounts: facts.officeOf(facts.addresses.telemetry, callOf(facts, "setConfig").selector).accounts,
      parties: [signer!],
      target: signer,
      dueAt,
      stages: { warning: dueAt },
      what: {
        en: `Have the oracle ${signer} fill its bond, or replace it.`,
        ja: `オラクル${signer}に保証金を補充させるか、交代させてください。`,
      },
      otherwise: {
        en: `Without money that is being withdrawn, the bond holds ${standing} of the required ${required}. So a false report may cost this oracle less than it should.`,
        ja: `引き出し予告分を除く保証金は、必要額${required}に対して${standing}です。虚偽の報告をしても、所定の額を没収できないおそれがあります。`,
      },
      command: null,
      page: "staff",
    };
  });
}
