import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { ZeroAddress, ZeroHash, id, makeError } from "ethers";

import { differenceIn, talliesOf, type Tally } from "../../../server/chain/counters.ts";
import { insertBlocks, insertEvents, type EventRow } from "../../../server/chain/events.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import type { Store } from "../../../server/store/store.ts";
import { openStoreIn } from "../../worlds/database.ts";
import { DEPLOYMENT, LACKING, at, by, casesOf, scripted } from "../../worlds/scripted.ts";

const [OPERATOR, FACILITY] = [at("operator"), at("facility")];
const numbered = (count: number) => Array.from({ length: count }, (_, place) => String(place + 1));
const HOLDERS = numbered(51).map((number) => at(`holder ${number}`));
const accrued = (ray: string) => ({
  interestAssets: "1",
  principalAssets: "1",
  interestPerShareRay: ray,
  principalPerShareRay: `${ray}0`,
});

type Told = [contract: string, name: string, args: object, address?: string];
const EVENTS: Told[] = [
  ["registry", "SiteRegistered", { siteId: "1", operator: OPERATOR }],
  ["registry", "NodeRegistered", { nodeId: "1", siteId: "1", publicX: ZeroHash, publicY: ZeroHash }],
  ...numbered(11).map((lotId): Told => ["registry", "LotRegistered", { lotId, siteId: "1", operator: OPERATOR }]),
  ["registry", "Attested", { lotId: "11", level: "1", expiresAt: "7" }],
  ["registry", "LienTaken", { lotId: "1", holder: FACILITY }],
  ["registry", "LienReleased", { lotId: "1", holder: FACILITY }],
  ["telemetry", "Opened", { epoch: "10" }],
  ["telemetry", "Submitted", { epoch: "10" }],
  ["telemetry", "Skipped", { epoch: "11" }],
  ...numbered(51).map((leaseId): Told => ["leases", "Opened", { leaseId }]),
  ["leases", "Invoiced", { leaseId: "1" }],
  ["facilities", "FacilityCreated", { facility: FACILITY, classTokens: [at("senior")] }],
  ["facility", "PaymentMade", {}, "facility"],
  ...HOLDERS.map((to): Told => ["classToken", "Transfer", { from: ZeroAddress, to, value: "2" }, "senior"]),
  ["classToken", "Accrued", accrued("3"), "senior"],
  ["classToken", "Accrued", accrued("4"), "senior"],
];

const rowsOf = (events: readonly Told[], block: bigint) =>
  events.map(([contract, name, args, address = contract], logIndex) => {
    return { block, logIndex, txHash: ZeroHash, address: at(address), contract, name, args } as EventRow;
  });

/** What the contracts say if no event is missing. */
const AGREEING = {
  "registry.siteCount": 1n,
  "registry.nodeCount": 1n,
  "registry.lotCount": 11n,
  "registry.rootCount": 11n,
  "registry.changeCount": 0n,
  "registry.isFrozen": false,
  "registry.isRetired": false,
  "registry.levelExpiresAt": (lotId: string, level: number) => (lotId === "11" && level === 1 ? 7n : 0n),
  "registry.lienHolder": ZeroAddress,
  "registry.lot": { siteId: 1n, operator: OPERATOR },
  "registry.nodes": { revoked: false },
  "telemetry.configCount": 0n,
  "telemetry.lastEpoch": 11n,
  "telemetry.rollbackCount": 0n,
  "telemetry.haltedFromEpoch": 0n,
  "telemetry.resolvedAt": 0n,
  "leases.leaseCount": 51n,
  "leases.lease": by({ 1: { status: { settledCount: 1n } } }, { status: { settledCount: 0n } }),
  "disputes.disputeCount": 0n,
  "power.programmeCount": 0n,
  "power.eventCount": 0n,
  "power.commitmentCount": 0n,
  "compute.allocationOf": { gpuCount: 0n },
  "facility.paymentCount": 1n,
  "senior.totalSupply": 102n,
  "senior.interestPerShareRay": 4n,
  "senior.principalPerShareRay": 40n,
  "senior.lossPerShareRay": 0n,
  "senior.balanceOf": 2n,
  "facilities.isFacility": true,
};

describe("the tallies of the stored events", () => {
  let folder: string;
  let store: Store;
  /** Those without a page, and those of the first two pages. */
  let pages: Tally[][];

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-tallies-"));
    store = await openStoreIn(folder);
    await insertBlocks(store.db, [{ number: 1n, hash: ZeroHash as Hex, time: 1n }]);
    await insertEvents(store.db, rowsOf(EVENTS, 1n));
    pages = [];
    for (const page of [undefined, 0, 1]) pages.push(await talliesOf(store.db, { deployment: DEPLOYMENT, page }));
  });
  after(async () => {
    await store.close();
    rmSync(folder, { recursive: true, force: true });
  });

  const check = casesOf(AGREEING, async ({ contracts }) => {
    for (const [place, tallies] of pages.entries()) {
      const difference = await differenceIn(tallies, contracts);
      if (difference !== undefined) return `${["always", "page 0", "page 1"][place]}: ${difference.split(":")[0]}`;
    }
    return "agree";
  });

  check("agree with contracts that have done nothing else", {}, "agree");
  check("take a lower count for no missing event", { "leases.leaseCount": 50n }, "agree");
  check(
    "leave out a view that an older contract lacks",
    { "registry.changeCount": LACKING, "power.eventCount": LACKING },
    "agree",
  );
  check(
    "do not take a node's failure for agreement",
    { "leases.leaseCount": makeError("", "TIMEOUT", {} as never) },
    "TIMEOUT",
  );

  for (const [view, count] of Object.entries(AGREEING))
    if (typeof count === "bigint")
      check(`differ if ${view} is one higher`, { [view]: count + 1n }, /^(?:always|page 0): /);

  const ofLot = (lotId: number, value: unknown, otherwise: unknown) => by({ [lotId]: value }, otherwise);
  check(
    "always notice a new allocation",
    { "compute.allocationOf": by({ 1: { gpuCount: 1n } }) },
    "always: allocation 1 exists",
  );
  check("always notice a change of an attested lot", { "registry.changeCount": ofLot(11, 1n, 0n) }, /^always: swaps/);
  check("always notice its freeze", { "registry.isFrozen": ofLot(11, true, false) }, "always: lot 11 is frozen");
  check("always notice its retirement", { "registry.isRetired": ofLot(11, true, false) }, "always: lot 11 is retired");
  check(
    "always notice the end of its attestation",
    { "registry.levelExpiresAt": 0n },
    "always: the end of level 1 of lot 11",
  );
  check(
    "notice the freeze of another lot on its page",
    { "registry.isFrozen": ofLot(10, true, false) },
    "page 0: lot 10 is frozen",
  );
  for (const level of [2, 3, 4]) {
    const expiresAt = (lotId: string, asked: number) =>
      asked === level ? 1n : AGREEING["registry.levelExpiresAt"](lotId, asked);
    check(
      `notice an attestation of level ${level}`,
      { "registry.levelExpiresAt": expiresAt },
      `page 0: the end of level ${level} of lot 1`,
    );
  }
  check(
    "notice a lien on the eleventh lot",
    { "registry.lienHolder": ofLot(11, FACILITY, ZeroAddress) },
    "page 1: the lien on lot 11",
  );
  for (const lot of [
    { siteId: 2n, operator: OPERATOR },
    { siteId: 1n, operator: FACILITY },
  ])
    check(
      `notice a lot that has ${lot.siteId === 2n ? "moved" : "passed"}`,
      { "registry.lot": lot },
      "page 0: site and operator of lot 1",
    );
  check("notice a revoked node", { "registry.nodes": { revoked: true } }, "page 0: node 1 is revoked");
  const invoiced = (leaseId: number) => ({
    "leases.lease": by({ [leaseId]: { status: { settledCount: 1n } } }, { status: { settledCount: 0n } }),
  });
  check("notice an invoice of the fiftieth lease", invoiced(50), "page 0: invoices of lease 50");
  check("notice one of the next lease", invoiced(51), "page 1: invoices of lease 51");
  check("notice fewer shares too", { "senior.totalSupply": 101n }, /^page 0: shares of/);

  describe("after a rollback and a loss", () => {
    const halted: Told = ["telemetry", "Halted", { epoch: "11" }];
    const rolledBack = (epoch: string): Told => ["telemetry", "Resolved", { epoch, rolledBack: true }];
    const usual = {
      ...AGREEING,
      "telemetry.lastEpoch": 10n,
      "telemetry.rollbackCount": 1n,
      "telemetry.resolvedAt": 2n,
      told: [halted, rolledBack("11")],
    };
    const checkLater = casesOf(usual, async ({ contracts, answers }) => {
      await insertBlocks(store.db, [{ number: 2n, hash: id("later") as Hex, time: 2n }]);
      await insertEvents(store.db, rowsOf(answers["told"] as Told[], 2n));
      const tallies = await talliesOf(store.db, { deployment: DEPLOYMENT, page: 0 });
      await store.db.query("delete from blocks where number = 2");
      return (await differenceIn(tallies, contracts))?.split(":")[0] ?? "agree";
    });
    checkLater("count the epochs from the rollback", {}, "agree");
    checkLater("notice one that was filed again", { "telemetry.lastEpoch": 11n }, "the last of the filed epochs");
    checkLater("notice one that is missing before it", { told: [halted, rolledBack("13")] }, /before a rollback$/);
    checkLater("notice a halt that has begun and ended", { "telemetry.resolvedAt": 3n }, "the end of the last halt");
    const loss: Told = ["classToken", "LossAccrued", { lossPerShareRay: "5" }, "senior"];
    checkLater("count a stored loss", { told: [...usual.told, loss], "senior.lossPerShareRay": 5n }, "agree");
  });

  it("ask for each of 51 holders once in two pages", () => {
    const asked = pages.flat().flatMap(({ what }) => /that (\w+) holds/.exec(what)?.[1] ?? []);
    expect(asked).to.have.members(HOLDERS);
  });

  it("notice a facility of the deployment file whose creation is missing", async () => {
    const deployment = {
      ...DEPLOYMENT,
      facilities: [...DEPLOYMENT.facilities, { ...DEPLOYMENT.facilities[0]!, address: at("second") }],
    };
    const difference = await differenceIn(
      await talliesOf(store.db, { deployment, page: 0 }),
      scripted(AGREEING).contracts,
    );
    expect(difference).to.contain(`facility ${at("second").toLowerCase()} exists`);
  });
});
