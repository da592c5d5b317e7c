import type { PowerEvent, Programme } from "../../../../server/protocol/api/power.ts";
import { earnedAssets } from "../../../../server/protocol/power/amounts.ts";
import type { Action, Plan } from "../../../action/action.tsx";
import type { Chain } from "../../../wallet/chain.ts";
import { AddressText } from "../../../components/AddressText.tsx";
import { Amount } from "../../../components/Amount.tsx";
import type { Money } from "../money.ts";
import { Energy, Hours } from "./Figures.tsx";
import type { powerWords } from "./powerWords.ts";

// The page shows these actions only if the deployment has the contract.

type PowerWords = (typeof powerWords)["en"];

/** Joins a programme, or leaves it. */
export function membershipAction(words: PowerWords, programme: Programme, isJoining: boolean): Action {
  const { programmeId, siteId, payer, kind } = programme;
  const plan = async ({ contracts }: Chain): Promise<Plan> => {
    const verb = isJoining ? contracts.power!.join : contracts.power!.quit;
    await verb.staticCall(programmeId);
    const [before, after] = isJoining ? [words.offered, words.joined] : [words.joined, words.offered];
    return {
      effects: [
        { label: words.kind, after: words.kinds[kind] },
        { label: words.payer, after: <AddressText value={payer} /> },
        { label: `${words.site} ${siteId}`, before, after },
      ],
      steps: [{ label: isJoining ? words.join : words.leave, run: () => verb(programmeId) }],
      warnings: isJoining ? [] : [words.leaveWarning],
    };
  };
  return { title: (isJoining ? words.joinTitle : words.leaveTitle)(programmeId), plan };
}

export function commitAction(
  words: PowerWords,
  event: PowerEvent,
  lotId: string,
  offeredWh: bigint,
  money: Money,
): Action {
  const { eventId } = event;
  const plan = async ({ contracts }: Chain): Promise<Plan> => {
    const power = contracts.power!;
    await power.commit.staticCall(eventId, lotId, offeredWh);
    const { openWh } = await power.eventOf(eventId);
    const mostAssets = earnedAssets(offeredWh, BigInt(event.mwhPriceAssets));
    return {
      effects: [
        { label: words.lot, after: lotId },
        { label: words.hours, after: <Hours {...event} /> },
        { label: words.open, before: <Energy wh={openWh} />, after: <Energy wh={openWh - offeredWh} /> },
        { label: words.earnsAtMost, after: <Amount assets={mostAssets} {...money} />, tone: "good" },
      ],
      steps: [{ label: words.commit, run: () => power.commit(eventId, lotId, offeredWh) }],
      warnings: [event.kind === "Mining" ? words.miningWarning : words.curtailWarning(lotId), words.finalWarning],
    };
  };
  return { title: words.commitTitle(eventId), plan };
}

/** The lessee's consent to so many more hours. */
export function allowAction(words: PowerWords, leaseId: string, hourCount: number): Action {
  const plan = async ({ contracts }: Chain): Promise<Plan> => {
    const power = contracts.power!;
    await power.allow.staticCall(leaseId, hourCount);
    return {
      effects: [{ label: words.allowed, before: String(await power.allowedHourCount(leaseId)), after: hourCount }],
      steps: [{ label: words.allow, run: () => power.allow(leaseId, hourCount) }],
      warnings: hourCount === 0 ? [] : [words.allowWarning],
    };
  };
  return { title: words.allowTitle(leaseId), plan };
}
