import { id, ZeroAddress, ZeroHash, type Result } from "ethers";
import type { SeriesTermsStruct } from "../../../types/compute/ComputeMarket.ts";
import { HOUR } from "../../contracts/capitalStage.ts";
import { US } from "../../contracts/facilityWorld.ts";
import { MODEL } from "../../contracts/reports.ts";
import { placeOf } from "../chain/contracts.ts";
import { hoursOf } from "../compute/gpus.ts";
import { watchRent } from "../compute/income.ts";
import { HOSTED_BUYERS } from "../compute/ledger.ts";
import { floorOf, marketOf, openAt, operatorOf, withSeries } from "../compute/offers.ts";
import { forbid, hold, fallOf } from "../compute/rules.ts";
import { send } from "../compute/sending.ts";
import { nextHourAt } from "../compute/series.ts";
import { first, kind, one } from "../move.ts";
import { reasonOf } from "../refusal.ts";
import { DAY, LOTS, UNIT } from "../stage.ts";

// The operator issues hours, and then tries everything that it can do to the series and to their lots. Whoever
// gets a lot from it goes on with these series, and issues its own.

const lot = one(...LOTS);
/** The first index and the number of GPUs. */
const DEVICES = { all: [0, 8], "the first half": [0, 4], "the second half": [4, 4], "one too many": [4, 5] } as const;
/** In days from today: the start and the length. */
const WINDOWS = { today: [0, 3], tomorrow: [1, 2], "a week": [2, 7], "next month": [30, 2] } as const;
/** The cap of the refund, the penalty, the flexibility and the notice. */
const SERVICES = {
  "no penalty": [10_000, 0, 1_000, HOUR],
  "a penalty": [15_000, 1_000, 1_000, HOUR],
  firm: [15_000, 1_000, 0, DAY],
} as const;
const BASTION = { endpoint: "jump@bastion.example:22", hostKey: "a host key", daemon: ZeroAddress };
const NO_AUCTION = { gpuCount: 0, closesAt: 0 };
const NORWAY = "0x4e4f";
/** The lot that is not pledged at the start. */
const OWN_LOT = 4;
const price = one("nothing", "low", "fair", "fair");
const BOND = 20_000n * UNIT;
const EVIDENCE_CLASS = 2;

export const ISSUE_MOVES = {
  issue: kind(
    8,
    [
      lot,
      one("all", "all", "all", "the first half", "the first half", "the second half", "one too many"),
      one("today", "today", "tomorrow", "a week", "next month"),
      price,
      one("no penalty", "a penalty", "firm", "firm"),
      one("spot", "hosted", "auction", "auction"),
    ],
    async (game, lotId, devices, window, price, service, sale) => {
      const { clock, people, asset, registry } = game.stage;
      const seller = await operatorOf(game, lotId);
      if (seller === undefined) return false;
      const [firstDeviceIndex, gpuCount] = DEVICES[devices];
      const fromAt = clock.now() - (clock.now() % DAY) + WINDOWS[window][0] * DAY;
      const [refundCapBps, penaltyBps, flexibilityBps, noticeSec] = SERVICES[service];
      const floor = floorOf(price, "cheap power");
      const isAuctioned = sale === "auction" && window !== "today";
      const terms = {
        lotId,
        seller: people[seller].address,
        firstDeviceIndex,
        gpuCount,
        fromAt,
        untilAt: fromAt + WINDOWS[window][1] * DAY,
        country: US,
        minEvidenceClass: EVIDENCE_CLASS,
        interconnect: 0,
        modelId: id(MODEL),
        asset: placeOf(asset),
        service: {
          availabilityBps: 9_900,
          flexibilityBps,
          refundCapBps,
          penaltyBps,
          noticeSec,
          maintenanceCount: 1,
          maintenanceSec: 4 * HOUR,
        },
        pricing: { startAssets: (floor.minAssets * 5n) / 4n, capAssets: 10n * UNIT, targetBps: 5_000, stepBps: 500 },
        forward: isAuctioned ? { gpuCount: gpuCount - 2, closesAt: fromAt - 2 * HOUR } : NO_AUCTION,
      };
      const buyers = HOSTED_BUYERS.map((who) => people[who].address);
      const hosting = { hostGpuCount: 2, hasBuyerList: true, bastion: BASTION, buyers };
      const market = marketOf(game, seller);
      await send(game, () =>
        sale === "hosted" ? market.issueHosted(terms, floor, BOND, hosting) : market.issue(terms, floor, BOND),
      );
      hold((await registry.evidenceClass(lotId)) >= EVIDENCE_CLASS, "hours of a lot without evidence were issued");
      return true;
    },
  ),
  "set a floor": kind(3, [price, one("cheap power", "dear evenings")], (game, price, power) =>
    withSeries(game, ({ id: seriesId, operator }) =>
      send(game, () => marketOf(game, operator).setFloor(seriesId, floorOf(price, power))),
    ),
  ),
  /** The honest buyer gets the operator's own lot, with all that is sold on it. */
  "sell a lot": kind(0.25, [], async (game) => {
    const { registry, leases, people } = game.stage;
    if ((await operatorOf(game, OWN_LOT)) !== "operator" || (await leases.leaseOf(OWN_LOT)) !== 0n) return false;
    return game.compare(() => registry.connect(people.operator).passLot(OWN_LOT, people.buyer));
  }),
  /** Whoever has a lot now goes on with its series. The former operator can no longer set their prices. */
  "take a series over": kind(4, [], (game) =>
    withSeries(game, async (series) => {
      const operator = await operatorOf(game, series.lotId);
      if (operator === undefined || operator === series.operator || series.isAuctionOpen) return false;
      const [market, floor] = [marketOf(game, operator), floorOf("low", "cheap power")];
      await forbid(marketOf(game, series.operator).setFloor(series.id, floor), "a lot's former operator set a floor");
      await send(game, () => market.setFloor(series.id, floor));
      series.operator = operator;
      if (series.hostGpuCount !== undefined) await send(game, () => market.setBastion(series.id, BASTION));
      const reason = await market.requireForSale(series.id).then(() => undefined, reasonOf);
      hold(reason !== "Compute_LotPassed", "the buyer of a lot cannot sell its hours");
      return true;
    }),
  ),
  /** The operator withdraws all of the bond that is not locked. One unit more must be refused. */
  "take the bond": kind(2, [], (game) =>
    withSeries(game, async ({ id: seriesId, seller, status }) => {
      await game.read();
      const [assets, to, market] = [status.bond() - status.locked(), game.person(seller), marketOf(game, seller)];
      if (assets === 0n) return false;
      await forbid(market.withdrawBond(seriesId, assets + 1n, to), "a bond that buyers need was withdrawn");
      return send(game, () => market.withdrawBond(seriesId, assets, to));
    }),
  ),
  /** The GPUs are really off during the announced window. */
  "announce maintenance": kind(3, [], (game) =>
    withSeries(game, async (series) => {
      const fromAt = Math.max(series.fromAt, nextHourAt(game.stage.clock.now()) + DAY);
      if (fromAt + 4 * HOUR > series.endAt) return false;
      await send(game, () => marketOf(game, series.seller).announce(series.id, fromAt, fromAt + 4 * HOUR, 0));
      game.books.ledger.gpus.lose(series.lotId, fromAt, fromAt + 4 * HOUR, { gpuCount: 8, isCurtailed: false });
      return true;
    }),
  ),
  outage: kind(6, [one(1, 3, 8), one(1, 5, 60), one("down", "down", "curtailed")], (game, gpuCount, hourCount, why) =>
    withSeries(game, ({ lotId, startAt }) => {
      const fromAt = Math.max(startAt, nextHourAt(game.stage.clock.now()));
      const loss = { gpuCount, isCurtailed: why === "curtailed" };
      game.books.ledger.gpus.lose(lotId, fromAt, fromAt + hourCount * HOUR, loss);
      return Promise.resolve();
    }),
  ),
  reclaim: kind(3, [one(0, 1, 12)], (game, hourCount) =>
    withSeries(game, async (series) => {
      const endAt = Math.max(series.fromAt, nextHourAt(game.stage.clock.now())) + hourCount * HOUR;
      const { registry, leases, asset } = game.stage;
      const holder = await registry.lienHolder(series.lotId);
      const units = hoursOf(endAt, series.endAt).reduce(
        (sum, hourAt) => sum + (series.forwardCounts.get(hourAt) ?? 0),
        0,
      );
      const feeAssets = BigInt(holder) === 0n ? 0n : BigInt(units) * ((await fallOf(game.stage, series)) ?? 0n);
      const [check, heldAssets] = [
        await watchRent(game, series.lotId, []),
        await leases.collectableAssets(holder, asset),
      ];
      const isFormer = series.operator !== series.seller && (await operatorOf(game, series.lotId)) !== series.seller;
      await send(game, () => marketOf(game, series.seller).reclaim(series.id, endAt));
      await check();
      hold(!isFormer || series.forwardAssets > 0n, "a former seller ended a series for which its bond does not answer");
      hold(
        (await leases.collectableAssets(holder, asset)) === heldAssets + feeAssets,
        "a lien holder's forward sale was given back for nothing",
      );
    }),
  ),
  "swap after an issue": kind(1, [], (game) =>
    withSeries(game, async (series) => {
      await game.compare(() => game.books.hardware.swap(series.lotId));
      await send(game, () => game.stage.compute.reprice(series.id));
    }),
  ),
  /** The auditor attests a lot again after its boards were swapped, unless some are missing. */
  "attest again": kind(3, [], (game) =>
    first(LOTS, async (lotId) => {
      if ((await game.stage.registry.evidenceClass(lotId)) > 0n) return false;
      return game.compare(() => game.books.hardware.attest(lotId));
    }),
  ),
  "retire after an issue": kind(1, [], (game) =>
    withSeries(game, async ({ lotId }) => {
      const { registry, people, clock } = game.stage;
      if (BigInt(await registry.lienHolder(lotId)) !== 0n) return false;
      await game.compare(() => registry.connect(people.operator).retireLot(lotId));
      game.books.ledger.gpus.remove(lotId, nextHourAt(clock.now()));
      return true;
    }),
  ),
  void: kind(6, [], (game) =>
    withSeries(game, async ({ id: seriesId, lotId, fromAt, terms }) => {
      const { compute, registry, leases, clock } = game.stage;
      await send(game, () => compute.declareVoid(seriesId));
      if ((await registry.isRetired(lotId)) || (await leases.foreclosureCount(lotId)) > 0n) return;
      hold(fromAt <= clock.now() + 7 * DAY, "a fault that can be cured voided a distant window");
      hold(
        (await registry.valuedEvidenceClass(lotId)) < terms.minEvidenceClass,
        "a series was voided within the grace of its lot",
      );
    }),
  ),
  /** The operator moves a lot abroad on paper, voids a series, and tries to sell the hours of its notice again. */
  "void at will": kind(2, [], (game) =>
    withSeries(game, async (series) => {
      const { registry, people, clock } = game.stage;
      const { id: seriesId, lotId, terms, seller, isAuctionOpen } = series;
      if (seller !== "operator" || (await operatorOf(game, lotId)) !== seller || isAuctionOpen) return false;
      if (series.fromAt > clock.now() + 7 * DAY) return false;
      const noticed = hoursOf(
        openAt(game, series),
        Math.min(series.endAt, clock.now() + Number(terms.service.noticeSec)),
      );
      const own = registry.connect(people.operator);
      await game.compare(async () => {
        await own.registerSite(NORWAY, ZeroHash);
        await own.moveLot(lotId, await registry.siteCount());
      });
      await send(game, () => game.stage.compute.declareVoid(seriesId));
      await game.compare(async () => {
        await own.moveLot(lotId, 1);
        await game.books.hardware.attest(lotId);
      });
      if (!noticed.some((hourAt) => series.soldAt(hourAt) > 0)) return true;
      // Other terms give another id.
      const again = {
        ...(terms as unknown as Result).toObject(true),
        interconnect: 1,
        forward: NO_AUCTION,
      } as SeriesTermsStruct;
      const floor = floorOf("fair", "cheap power");
      return forbid(
        marketOf(game, seller).issue(again, floor, 0),
        "voided hours were issued again within their notice",
      );
    }),
  ),
  /** The tenant is offered the last day of a series, which it must not get, and then the days after it. */
  "let after an issue": kind(1, [], (game) =>
    withSeries(game, async ({ lotId, endAt }) => {
      const { openLease, people } = game.stage;
      const open = (startAt: number) => openLease(lotId, people.tenant, { startAt });
      const freeAt = Math.ceil(endAt / DAY) * DAY;
      await forbid(open(freeAt - DAY), "a lease has hours that are issued");
      await game.compare(async () => game.books.let(await open(freeAt)));
    }),
  ),
};
