import { INTERFACES } from "../../protocol/contracts.ts";
import { AUCTION_WARNING_SEC, mayTakeEffect, type AgentFunction } from "../../protocol/scheduledCalls.ts";
import { describeVerdict } from "../../wording/scheduledCalls.ts";
import type { AgentFacts } from "./agentFacts.ts";
import { days, utc, type Duty } from "./duty.ts";
import type { Deal, Facts } from "./facts.ts";
import { findLeaseEndAt } from "./leases.ts";

// When the security agent should offer a lot, accelerate a loan or settle a casualty (docs/rules/deal.md).

interface AgentDuty extends Omit<Duty, "role" | "accounts" | "page"> {
  readonly call: AgentFunction;
  /** Whether the call must be executed by `dueAt`, and so be scheduled a delay earlier. */
  readonly isTimed?: boolean;
}

type Rule = (deal: Deal, agent: AgentFacts, name: string, facts: Facts) => AgentDuty[];

export function listAgentDuties(facts: Facts): Duty[] {
  return facts.deals.flatMap((deal) => {
    const { address, agent } = deal;
    if (agent === undefined) return [];
    return [endedLeases, acceleration, auctionEnds, casualties]
      .flatMap((rule) => rule(deal, agent, facts.nameOf(address), facts))
      .map((duty) => addressAgent(facts, address, duty));
  });
}

/** Once the call is scheduled, its own deadline has the command and the reminders. */
function addressAgent(facts: Facts, facility: string, { call, isTimed = false, ...duty }: AgentDuty): Duty {
  const { role, accounts, delaySec } = facts.officeOf(facility, INTERFACES.facility.getFunction(call).selector);
  const whole = {
    ...duty,
    role,
    accounts,
    isChoice: true,
    facilities: [facility],
    deadlineId: `facility/${facility}/${duty.deadlineId}`,
    page: "staff",
  };
  const scheduled = facts.pendingCalls
    .find((pending) => pending.facility === facility)
    ?.calls.find((one) => one.name === call && one.lotId === (duty.lotId ?? null) && mayTakeEffect(one.verdict));
  if (scheduled === undefined) return { ...whole, actByAt: duty.dueAt - (isTimed ? delaySec : 0) };
  const ready = utc(scheduled.readyAt);
  const what = {
    en: `${duty.what.en} Such a call is scheduled, and can be executed from ${ready}.`,
    ja: `${duty.what.ja}予約済みで、${ready}から実行できます。`,
  };
  return { ...whole, what, stages: { notice: Math.min(...Object.values(duty.stages)) }, command: null };
}

/** A listed lease is announced 30 days before its end. Its lot can be offered once its last invoice is made. */
const endedLeases: Rule = (_, { listed, auctions }, name, { leases, nowAt }) => {
  const byId = new Map(leases.map((lease) => [lease.leaseId, lease]));
  return listed.flatMap(({ lotId, leaseId, liveId }): AgentDuty[] => {
    const lease = byId.get(leaseId);
    if (lease === undefined || auctions.some((one) => one.lotId === lotId)) return [];
    if (byId.get(liveId)?.state === "Bought") return [];
    const [endAt, isOver] = [findLeaseEndAt(lease), liveId !== leaseId];
    const dueAt = isOver ? Math.min(endAt, nowAt) : endAt;
    if (nowAt < dueAt - days(30)) return [];
    const shared = { call: "offerLot", deadlineId: `offer/${lotId}`, kind: "ListedLeaseEnd", lotId, leaseId } as const;
    if (!isOver)
      return [
        {
          ...shared,
          dueAt,
          stages: { notice: dueAt - days(30) },
          what: {
            en: `Prepare for the end of the listed lease of lot ${lotId} in ${name}.`,
            ja: `${name}のロット${lotId}の対象リースの終了に備えてください。`,
          },
          otherwise: {
            en: `Its end is ${utc(dueAt)}. The lot can be offered once its last invoice is made, and no offer should be scheduled before.`,
            ja: `終了日時は${utc(dueAt)}です。最後の請求の後にロットを売りに出せます。それより前には予約しないでください。`,
          },
          command: null,
        },
      ];
    const isIdle = liveId === "0";
    return [
      {
        ...shared,
        dueAt,
        stages: isIdle ? { warning: dueAt } : { notice: dueAt },
        what: {
          en: `Decide whether to offer lot ${lotId} of ${name}, whose listed lease is over.`,
          ja: `対象リースが終了した${name}のロット${lotId}を売りに出すか判断してください。`,
        },
        otherwise: isIdle
          ? {
              en: "It earns no rent and loses value. While the senior tranches are owed, nobody else can start its sale outside enforcement.",
              ja: "賃料を生まないまま価値が下がります。シニアトランシェの残高がある間は、担保権実行時を除き、ほかの誰も売却を開始できません。",
            }
          : {
              en: `It is let again by lease ${liveId}, which a sale would end. Check that this lease is real and pays a market rent.`,
              ja: `リース${liveId}で再び貸し出されており、売却するとこのリースは終了します。実在し、市場並みの賃料が支払われているか確認してください。`,
            },
        command: ["workout", "offer", "--lot", lotId, "--floor", { blank: "FLOOR" }],
      },
    ];
  });
};

const acceleration: Rule = ({ address, sponsor, periodStartAt }, { acceleration: verdict }, name) => {
  if (verdict === undefined || !mayTakeEffect(verdict)) return [];
  const today = describeVerdict(verdict);
  return [
    {
      call: "accelerate",
      deadlineId: "accelerate",
      kind: "Acceleration",
      parties: [sponsor],
      dueAt: periodStartAt,
      stages: { warning: periodStartAt },
      what: {
        en: `Decide whether to accelerate the loan ${name}.`,
        ja: `ローン${name}の期限の利益を喪失させるか判断してください。`,
      },
      otherwise: {
        en: `It is in early amortisation, so that call can start enforcement once a low cover or a high loan to value has outlasted its cure period. ${today.en} Without it, no lot is sold while the borrower pays, even if the lots lose value faster than the debt falls.`,
        ja: `早期償還中のため、DSCRの低下やLTVの超過が治癒期間を過ぎていれば、この呼び出しで担保権を実行できます。${today.ja}実行しなければ、ロットの価値が債務より速く下がっても、借り手が支払う限り売却されません。`,
      },
      command: ["workout", "accelerate", "--facility", address],
    },
  ];
};

const auctionEnds: Rule = (_, { auctions, asset }, name, { money }) =>
  auctions.flatMap(({ lotId, endsAt, floorAssets }): AgentDuty[] => {
    if (endsAt === null) return [];
    const [dueAt, floor] = [Number(endsAt), money(floorAssets, asset)];
    return [
      {
        call: "offerLot",
        isTimed: true,
        deadlineId: `auction/${lotId}`,
        kind: "AuctionEnding",
        lotId,
        dueAt,
        stages: { warning: dueAt - AUCTION_WARNING_SEC },
        what: {
          en: `Hold the price of lot ${lotId} in ${name}, or set its next floor with --floor.`,
          ja: `${name}のロット${lotId}の価格を据え置くか、--floorで次の下限を設定してください。`,
        },
        otherwise: {
          en: `Its auction reaches the floor of ${floor} at ${utc(dueAt)}. Anyone can then start another, which can fall by a fifth or more, and nobody can raise that price again. An offer made while the senior tranches were owed, outside enforcement, lapses instead.`,
          ja: `オークションは${utc(dueAt)}に下限の${floor}に達します。その後は誰でも次のオークションを開始でき、価格は2割以上下がることがあり、元には戻せません。担保権実行時以外で、シニアトランシェの残高がある間に開始したオークションは失効します。`,
        },
        command: ["workout", "offer", "--lot", lotId],
      },
    ];
  });

/** A failed gateway looks like a fire, so this is only a notice. */
const casualties: Rule = ({ state, breaches, newLotIds }, _, name) =>
  breaches
    .filter(
      ({ trigger, subjectId }) => state !== "Enforcement" && trigger === "Coverage" && !newLotIds.includes(subjectId),
    )
    .map(({ subjectId: lotId, openedAt }) => ({
      call: "releaseLost",
      deadlineId: `casualty/${lotId}`,
      kind: "Casualty",
      lotId,
      dueAt: Number(openedAt),
      stages: { notice: Number(openedAt) },
      what: {
        en: `Find out whether lot ${lotId} of ${name} is lost, and release it only if it is.`,
        ja: `${name}のロット${lotId}が滅失したか確認し、滅失した場合に限り担保から外してください。`,
      },
      otherwise: {
        en: `Too few of its GPUs have reported, and its breach has been open since ${utc(openedAt)}. A lost lot stays pledged until the security agent pays for it from the insurance money.`,
        ja: `報告しているGPUが少なく、${utc(openedAt)}からコベナンツに抵触しています。滅失したロットは、担保エージェントが保険金から支払うまで担保に残ります。`,
      },
      command: ["workout", "release-lost", "--lot", lotId],
    }));
