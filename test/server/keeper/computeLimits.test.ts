import { ZeroAddress, ZeroHash } from "ethers";

import { openErrands, type Errand } from "../../../server/keeper/compute/errands.ts";
import { assignments, closings, fillings, premiums, refunds } from "../../../server/keeper/compute/holders.ts";
import { computeKeeper } from "../../../server/keeper/compute/market.ts";
import { seriesKeeper, type SeriesKeeper } from "../../../server/keeper/compute/series.ts";
import type { Turn } from "../../../server/keeper/action.ts";
import type { Series } from "../../../server/protocol/compute/book.ts";
import { rightIdOf } from "../../../server/protocol/compute/rights.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import { WAD } from "../../../server/protocol/units.ts";
import {
  DAY,
  DEPLOYMENT,
  HOUR,
  LACKING,
  NOW,
  OLDER_DEPLOYMENT,
  argumentsOf,
  at,
  by,
  casesOf,
  refused,
} from "../../worlds/scripted.ts";

// A series of ten days from NOW, of which 100 units are sold.

const END_AT = NOW + 10n * DAY;
const SERIES = {
  seriesId: 0n,
  terms: {
    lotId: 1n,
    country: "US",
    fromAt: NOW,
    untilAt: END_AT,
    forward: { closesAt: NOW },
    service: { refundCapBps: 0n, penaltyBps: 0n },
  },
  floor: { minAssets: 2n },
  endAt: END_AT,
  settledUntilAt: NOW,
  isRecordedOpen: true,
  shortfalls: [],
  balances: new Map(),
  allocations: new Map(),
  stopped: new Map(),
};
const status = (changes: object = {}) => ({
  "compute.statusOf": {
    endAt: END_AT,
    settledUntilAt: NOW,
    isBacked: true,
    doubtedAt: 0n,
    funds: { escrowAssets: 100n },
    forwardGpuCount: 1n,
    firmHourAssets: 1_000n,
    ...changes,
  },
});
const USUAL = {
  ...status(),
  "registry.isRetired": false,
  "registry.isFrozen": false,
  "registry.country": "US",
  "registry.lienHolder": ZeroAddress,
};
const seriesIn = (answers: Record<string, unknown>) =>
  ({ ...SERIES, ...(answers["series"] as object) }) as unknown as Series;

describe("the limits of the keeper in the compute market", () => {
  /** Takes a turn at each of the times `after`, which count from NOW. The recorder answers with `obstacle`. */
  const inTurns = (usual: object, work: (keeper: SeriesKeeper, series: Series, turn: Turn) => Promise<unknown>) =>
    casesOf({ ...USUAL, after: [0n], ...usual }, async ({ contracts, turn, answers, said }) => {
      const prepare = (_: unknown, endAt: bigint) => {
        said.push(`day ${(endAt - NOW) / DAY}`);
        return Promise.resolve(answers["obstacle"]);
      };
      const [keeper, series] = [seriesKeeper(contracts, contracts.compute!, { prepare } as never), seriesIn(answers)];
      for (const [place, sec] of (answers["after"] as bigint[]).entries()) {
        Object.assign(answers, { nowAt: NOW + sec }, (answers["then"] as object[] | undefined)?.[place]);
        const wait = (await work(keeper, series, turn)) as { cause: { kind: string } } | undefined;
        if (wait !== undefined) said.push(wait.cause.kind);
      }
    });

  describe("for a series' auction and backing", () => {
    const check = inTurns({}, (keeper, series, turn) => keeper.watch(series, turn));
    const [open, unbacked, VOID] = [status({ isAuctionOpen: true }), status({ isBacked: false }), "declareVoid(0)"];
    check("clears an auction when it closes", open, "clear(0)");
    check("does not a second before", { ...open, after: [-1n] }, "");
    check("leaves one that was taken back to the errands", status({ isAuctionOpen: true, endAt: END_AT - 1n }), "");
    check("says why one cannot be cleared", { ...open, "compute.clear": refused("No") }, "waits: No");
    check("voids a series after a week without evidence", { ...unbacked, after: [0n, DAY, 7n * DAY] }, VOID);
    check("does not a second before that", { ...unbacked, after: [0n, 7n * DAY - 1n] }, "");
    check(
      "begins the week again after a cure",
      { after: [0n, DAY, 7n * DAY], then: [unbacked, status(), unbacked] },
      "",
    );
    for (const [view, value] of Object.entries({ isRetired: true, isFrozen: true, country: "JP" }))
      check(`voids at once if ${view} is ${value}`, { ...unbacked, [`registry.${view}`]: value }, VOID);
    const retired = { "registry.isRetired": true };
    check("voids none that is still backed", retired, "");
    check(
      "voids none that has sold nothing",
      { ...retired, ...status({ isBacked: false, funds: { escrowAssets: 0n } }) },
      "",
    );
    const sold = { "leases.foreclosureCount": 1n };
    check("voids one whose lot was sold in enforcement", { ...sold, after: [10n * DAY - HOUR - 1n] }, VOID);
    check("does not in its last hour", { ...sold, after: [10n * DAY - HOUR] }, "");
    check("does not if the market refuses", { ...sold, "compute.declareVoid": refused("No") }, "");

    const doubted = (sec: bigint, isBacked = false) => ({
      deployment: OLDER_DEPLOYMENT,
      ...status({ isBacked, doubtedAt: NOW - sec }),
    });
    const older = { deployment: OLDER_DEPLOYMENT, "compute.fallAssets": LACKING, "compute.declareVoid": refused("No") };
    check("doubts an unbacked series of an older market", { ...older, ...unbacked }, "doubt(0)");
    check("waits while that doubt lasts", { ...older, ...doubted(9n * DAY - 1n) }, "waits: NotBacked");
    check("doubts again once it has expired", { ...older, ...doubted(9n * DAY) }, "doubt(0)");
    check("voids a doubted one as soon as the market allows", doubted(1n), VOID);
    check("clears the doubt of a cured one", doubted(9n * DAY - 1n, true), "doubt(0)");
    check("clears none that has expired", doubted(9n * DAY, true), "");
  });

  describe("for its price", () => {
    const check = inTurns({ "compute.saleOf": { isOpen: false, isRecordedOpen: true } }, (keeper, series, turn) =>
      keeper.reprice(series, turn),
    );
    check("records a change from the hour before the window", { after: [-HOUR - 1n, -HOUR] }, "reprice(0)");
    check("records none in the last hour", { after: [10n * DAY - HOUR] }, "");
    check("records none in an older market", { series: { isRecordedOpen: undefined } }, "");
  });

  describe("for its days", () => {
    const check = inTurns({ after: [DAY] }, (keeper, series, turn) => keeper.settle(series, 100n, turn));
    const [FIRST, SECOND] = ["day 1, settle(0 1)", "day 2, settle(0 1)"];
    const escrow = (escrowAssets: bigint) => status({ funds: { escrowAssets }, endAt: NOW + 2n * DAY });
    check("settles each day that has ended", { after: [3n * DAY - 1n] }, `${FIRST}, ${SECOND}`);
    check("settles a day that began late at its midnight", status({ settledUntilAt: NOW + HOUR }), FIRST);
    check("settles only the first in a dry run", { after: [3n * DAY], isDryRun: true }, "day 1, would settle");
    check("leaves dust while the series runs", escrow(99n), "");
    check("settles dust at its end, and no further", { ...escrow(99n), after: [3n * DAY] }, `${FIRST}, ${SECOND}`);
    check("settles the dust of a pledged lot", { ...escrow(99n), "registry.lienHolder": at("facility") }, FIRST);
    const checkDue = inTurns({ after: [DAY] }, async (keeper, series, turn) => {
      const call = await keeper.findDueDay(series, 100n, turn.nowAt);
      return call && { cause: { kind: `meters until day ${(call.lastAt - NOW) / DAY}` } };
    });
    checkDue("names its first day, whose meters are recorded with others", { after: [3n * DAY] }, "meters until day 1");
    checkDue("names no day of dust", escrow(99n), "");
    checkDue("names none of an unsold series", { ...escrow(0n), after: [2n * DAY] }, "");
    check("frees an unsold series at its end", { ...escrow(0n), after: [2n * DAY - 1n, 2n * DAY] }, "settle(0 31)");
    const obstacle = { kind: "HourNotFinal", untilAt: NOW + 2n * DAY + 9n };
    check(
      "stops at a day whose meter is not Final, and asks again when it can be",
      { obstacle, after: [2n * DAY, 2n * DAY + 8n, 2n * DAY + 9n] },
      "day 1, HourNotFinal, HourNotFinal, day 1, HourNotFinal",
    );
  });

  describe("for its forward sales", () => {
    const usual = {
      deployment: OLDER_DEPLOYMENT,
      "valuation.workingShareBps": LACKING,
      "facilities.isFacility": true,
      "compute.countForward": 0n,
    };
    const check = inTurns(usual, (keeper, series, turn) => keeper.count(series, turn));
    const COUNT = "countForward(0)";
    for (const [assets, sent] of [
      [989n, COUNT],
      [990n, ""],
      [1_010n, ""],
      [1_011n, COUNT],
    ] as const)
      check(
        `${sent ? "counts" : "does not count"} a change from 1000 to ${assets}`,
        { "compute.countForward": assets },
        sent,
      );
    check("counts none under a valuation that does not read them", { "valuation.workingShareBps": 1n }, "");
    check("counts none on a new deployment", { deployment: DEPLOYMENT }, "");
    check("counts once an hour", { after: [0n, HOUR - 1n, HOUR] }, `${COUNT}, ${COUNT}`);
    check("counts none that no facility holds", { "facilities.isFacility": false }, "");
    check("counts none that are settled", status({ settledUntilAt: END_AT }), "");
  });

  describe("for an order", () => {
    const TERMS = { seriesId: 0n, hourCount: 3n, maxPriceAssets: 5n, isAllOrNone: false, expiresAt: END_AT };
    const quote = (priceAssets: bigint, freeGpuCount: bigint) => ({ "compute.quote": { priceAssets, freeGpuCount } });
    const check = casesOf({ ...quote(5n, 1n), ids: [1n] }, async ({ contracts, answers, turn, said }) => {
      const terms = { ...TERMS, ...(answers["terms"] as object) };
      const orders = new Map(
        (answers["ids"] as bigint[]).map((orderId) => [orderId, { orderId, terms, openGpuCount: 2n }]),
      );
      const book = { orders, series: new Map([[0n, seriesIn(answers)]]) } as never;
      await openErrands(9)("fill", fillings(contracts.compute!, book, turn.nowAt), turn);
      return [...said, ...closings(contracts.compute!, book, turn.nowAt).map(({ assets }) => `returns ${assets}`)];
    });
    const FILL = "fillOrder(1)";
    check("fills a part at its limit", {}, FILL);
    check("does not above it", quote(6n, 1n), "");
    check("does not without a free GPU", quote(5n, 0n), "");
    check("does not without a quote", { "compute.quote": refused("No") }, "");
    check("fills all or none only whole", { terms: { isAllOrNone: true } }, "");
    check("does if all are free", { terms: { isAllOrNone: true }, ...quote(5n, 2n) }, FILL);
    check("fills at the floor", { series: { floor: { minAssets: 5n } } }, FILL);
    check("does not below it", { series: { floor: { minAssets: 6n } } }, "");
    check("fills the window's first hour", { nowAt: NOW - HOUR }, FILL);
    check("fills none before", { nowAt: NOW - HOUR - 1n }, "");
    check("fills its last hours", { nowAt: END_AT - 3n * HOUR - 1n }, FILL);
    check("fills none beyond them", { nowAt: END_AT - 3n * HOUR }, "");
    check("fills until it expires", { terms: { expiresAt: NOW + 1n } }, FILL);
    check("returns its money then", { terms: { expiresAt: NOW } }, "returns 30");
    const dearer = function (this: string[]) {
      return { priceAssets: 5n + BigInt(this.length), freeGpuCount: 9n };
    };
    check("quotes again after each fill", { ids: [1n, 2n], "compute.quote": dearer }, FILL);
    const hosting = { bastion: { endpoint: "", hostKey: "" } };
    check("waits for a seller whose bastion is no address", { series: { hosting } }, "waits: ProviderDown");
  });

  describe("for a right to the second and third hour", () => {
    const rightId = rightIdOf({ seriesKey: 0n, fromIndex: 1n, untilIndex: 3n, priceAssets: 5n });
    const check = casesOf({ nowAt: NOW - 1n }, ({ contracts: { compute }, answers, turn }) => {
      const hours = { fromAt: NOW + HOUR, untilAt: NOW + 3n * HOUR, ...(answers["allocation"] as object) };
      const allocations = new Map([
        [7n, { allocationId: 7n, rightId, user: at("buyer"), gpuCount: 2n, accessKey: "", ...hours }],
      ]);
      const series = { ...seriesIn(answers), allocations };
      return [
        ...assignments(compute!, series, turn.nowAt),
        ...refunds(compute!, series),
        ...premiums(compute!, series),
      ].map(({ subject, assets, payee }) => [subject, assets, ...(payee === undefined ? [] : [payee])]);
    });
    check("names no devices more than an hour ahead", {}, "");
    check("names them in the hour before", { nowAt: NOW }, "[allocation 7 20]");
    check("names them late for the hours that are left", { nowAt: NOW + 2n * HOUR - 1n }, "[allocation 7 10]");
    check("names none in its last hour", { nowAt: NOW + 2n * HOUR }, "");
    check("names none twice", { nowAt: NOW, allocation: { deviceIndexes: [] } }, "");
    check("names none after the series' early end", { nowAt: NOW, series: { endAt: NOW + HOUR } }, "");
    const shortfalls = [{ fromIndex: 1n, untilIndex: 2n, excusedWad: WAD, faultWad: 0n, indexAssets: 0n }];
    const held = { shortfalls, premiums: new Map([[4n, { rightId, gpuCount: 1n, hourAssets: 3n }]]) };
    const settledUntilAt = NOW + 3n * HOUR;
    check(
      "pays its refund and its premium once it is settled",
      { series: { ...held, settledUntilAt } },
      "[allocation 7 10 buyer], [premium 4 6]",
    );
    check("pays neither before", { series: { ...held, settledUntilAt: settledUntilAt - 1n } }, "");
    check(
      "refunds proven time without any shortfall",
      { series: { settledUntilAt }, allocation: { provenGpuSec: new Map([[NOW + HOUR, HOUR]]) } },
      "[allocation 7 5 buyer]",
    );
  });

  describe("for errands", () => {
    const check = casesOf({ count: 1, after: [0n] }, async ({ answers, turn, said }) => {
      const run = openErrands(99);
      const refusal = answers["refusal"] as Error | undefined;
      const ask = () => {
        said.push("asks");
        return refusal ? Promise.reject(refusal) : Promise.resolve();
      };
      const errands = Array.from({ length: answers["count"] as number }, (_, place): Errand => {
        return { subject: String(place), assets: 1n, ask, send: () => Promise.reject(new Error("reverted")) };
      });
      for (const sec of answers["after"] as bigint[]) await run("refund", errands, { ...turn, nowAt: NOW + sec });
      return Object.entries(Object.groupBy(said, String)).map(([line, all]) => `${all!.length} ${line}`);
    });
    check("tries 50 in a turn, and reports 10 waits", { count: 51, refusal: refused("No") }, "50 asks, 10 waits: No");
    check("lets a failed one rest for ten minutes", { after: [0n, 599n, 600n] }, "2 asks, 2 failed: reverted");
    check("reports none that somebody else has done", { refusal: refused("Compute_NothingHeld") }, "1 asks");
    check(
      "asks for an early one again at its time",
      { refusal: refused("Compute_TooEarly", { earliestAt: NOW + 9n }), after: [0n, 8n, 9n] },
      "2 asks, 3 waits: TooEarly",
    );
  });

  describe("for money that it returns", () => {
    const eventOf = (name: "SeriesIssued" | "OrderPlaced" | "PremiumHeld", given: Record<string, unknown>) => {
      return ["compute", name, argumentsOf(INTERFACES.compute.getEvent(name).inputs, given)];
    };
    const order = { orderId: 1n, gpuCount: 2n, hourCount: 5n, maxPriceAssets: 10n, accessKey: ZeroHash };
    const usual = {
      events: [eventOf("SeriesIssued", { gpuCount: 1n }), eventOf("OrderPlaced", order)],
      "asset.balanceOf": 1n,
      dust: 100n,
    };
    const check = casesOf(usual, async ({ contracts, turn, answers }) => {
      const parts = { dustAssets: () => Promise.resolve(answers["dust"]), dayErrandCount: 9 };
      await computeKeeper(contracts, DEPLOYMENT, parts as never)(turn);
    });
    check("closes an order that holds just enough", {}, "closeOrder(1)");
    const rightId = rightIdOf({ seriesKey: 0n, fromIndex: 0n, untilIndex: 1n, priceAssets: 1n });
    const premium = eventOf("PremiumHeld", { rightId, gpuCount: 1n, hourAssets: 100n });
    casesOf({ ...usual, events: [usual.events[0], premium] }, async ({ contracts, turn, answers }) => {
      const parts = { dustAssets: () => Promise.resolve(100n), dayErrandCount: 9 };
      const keep = computeKeeper(contracts, DEPLOYMENT, parts as never);
      await keep(turn);
      Object.assign(answers, { nowAt: NOW + HOUR, "compute.settlePremium": undefined });
      await keep(turn);
    })(
      "keeps a settled series until it has paid all",
      { "compute.settlePremium": refused("No") },
      "waits: No, settlePremium(0)",
    );
    check("leaves dust", { dust: 101n }, "");
    check(
      "sends none to a buyer in whose wallet Tether would freeze it",
      { "asset.isBlackListed(address)": by({ buyer: 1n }, 0n) },
      "waits: PayeeBlocklisted",
    );
  });
});
