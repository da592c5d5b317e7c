import { addMonths } from "../../protocol/calendar.ts";
import { PAYING_STATES } from "../../protocol/deal.ts";
import { invoiceNumber } from "../../protocol/leasing/invoiceNumber.ts";
import { counted } from "../../protocol/plural.ts";
import type { Lease } from "../../schemas/leases.ts";
import { blank, days, utc, type Duty } from "./duty.ts";
import { concerning, dealsWith, type Facts } from "./facts.ts";
import { officeDuty, standstillOf } from "./offices.ts";

// The deadlines of leases: unpaid invoices, defaults, ends and options (docs/rules/leases.md).

/** Each unpaid invoice, and for a lease with an overdue one the security agent's last chance to give time. */
export function invoiceDuties(facts: Facts): Duty[] {
  const unpaidOf = Map.groupBy(facts.unpaid, ({ leaseId }) => leaseId);
  return facts.leases.flatMap((lease) => {
    const { leaseId, lotId, lessee, payment, isInDefault } = lease;
    const unpaid = unpaidOf.get(leaseId) ?? [];
    // Only a standstill of the present payee holds a default back.
    const deal = facts.deals.find(({ address }) => address === lease.payee);
    const duties = unpaid.map(({ periodIndex, payee, asset, leftAssets, ...invoice }): Duty => {
      const actByAt = Number(invoice.dueAt);
      const dueAt = isInDefault ? actByAt : Math.max(actByAt + payment.cureSec, Number(deal?.standstill?.untilAt ?? 0));
      const [number, sum, to] = [
        invoiceNumber(leaseId, periodIndex),
        facts.money(leftAssets, asset),
        facts.nameOf(payee),
      ];
      const fee =
        payment.lateFeeBps > 0
          ? { en: "; after that a late fee is added to this amount", ja: "以後はこの金額に遅延損害金が加算されます。" }
          : { en: "", ja: "" };
      const result = isInDefault
        ? { en: `Lease ${leaseId} is already in default.`, ja: `リース${leaseId}はすでに債務不履行です。` }
        : {
            en: `From ${utc(dueAt)} lease ${leaseId} can be put in default, which ends it for good.`,
            ja: `${utc(dueAt)}以降はリース${leaseId}の債務不履行が宣言され、リースが終了するおそれがあります。`,
          };
      return {
        deadlineId: `invoice/${number}`,
        kind: "InvoiceDue",
        role: "lessee",
        accounts: [lessee],
        ...concerning(
          facts.deals.filter(({ address }) => address === payee || address === lease.payee),
          payee,
        ),
        lotId,
        leaseId,
        target: number,
        actByAt,
        dueAt,
        // After a default there is nothing left to prevent, so the debt is told once.
        stages: {
          notice: Number(invoice.invoicedAt),
          ...(!isInDefault && { warning: actByAt, critical: Math.max(actByAt, dueAt - days(7)) }),
        },
        what: {
          en: `Pay invoice ${number}: ${sum} to ${to}.`,
          ja: `請求書${number}（${sum}、支払先${to}）をお支払いください。`,
        },
        otherwise: {
          en: `Its due date is ${utc(actByAt)}${fee.en}. ${result.en}`,
          ja: `支払期日は${utc(actByAt)}です。${fee.ja}${result.ja}`,
        },
        command: ["lessee", "pay", "--lease", leaseId, "--invoice", number],
        page: `lessee?lease=${leaseId}`,
      };
    });
    const canGiveTime = deal !== undefined && PAYING_STATES.includes(deal.state) && (deal.standstill?.leftSec ?? 0) > 0;
    if (!canGiveTime || isInDefault || !unpaid.some(({ state }) => state === "Overdue")) return duties;
    const [dueAt, name] = [Math.min(...duties.map((duty) => duty.dueAt)), facts.nameOf(deal.address)];
    const decision = officeDuty(facts, standstillOf(deal), {
      deadlineId: `lease/${leaseId}/standstill`,
      kind: "LeaseDefault",
      isChoice: true,
      facilities: [deal.address],
      lotId,
      leaseId,
      target: lessee,
      dueAt,
      stages: (actByAt) => ({ warning: actByAt - days(7) }),
      what: {
        en: `Decide whether to grant ${name} a standstill.`,
        ja: `${name}にスタンドスティルを付与するか判断してください。`,
      },
      otherwise: {
        en: `The rent of ${facts.nameOf(lessee)} is overdue. From ${utc(dueAt)} lease ${leaseId} can be put in default, which nobody can undo.`,
        ja: `${facts.nameOf(lessee)}の賃料が延滞しています。${utc(dueAt)}以降はリース${leaseId}の債務不履行を宣言でき、取り消せません。`,
      },
      command: ["workout", "standstill", "--facility", deal.address, "--days", blank("DAYS")],
    });
    return [...duties, decision];
  });
}

/** The end of each running lease, with which its options lapse. */
export function endDuties(facts: Facts): Duty[] {
  return facts.leases.flatMap((lease): Duty[] => {
    const { leaseId, lotId, exit, endAt, endCause } = lease;
    const dueAt = findLeaseEndAt(lease);
    if (lease.state !== "Running" || dueAt <= facts.nowAt) return [];
    const monthCount = endAt === null && lease.isRenewed !== true ? exit.renewalPeriodCount : 0;
    const verb = monthCount > 0 ? "renew" : exit.purchaseAssets === "0" ? undefined : "purchase";
    const choices = {
      renew: {
        en: `Decide whether to renew lease ${leaseId} for ${counted(monthCount, "month")}.`,
        ja: `リース${leaseId}を${monthCount}か月更新するか判断してください。`,
      },
      purchase: { en: `Decide whether to buy lot ${lotId}.`, ja: `ロット${lotId}を買い取るか判断してください。` },
      none: { en: `Prepare for the end of lease ${leaseId}.`, ja: `リース${leaseId}の終了に備えてください。` },
    };
    const cause = endAt === null ? "end" : endCause === "Sale" ? "sale" : "notice";
    const { en, ja } = END_CAUSES[cause];
    const options =
      verb === undefined
        ? { en: "", ja: "" }
        : { en: " Its options lapse then.", ja: "オプションも同時に消滅します。" };
    return [
      {
        deadlineId: `lease/${leaseId}/${cause}`,
        kind: "LeaseEnding",
        isChoice: true,
        role: "lessee",
        accounts: [lease.lessee],
        ...concerning(dealsWith(facts, [lease]), lease.payee),
        lotId,
        leaseId,
        dueAt,
        // A sale leaves a lease 30 days at most.
        stages:
          cause === "sale"
            ? { critical: dueAt - days(30) }
            : { notice: dueAt - Math.max(days(30), cause === "notice" ? exit.noticeSec : 0) },
        what: choices[verb ?? "none"],
        otherwise: {
          en: `Lease ${leaseId} on lot ${lotId} ends at ${utc(dueAt)}${en}.${options.en}`,
          ja: `${ja}ロット${lotId}のリース${leaseId}は${utc(dueAt)}に終了します。${options.ja}`,
        },
        command: verb === undefined ? null : ["lessee", verb, "--lease", leaseId],
        page: `lessee?lease=${leaseId}`,
      },
    ];
  });
}

const END_CAUSES = {
  end: { en: "", ja: "" },
  notice: { en: ", because its lessee has given notice", ja: "リース先の解約通知により、" },
  sale: {
    en: ", because its lot was sold and the buyer does not keep the lease",
    ja: "ロットの買い手が引き継がないため、",
  },
};

/** Lots that their lessees have bought, and whose price is held until they are handed over. */
export function handOverDuties(facts: Facts): Duty[] {
  return facts.heldPrices.flatMap(({ name, args, at }): Duty[] => {
    if (name !== "PriceHeld") return [];
    const { leaseId, lotId, lessee } = facts.leases.find((lease) => lease.leaseId === args.leaseId)!;
    const lot = facts.lots.find((one) => one.lotId === lotId);
    const [dueAt, deals] = [Number(args.untilAt), dealsWith(facts, [{ lotId }])];
    const isPassed = lot?.operator === lessee;
    const ending: Duty = {
      deadlineId: `lease/${leaseId}/held-price`,
      kind: "HandOver",
      isChoice: true,
      role: isPassed ? "operator" : "lessee",
      accounts: [isPassed ? args.payee : lessee],
      lotId,
      leaseId,
      dueAt,
      stages: isPassed ? { warning: at } : { notice: dueAt },
      ...(isPassed ? confirmationOf(lotId, leaseId, dueAt) : undoingOf(lotId, leaseId, dueAt)),
    };
    if (lot === undefined || isPassed) return [ending];
    const isPledged = deals.some(({ address }) => address === lot.lienHolder);
    return [
      {
        deadlineId: `lease/${leaseId}/hand-over`,
        kind: "HandOver",
        role: isPledged ? "anyone" : "operator",
        accounts: isPledged ? [] : [lot.operator],
        ...concerning(deals, lessee, args.payee),
        lotId,
        leaseId,
        dueAt,
        stages: { notice: at, warning: dueAt - days(14), critical: dueAt },
        what: {
          en: `Hand lot ${lotId} over to its lessee, who has bought it.`,
          ja: `買い取ったリース先にロット${lotId}を引き渡してください。`,
        },
        otherwise: {
          en: `From ${utc(dueAt)} the purchase of a lot that is not handed over can be undone, and the price goes back to the lessee.`,
          ja: `引き渡しがなければ${utc(dueAt)}以降に買取が取り消され、代金はリース先に戻ります。`,
        },
        command: isPledged ? ["keeper", "--once"] : ["operator", "lease", "hand-over", "--lease", leaseId],
        page: "operator/leases",
      },
      ...(isPledged ? [] : [ending]),
    ];
  });
}

function confirmationOf(lotId: string, leaseId: string, dueAt: number) {
  return {
    what: { en: `Confirm the hand-over of lot ${lotId}.`, ja: `ロット${lotId}の引き渡しを確定してください。` },
    otherwise: {
      en: `Its buyer has it, but the price is still held. A buyer that passes the lot on can take the price back from ${utc(dueAt)}.`,
      ja: `ロットは買い手に移転済みですが、代金は保留中です。買い手がロットを譲渡すると、${utc(dueAt)}以降に代金を取り戻せます。`,
    },
    command: ["operator", "lease", "hand-over", "--lease", leaseId],
    page: "operator/leases",
  };
}

function undoingOf(lotId: string, leaseId: string, dueAt: number) {
  return {
    what: {
      en: `Decide whether to take back the price of lot ${lotId}.`,
      ja: `ロット${lotId}の代金を取り戻すか判断してください。`,
    },
    otherwise: {
      en: `That is possible from ${utc(dueAt)}, unless the lot is handed over. Otherwise the price stays held.`,
      ja: `引き渡しがなければ${utc(dueAt)}から可能です。取り戻さなければ、代金は保留されたままです。`,
    },
    command: ["lessee", "end-purchase", "--lease", leaseId],
    page: `lessee?lease=${leaseId}`,
  };
}

export function findLeaseEndAt({ endAt, startAt, periodCount }: Lease): number {
  return Number(endAt ?? addMonths(BigInt(startAt), periodCount));
}
