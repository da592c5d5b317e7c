import { rmSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import { HOUR_SEC } from "../../../server/protocol/seconds.ts";
import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import { at, gpu, word } from "../collateral/toldRecord.ts";
import { openRepairs, silence, type Repairs } from "./toldRepairs.ts";

const FIRST = at("01-31") / HOUR_SEC;
const countHours = (sec: string | undefined) => Number(sec ?? 0) / HOUR_SEC;
const describeHours = (from: number, to: number) => ({ fromEpoch: String(FIRST + from), toEpoch: String(FIRST + to) });

describe("the service record of a lot whose list changes", () => {
  let told: Repairs;
  beforeEach(async () => (told = await openRepairs("01-31")));
  afterEach(() => told.stop());

  /** Lets two days of work follow, and adds the Final ones. */
  const finish = async () => {
    await told.report(48);
    return await told.add();
  };
  /** Each GPU's hours down, its hours of waiting, and its longest outage. */
  const listDowntime = async () =>
    (await told.readPage()).items
      .filter(({ month }) => month === null)
      .map(({ name, service, waitingSec }) => {
        const hours = [countHours(service?.downSec), countHours(waitingSec), service?.longestOutage?.hourCount ?? 0];
        return `${name.at(-1)}: ${hours.join(" ")}`;
      });
  const listHosts = async () =>
    (await told.readRecord()).hosts.map(({ nodeId, downSec }) => `${nodeId}: ${countHours(downSec)}`);

  describe("gives downtime to the host that had it", () => {
    it("and keeps a dead host that has no GPU left", async () => {
      await told.regroup([1, 2]);
      await told.report(5, () => null);
      await told.swap([
        [1, 3],
        [2, 3],
      ]);
      await told.report(2, () => null);
      await told.attest();
      await finish();
      const { hosts, hostCount, total } = await told.readRecord();
      expect([hostCount, countHours(total.service!.downSec), countHours(total.waitingSec)]).to.deep.equal([2, 14, 0]);
      expect(hosts[0]).to.include({ nodeId: "1", downSec: "50400", longestOutageHourCount: 7, isDownTogether: true });
      expect(hosts[0]!.gpus.map(({ movedToNodeId }) => movedToNodeId)).to.deep.equal(["3", "3"]);
      expect(hosts[1]).to.include({ nodeId: "3", downSec: "0", longestOutageHourCount: 0, isDownTogether: false });
      expect(await told.readGpu(1)).to.deep.include({ nodeId: "3", formerHosts: [{ nodeId: "1", downSec: "25200" }] });
    });

    it("and does not say that all its GPUs were down if the sound ones have moved too", async () => {
      await told.regroup([1, 2, 3, 4]);
      await told.report(4, silence(1, 2));
      await told.swap([1, 2, 3, 4].map((n) => [n, 2] as const));
      await told.attest();
      await finish();
      const [old] = (await told.readRecord()).hosts;
      expect([old!.nodeId, old!.isDownTogether, old!.gpus.length]).to.deep.equal(["1", false, 4]);
      expect(await told.readGpu(3)).not.to.have.property("formerHosts");
    });

    it("if a GPU moves twice in one outage, which lasts into the next month", async () => {
      await told.regroup([1, 2, 3]);
      await told.report(20);
      await told.report(3, silence(1));
      for (const [nodeId, hourCount] of [
        [2, 4],
        [3, 1],
      ] as const) {
        await told.swap([[1, nodeId], 2, 3]);
        await told.attest();
        await told.report(hourCount, silence(1));
      }
      await told.report(1, (n) => (n === 1 ? { workingSec: 1_800 } : undefined));
      await finish();
      expect(await listHosts()).to.deep.equal(["2: 4", "1: 3", "3: 1.5"]);
      const { hosts } = await told.readRecord();
      expect(hosts.map((host) => host.longestOutageHourCount)).to.deep.equal([4, 3, 1]);
      expect(hosts[1]!.gpus.map(({ isWorst }) => isWorst)).to.deep.equal([true, false, false]);
      expect((await listDowntime())[0]).to.equal("1: 8.5 0 8");
      const { items } = await told.readPage(1n, 1);
      expect(items.map((row) => row.formerHosts!.map(({ downSec }) => countHours(downSec)))).to.deep.equal([
        [3, 4],
        [3, 1],
        [3],
      ]);
    });
  });

  describe("continues the outage of a dead GPU that is moved", () => {
    const listMonths = async () =>
      (await told.readPage(1n, 1)).items.map(({ service, waitingSec }) =>
        [countHours(service!.downSec), countHours(waitingSec), service!.longestOutage?.hourCount ?? 0].join(" "),
      );
    beforeEach(async () => {
      await told.regroup([1, 2, 3]);
      await told.report(19);
      await told.report(3, silence(1));
      await told.swap([[1, 2], [2, 2], 3]);
      await told.report(40, silence(1, 2));
    });

    it("into the next month and across days that are added one by one, but not that of a sound one", async () => {
      for (let day = 0; day < 2; day++) {
        await told.add();
        await told.report(24, silence(1, 2));
      }
      await told.attest();
      await finish();
      expect(await listDowntime()).to.deep.equal(["1: 91 0 91", "2: 88 88 0", "3: 0 0 0"]);
      expect(await listMonths()).to.deep.equal(["91 0 91", "5 0 5", "86 0 86"]);
      expect(await listHosts()).to.deep.equal(["1: 91", "2: 0"]);
      expect((await told.readRecord()).continuedFromEpoch).to.equal("0");
    });

    it("only after the last month that 0.10.0 began, which keeps its rule for further days", async () => {
      await told.attest();
      await finish();
      const restore = "update lot_records set months = replace(months::text, ',\"isContinued\":true', '')";
      await told.store.db.query(restore);
      const dieAndMove = async (nodeId: number) => {
        await told.report(1, silence(3));
        await told.swap([
          [1, 2],
          [2, 2],
          [3, nodeId],
        ]);
        await told.report(4, silence(3));
        await told.attest();
        await finish();
      };
      await dieAndMove(2);
      expect(await listDowntime()).to.include("3: 5 4 1");
      await told.report(27 * 24);
      await dieAndMove(3);
      expect(await listDowntime()).to.include("3: 10 4 5");
      expect((await told.readRecord()).continuedFromEpoch).to.equal(String(at("03-01") / HOUR_SEC));
    });
  });

  describe("names as a wait for an auditor", () => {
    beforeEach(async () => {
      await told.regroup([1, 2, 3]);
      await told.report(2);
    });

    it("the first hours of a replacement, which are no outage, and put it in no band", async () => {
      await told.swap([1, 2, 4]);
      Object.assign(told.lot(), { numbers: [1, 2, 4] });
      await told.report(6, silence(4));
      await told.attest();
      await finish();
      expect(await listDowntime()).to.have.members(["1: 0 0 0", "2: 0 0 0", "3: 0 0 0", "4: 6 6 0"]);
      const { downtime, total } = await told.readRecord();
      expect(downtime.none).to.deep.equal({ gpuCount: 4, leastDownSec: "0", mostDownSec: "0" });
      expect([total.waitingSec, total.service!.longestOutage]).to.deep.equal(["21600", null]);
      expect(await listHosts()).to.deep.equal(["1: 0"]);
    });

    it("the hours of a replacement whose list was corrected before the auditor came", async () => {
      await told.swap([1, 2, 5]);
      await told.report(2, silence(3));
      await told.swap([1, 2, 4]);
      Object.assign(told.lot(), { numbers: [1, 2, 4] });
      await told.report(3, silence(4));
      await told.attest();
      await finish();
      expect(await listDowntime()).to.include.members(["3: 0 0 0", "4: 3 3 0", "5: 2 2 0"]);
    });

    it("the hours of GPUs whose indexes were exchanged, which still count as down", async () => {
      await told.swap([2, 1, 3]);
      await told.report(20, silence(1, 2));
      await told.swap([1, 2, 3]);
      await finish();
      expect(await listDowntime()).to.deep.equal(["1: 20 20 0", "2: 20 20 0", "3: 0 0 0"]);
    });

    it("no hour of a GPU that may report, whose outage a long wait of others does not hide", async () => {
      await told.swap([2, 1, 3]);
      await told.report(1, () => null);
      await told.report(20, silence(1, 2));
      await told.attest();
      await finish();
      expect(await listDowntime()).to.deep.equal(["2: 21 21 0", "1: 21 21 0", "3: 1 0 1"]);
      expect((await told.readRecord()).downtime.worst).to.include({ gpuCount: 1, mostDownSec: "3600" });
    });

    it("no hour after the attestation, and none of a GPU that a second swap has put back", async () => {
      await told.swap([[1, 2], [2, 2], 3]);
      await told.report(2, silence(1, 2));
      await told.swap([[1, 2], 2, 3]);
      await told.report(3, silence(1, 2));
      await told.attest();
      await told.report(4, silence(1));
      await finish();
      expect(await listDowntime()).to.deep.equal(["1: 9 5 4", "2: 5 2 3", "3: 0 0 0"]);
    });

    it("no more hours than an attestation leaves that was found late", async () => {
      await told.swap([1, 2, [3, 2]]);
      await told.report(2, silence(3));
      await told.attest();
      await told.report(1, silence(3));
      await finish();
      const rename = (from: string, to: string) =>
        told.store.db.query("update events set name = $2 where name = $1 and block > 5", [from, to]);
      await rename("Attested", "Hidden");
      await told.add();
      expect((await listDowntime())[2]).to.equal("3: 3 3 0");
      await rename("Hidden", "Attested");
      await told.add();
      expect((await listDowntime())[2]).to.equal("3: 3 2 1");
    });

    it("the hours of all GPUs once level 1 has ended, unless the lot is frozen", async () => {
      await told.attest("1", at("01-31T04:30Z"));
      await told.swap([1, 2, [3, 2]]);
      await told.report(5, () => null);
      await told.attest();
      await told.report(1);
      await told.tell("registry", "AttestationVoided", { lotId: "1", level: "1" });
      await told.report(1, () => null);
      await told.tell("registry", "DuplicateProven", { lotId: "1" });
      await told.report(3, () => null);
      await finish();
      expect(await listDowntime()).to.deep.equal(["1: 9 1 5", "2: 9 1 5", "3: 9 6 3"]);
    });
  });

  describe("counts the hours of a missing list", () => {
    const removeReadings = (hour: number) =>
      rmSync(join(told.files.folder, "readings", `${word(FIRST + hour)}.ndjson.zst`));
    beforeEach(async () => {
      await told.regroup([1, 2, 3]);
      await told.report(20);
    });

    it("as an outage of the last published GPUs if the meter stood still, without any file", async () => {
      await told.swap();
      await told.report(12, () => null);
      removeReadings(20);
      await told.swap([1, 2, 3]);
      await finish();
      expect(await listDowntime()).to.deep.equal(["1: 12 0 12", "2: 12 0 12", "3: 12 0 12"]);
      const { unlisted, ...record } = await told.readRecord();
      expect(record).to.deep.include({ gaps: [], replacedCount: 0, isSameAsMeter: true });
      expect(unlisted).to.deep.equal(
        [describeHours(20, 23), describeHours(24, 31)].map((hours) => ({ ...hours, identityRoot: word(3) })),
      );
    });

    it("by their readings in a partial outage, and by their own list once it comes", async () => {
      const root = await told.swap();
      await told.report(3, silence(3));
      await told.swap([1, 2, 3]);
      expect((await finish()).isWhole).to.equal(false);
      expect(await listDowntime()).to.deep.equal(["1: 0 0 0", "2: 0 0 0", "3: 3 0 3"]);

      await told.publish(root, [1, 2, 4]);
      expect((await told.add()).isWhole).to.equal(true);
      expect(await listDowntime()).to.have.members(["1: 0 0 0", "2: 0 0 0", "3: 0 0 0", "4: 3 3 0"]);
      expect(await told.readRecord()).not.to.have.property("unlisted");
    });

    it("only for the lot if a GPU reported that no list has, or if the readings are missing too", async () => {
      await told.swap();
      Object.assign(told.lot(), { numbers: [1, 2, 4] });
      await told.report(2, silence(1));
      Object.assign(told.lot(), { numbers: [1, 2, 3] });
      await told.report(1, silence(1, 2));
      removeReadings(22);
      await told.swap([1, 2, 3]);
      await finish();
      expect(await listDowntime()).to.deep.equal(["1: 0 0 0", "2: 0 0 0", "3: 0 0 0"]);
      const { unassigned, total } = await told.readRecord();
      expect([total.unknownHourCount, ...Object.values(unassigned!).map(countHours)]).to.deep.equal([3, 9, 5, 4]);
      expect(await told.readGpu(1)).not.to.have.property("absences");
    });

    it("without naming a wait if it is the list that was attested last", async () => {
      await told.swap();
      await told.attest();
      const identityRoot = await told.swap([1, 2, [3, 2]]);
      await told.report(2, silence(3));
      await told.attest();
      await finish();
      expect((await listDowntime())[2]).to.equal("3: 2 0 2");
      expect((await told.readRecord()).unlisted).to.deep.equal([{ ...describeHours(20, 21), identityRoot }]);
    });
  });

  describe("shows a GPU's other lots", () => {
    const listLots = async (lotId: bigint) => {
      const { earlierLots, otherLots = [] } = await told.readPage(lotId, 7);
      return [earlierLots, otherLots].map((lots) => lots.map((lot) => lot.lotId).join());
    };
    /** The GPU works in a new lot for two days, and is down for one. */
    const serveElsewhere = async (named?: ReturnType<Repairs["lot"]>) => {
      await told.regroup([7], { isRetired: true });
      if (named) for (const lot of [named, told.lot()]) told.goOnWith(lot);
      await told.report(48);
      await told.report(24, () => null);
      await told.tell("registry", "LotRetired", { lotId: told.lot().lotId });
    };

    it("by their hours, although its present lot was registered first", async () => {
      await told.regroup([7]);
      const first = told.lot();
      await serveElsewhere();
      told.goOnWith(first);
      await finish();
      expect([await listLots(1n), await listLots(2n)]).to.deep.equal([
        ["2", "2"],
        ["", "1"],
      ]);
      const [other] = (await told.readPage(1n, 7)).otherLots!;
      expect(other).to.include({ deviceId: identityAnchor(gpu(7)), ...describeHours(0, 71) });
      expect(other!.service).to.include({ downSec: "86400", availabilityBps: 6_666 });
    });

    it("and its absence, if it has worked in one between two stays", async () => {
      await told.regroup([7]);
      await told.report(12);
      const first = told.lot();
      await told.swap([8]);
      await serveElsewhere(first);
      await told.swap([7]);
      told.goOnWith(first);
      await finish();
      expect([await listLots(1n), await listLots(2n)]).to.deep.equal([
        ["2", "2"],
        ["1", "1"],
      ]);
      const absent = { absentHourCount: 72, absences: [describeHours(12, 83)] };
      expect(await told.readGpu(7)).to.deep.include({ untilAt: null, isReplacement: false, ...absent });
      expect((await told.readPage(2n, 7)).otherLots![0]).to.deep.include(absent);
    });
  });
});
