import { expect } from "chai";

import { pointOf, signReading } from "../../../server/attestation/nodekey.ts";
import { disputeLines, sealedLines } from "../../../server/cli/audit/sealed.ts";
import { proveLotHour, type LotHourEvidence } from "../../../server/audit/lotHour.ts";
import { keccakText } from "../../../server/protocol/keccak.ts";
import { narrowKeys } from "../../../server/protocol/sealed/narrow.ts";
import { sealReading } from "../../../server/protocol/sealed/seal.ts";
import { SUM_NAMES, type SealedTotals } from "../../../server/protocol/sealed/sums.ts";
import { totalsByLot } from "../../../server/protocol/sealed/totals.ts";
import { aggregate, initialState, type VerifiedReading } from "../../../server/protocol/telemetry/aggregate.ts";
import { packMeter, unpackMeter } from "../../../server/protocol/telemetry/meter.ts";
import { methodologyText } from "../../../server/protocol/telemetry/methodology.ts";
import { readingSetLines } from "../../../server/protocol/telemetry/publication.ts";
import { readingHash, type DeviceHour, type Reading } from "../../../server/protocol/telemetry/reading.ts";
import { nodeKeyOf } from "../../../world/cast.ts";
import { EPOCH, domain, fleetOf } from "../archive/hours.ts";
import { FIRST, auditOf, signed, type Lies } from "../cli/lyingOracles.ts";

const SECRET = new Map([["lot 1", keccakText("secret")]]);
const OTHER_SECRET = new Map([["lot 1", keccakText("another")]]);
const NODE_KEY = nodeKeyOf("checking", "host").key;
const COMMITTED = [...SUM_NAMES, "blinding"] as const;
const HIDDEN_FAULTS = [
  [{ energyStartMJ: 1n, energyEndMJ: 2n }, /^Reading_CounterFell/],
  [{ smActiveMilliSec: 3_600_001n }, /^Reading_/],
] as const;

const oneMore = (name: keyof SealedTotals) => (totals: SealedTotals) => ({ ...totals, [name]: totals[name] + 1n });
const withBoard = (reading: Reading, change?: Partial<DeviceHour>) => ({
  ...reading,
  devices: reading.devices.with(0, { ...reading.devices[0]!, ...change }),
});

describe("the audit of oracles that lie about a sealed lot", () => {
  /** Lot 1 is sealed. `change` is for its first board in the last hour. */
  const audited = (lies: Lies, change?: Partial<DeviceHour>) => {
    let last: VerifiedReading | undefined;
    const readings: Lies["readings"] = (epoch, [own, other]) => {
      const whole = { ...own!.reading, ...(last && { prevReadingHash: last.readingHash }) };
      last = signed(epoch, 1n, last, sealReading(epoch === FIRST + 2n ? withBoard(whole, change) : whole, SECRET));
      return [last, other!];
    };
    return auditOf({ ...lies, readings });
  };

  it("finds each total that is off by one unit without a key, and says how to dispute it", async () => {
    for (const name of COMMITTED) {
      const differences = await audited({ totals: oneMore(name) });
      expect(differences[0], name).to.include({ subject: "sealed totals of lot 1" });
      expect(disputeLines(differences)[1]).to.contain(`dispute open --lot 1 --hour ${FIRST}`);
    }
  });

  it("says that a cap is the oracles' word, and finds a false one with the keys", async () => {
    const totals = oneMore("cappedE4MJ");
    let lines: string[] = [];
    expect(await audited({ totals, onAudited: (counts) => (lines = sealedLines(counts, undefined)) })).to.deep.equal(
      [],
    );
    expect(lines[1]).to.match(/^in 3 hours .* their word/);
    expect((await audited({ totals, viewingKeys: SECRET }))[0]?.found).to.match(/^Seal_OtherTotal.*cappedE4MJ/);
  });

  it("finds a false hidden figure only with a key, also in the first hour that it checks", async () => {
    for (const [change, code] of HIDDEN_FAULTS) {
      expect(await audited({}, change)).to.deep.equal([]);
      for (const fromEpoch of [FIRST, FIRST + 2n])
        expect((await audited({ viewingKeys: SECRET, fromEpoch }, change))[0]?.found).to.match(code);
    }
  });
});

describe("the proof of a lot's hour", () => {
  /** Two hours of four hosts, of which the last is open. The changes are for the second hour. */
  function hours(lie = (totals: SealedTotals) => totals, change?: Partial<DeviceHour>) {
    const { lots, readingsOf } = fleetOf(32);
    const methodology = methodologyText({ factors: lots[0]!.site, exceptions: new Map() });
    const methodologyHash = keccakText(methodology);
    const files = new Map([[methodologyHash, [methodology]]]);
    let [state, readings] = [initialState(EPOCH), [] as VerifiedReading[]];
    const wholes: Reading[] = [];
    const [before, report] = [EPOCH, EPOCH + 1n].map((epoch) => {
      readings = readingsOf(epoch, 0).map(({ reading: made }, at) => {
        const prevReadingHash = readings[at]?.readingHash ?? made.prevReadingHash;
        wholes[at] = withBoard({ ...made, prevReadingHash }, epoch > EPOCH && at === 0 ? change : {});
        const reading = at === 3 ? wholes[at] : sealReading(wholes[at], SECRET);
        const hash = readingHash(domain, reading);
        return { reading, signature: signReading(NODE_KEY, hash), readingHash: hash };
      });
      const totals = totalsByLot(lots, readings).get(1n)!;
      const own = aggregate(epoch, state, lots, readings, new Map([[1n, epoch > EPOCH ? lie(totals) : totals]]));
      state = own.state;
      files.set(own.dataHash, [...readingSetLines(epoch, state, readings)]);
      return { ...own, methodologyHash };
    });
    const file: LotHourEvidence["file"] = (_, hash) => files.get(hash)!.map((line) => Buffer.from(`${line}\n`));
    const nodeKey = () => pointOf(NODE_KEY);
    return { lotId: 1n, siteId: 1n, domain, before: before!, report: report!, file, nodeKey, files, wholes };
  }
  const stepsIn = async (wanted: string, evidence: LotHourEvidence) =>
    (await proveLotHour(evidence)).steps.flatMap(({ name, state }) => (state === wanted ? [name] : [])).join();

  it("passes what the keys let it check, and returns the figures that they open", async () => {
    const evidence = hours();
    for (const [keys, open, openedCount] of [
      [undefined, "hidden,totals", 0],
      [narrowKeys(SECRET, { lotId: 1n, nodeIds: [1n] }), "totals", 1],
      [SECRET, "", 3],
    ] as const) {
      const proven = await proveLotHour({ ...evidence, keys });
      expect(proven).to.include({ verdict: "proven", hostCount: 4, sealedCount: 3 });
      expect(proven.opened.map(({ devices }) => devices)).to.deep.equal(
        evidence.wholes.slice(0, openedCount).map(({ devices }) => devices),
      );
      expect(await stepsIn("open", { ...evidence, keys })).to.equal(open);
    }
  });

  it("fails at the step that a lie concerns", async () => {
    const failed = (evidence: LotHourEvidence) => stepsIn("failed", evidence);
    for (const name of COMMITTED) expect(await failed(hours(oneMore(name))), name).to.equal("sum");
    expect(await failed({ ...hours(oneMore("cappedE4MJ")), keys: SECRET })).to.equal("totals");
    expect(await failed(hours(undefined, { availableSec: 3_601n }))).to.equal("readings");
    for (const [change] of HIDDEN_FAULTS)
      expect(await failed({ ...hours(undefined, change), keys: SECRET })).to.equal("hidden");
    const honest = hours();
    expect(await failed({ ...honest, keys: OTHER_SECRET })).to.equal("hidden");
    expect(await failed({ ...honest, nodeKey: () => undefined })).to.equal("signatures");
    const otherKey = pointOf(nodeKeyOf("checking", "other").key);
    expect(await failed({ ...honest, nodeKey: () => otherKey })).to.equal("signatures");
    const meter = unpackMeter(honest.report.meters[0]!);
    const meters = [packMeter(1n, 700n, { ...meter, waterMl: meter.waterMl + 1n })];
    expect(await failed({ ...honest, report: { ...honest.report, meters } })).to.equal("meter");
    honest.files.get(honest.report.dataHash)!.splice(2, 1);
    expect(await failed(honest)).to.equal("publication");
    expect(await proveLotHour(honest)).to.include({ verdict: "broken" });
  });
});
