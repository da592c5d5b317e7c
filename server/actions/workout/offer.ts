import { MaxUint256 } from "ethers";

import { max, min, minus } from "../../protocol/bigints.ts";
import { answerOrRefusal, INTERFACES } from "../../protocol/contracts.ts";
import { FACILITY_STATES } from "../../protocol/deal.ts";
import { demand, Refusal } from "../../protocol/refusal.ts";
import type { AgentCall } from "../../protocol/scheduledCalls.ts";
import { hintedEvents } from "../../protocol/searches.ts";
import { formatAssets } from "../../protocol/units.ts";
import { defineAction, type ActionContext, type Effect } from "../action.ts";
import { isWellLet } from "../due/wellLet.ts";
import { optional, textField } from "../fields.ts";
import { figureText, sentence, time } from "../figures.ts";
import { exact, finalEffect, inCents, namedUnitOf, typedAssets } from "../operator/amounts.ts";
import { lotField } from "../operator/lots.ts";
import { leading } from "../ranks.ts";
import { asking, stopping, type Warning } from "../risks.ts";
import { readBookAssets, readListedRentAssets } from "./lotWorth.ts";
import { previewProceeds } from "./proceeds.ts";
import {
  demandAgentPowers,
  demandSameFigure,
  END_STANDSTILL,
  findScheduled,
  planExecution,
  planScheduling,
  readAfter,
  type AgentVerb,
  type Occasion,
} from "./twoSteps.ts";

type Offer = Extract<AgentCall, { name: "offerLot" }>;

/** The facility cuts a floor to the price at which the auction starts, so this one holds the price, whatever it is then. */
const HOLD_ASSETS = MaxUint256;

const WORDS = {
  title: { en: "Hold a lot's price, or offer it with a floor", ja: "ロットの価格維持・下限価格の設定" },
  hold: (lotId: bigint) => ({ en: `Hold the price of lot ${lotId}`, ja: `ロット${lotId}の価格を維持` }),
  offer: (lotId: bigint) => ({ en: `Offer lot ${lotId}`, ja: `ロット${lotId}を売りに出す` }),
  floor: { en: "Floor", ja: "下限価格" },
  hint: { en: "Leave it empty to hold the price.", ja: "空欄にすると価格を維持します。" },
  price: { en: "Price now", ja: "現在価格" },
  top: { en: "No auction runs; it starts at", ja: "オークションは未実施。開始価格" },
  then: { en: "Price when the wait ends, about", ja: "待機期間終了時の価格の見込み" },
  book: { en: "Book value", ja: "簿価" },
  rent: { en: "Listed rent to come", ja: "対象リースの残りの賃料" },
  unknown: { en: "unknown", ja: "不明" },
  held: { en: "to hold the price", ja: "価格の維持として" },
  older: {
    en: "Anyone starts an auction there, and its price falls by itself. Use a standstill to stop it.",
    ja: "オークションは誰でも開始でき、価格は自動的に下がります。止めるにはスタンドスティルを使ってください。",
  },
  final: {
    en: "Once executed, an offer can be neither raised nor withdrawn, and anyone with a credential can buy at once. Each tranche's figure is its part of the floor and the facility's cash, in the order of enforcement and without other lots.",
    ja: "実行後は、価格の引き上げも取り下げもできず、保有資格があれば誰でも直ちに購入できます。各トランシェの配分見込みは、下限価格と案件の現金を担保権実行時の順位で配分したもので、他のロットは含みません。",
  },
  cheap: {
    en: "The floor is below the lot's book value and listed rent, or that sum is not known. A lone bidder gets the lot at the floor.",
    ja: "下限価格がロットの簿価と対象リースの残りの賃料の合計を下回るか、その合計が不明です。入札者が1人なら下限価格で落札されます。",
  },
  falls: {
    en: 'The price goes on falling while the call waits, and what it loses is lost for good. "rackbond workout standstill" stops it at once.',
    ja: "待機期間中も価格は下がり続け、下がった分は戻りません。スタンドスティルを付与すれば直ちに止まります。",
  },
  restart: {
    en: 'The auction ends before the call can be executed. Anyone can then start another, which can fall further. "rackbond workout standstill" prevents that.',
    ja: "実行可能になる前にオークションが終了します。その後は誰でも次のオークションを開始でき、価格がさらに下がることがあります。スタンドスティルで防げます。",
  },
  unseen: {
    en: 'The auction\'s start was not found. While the call waits, the price can fall below the floor shown here, and the auction can end. "rackbond workout standstill" prevents both.',
    ja: "オークションの開始記録が見つかりません。待機期間中に、価格がここに表示された下限価格を下回ったり、オークションが終了したりすることがあります。どちらもスタンドスティルで防げます。",
  },
  lapses: (at: bigint) =>
    sentence(
      "The senior tranches are still owed, so this offer lapses when it reaches its floor, from about {0} on. The next one starts from the top.",
      "シニアトランシェの残高があるため、この売出しは下限価格に達した時点（{0}頃以降）で失効します。次回は開始価格からやり直しです。",
      time(at),
    ),
  ends: (at: bigint) =>
    sentence(
      "The auction lasts until about {0}. Anyone can then start another, which can fall further. To prevent that, schedule your next offer more than seven days before.",
      "オークションは{0}頃まで続きます。その後は誰でも次のオークションを開始でき、価格がさらに下がることがあります。防ぐには、その7日以上前に次の売出しを予約してください。",
      time(at),
    ),
  unlisted: (leaseId: bigint) => ({
    en: `The lot was let again. A sale can end lease ${leaseId}, whose rent the price does not count, and the tranches then lose that rent.`,
    ja: `このロットには新しいリースがあります。売却するとリース${leaseId}は終了することがあります。その賃料は価格に含まれず、各トランシェはそれを失います。`,
  }),
};

export const OFFERING: AgentVerb<Offer> = {
  async review(context, occasion) {
    const { contracts } = context;
    const { facility: address, unit, call, nowAt, waitsUntilAt } = occasion;
    const { lotId } = call;
    const facility = contracts.facility(address);
    const view = { to: address, data: INTERFACES.facility.encodeFunctionData("auctionPriceAssets", [lotId]) };
    // The page loads this only when it is needed.
    const { recordOf } = await import("../operator/price.ts");
    const [started, running, bookAssets, rentAssets, { settings }] = await Promise.all([
      readAfter(context, occasion, view),
      answerOrRefusal(facility.auctionPriceAssets(lotId)),
      readBookAssets(contracts, address, lotId),
      readListedRentAssets(contracts, address, lotId),
      recordOf(context, address),
    ]);
    const priceAssets = BigInt(started);
    const durationSec = BigInt(settings.auction.durationSec);
    const isRunning = !(running instanceof Refusal);
    const wait =
      isRunning && waitsUntilAt !== undefined
        ? await previewWait(context, occasion, priceAssets, durationSec)
        : undefined;
    const floorAssets = min(call.floorAssets, wait?.priceAssets ?? priceAssets);
    const isHold = call.floorAssets === HOLD_ASSETS;
    const isCheap = call.floorAssets < priceAssets && (bookAssets === null || floorAssets < bookAssets + rentAssets);
    const { effects, tranches } = await previewProceeds(context, address, floorAssets, unit);
    const isEnforced = FACILITY_STATES[Number(await facility.state())] === "Enforcement";
    const isEarly = !isEnforced && tranches.slice(0, -1).some(({ claimAssets }) => claimAssets > 0n);
    // An auction that runs endangers the lease already, and the agent must be free to hold its price.
    const isLet = !isEnforced && !isRunning && (await isWellLet({ contracts, facility, address, nowAt }, lotId));
    const unlisted = await warnOfUnlisted(context, address, lotId);
    const endsAt = (waitsUntilAt ?? nowAt) + durationSec;
    const thenFigure = wait?.priceAssets === undefined ? WORDS.unknown : inCents(wait.priceAssets, unit);
    const figures: Effect[] = [
      leading({ label: isRunning ? WORDS.price : WORDS.top, after: inCents(priceAssets, unit) }),
      ...(wait === undefined ? [] : [{ label: WORDS.then, after: thenFigure }]),
      finalEffect(WORDS.floor, floorAssets, unit),
      { label: WORDS.book, after: bookAssets === null ? WORDS.unknown : inCents(bookAssets, unit) },
      { label: WORDS.rent, after: inCents(rentAssets, unit) },
    ];
    return {
      label: isHold ? WORDS.hold(lotId) : WORDS.offer(lotId),
      effects: [...figures, ...effects],
      warnings: [
        WORDS.final,
        ...(isCheap ? asking(WORDS.cheap) : []),
        ...(isLet ? unlisted.map((text) => stopping("brokenLease", text)) : unlisted),
        ...(wait?.warnings ?? []),
        isEarly ? WORDS.lapses(endsAt) : WORDS.ends(endsAt),
      ],
      preview: { lotId, isHold, priceAssets, floorAssets, bookAssets, listedRentAssets: rentAssets, tranches },
    };
  },
  explain({ code, facts }, { unit, call: { lotId } }) {
    const least = code === "Facility_WrongPrice" && figureText(exact(BigInt(facts["neededAssets"]!), unit));
    demand(least === false, "Workout_FloorTooLow", {
      en: `The floor of lot ${lotId} must be at least ${least} today. Schedule an offer with at least that; a later one can go lower.`,
      ja: `ロット${lotId}の下限価格は、本日時点で${least}以上でなければなりません。それ以上の額で予約してください。次回の売出しでさらに下げられます。`,
    });
    demand(code !== "Facility_WrongState", "Workout_NotOffered", {
      en: `The agent offers a lot only in enforcement, or from a purchase that is running. Check the state of the facility of lot ${lotId}.`,
      ja: `担保エージェントが売りに出せるのは、担保権の実行中か、運用中の買取型の案件だけです。ロット${lotId}の案件の状態を確認してください。`,
    });
    demand(code !== "Facility_LotLeased", "Workout_NotOffered", {
      en: `Lot ${lotId} is still under its listed lease. Wait until that lease is over, or has been declared in default.`,
      ja: `ロット${lotId}の対象リースは継続中です。リースが終了するか、債務不履行が宣言されるまでお待ちください。`,
    });
  },
};

/** The price to which a running auction falls until the call can be made, unless somebody starts another. */
export async function previewWait(
  context: ActionContext,
  { facility: address, call: { lotId }, nowAt, waitsUntilAt }: Occasion<Offer>,
  nowAssets: bigint,
  durationSec: bigint,
): Promise<{ priceAssets: bigint | undefined; warnings: Warning[] }> {
  const facility = context.contracts.facility(address);
  const start = (await hintedEvents(context, facility, facility.filters.AuctionStarted(lotId))).at(-1);
  if (start === undefined) return { priceAssets: undefined, warnings: [WORDS.unseen] };
  const fallingSec = minus(waitsUntilAt!, max(nowAt, await facility.standstillUntilAt()));
  const { startAssets, floorAssets } = start.args;
  const fallAssets = ((startAssets - floorAssets) * fallingSec) / durationSec;
  const priceAssets = max(minus(nowAssets, fallAssets), min(floorAssets, nowAssets));
  // A held price does not show how far its auction has run. A standstill since its start only makes the end later.
  const startedAt = BigInt((await start.getBlock()).timestamp);
  const isOver = fallingSec > 0n && startedAt + durationSec < waitsUntilAt! && priceAssets === floorAssets;
  return {
    priceAssets,
    warnings: [...(priceAssets < nowAssets ? [WORDS.falls] : []), ...(isOver ? [WORDS.restart] : [])],
  };
}

async function warnOfUnlisted({ contracts }: ActionContext, address: string, lotId: bigint): Promise<Warning[]> {
  const leaseId = await contracts.leases.leaseOf(lotId);
  const isUnlisted = leaseId !== 0n && leaseId !== (await contracts.facility(address).listedLeaseOf(lotId));
  return isUnlisted ? [WORDS.unlisted(leaseId)] : [];
}

export const offerLot = defineAction({
  group: "workout",
  name: "offer",
  title: WORDS.title,
  about:
    "hold the price of a lot's auction or set its floor, as the security agent; schedules, and executes a week later",
  fields: {
    lot: lotField,
    floor: optional({
      ...textField(WORDS.floor, "the price to which the auction falls; default: hold the price", "amount"),
      hint: WORDS.hint,
    }),
    endStandstill: END_STANDSTILL,
  },
  losses: ["brokenLease"],
  async plan(context, { lot: lotId, floor, endStandstill }) {
    const { registry, facilities, facility } = context.contracts;
    demandAgentPowers(context, WORDS.older);
    await registry.lot(lotId); // refuses an unknown lot
    const address = await registry.lienHolder(lotId);
    demand(await facilities.isFacility(address), "Workout_NotPledged", {
      en: `Lot ${lotId} is not pledged to a facility, so none can offer it. Check its id, and whether it has been sold.`,
      ja: `ロット${lotId}は案件の担保ではないため、売りに出せません。IDと、売却済みでないかを確認してください。`,
    });
    const unit = await namedUnitOf(context, await facility(address).asset());
    const floorAssets = floor === undefined ? HOLD_ASSETS : typedAssets(floor, unit);
    const wanted: Offer = { name: "offerLot", lotId, floorAssets };
    const found = await findScheduled(context, address, wanted);
    if (found === undefined) return await planScheduling(context, OFFERING, address, wanted);
    const isHold = found.call.floorAssets === HOLD_ASSETS;
    demandSameFigure(
      found.call.floorAssets === floorAssets,
      found.proposal,
      isHold ? WORDS.held : sentence("with a floor of {0}", "下限価格{0}で", exact(found.call.floorAssets, unit)),
      isHold ? "without --floor" : `with --floor ${formatAssets(found.call.floorAssets, unit.decimalCount)}`,
    );
    return await planExecution(context, OFFERING, found.proposal, endStandstill);
  },
});
