import { FUNDING_SEC } from "../../actions/due/fundingEnd.ts";
import { dateAt } from "../../model/dates.ts";
import { SCHEDULED_STATES } from "../../protocol/deal.ts";
import { isOlderSystem } from "../../protocol/released.ts";
import { HOUR_SEC } from "../../protocol/seconds.ts";
import { HOLDER_WORDS } from "../../wording/holderNotes.ts";
import { MAX_STANDSTILL_SEC } from "../facility/workout.ts";
import { blank, days, PORTAL, utc, type Duty } from "./duty.ts";
import type { Deal, Facts } from "./facts.ts";
import { officeDuty, standstillOf } from "./offices.ts";

// The deadlines of a facility, from its raise to its maturity (docs/rules/deal.md).

/** `BEHIND_SEC` of Covenants.sol. */
const BEHIND_SEC = days(180);
/** The keeper reviews a facility once an hour. */
const KEEPER_SEC = 2 * HOUR_SEC;

/** Unless it says otherwise, it is the sponsor's duty. Its id is put after the facility's address. */
type DealDuty = Omit<Duty, "role" | "accounts" | "page"> & Partial<Duty>;
type Rule = (deal: Deal, name: string, facts: Facts) => DealDuty[];

export function facilityDuties(facts: Facts): Duty[] {
  return facts.deals.flatMap((deal) => {
    const { address, sponsor, state } = deal;
    const rules =
      state === "Raising"
        ? [raise]
        : state === "Funding"
          ? [funding]
          : [paymentDate, cures, missedPayments, standstill, repayment, releases];
    return rules
      .flatMap((rule) => rule(deal, facts.nameOf(address), facts))
      .map((duty): Duty => ({
        role: "sponsor",
        accounts: [sponsor],
        facilities: [address],
        page: `sponsor/facilities/${address}`,
        ...duty,
        deadlineId: `facility/${address}/${duty.deadlineId}`,
      }));
  });
}

/** No single command cures a covenant. This one shows how much is missing. */
const statusCommand = ({ address }: Deal) => ["sponsor", "status", "--facility", address, "--api", PORTAL];
const afterStandstill = ({ standstill }: Deal, at: number) => Math.max(at, Number(standstill?.untilAt ?? 0));
const owedSeniors = ({ classes }: Deal) =>
  classes.slice(0, -1).filter(({ outstandingAssets, missedAt }) => outstandingAssets > 0n || missedAt !== undefined);

const raise: Rule = ({ address, classes, raiseUntilAt, createdAt, dates }, name, { nowAt, addresses }) => {
  const isOpen = nowAt <= raiseUntilAt;
  const page = `facilities/${address}`;
  if (classes.every((one) => one.outstandingAssets >= (isOpen ? one.targetAssets : one.minimumAssets))) {
    const dueAt = Number(dates.firstPaymentAt);
    const command = ["sponsor", "start-funding", "--facility", address];
    const waiting: DealDuty = {
      deadlineId: "raise/waiting",
      kind: "RaiseEnding",
      role: "anyone",
      accounts: [],
      dueAt: raiseUntilAt,
      stages: { warning: raiseUntilAt + KEEPER_SEC },
      what: {
        en: `Start the funding of ${name}, as any subscriber can.`,
        ja: `${name}の募集を終了してください。申込者であれば誰でも実行できます。`,
      },
      otherwise: {
        en: `Its raise ended at ${utc(raiseUntilAt)} with enough subscribed, and no keeper has started it. Until then subscribers earn nothing and cannot withdraw, and the sponsor keeps the rent of the listed leases.`,
        ja: `募集は${utc(raiseUntilAt)}に必要額を満たして期限を迎えましたが、キーパーは終了させていません。それまで申込者には利息が付かず、解約もできません。対象リースの賃料はスポンサーが受け取ります。`,
      },
      command,
      page,
    };
    return [
      ...(isOpen || nowAt >= dueAt ? [] : [waiting]),
      {
        deadlineId: "raise",
        kind: "RaiseEnding",
        dueAt,
        stages: { notice: createdAt, warning: raiseUntilAt, critical: dueAt - days(7) },
        what: { en: `Start the funding of ${name}.`, ja: `${name}の募集を終了し、資金の引き出しに進んでください。` },
        otherwise: {
          en: `Enough is subscribed, but the raise fails unless the funding starts before ${utc(dueAt)}.`,
          ja: `申込額は足りていますが、${utc(dueAt)}までに進まなければ募集は不成立になります。`,
        },
        command,
        page,
      },
    ];
  }
  // An older deployment takes no subscriptions.
  if (!isOpen || isOlderSystem(addresses)) return [];
  const short = classes.find((one) => one.outstandingAssets < one.minimumAssets);
  return [
    {
      deadlineId: "raise",
      kind: "RaiseEnding",
      isChoice: true,
      dueAt: raiseUntilAt,
      stages: { notice: raiseUntilAt - days(14), ...(short && { warning: raiseUntilAt - days(7) }) },
      what: { en: `Complete the subscriptions of ${name}.`, ja: `${name}の申込を完了してください。` },
      otherwise: {
        en: `They end at ${utc(raiseUntilAt)}. If a tranche is below its minimum then, the raise fails and the subscribers get their money back.`,
        ja: `申込期限は${utc(raiseUntilAt)}です。最低額に届かないトランシェがあれば募集は不成立となり、申込金は返金されます。`,
      },
      command: ["invest", "subscribe", "--facility", address, "--class", blank("CLASS"), "--amount", blank("AMOUNT")],
      page,
    },
  ];
};

const funding: Rule = ({ address, dates, periodStartAt, isFundingShort, undrawnLotIds, hasDrawn }, name) => {
  const dueAt = Math.min(Number(dates.firstPaymentAt), isFundingShort ? periodStartAt + Number(FUNDING_SEC) : Infinity);
  const lot = undrawnLotIds[0] ?? (hasDrawn ? undefined : blank("LOT"));
  return [
    {
      deadlineId: "funding",
      kind: "FundingEnding",
      dueAt,
      stages: { notice: periodStartAt, warning: dueAt - days(14), critical: dueAt - days(3) },
      what: { en: `Finish the draws of ${name}.`, ja: `${name}の資金の引き出しを完了してください。` },
      otherwise: {
        en: `From ${utc(dueAt)} anyone can end the funding. Undrawn money then goes back to the investors, and the raise can fail if too little was drawn.`,
        ja: `${utc(dueAt)}以降は誰でも引き出しを終了できます。残額は投資家に戻り、引き出しが足りなければ募集は不成立になることがあります。`,
      },
      command: [
        "sponsor",
        ...(lot === undefined ? ["start-performing"] : ["draw", "--lot", lot]),
        "--facility",
        address,
      ],
      page: `facilities/${address}`,
    },
  ];
};

/** It has no stages: a date often waits for rent by rule, and only the chain can say why. */
const paymentDate: Rule = ({ address, sponsor, dates, paymentCount }, name) => [
  {
    deadlineId: `payment/${paymentCount}`,
    kind: "PaymentDate",
    role: "anyone",
    accounts: [],
    parties: [sponsor],
    dueAt: Number(dateAt(dates, paymentCount)),
    stages: {},
    what: { en: `Run the next payment date of ${name}.`, ja: `${name}の次の分配日を実行します。` },
    otherwise: {
      en: "The keeper does this. Holders are not paid until it is run.",
      ja: "通常はキーパーが実行します。実行されるまで保有者への支払いはありません。",
    },
    command: ["keeper", "--once"],
    page: `facilities/${address}`,
  },
];

const cures: Rule = (deal, name, { lots }) => {
  const isAccelerable = deal.agent?.acceleration !== undefined;
  if (!SCHEDULED_STATES.includes(deal.state) && !isAccelerable) return [];
  const duties = deal.breaches.flatMap(({ trigger, subjectId, openedAt }): DealDuty[] => {
    if (isAccelerable && trigger !== "Ltv") return [];
    if (trigger !== "Ltv" && trigger !== "Coverage" && trigger !== "Country") return [];
    const lot = trigger === "Ltv" ? undefined : lots.find(({ lotId }) => lotId === subjectId);
    const dueAt = afterStandstill(deal, Number(openedAt) + deal.covenantCureSec);
    const what = {
      Ltv: {
        en: `Bring the loan to value of ${name} back within its limit.`,
        ja: `${name}のLTVを上限内に戻してください。`,
      },
      Coverage: {
        en: `Restore the telemetry of lot ${subjectId} in ${name}.`,
        ja: `${name}のロット${subjectId}の計測を復旧してください。`,
      },
      Country: {
        en: `Move lot ${subjectId} of ${name} to an allowed country.`,
        ja: `${name}のロット${subjectId}を認められた国に移設してください。`,
      },
    };
    const unreported = {
      en: `Check that lot ${subjectId} in ${name} is attested and that its agents run. The breach was declared before the lot's first report, and can be cured a day or two after that report.`,
      ja: `${name}のロット${subjectId}が証明済みで、エージェントが動いていることを確認してください。この違反は最初のレポートより前に宣言されたもので、そのレポートの1〜2日後に解消できます。`,
    };
    const commands = {
      Ltv: statusCommand(deal),
      Coverage: ["operator", "status", "--api", PORTAL],
      Country: ["operator", "move", "--lot", subjectId, "--site", blank("SITE")],
    };
    // Coverage is retested with the week that ended seven days before.
    const actByAt = trigger === "Coverage" ? Math.max(Number(openedAt), dueAt - days(14)) : dueAt;
    return [
      {
        deadlineId: `cure/${trigger}/${subjectId}`,
        kind: "CurePeriod",
        ...(lot && { role: "operator", accounts: [lot.operator], parties: [deal.sponsor], lotId: lot.lotId }),
        actByAt,
        dueAt,
        stages: { warning: Number(openedAt), critical: actByAt - days(14) },
        what: trigger === "Coverage" && deal.newLotIds.includes(subjectId) ? unreported : what[trigger],
        otherwise: {
          en: `The covenant has been broken since ${utc(openedAt)}. From ${utc(dueAt)} ${isAccelerable ? "the security agent can schedule the loan's enforcement" : "anyone can start early amortisation"}, which cannot be undone.`,
          ja: `${utc(openedAt)}からコベナンツに抵触しています。${utc(dueAt)}以降は${isAccelerable ? "担保エージェントが担保権の実行を予約でき" : "誰でも早期償還を開始でき"}、元には戻りません。`,
        },
        command: commands[trigger],
      },
    ];
  });
  if (deal.lowDscr === null) return duties;
  const { sinceAt, cureUntilAt, amortisesAt } = deal.lowDscr;
  const times = [utc(sinceAt), utc(cureUntilAt), utc(amortisesAt)] as const;
  return duties.concat({
    deadlineId: `LowDscr/${sinceAt}`,
    kind: "LowDscr",
    dueAt: Number(amortisesAt),
    stages: { critical: Number(sinceAt) },
    what: { en: `Restore the debt service cover of ${name}.`, ja: `${name}のDSCRを回復させてください。` },
    otherwise: { en: HOLDER_WORDS.en.lowDscr(...times), ja: HOLDER_WORDS.ja.lowDscr(...times) },
    command: statusCommand(deal),
  });
};

/** The earliest default of each class. A payment date that was run late gives up to 15 days more. */
const missedPayments: Rule = (deal, name) => {
  if (deal.state === "Enforcement") return [];
  return owedSeniors(deal).flatMap(({ classIndex, name: className, missedAt, termCount }, rank): DealDuty[] => {
    const behindAt = deal.arrears.find(
      (part) => part.kind === "Principal" && part.subjectIndex === classIndex,
    )?.sinceAt;
    const clocks: [sinceAt: number, cureSec: number][] = [];
    // Before its maturity, only the most senior class can declare a default.
    if (rank === 0 && missedAt !== undefined) clocks.push([Number(missedAt), deal.interestCureSec]);
    if (rank === 0 && behindAt !== undefined) clocks.push([Number(behindAt), BEHIND_SEC]);
    if (deal.paymentCount >= termCount) clocks.push([Number(dateAt(deal.dates, termCount - 1)), deal.interestCureSec]);
    if (clocks.length === 0) return [];
    const dueAt = afterStandstill(deal, Math.min(...clocks.map(([sinceAt, cureSec]) => sinceAt + cureSec)));
    return [
      {
        deadlineId: `missed/${classIndex}`,
        kind: "PaymentMissed",
        dueAt,
        stages: { warning: Math.min(...clocks.map(([sinceAt]) => sinceAt)), critical: dueAt - days(14) },
        what: {
          en: `Make good the arrears of ${className} in ${name}.`,
          ja: `${name}の${className}の延滞を解消してください。`,
        },
        otherwise: {
          en: `Unless the facility's cash covers them, anyone can start enforcement and have its lots sold, at the earliest from ${utc(dueAt)}.`,
          ja: `案件の資金で賄えなければ、早くて${utc(dueAt)}から誰でも担保権を実行し、ロットを売却できます。`,
        },
        command: statusCommand(deal),
      },
    ];
  });
};

const standstill: Rule = (deal, name, facts) => {
  if (deal.standstill === null || deal.standstill.untilAt === null) return [];
  const dueAt = Number(deal.standstill.untilAt);
  const about = [utc(dueAt), Math.floor(deal.standstill.leftSec / days(1))] as const;
  const debtors = facts.unpaid.filter(({ payee }) => payee === deal.address).map(({ lessee }) => lessee);
  return [
    officeDuty(facts, standstillOf(deal), {
      deadlineId: `Standstill/${dueAt}`,
      kind: "StandstillEnding",
      isChoice: true,
      parties: [deal.sponsor, ...debtors],
      dueAt,
      stages: (actByAt) => ({ notice: dueAt - MAX_STANDSTILL_SEC, warning: actByAt - days(7) }),
      what: {
        en: `Review the standstill of ${name} before it ends.`,
        ja: `${name}のスタンドスティルを終了前に見直してください。`,
      },
      otherwise: { en: HOLDER_WORDS.en.standstill(...about), ja: HOLDER_WORDS.ja.standstill(...about) },
      command: about[1] === 0 ? null : ["workout", "standstill", "--facility", deal.address, "--days", blank("DAYS")],
    }),
  ];
};

/** The dates on which the debt may, should and must be repaid. Refinancing takes months, so the last two are told early. */
const repayment: Rule = (deal, name, { nowAt }) => {
  const { address, callableAt, anticipatedRepaymentAt: turboAt } = deal;
  const seniors = owedSeniors(deal);
  if (deal.state === "Enforcement" || seniors.length === 0) return [];
  const canPayOff = deal.hasWorkout && callableAt !== 0;
  const payOff = ["workout", "pay-off", "--facility", address];
  const duties = seniors
    .filter(({ termCount }) => deal.paymentCount < termCount)
    .map(({ classIndex, name: className, termCount }): DealDuty => {
      const dueAt = Number(dateAt(deal.dates, termCount - 1));
      return {
        deadlineId: `maturity/${classIndex}`,
        kind: "Maturity",
        dueAt,
        stages: { notice: dueAt - days(90) },
        what: {
          en: `Check that ${className} will be repaid by its maturity.`,
          ja: `${className}が満期までに完済されることを確認してください。`,
        },
        otherwise: {
          en: `Principal that is left after ${utc(dueAt)} and the cure period lets anyone start the enforcement of ${name}.`,
          ja: `${utc(dueAt)}と治癒期間を過ぎて元本が残ると、誰でも${name}の担保権を実行できます。`,
        },
        command: statusCommand(deal),
      };
    });
  if (canPayOff && nowAt < callableAt + days(30))
    duties.push({
      deadlineId: "call",
      kind: "CallDate",
      isChoice: true,
      dueAt: callableAt,
      stages: { notice: callableAt },
      what: { en: `Decide whether to pay off ${name}.`, ja: `${name}を一括返済するか判断してください。` },
      otherwise: {
        en: `That is possible from ${utc(callableAt)}. Otherwise the deal runs on.`,
        ja: `${utc(callableAt)}から可能です。返済しなければ案件は継続します。`,
      },
      command: payOff,
    });
  if (nowAt < turboAt)
    duties.push({
      deadlineId: "anticipated",
      kind: "AnticipatedRepayment",
      isChoice: true,
      dueAt: turboAt,
      stages: { notice: turboAt - days(90) },
      what: { en: `Plan for the anticipated repayment date of ${name}.`, ja: `${name}の予定償還日に備えてください。` },
      otherwise: {
        en: `From ${utc(turboAt)} its turbo steps use spare cash to repay the senior tranches.`,
        ja: `${utc(turboAt)}以降、余剰資金はターボ償還によりシニアトランシェの返済に充てられます。`,
      },
      command: canPayOff && callableAt <= nowAt ? payOff : statusCommand(deal),
    });
  return duties;
};

/** The keeper leaves a release to those who gain by it. */
const releases: Rule = ({ releasableLotIds, sponsor, periodStartAt }, name, { lots }) =>
  lots
    .filter(({ lotId }) => releasableLotIds?.includes(lotId))
    .map(({ lotId, operator }) => ({
      deadlineId: `release/${lotId}`,
      kind: "LotRelease",
      isChoice: true,
      role: "operator",
      accounts: [operator],
      parties: [sponsor],
      lotId,
      dueAt: periodStartAt,
      stages: { notice: periodStartAt },
      what: { en: `Release lot ${lotId} from ${name}.`, ja: `${name}のロット${lotId}の担保を解除してください。` },
      otherwise: {
        en: "The investors are repaid, and anyone can do this. Until then the lot's performance deposit stays locked, a new lease pays the facility, and the facility cannot close.",
        ja: "投資家への返済は完了しており、誰でも解除できます。解除するまで履行保証金は拘束され、新しいリースの賃料は案件に支払われ、案件も終了できません。",
      },
      command: ["operator", "release", "--lot", lotId],
      page: "operator",
    }));
