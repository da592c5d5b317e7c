import { expect } from "chai";
import { buildApp } from "../../../server/api/app.ts";
import { listen } from "../../../server/api/listen.ts";
import type { Api } from "../../../server/api/http.ts";
import { HttpProblem } from "../../../server/api/problems.ts";
import { linkWithToken } from "../../../server/base/apiClient.ts";
import { startWatch } from "../../../server/notify/watch.ts";
import { covenantNotices, leaseNotices, lostTimeNotices, paymentNotices } from "../../../server/notify/wording.ts";
import type { Facility, LotDetail, LotMeterRecord } from "../../../server/schemas/api.ts";
import type { Lease } from "../../../server/schemas/leases.ts";
import { ALERT_KINDS, type Alert } from "../../../server/schemas/registry.ts";
import { ADDRESS, sampleSources } from "../api/sample.ts";
import { dayAt, deadlinesAt } from "../api/sampleDeadlines.ts";
import { testConfig } from "../testConfig.ts";
import { openDoubles } from "./doubles.ts";
import { runHere } from "../../worlds/commands.ts";

const sample = sampleSources();
const textsOf = (notices: readonly { severity: string; text: string }[]) =>
  notices.map(({ severity, text }) => `${severity}: ${text}`);

describe("notify: what is reported", () => {
  let facility: Facility;
  let lease: Lease;
  let lot: LotDetail;
  let meter: LotMeterRecord;
  before(async () => {
    facility = { ...(await sample.facility(ADDRESS))!, name: "Deal\nOne", nextPaymentAt: "1763990000" };
    lease = { ...(await sample.leases({ limit: 1 }, {}))[0]!, isInDefault: false, endAt: null };
    lot = (await sample.lot(1n))!;
    meter = (await sample.meters(1n, { fromEpoch: 490_000n, toEpoch: 490_001n, limit: 1 }))![0]!;
  });

  it("a covenant, within the margin of its limit and beyond the limit", () => {
    const at = (dscrBps: number, coverageBps: number, ltvBps: number) =>
      covenantNotices({ ...facility, dscrBps, coverageBps }, ltvBps, 1_000);
    expect(at(14_850, 9_100, 8_100)).to.deep.equal([]);
    expect(textsOf(at(14_849, 9_099, 9_001))).to.deep.equal([
      "warning: The debt service cover of Deal One (0x5aAeb6…) is 1.48×; below 1.35×, cash is trapped.",
      "warning: The telemetry coverage of Deal One (0x5aAeb6…) is 90.99 %; below 90 %, the covenant is broken.",
      "critical: The loan to value of Deal One (0x5aAeb6…) is 90.01 %; above 90 %, the covenant is broken.",
    ]);
    expect(at(13_499, 10_000, 0).map(({ severity }) => severity)).to.deep.equal(["critical", "warning"]);
  });

  it("a payment date that is an hour overdue, also if only the keeper is missing", () => {
    const at = (asOfAt: string) =>
      paymentNotices(facility, { address: ADDRESS, paymentIndex: 1, dueAt: "0", asOfAt, wait: null });
    expect(at("3599")).to.deep.equal([]);
    expect(at("3600")[0]!.text).to.include("no keeper runs");
  });

  it("a payment date that waits for rent which is not due yet, without a warning", () => {
    const severities = (["NotPaid", "NotSettled"] as const).map((kind) => {
      const wait = { kind, text: "", leaseId: null, periodIndex: null, epoch: null, untilAt: null };
      return paymentNotices(facility, { address: ADDRESS, paymentIndex: 1, dueAt: "0", asOfAt: "3600", wait })[0]!
        .severity;
    });
    expect(severities).to.deep.equal(["notice", "warning"]);
  });

  it("a lease's notice, default and last month, and nothing of one that is over", () => {
    const year = { ...lease, startAt: "0", periodCount: 12 };
    const at = (day: number, changed: Partial<Lease> = {}) =>
      textsOf(leaseNotices({ ...year, ...changed }, BigInt(day * 86_400))).join();
    expect([at(334), at(365), at(0, { isInDefault: true, owedAssets: "0" })]).to.deep.equal(["", "", ""]);
    expect(at(335)).to.include("ends at 1971-01-01 00:00 UTC");
    expect(at(0, { endAt: "8640000" })).to.include("ends early, at 1970-04-11 00:00 UTC");
    expect(at(0, { endAt: String(2n ** 33n), endCause: "Sale" })).to.match(/^critical: .* sold in enforcement/);
    expect(at(0, { isInDefault: true, owedAssets: "1" })).to.match(/^critical: .* in default/);
  });

  it("GPU time that reporting nodes did not measure, but not that of missing nodes or curtailed time", () => {
    const after = (availableCount: number, curtailedCount = 0) => ({
      ...meter,
      meter: {
        ...meter.meter,
        availableGpuSec: `${availableCount * 3600}`,
        curtailedGpuSec: `${curtailedCount * 3600}`,
      },
    });
    const at = (last: LotMeterRecord, missingCount = 0) =>
      lostTimeNotices({ ...lot, gpuCount: 64 }, [after(0), last], missingCount);
    expect([at(after(61)), at(after(56), 8), at(after(32, 32))].flat()).to.deep.equal([]);
    expect(at(after(48), 8)[0]!.text).to.include("8.0 of their 56 GPU-hours");
  });

  describe("from an API and agents", () => {
    let doubles: ReturnType<typeof openDoubles>;
    let app: Api;
    let url: string;
    let isReady = true;
    let isOracle = false;
    before(async () => {
      doubles = openDoubles();
      const alerts = ALERT_KINDS.map((kind): Alert => ({
        alertId: kind,
        kind,
        severity: "warning",
        sinceAt: "0",
        deadlineAt: "3600",
        operator: ADDRESS,
        lotId: "1",
        nodeId: "7",
        disputeId: "2",
        epoch: "9",
        assets: "1500000",
        level: 2,
      }));
      const sources = sampleSources({
        ready: () => (isReady ? sample.ready() : Promise.resolve(undefined)),
        facilities: () => Promise.resolve([facility]),
        lots: () => Promise.resolve([lot]),
        leases: () => Promise.resolve([{ ...lease, endAt: "1900000000" }]),
        deadlines: () =>
          isOracle ? Promise.reject(new HttpProblem(404, "Route_Unknown", "no route")) : sample.deadlines(),
        alerts: () => Promise.resolve(alerts),
      });
      app = await buildApp({ config: testConfig(), sources });
      url = await listen(app, "127.0.0.1", 0);
    });
    after(async () => {
      await app.close();
      doubles.close();
    });
    const watching = (changed: object, patienceCount = 1) => {
      const watched = {
        api: new URL(url),
        account: undefined,
        facilities: [],
        rpc: undefined,
        agents: [],
        marginBps: 1_000,
      };
      const check = startWatch({ ...watched, ...changed }, patienceCount);
      return async () => [...(await check()).bySource.values()].flat();
    };

    it("every alert, the waiting payment with its reason, the covenant and the lease, each once", async () => {
      const notices = await watching({ account: ADDRESS, facilities: [ADDRESS] })();
      const text = textsOf(notices).join("\n");
      expect(new Set(notices.map(({ id }) => id)).size).to.equal(notices.length);
      expect(notices.map(({ subject }) => subject)).to.include.members([
        "CovenantNear",
        "LeaseNotice",
        "TelemetryHalted",
      ]);
      expect(text).to.include("Node 7 of lot 1 has sent no reading since 1970-01-01 00:00 UTC");
      expect(text).to.include(`The performance deposit of lot 1 is 1.50 ${facility.assetSymbol} short`);
      expect(text).to.include("waits: lease 1, period 0: the report of hour 489997 is not on the chain yet.");
      expect(text).to.not.match(/null|undefined/);
    });

    it("what an oracle has, and that it lacks the list of deadlines", async () => {
      isOracle = true;
      const text = textsOf(await watching({ account: ADDRESS })()).join();
      isOracle = false;
      expect(text).to.include("Level 2 of the evidence of lot 1").and.include("has no list of deadlines");
    });

    it("an API that stays away, from the third check on", async () => {
      const check = watching({ facilities: [ADDRESS] }, 3);
      isReady = false;
      const subjects = [];
      for (let count = 0; count < 3; count++) subjects.push((await check()).map(({ subject }) => subject));
      isReady = true;
      expect(subjects).to.deep.equal([[], [], ["Unwatched"]]);
      expect((await check()).map(({ subject }) => subject)).to.not.include("Unwatched");
    });

    it("an unhealthy agent, with its own reason, and one that does not answer", async () => {
      const agent = await doubles.web();
      const check = watching({ agents: [new URL(agent.url)] });
      expect(await check()).to.deep.equal([]);
      agent.status = 503;
      agent.answer = () => ({ status: "unwell", why: "none of the 8 boards of this node is measured" });
      expect((await check())[0])
        .to.include({ subject: "ExporterFrozen" })
        .and.property("text")
        .includes("none of the 8 boards");
      agent.status = 404;
      expect((await check())[0]).to.include({ subject: "NodeMissing" });
    });

    it("by a monitor's link, whose token is in no message", async () => {
      const token = "a1b2c3d4";
      const sources = sampleSources({ deadlines: () => Promise.resolve(deadlinesAt(dayAt(360))) });
      const gated = await buildApp({ config: testConfig(), sources, token });
      try {
        const [hook, address] = [await doubles.web(), await listen(gated, "127.0.0.1", 0)];
        doubles.write("linked.json", {
          api: linkWithToken(address, token),
          roles: ["auditor"],
          recipients: [{ webhook: hook.url, secretFile: "secret" }],
        });
        for (const flag of ["--test", "--once"]) {
          const { code, said } = await runHere(doubles.folder, {}, ["notify", "--config", "linked.json", flag]);
          expect(code, said).to.equal(0);
        }
        expect(hook.got.map(({ body }) => body).join())
          .to.contain(`--api ${address}`)
          .and.not.contain(token);
      } finally {
        await gated.close();
      }
    });

    it("by the command, which tells a recipient once", async () => {
      const hook = await doubles.web();
      doubles.write("notify.json", {
        api: url,
        account: ADDRESS,
        recipients: [{ webhook: hook.url, secretFile: "secret" }],
      });
      const notify = async (flag: string) => {
        const { code, out, said } = await runHere(doubles.folder, {}, ["notify", "--config", "notify.json", flag]);
        expect(code, said).to.equal(0);
        return out;
      };
      expect(await notify("--dry-run")).to.include("warning NodeMissing: Node 7");
      for (const flag of ["--test", "--once", "--once"]) await notify(flag);
      expect(hook.got.map(({ body }) => /This is a test|Node 7/.exec(body)?.[0])).to.deep.equal([
        "This is a test",
        "Node 7",
      ]);
    });
  });
});
