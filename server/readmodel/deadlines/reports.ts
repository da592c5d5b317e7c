import { SILENCE_WARNING_SEC } from "../../actions/due/stalledRent.ts";
import type { Text } from "../../actions/figures.ts";
import { RENT_WAIT_SEC } from "../../model/lease.ts";
import { addMonths } from "../../protocol/calendar.ts";
import { HOUR_SEC } from "../../protocol/seconds.ts";
import { blank, days, PORTAL, utc, type Duty } from "./duty.ts";
import { concerning, needsMeters, type Facts } from "./facts.ts";
import { callOf, officeDuty } from "./offices.ts";

// The deadlines of reports that are false, halted or missing, and of the rent that waits for them.

/** Half of the time in which a bond can be withdrawn, as deployed. */
const SEARCH_SEC = days(7);
/** Unix time began on a Thursday. */
const FIRST_MONDAY_AT = days(4);

/** No service proves faults, and a search leaves no trace on the chain. So the auditors are reminded once a week. */
export function searchDuties(facts: Facts): Duty[] {
  if (facts.deals.every(({ hasDrawn }) => !hasDrawn)) return [];
  const sinceAt = facts.nowAt - ((facts.nowAt - FIRST_MONDAY_AT) % SEARCH_SEC);
  const { target, selector } = callOf(facts, "attest");
  return [
    {
      deadlineId: `faults/${sinceAt}`,
      kind: "FaultSearch",
      isChoice: true,
      role: "auditor",
      accounts: facts.officeOf(target, selector).accounts,
      dueAt: sinceAt + SEARCH_SEC,
      stages: { notice: sinceAt },
      what: {
        en: "Search for false reports and for GPUs in two lots, unless that was done this week.",
        ja: "今週まだであれば、虚偽の報告と、複数のロットに登録されたGPUを検索してください。",
      },
      otherwise: {
        en: "The keeper does not do this. Until a fault is proven, no bond or cover pays for it. To send the proofs, leave out `--dry-run`.",
        ja: "キーパーはこの検索を行いません。不正が証明されるまで、保証金や補償は支払われません。証明を送信するには `--dry-run` を外してください。",
      },
      command: ["prove", "--files", PORTAL, "--dry-run"],
      page: "audit/duplicates",
    },
  ];
}

export function haltDuties(facts: Facts): Duty[] {
  if (facts.halt === undefined) return [];
  const { fromEpoch, sinceAt } = facts.halt;
  const from = utc(Number(fromEpoch) * HOUR_SEC);
  const risk = describeDefaultRisk(facts);
  return [
    resolutionDuty(facts, {
      // The operators' alert has the same id, so nobody is told twice.
      deadlineId: `halted/${fromEpoch}`,
      kind: "TelemetryHalted",
      ...concerning(facts.deals),
      dueAt: Number(sinceAt),
      stages: () => ({ critical: Number(sinceAt) }),
      what: { en: "Resolve the halt of telemetry.", ja: "計測の停止を解除してください。" },
      otherwise: {
        en: `No report counts from ${from} on, so values go stale and hourly rent is not invoiced.${risk.en}`,
        ja: `${from}以降の報告は算入されないため、評価は更新されず、時間単位の賃料も請求されません。${risk.ja}`,
      },
    }),
  ];
}

/** A further sentence on the facilities whose hourly rent is prepaid. Up to 0.9.0, that escrow holds off a default. */
function describeDefaultRisk({ deals, leases, isBeforeRevision, nameOf }: Facts): Text {
  const payees = leases.filter((one) => needsMeters(one) && one.prepaidAssets !== "0").map(({ payee }) => payee);
  const names = deals.filter(({ address }) => payees.includes(address)).map(({ address }) => nameOf(address));
  if (isBeforeRevision || names.length === 0) return { en: "", ja: "" };
  return {
    en: ` Prepaid hourly rent is no cash of a facility before its invoice. So ${names.join(" and ")} can default although the lessee has paid, and the buyer of a lot would get that rent. The security agent can put this off with a standstill.`,
    ja: `前払いされた時間単位の賃料は、請求されるまで案件の資金になりません。そのため、リース先が支払い済みでも${names.join("と")}は債務不履行になることがあり、その賃料はロットの買い手のものになります。担保エージェントはスタンドスティルでこれを延期できます。`,
  };
}

/** It is listed only while reports are late, because each report moves its date. */
export function silenceDuties(facts: Facts): Duty[] {
  const { silence, nowAt } = facts;
  const payees = facts.leases.filter(needsMeters).map(({ payee }) => payee);
  if (silence === undefined || nowAt < silence.lateAt || payees.length === 0) return [];
  const { lateAt, tooLateAt, silentAt } = silence;
  const deals = facts.deals.filter(({ address }) => payees.includes(address));
  return [
    officeDuty(facts, callOf(facts, "setConfig"), {
      deadlineId: "silence",
      kind: "OracleSilence",
      ...concerning(deals, ...payees, ...facts.oracleSets.flatMap(({ args }) => args.signers)),
      dueAt: silentAt,
      stages: () => ({ warning: lateAt, critical: silentAt - Number(SILENCE_WARNING_SEC) }),
      what: {
        en: "Get the oracles to report again, or replace them.",
        ja: "オラクルの報告を再開させるか、オラクルを交代してください。",
      },
      otherwise: {
        en: `The first missing hour can be reported until ${utc(tooLateAt)}. From ${utc(silentAt)} anyone can declare the oracles silent, as the keeper does if a facility waits for prepaid rent. The hourly rent of the missed hours is then lost for good, in every lease.`,
        ja: `最初の未報告の時間を報告できるのは${utc(tooLateAt)}までです。${utc(silentAt)}以降は誰でもオラクルの沈黙を宣言でき、案件が前払賃料の請求を待っていればキーパーが宣言します。宣言されると、すべてのリースで未報告分の時間単位の賃料が失われます。`,
      },
      command: null,
    }),
  ];
}

/** Each lease whose escrow counts as a facility's cash because a period is not invoiced. */
export function stalledRentDuties(facts: Facts): Duty[] {
  return facts.deals.flatMap((deal) => {
    const { address, stall } = deal;
    if (stall === undefined) return [];
    const name = facts.nameOf(address);
    const result = stall.preventsDefault
      ? {
          en: "Only stalled rent now prevents a default, so enforcement cannot start while the lots lose value.",
          ja: "現在、債務不履行の宣言を妨げているのはこの前払金だけです。担保権を実行できない間も、ロットの価値は下がります。",
        }
      : { en: "That can hold off a default.", ja: "そのため、債務不履行の宣言が遅れるおそれがあります。" };
    return stall.lotIds.map((lotId): Duty => {
      const lease = facts.leases.findLast((one) => one.lotId === lotId)!;
      const { leaseId, startAt, settledCount, endAt } = lease;
      const endedAt = Math.min(Number(addMonths(BigInt(startAt), settledCount + 1)), Number(endAt ?? Infinity));
      const dueAt = endedAt + Number(RENT_WAIT_SEC);
      const stages = stall.preventsDefault ? { critical: dueAt } : { warning: dueAt };
      const shared = {
        deadlineId: `lease/${leaseId}/stalled`,
        kind: "RentStalled",
        ...concerning([deal]),
        lotId,
        leaseId,
        dueAt,
        otherwise: {
          en: `Its period that ended at ${utc(endedAt)} has no invoice. So its whole escrow counts as cash of ${name}, although it may return to the lessee. ${result.en}`,
          ja: `${utc(endedAt)}に終了した期間が未請求です。前払金はリース先に戻る可能性がありますが、全額が${name}の資金とみなされます。${result.ja}`,
        },
      } as const;
      // Only the leases of 0.9.0 and earlier call hourly rent stalled.
      if (facts.halt !== undefined && needsMeters(lease))
        return resolutionDuty(facts, {
          ...shared,
          stages: () => stages,
          what: {
            en: `Resolve the halt of telemetry, so that lease ${leaseId} can be invoiced.`,
            ja: `リース${leaseId}の請求ができるよう、計測の停止を解除してください。`,
          },
        });
      return {
        ...shared,
        role: "anyone",
        accounts: [],
        stages,
        what: {
          en: `Have the keeper invoice lease ${leaseId}, or say what it waits for.`,
          ja: `キーパーでリース${leaseId}の請求を行うか、請求できない理由を確認してください。`,
        },
        command: ["keeper", "--once"],
        page: `facilities/${address}`,
      };
    });
  });
}

function resolutionDuty(facts: Facts, duty: Omit<Parameters<typeof officeDuty>[2], "command">): Duty {
  const call = callOf(facts, "resolve");
  const verb = facts.officeOf(call.target, call.selector).delaySec > 0 ? "propose" : "call";
  const command = ["govern", verb, "telemetry.resolve", blank("ROLL_BACK")];
  // Nobody could have proposed this before the halt.
  return { ...officeDuty(facts, call, { ...duty, command }), actByAt: duty.dueAt };
}
