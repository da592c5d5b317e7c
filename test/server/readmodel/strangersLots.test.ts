import { expect } from "chai";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { getAddress, MaxUint256 } from "ethers";

import { fleetMetrics } from "../../../server/api/fleetMetrics.ts";
import type { EventName } from "../../../server/chain/eventFields.ts";
import { insertBlocks, insertEvents, type EventRow } from "../../../server/chain/events.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import type { ContractName } from "../../../server/protocol/contracts.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import type { Json } from "../../../server/protocol/eventJson.ts";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { MAX_LOT_DEVICES } from "../../../server/protocol/telemetry/identityTree.ts";
import { periodsOf } from "../../../server/readmodel/facility/paymentBasis.ts";
import { readModel, type Sources } from "../../../server/readmodel/readmodel.ts";
import { viewsOf } from "../../../server/readmodel/views.ts";
import type { Db } from "../../../server/store/db.ts";
import type { Store } from "../../../server/store/store.ts";
import { openStoreIn } from "../../worlds/database.ts";
import { silentParts } from "./silent.ts";
import type { ToldArgs } from "./told.ts";

// A stranger registers lots, sites and hosts before an honest operator does, and passes every second lot to that operator.

const word = (n: number): Hex => `0x${n.toString(16).padStart(64, "0")}`;
const account = (n: number) => getAddress(`0x${n.toString(16).padStart(40, "0")}`);
const [asset, honest, stranger, lessee] = [1, 2, 3, 4].map(account) as [string, string, string, string];
const STRANGE_COUNT = 4_000;
const NOW_AT = 1_000 * 86_400;
const FAR_AT = String(2n ** 64n - 1n);
const MODEL_ID = word(8);
/** The honest operator's site and lots, and the stranger's attested lot, which no oracle can read. */
const [SITE, ATTESTED, WAITING, PLANNED, BOUGHT, TOO_LARGE] = ["9000", "9001", "9002", "9003", "9004", "9005"] as const;
const PAGE = { limit: 12 };

function events(): EventRow[] {
  const rows: EventRow[] = [];
  const tell = <Name extends ContractName, Event extends EventName<Name>>(
    contract: Name,
    name: Event,
    args: ToldArgs<Name, Event>,
  ) => {
    const place = { block: 1n, logIndex: rows.length, txHash: word(1), address: account(9) };
    rows.push({ ...place, contract, name, args: args as Record<string, Json> });
  };
  const site = (siteId: string, operator: string) => {
    tell("registry", "SiteRegistered", { siteId, operator, country: "0x4649", gridZone: word(0) });
    tell("registry", "NodeRegistered", { nodeId: siteId, siteId, publicX: word(1), publicY: word(2) });
  };
  const register = (lotId: string, siteId: string, gpuCount: number, commissionedAt = "1") => {
    const operator = siteId === SITE ? honest : stranger;
    const figures = { gpuCount: String(gpuCount), tdpW: "700", costAssets: String(MaxUint256), commissionedAt };
    const lot = { siteId, operator, modelId: MODEL_ID, identityRoot: word(Number(lotId)), ...figures };
    tell("registry", "LotRegistered", { lotId, siteId, operator, lot });
  };
  const pass = (lotId: string) => tell("registry", "LotPassed", { lotId, operator: honest, seller: stranger });
  const attest = (lotId: string, expiresAt = FAR_AT) => tell("registry", "Attested", { lotId, level: "1", expiresAt });
  const lease = (lotId: string) => {
    const clauses = JSON.parse(
      JSON.stringify(NO_CLAUSES, (_, value: unknown) => (typeof value === "bigint" ? String(value) : value)),
    ) as object;
    const rent = { pricing: "0", baseRentAssets: String(2n ** 128n - 1n), gpuHourRateAssets: "0" };
    const term = { startAt: String(NOW_AT), periodCount: "240" };
    const terms = { ...clauses, lotId, lessee, payee: stranger, asset, ...rent, ...term };
    tell("leases", "Opened", { leaseId: lotId, lotId, lessee, operator: stranger, terms });
  };

  tell("registry", "ModelAdded", { modelId: MODEL_ID, name: "GPU", tdpW: "700" });
  tell("bonds", "Opened", { settings: { lotBondBps: "100", oracleBondAssets: "0" } });
  for (let id = 1; id <= STRANGE_COUNT; id++) {
    site(String(id), stranger);
    register(String(id), String(id), id === 1 ? 2 ** 32 - 1 : 256, id % 4 === 0 ? FAR_AT : "1");
    if (id <= 2) lease(String(id));
    if (id <= 2) tell("registry", "LienTaken", { lotId: String(id), holder: stranger });
    if (id % 2 === 0) pass(String(id));
  }
  site(SITE, honest);
  register(ATTESTED, SITE, 1);
  attest(ATTESTED, String(NOW_AT + 1));
  register(WAITING, SITE, 2);
  register(PLANNED, SITE, 4, String(NOW_AT + 1));
  register(BOUGHT, "3", 8);
  attest(BOUGHT);
  pass(BOUGHT);
  register(TOO_LARGE, "3", MAX_LOT_DEVICES + 1);
  attest(TOO_LARGE);
  tell("registry", "DuplicateProven", { lotId: "5", injuredLotId: BOUGHT });
  tell("leases", "Invoiced", {
    leaseId: "1",
    periodIndex: "0",
    fromAt: "0",
    untilAt: "1",
    statement: { gpuCount: "0" },
  });
  return rows;
}

interface Plan {
  readonly "Actual Rows": number;
  readonly "Actual Loops": number;
  readonly "Rows Removed by Filter"?: number;
  readonly Plans?: readonly Plan[];
}

/** The rows that all steps of a query handled. */
function rowsIn(plan: Plan): number {
  const own = (plan["Actual Rows"] + (plan["Rows Removed by Filter"] ?? 0)) * plan["Actual Loops"];
  return (plan.Plans ?? []).reduce((sum, inner) => sum + rowsIn(inner), own);
}

describe("read model beside a stranger's lots", () => {
  const told = events();
  let folder: string;
  let store: Store;
  let model: Sources;
  const modelOn = (on: Store) =>
    readModel({ ...silentParts, store: on, deployment: { chainId: 1, addresses: { asset } } as Deployment });
  const idsOf = (rows: readonly { lotId: string | null }[]) => rows.map(({ lotId }) => lotId);

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-strangers-"));
    store = await openStoreIn(join(folder, "data"));
    await insertBlocks(store.db, [{ number: 1n, hash: word(1), time: BigInt(NOW_AT) }]);
    await insertEvents(store.db, told);
    await store.db.query("analyze events");
    model = modelOn(store);
  });

  after(async () => {
    await store.close();
    rmSync(folder, { recursive: true, force: true });
  });

  describe("counts for all operators", () => {
    it("only attested lots in the fleet, with their rents and liens", async () => {
      expect(await model.fleet(undefined)).to.deep.include({
        operatorCount: 1,
        operator: honest,
        gpuCounts: { Running: 0, Starting: 9, Unattested: 0, Planned: 0 },
        uncountedLotCount: STRANGE_COUNT + 3,
        rents: [],
        liens: [],
      });
    });

    it("only these in the summary, the models and the last hour", async () => {
      expect((await model.summary()).gpuCount).to.equal("9");
      expect((await model.models(PAGE))[0]).to.include({ lotCount: 2, gpuCount: "9" });
      const { total, lotCount, pageCount, lots } = await model.lastHour({}, 0);
      expect([total.gpuCount, lotCount, pageCount, lots.length]).to.deep.equal([9, 2, 167, 24]);
      expect(idsOf(lots).slice(0, 3)).to.deep.equal([ATTESTED, BOUGHT, "1"]);
      expect((await model.lastHour({}, 1)).lots[0]).to.include({ lotId: "23", doubt: "Unattested" });
    });
  });

  describe("counts for one operator", () => {
    it("its own planned and waiting lots too, but no unattested lot that was passed to it", async () => {
      expect(await model.fleet(honest)).to.deep.include({
        gpuCounts: { Running: 0, Starting: 9, Unattested: 2, Planned: 4 },
        uncountedLotCount: STRANGE_COUNT / 2,
        rents: [],
        liens: [],
      });
      expect((await model.lastHour({ operator: honest }, 0)).total.gpuCount).to.equal(15);
    });

    it("the same lots in the metrics", async () => {
      const lines = (await fleetMetrics(model)(honest)).matchAll(/^rackbond_lot_gpus\{lot="(\d+)"/gm);
      expect([...lines].map(([, lotId]) => lotId)).to.deep.equal([ATTESTED, WAITING, PLANNED, BOUGHT]);
    });
  });

  describe("lists", () => {
    it("the lots that count first, and then each other one with its mark and its figures", async () => {
      const rows = await model.fleetLots(honest, 0, 5);
      expect(idsOf(rows)).to.deep.equal([ATTESTED, BOUGHT, WAITING, PLANNED, "2"]);
      expect(rows.map(({ isCounted }) => isCounted)).to.deep.equal([true, true, true, true, false]);
      expect(rows[4]).to.include({ gpuCount: 256, stage: "Unattested", leaseId: "2" });
      expect(idsOf(await model.fleetLots(undefined, 0, 6))).to.deep.equal([ATTESTED, BOUGHT, "1", "2", "3", "4"]);
      const [last, ...none] = await model.fleetLots(undefined, STRANGE_COUNT + 4, 12);
      expect([last?.lotId, none]).to.deep.equal([TOO_LARGE, []]);
    });

    it("all lots, bonds, sites and hosts by id, or else those that count", async () => {
      const isCounted = true;
      expect((await model.lots(PAGE))[0]).to.include({ lotId: "1", gpuCount: 2 ** 32 - 1 });
      expect(idsOf(await model.lots(PAGE, { isCounted }))).to.deep.equal([ATTESTED, BOUGHT]);
      expect(await model.bonds(PAGE, { operator: honest })).to.have.length(PAGE.limit);
      const bonds = await model.bonds(PAGE, { operator: honest, isCounted });
      expect(idsOf(bonds)).to.deep.equal([ATTESTED, WAITING, PLANNED, BOUGHT]);
      expect((await model.sites(PAGE, undefined, isCounted)).map(({ siteId }) => siteId)).to.deep.equal(["3", SITE]);
      expect((await model.nodes(PAGE, { isCounted })).map(({ nodeId }) => nodeId)).to.deep.equal(["3", SITE]);
    });

    it("the alerts of attested lots first, and of the others only a freeze and the short bond of a pledged one", async () => {
      const alertIds = (await model.alerts({})).map(({ alertId }) => alertId);
      expect(alertIds).to.deep.equal([
        `evidence/${ATTESTED}/1`,
        "frozen/5",
        `duplicate/${BOUGHT}/5`,
        "bond/1",
        "bond/2",
      ]);
    });
  });

  it("reads the period of an invoice for the largest number of GPUs", async () => {
    const invoiceId = BigInt(1_000_000 + told.length - 1);
    const periods = await viewsOf(store)((view) => periodsOf(view, [{ invoiceId } as never]));
    expect(periods.map(({ gpuCount }) => gpuCount)).to.deep.equal([2 ** 32 - 1]);
  });

  it("handles each event a few times for an answer, and not once for each lot", async () => {
    let rowCount = 0;
    const counting = (db: Db): Db => ({
      async query(text, values) {
        if (/^(select|with)/.test(text)) {
          const explained = `explain (analyze, timing off, format json) ${text}`;
          const { rows } = await db.query<{ "QUERY PLAN": [{ Plan: Plan }] }>(explained, values);
          rowCount += rowsIn(rows[0]!["QUERY PLAN"][0].Plan);
        }
        return await db.query(text, values);
      },
    });
    const counted = modelOn({ ...store, transaction: (work) => store.transaction((db) => work(counting(db))) });
    const questions: Record<string, (operator: string | undefined) => Promise<unknown>> = {
      fleet: (operator) => counted.fleetLots(operator, 0, 200),
      lastHour: (operator) => counted.lastHour({ operator }, 0),
      lots: (operator) => counted.lots({ limit: 200 }, { operator }),
      sites: (operator) => counted.sites({ limit: 200 }, operator),
      nodes: (operator) => counted.nodes({ limit: 200 }, { operator }),
      bonds: (operator) => counted.bonds({ limit: 200 }, { operator, isCounted: true }),
      alerts: (operator) => counted.alerts({ operator }),
      models: () => counted.models(PAGE),
    };
    for (const [name, ask] of Object.entries(questions))
      for (const operator of [undefined, honest, stranger]) {
        rowCount = 0;
        await ask(operator);
        expect(rowCount / told.length, `${name} of ${operator}`).to.be.below(50);
      }
  });
});
