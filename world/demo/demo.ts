import type { JsonRpcProvider } from "ethers";

import type { Program } from "../../server/local.ts";
import { timedFetch } from "../../server/protocol/timedFetch.ts";
import type { DemoContext, DemoNote, RelayAnswer } from "../../server/schemas/demo.ts";
import { contractsAt } from "../../server/protocol/contracts.ts";
import { Refusal } from "../../server/protocol/refusal.ts";
import { isOlderSystem } from "../../server/protocol/released.ts";
import { DAY_SEC, HOUR_SEC } from "../../server/protocol/seconds.ts";
import { messageOf } from "../../server/base/failure.ts";
import type { Queue } from "../../server/base/queue.ts";
import { headAt } from "../blockTime.ts";
import type { GpuModel } from "../catalogue.ts";
import type { WorldClock } from "../clock.ts";
import { until as waitUntil } from "../until.ts";
import type { World } from "../world.ts";
import { openPartiesApi } from "./api.ts";
import { watchAppraisals } from "./appraisals.ts";
import { openBastion, type Bastion } from "./bastion.ts";
import { borrowAndLend } from "./borrowers.ts";
import { moveBastion, needsBastion, offerHours, watchBuyers } from "./compute.ts";
import { agreeMaintenance, attest, draw, signDrafts, startFunding } from "./counterparts.ts";
import { deal } from "./dealer.ts";
import { equip } from "./faucet.ts";
import { watchHosts, type ReportingHost } from "./hosts.ts";
import { answerLessees, offerLease } from "./lessees.ts";
import * as lots from "./lots.ts";
import { publishProspectus, signCredentials } from "./papers.ts";
import { offerPower } from "./power.ts";
import type { Scene } from "./scene.ts";
import { skipEndAt } from "./skips.ts";
import { answerApplication, applicationsOf } from "./sponsors.ts";
import { admitStaff, DISPUTE_FILES, isLeftToStaff } from "./staffWork.ts";

/** The demo: a world in which one visitor alone can do the job of each role. */
export interface RunningDemo extends DemoContext {
  /** Lets the simulated parties do what is open. If one fails, the others still act, and then its error is thrown. */
  answer(): Promise<void>;
  /** Whether a visitor has used GPU-hours or placed a standing order. Both need the keeper every hour. */
  hasBuyers(): Promise<boolean>;
  /** The simulated hosts beyond the fleet that have boards in a lot at the end of an hour. */
  hostsUntil(endAt: number): Promise<ReportingHost[]>;
  /** Ends the bastion, and the requests that wait for a report. */
  stop(): Promise<void>;
}

export interface DemoOptions {
  readonly seed: string;
  readonly startAt: number;
  readonly world: World;
  readonly model: GpuModel;
  readonly provider: JsonRpcProvider;
  readonly chainUrl: string;
  /** The program serves this demo, so it starts later. */
  readonly program: () => Program;
  /** Undefined if the caller drives the hours. */
  readonly clock: WorldClock | undefined;
  /** All that sends with the cast's keys takes its turn here. */
  readonly turns: Queue;
  readonly say: (text: string) => void;
}

const NOTE_COUNT = 20;
/** A slow machine catches up with the longest history within this time. */
const CATCH_UP_MS = 3_600_000;

export function openDemo(options: DemoOptions): RunningDemo {
  const { world, provider, program, clock, turns } = options;
  const { cast, deployment } = world;
  const [performing, raising, funding] = deployment.facilities.map(({ address }) => address) as [
    string,
    string,
    string,
  ];
  const takesNewBusiness = !isOlderSystem(deployment.addresses);
  let notes: DemoNote[] = [];
  let ownLotIds: bigint[] = [];
  let bastion: Bastion | undefined;

  const scene: Scene = {
    seed: options.seed,
    startAt: options.startAt,
    model: options.model,
    cast,
    provider,
    addresses: deployment.addresses,
    deployment,
    takesNewBusiness,
    facilities: { performing, raising, funding },
    api: openPartiesApi(() => program().apiUrl),
    as: (wallet) => contractsAt(deployment.addresses, wallet.connect(provider)),
    follow: () => program().follow(),
    async note({ kind, lotId, assets, code }) {
      const said = { kind, lotId: String(lotId), assets: assets?.toString() ?? null, code: code ?? null };
      const isSame = (one: DemoNote) => one.kind === kind && one.lotId === said.lotId && one.code === said.code;
      // A refusal is found again in every turn.
      if (kind !== "Attested" && kind !== "Signed" && notes.some(isSame)) return;
      notes = [{ ...said, at: String(await headAt(provider)) }, ...notes.slice(0, NOTE_COUNT - 1)];
    },
  };

  /** Lets the simulated operator have so many lots of the demo. On an older deployment it keeps those it has. */
  const keepOwnLots = async (count: number) => {
    if (ownLotIds.length >= count) return;
    if (!takesNewBusiness) {
      ownLotIds = await lots.ownLotIds(scene);
      return;
    }
    const registeredCount = (await lots.ownLotIds(scene)).length;
    for (let place = registeredCount; place < count; place++) await lots.registerOwn(scene, place);
    const lotIds = await lots.ownLotIds(scene);
    for (const [place, lotId] of lotIds.entries()) await lots.completeLot(scene, [lots.ownHost(scene, place)], lotId);
    ownLotIds = lotIds;
  };

  const answerLot = async (lot: lots.SeenLot) => {
    const { lotId } = lot;
    if (lotId === ownLotIds[0]) {
      await attest(scene, lot);
      if (bastion === undefined && (await needsBastion(scene, lot))) {
        bastion = await openBastion(scene, deployment, lot, options.say);
        await moveBastion(scene, lot, bastion);
      }
      if (!takesNewBusiness) return;
      await offerHours(scene, lot, bastion!);
      await offerPower(scene, lot);
    } else if (lot.operator !== cast.operator.address) {
      if (await attest(scene, lot)) await scene.note({ kind: "Attested", lotId });
      if (takesNewBusiness) await draw(scene, lot);
      await agreeMaintenance(scene, lot);
    }
  };

  const listHosts = watchHosts(scene, () => ownLotIds);
  const appraiseIfVoid = watchAppraisals(scene);

  const complaints = new Set<string>();
  /** Visitors can bring about what stops a trader. That is said once, and does not keep the demo from starting. */
  const leftOut = (subject: string) => (error: unknown) => {
    const text = `${subject} is left out: ${messageOf(error)}`;
    if (!complaints.has(text)) options.say(text);
    complaints.add(text);
  };

  const answer = async () => {
    const errors: unknown[] = [];
    const apart = (work: Promise<void>) => work.catch((error: unknown) => void errors.push(error));
    await apart(keepOwnLots(2));
    for (const lot of await lots.liveLots(scene)) await apart(answerLot(lot));
    await scene.follow();
    for (const application of await applicationsOf(scene))
      if (!isLeftToStaff(scene, application)) await apart(answerApplication(scene, application));
    for (const act of [signDrafts, signCredentials]) await apart(act(scene));
    if (takesNewBusiness) {
      await apart(publishProspectus(scene));
      await apart(answerLessees(scene, leftOut("a visitor's lease")));
    }
    await borrowAndLend(scene).catch(leftOut("a turn of the borrowers"));
    // While days race by, the keeper's turns follow each other quickly, and a quote would end before anybody took it.
    if (clock?.isDue(openHourEndAt() + DAY_SEC) !== true) {
      for (const { address } of deployment.facilities) await appraiseIfVoid(address).catch(leftOut("an appraisal"));
      await scene.follow();
      await deal(scene).catch(leftOut("a turn of the dealer"));
    }
    await scene.follow();
    if (errors.length > 0) throw errors[0];
  };

  const openHourEndAt = () => (Number(program().nextEpoch()) + 1) * HOUR_SEC;

  const movableClock = () => {
    if (clock === undefined)
      throw new Refusal("Demo_NoSkipping", { remedy: "start the demo without --once and --factor" });
    return clock;
  };
  const stopping = new AbortController();

  return {
    answer: () => turns.run(answer),
    hasBuyers: watchBuyers(scene),
    async hostsUntil(endAt) {
      await scene.follow();
      return await listHosts(await program().directoryAt(BigInt(endAt)));
    },
    async stop() {
      stopping.abort();
      await bastion?.stop();
    },
    async state() {
      const nowAt = await headAt(provider);
      const driven = { pace: "Driven", nowAt: String(nowAt), untilAt: String(nowAt), aheadSec: 0 } as const;
      const waitingLotId = takesNewBusiness ? ownLotIds.slice(1).at(-1) : undefined;
      return {
        ...scene.facilities,
        time: clock?.describe(nowAt, openHourEndAt()) ?? driven,
        lessee: cast.lessees[0]!.address,
        operator: cast.operator.address,
        waitingLotId: waitingLotId?.toString() ?? null,
        notes,
        disputeFiles: Object.values(DISPUTE_FILES),
        bastion: { lotId: ownLotIds[0]?.toString() ?? null, isSimulated: bastion?.isSimulated ?? true },
      };
    },
    admit: (address, role) =>
      turns.run(async () => {
        const refilledAssets = await equip(scene, address, role);
        if (role === "operator" && takesNewBusiness) await startFunding(scene);
        if (role === "lessee" && takesNewBusiness) await offerLease(scene, address);
        if (role === "staff") await admitStaff(scene, address);
        if (role === "auditor" && takesNewBusiness) {
          await keepOwnLots(2);
          const isTaken = (await program().contracts.registry.evidenceClass(ownLotIds.at(-1)!)) > 0n;
          if (isTaken) await keepOwnLots(ownLotIds.length + 1);
        }
        await scene.follow();
        return refilledAssets;
      }),
    async skip(until) {
      const facilities = deployment.facilities.map(({ address }) => program().contracts.facility(address));
      movableClock().skipTo(await skipEndAt(until, openHourEndAt(), facilities));
    },
    async finishHour() {
      const moved = movableClock();
      // The regular turns report a party's failure.
      await turns.run(answer).catch(() => undefined);
      // Just after a full hour, the next report is still that of the hour before.
      const endAt = (Math.floor(Math.max(moved.nowAt(), await headAt(provider)) / HOUR_SEC) + 1) * HOUR_SEC;
      moved.skipTo(endAt);
      const polling = { limitMs: CATCH_UP_MS, signal: stopping.signal };
      await waitUntil(() => openHourEndAt() > endAt, "the report of the running hour", polling);
      await turns.run(() => scene.follow());
    },
    deviceList: (operator) => lots.deviceListOf(lots.visitorHost(scene, operator)),
    inventory(lotId) {
      const place = ownLotIds.indexOf(lotId);
      return place < 1 ? undefined : lots.inventoryOf(lots.ownHost(scene, place));
    },
    async relay({ method, params }) {
      const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
      const headers = { "content-type": "application/json" };
      return (await (await timedFetch(options.chainUrl, { method: "POST", headers, body })).json()) as RelayAnswer;
    },
  };
}
