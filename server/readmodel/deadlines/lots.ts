import { HOUR_SEC } from "../../protocol/seconds.ts";
import { blank, days, PORTAL, renewalStages, utc, type Duty } from "./duty.ts";
import { concerning, dealsWith, type Facts } from "./facts.ts";
import { callOf, officeDuty } from "./offices.ts";

// The deadlines of lots: evidence, disputes and bonds.

const UNATTESTED = {
  en: "Without it the lot's readings do not count, and its rent is in doubt.",
  ja: "失効するとロットの計測値が算入されず、賃料に疑義が生じます。",
};
const MARKED_DOWN = {
  en: "Without it the lot falls to a lower evidence class, with a larger haircut.",
  ja: "失効すると検証レベルが下がり、担保評価額が減ります。",
};
const SUSPENDED = {
  en: "If it lapses, the lot has less than the agreed evidence. A tranche that needs its value then has no price, so nobody can borrow on it. The LTV covenant counts the lot with a larger haircut.",
  ja: "失効すると、ロットの証拠は合意された検証レベルを下回ります。その評価額に依存するトランシェには価格がなくなり、借入ができません。LTV条項では、ロットの評価額が引き下げられます。",
};

/** Each level of evidence until its expiry, or until the end of its grace if a swap or a move has voided it. */
export function evidenceDuties(facts: Facts): Duty[] {
  const lots = new Map(facts.lots.map((lot) => [lot.lotId, lot]));
  const voidings = new Map(facts.voidings.map((one) => [`${one.args.lotId}/${one.args.level}`, one]));
  const { target, selector } = callOf(facts, "attest");
  const office = facts.officeOf(target, selector);
  const pause = callOf(facts, "pauseBorrowing");
  const guardians = facts.officeOf(pause.target, pause.selector).accounts;
  return facts.attestations.flatMap(({ at, args: { lotId, level, auditor, expiresAt } }): Duty[] => {
    const lot = lots.get(lotId);
    if (lot === undefined) return [];
    const isVoid = !lot.levels.some((one) => one.level === Number(level));
    const voiding = isVoid ? voidings.get(`${lotId}/${level}`) : undefined;
    const graceUntilAt = voiding?.name === "GraceSet" ? Number(voiding.args.untilAt) : 0;
    const dueAt = voiding === undefined ? Number(expiresAt) : Math.max(voiding.at, graceUntilAt);
    const deals = dealsWith(facts, [lot]);
    const isAgreed = deals.some(({ agreedClass }) => Number(level) <= agreedClass);
    // An operator may do without a level that no deal asks for, but a lot in use cannot do without the first.
    const isNeeded = isAgreed || (level === "1" && (deals.length > 0 || lot.leaseId !== null));
    if (!isNeeded && facts.nowAt > dueAt + days(30)) return [];
    const actByAt = dueAt - office.delaySec;
    const until = isVoid
      ? {
          en: `It was voided, and counts in values only until ${utc(dueAt)}.`,
          ja: `証明は無効になり、評価に算入されるのは${utc(dueAt)}までです。`,
        }
      : { en: `It is valid until ${utc(dueAt)}.`, ja: `有効期限は${utc(dueAt)}です。` };
    const shortening = isVoid
      ? undefined
      : facts.shortenings.find((one) => one.lotId === lotId && one.level === level && one.formerAt > dueAt);
    const sentences = [
      until,
      shortening !== undefined && {
        en: `At ${utc(shortening.at)}, an auditor brought its expiry forward.`,
        ja: `${utc(shortening.at)}に、監査人が有効期限を繰り上げました。`,
      },
      level === "1" ? UNATTESTED : !isAgreed && MARKED_DOWN,
      isAgreed && SUSPENDED,
    ].filter((one) => one !== false);
    const stages =
      voiding === undefined ? renewalStages(at, actByAt) : { warning: voiding.at, critical: actByAt - days(3) };
    return [
      {
        deadlineId: `evidence/${lotId}/${level}`,
        kind: "EvidenceExpiring",
        role: "auditor",
        accounts: office.accounts.includes(auditor) ? [auditor] : office.accounts,
        ...concerning(deals, lot.operator, ...(isAgreed ? guardians : [])),
        lotId,
        actByAt,
        dueAt,
        stages: shortening === undefined ? stages : { warning: shortening.at, critical: actByAt },
        what: {
          en: `Attest level ${level} of the evidence of lot ${lotId} again.`,
          ja: `ロット${lotId}の検証レベル${level}を改めて証明してください。`,
        },
        otherwise: { en: sentences.map(({ en }) => en).join(" "), ja: sentences.map(({ ja }) => ja).join("") },
        command: attestCommand(lotId, level),
        page: "audit/attest",
      },
    ];
  });
}

function attestCommand(lotId: string, level: string): Duty["command"] {
  if (level === "1") return ["auditor", "inventory", "--lot", lotId, "--list", blank("FILE"), "--api", PORTAL];
  if (level === "2") return ["attest", "--lot", lotId, "--identities", blank("FILE"), "--files", PORTAL];
  return [
    "govern",
    "call",
    "registry.renewSeen",
    lotId,
    level,
    blank("DATE"),
    blank("HASH"),
    blank("SEEN"),
    "--api",
    PORTAL,
  ];
}

/** The next step of each open dispute: the answer, the ruling, or its closing after the deadline. */
export function disputeDuties(facts: Facts): Duty[] {
  return facts.disputes.map((dispute): Duty => {
    const { disputeId, lotId, epoch, operator, disputer } = dispute;
    const [sinceAt, dueAt] = [Number(dispute.disputedAt), Number(dispute.deadlineAt)];
    const name = {
      en: `dispute ${disputeId} about lot ${lotId} in the hour from ${utc(Number(epoch) * HOUR_SEC)}`,
      ja: `ロット${lotId}の${utc(Number(epoch) * HOUR_SEC)}からの1時間に関する異議${disputeId}`,
    };
    const shared = {
      deadlineId: `dispute/${disputeId}`,
      kind: "Dispute" as const,
      ...concerning(dealsWith(facts, [dispute]), operator, disputer),
      lotId,
      target: disputeId,
      dueAt,
    };
    if (dispute.isDue)
      return {
        ...shared,
        role: "anyone",
        accounts: [],
        stages: { warning: dueAt },
        what: { en: `Close ${name.en}.`, ja: `${name.ja}を終了してください。` },
        otherwise: {
          en: `Its time ran out at ${utc(dueAt)}. The stakes stay locked until it is closed.`,
          ja: `期限の${utc(dueAt)}を過ぎました。終了するまで保証金は拘束されます。`,
        },
        command: ["dispute", "close", "--dispute", disputeId],
        page: "operator",
      };
    if (dispute.state === "Open")
      return {
        ...shared,
        role: "operator",
        accounts: [operator],
        stages: { critical: sinceAt },
        what: { en: `Answer ${name.en}.`, ja: `${name.ja}に回答してください。` },
        otherwise: {
          en: `Without an answer by ${utc(dueAt)}, the lot's performance deposit pays.`,
          ja: `${utc(dueAt)}までに回答がなければ、ロットの履行保証金から支払われます。`,
        },
        command: ["dispute", "answer", "--dispute", disputeId, "--evidence", blank("FILE")],
        page: "operator",
      };
    return officeDuty(facts, callOf(facts, "rule", disputeId), {
      ...shared,
      stages: (actByAt) => ({ warning: sinceAt, critical: actByAt - days(1) }),
      what: { en: `Decide ${name.en}.`, ja: `${name.ja}を裁定してください。` },
      otherwise: {
        en: `It is answered. Without a ruling by ${utc(dueAt)} it ends undecided, and a part of the disputer's stake is burned.`,
        ja: `回答済みです。${utc(dueAt)}までに裁定がなければ未決のまま終了し、申立人の保証金の一部が焼却されます。`,
      },
      command: ["staff", "rule", "--dispute", disputeId, "--winner", blank("WINNER")],
    });
  });
}

/** Bonds of lots for which notice was given. */
export function unbondingDuties(facts: Facts): Duty[] {
  return facts.unbondings.flatMap(({ name, args }): Duty[] => {
    if (name !== "UnbondingStarted" || !args.bondId.startsWith("0x01")) return [];
    const [lotId, dueAt] = [String(BigInt.asUintN(64, BigInt(args.bondId))), Number(args.unbondsAt)];
    return [
      {
        deadlineId: `unbonding/${args.bondId}/${args.owner}`,
        kind: "BondUnlocked",
        isChoice: true,
        role: "operator",
        accounts: [args.owner],
        lotId,
        dueAt,
        stages: { notice: dueAt },
        what: {
          en: `Withdraw the performance deposit of lot ${lotId}.`,
          ja: `ロット${lotId}の履行保証金を引き出せます。`,
        },
        otherwise: {
          en: `That is possible from ${utc(dueAt)}. The money can be slashed until it is withdrawn.`,
          ja: `${utc(dueAt)}から可能です。引き出すまでは没収の対象です。`,
        },
        command: ["operator", "unbond", "--lot", lotId],
        page: "operator",
      },
    ];
  });
}
