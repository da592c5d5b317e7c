import { expect } from "chai";
import { ZeroHash, id } from "ethers";

import type { ContractEvent } from "../../../server/audit/registryHistory.ts";
import { codeOf } from "../../../server/base/failure.ts";
import { startRecomputing } from "../../../server/cli/audit/recomputing.ts";
import { compareRecords, describeUnchecked, type Table } from "../../../server/cli/audit/record.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { nodeKeyHash } from "../../../server/protocol/telemetry/identity.ts";
import { identityLines, namedIdentityRoot, type NamedDevice } from "../../../server/protocol/telemetry/identityTree.ts";
import { addMeter, emptyMeter, packMeter } from "../../../server/protocol/telemetry/meter.ts";
import type { LotRecord } from "../../../server/schemas/record.ts";
import { refused } from "../../worlds/scripted.ts";
import { describeHour, nameGpu } from "./lives.ts";

// The second GPU of lot 1 is swapped at the end of hour 3. Only the first of its two days is Final.

const pad = (life: string, rest: string) => life.padEnd(30, rest);
const LIVES = [pad("wddwd", "w"), pad("www", " "), pad("   ", "w")];
const KEY = id("key") as Hex;
const [FIRST, SECOND] = [0, 3].map((epoch) => describeHour(LIVES, epoch).devices) as [NamedDevice[], NamedDevice[]];
const findRoot = (devices: NamedDevice[]) => namedIdentityRoot(devices, () => nodeKeyHash(KEY, KEY));
const emit = (name: string, blockAt: number, args: object) =>
  ({ contract: "registry", name, blockAt: BigInt(blockAt), args: { lotId: 1n, ...args } }) as unknown as ContractEvent;
const EVENTS = [
  ...[1n, 2n].map((nodeId) => emit("NodeRegistered", 0, { nodeId, publicX: KEY, publicY: KEY })),
  emit("LotRegistered", 3_600, { lot: { identityRoot: findRoot(FIRST) } }),
  emit("LotRegistered", 3_600, { lotId: 2n, lot: { identityRoot: ZeroHash } }),
  emit("DevicesSwapped", 14_400, { identityRoot: findRoot(SECOND) }),
];

interface Audit {
  readonly served?: Partial<LotRecord>;
  readonly events?: ContractEvent[];
  /** What is published under the second list's root. */
  readonly second?: NamedDevice[] | null;
  readonly lives?: string[];
}

async function recompute({ served, events = EVENTS, second = SECOND, lives = LIVES }: Audit = {}) {
  const file = (_: string, root: Hex, check: (lines: Iterable<string>) => Promise<unknown>) => {
    const devices = root === findRoot(FIRST) ? FIRST : second;
    return devices === null ? Promise.reject(refused("Files_Missing")) : check(identityLines(devices));
  };
  const audit = startRecomputing({
    lotId: 1n,
    events,
    files: { file } as never,
    finalEpoch: 29n,
    served: served as LotRecord,
  });
  let meter = emptyMeter(2n);
  for (let epoch = 0; epoch < 30; epoch++) {
    const { rows, growth } = describeHour(lives, epoch);
    meter = addMeter(meter, growth);
    const meters = [packMeter(2n, 700n, emptyMeter(9n)), packMeter(1n, 700n, meter)];
    // Another lot's readings name the same GPUs.
    const readings = [
      { lotId: 1n, devices: rows },
      { lotId: 2n, devices: describeHour(["d", "d"], 0).rows },
    ];
    await audit.addReport({ epoch: BigInt(epoch), meters } as never, readings.map((reading) => ({ reading })) as never);
  }
  return audit;
}

/** The hours that each GPU served, was down, and is unknown. */
const listHours = ({ rows }: Table) =>
  rows
    .filter(({ month }) => month === null)
    .map(({ name, service, unknownHourCount }) =>
      [
        name.at(-1),
        ...[service?.availableSec, service?.downSec].map((sec) => Number(sec) / 3_600),
        unknownHourCount,
      ].join(" "),
    );

describe("the service record that an audit recomputes", () => {
  it("has each GPU's own hours of the Final days, the most downtime first", async () => {
    const table = (await recompute()).tabulateWhole();
    expect(listHours(table)).to.have.members(["0 21 3 0", "1 3 0 0", "2 21 0 0"]);
    expect(table.rows[0]!.service!.longestOutage).to.include({ fromEpoch: "1", hourCount: 2 });
    expect(table.rows.find(({ name }) => name === nameGpu(1))).to.include({ untilAt: "14400", isReplacement: false });
    expect(table.record).to.include({ fromEpoch: "0", toEpoch: "23", gpuCount: 3, replacedCount: 1 });
    expect(table.record.meter!.load).to.include({ energyWh: "22500" });
    expect(table.rows.filter(({ month }) => month === "1970-01")).to.have.length(3);
  });

  it("is refused for a lot that the chain lacks, and ignores events that change no list", async () => {
    expect(await recompute({ events: [] }).catch(codeOf)).to.equal("Config_NoLot");
    const events = [
      ...EVENTS,
      emit("LienTaken", 20_000, {}),
      { ...emit("LotRetired", 30_000, {}), contract: "leases" as const },
    ];
    expect((await recompute({ events })).tabulateWhole()).to.deep.equal((await recompute()).tabulateWhole());
  });

  it("ends before the lot's retirement", async () => {
    const table = (await recompute({ events: [...EVENTS, emit("LotRetired", 36_001, {})] })).tabulateWhole();
    expect([table.record.toEpoch, listHours(table)[0]]).to.deep.equal(["9", "0 7 3 0"]);
  });

  it("leaves the hours of a new GPU unknown if its list is missing, is not that of its root, or has an unknown host", async () => {
    for (const second of [null, FIRST, SECOND.map((device) => ({ ...device, nodeId: 9n }))]) {
      const table = (await recompute({ second })).tabulateWhole();
      expect(listHours(table)).to.deep.equal(["0 1 2 21", "1 3 0 21"]);
      expect(table.record.gaps).to.deep.equal([{ month: "1970-01", fromEpoch: "3", toEpoch: "23", isPending: false }]);
    }
  });

  it("leaves out for the comparison only what the server calls unknown or has not reached", async () => {
    const gaps = [{ month: "1970-01", fromEpoch: "1", toEpoch: "2", isPending: true }];
    const audit = await recompute({ served: { toEpoch: "9", gaps } });
    expect(listHours(audit.tabulateAsServed())[0]).to.equal("0 7 1 2");
    expect(audit.tabulateAsServed().record).to.deep.include({ toEpoch: "9", gaps });
    expect(listHours(audit.tabulateWhole())[0]).to.equal("0 21 3 0");
  });

  it("counts as unchecked, so that the audit ends with 1, wherever downtime could be hidden", () => {
    const whole = { toEpoch: "23", unknownHourCount: 0 };
    const listUnchecked = (own: object, served: object) =>
      describeUnchecked({ ...whole, rowCount: 1, ...own, served: { ...whole, ...served } }).join();
    expect(listUnchecked({}, {})).to.equal("");
    expect(describeUnchecked({ ...whole, rowCount: 1, served: null })).to.deep.equal([]);
    expect(listUnchecked({ unknownHourCount: 1 }, {})).to.match(/^1 hours of the service record/);
    expect(listUnchecked({}, { unknownHourCount: 1 })).to.match(/^1 hours that the server calls unknown/);
    expect(listUnchecked({ unlistedHourCount: 2 }, { unlistedHourCount: 2 })).to.equal("");
    expect(listUnchecked({ unlistedHourCount: 2 }, { unlistedHourCount: 3 })).to.match(/^1 hours .* by another list/);
    expect(listUnchecked({}, { olderMonthCount: 1 })).to.contain("months of version 0.9.0");
  });

  it("continues an outage through a wait, but for the comparison only from the hour that the server names", async () => {
    // The first GPU dies in hour 5, and the lot has no attestation in hours 7 to 9.
    const lives = LIVES.with(0, pad("wwwww-----", "w")).with(2, pad("   wwww---", "w"));
    const attest = (blockAt: number, expiresAt: bigint) => emit("Attested", blockAt, { level: 1n, expiresAt });
    const events = [
      ...EVENTS.slice(0, -1),
      attest(3_600, 1_000_000n),
      EVENTS.at(-1)!,
      attest(14_400, 27_000n),
      attest(37_000, 1_000_000n),
    ];
    const describeFirst = ({ rows: [row] }: Table) => [row!.waitingSec, row!.service!.longestOutage!.hourCount];
    const [continued, ended] = [
      [undefined, 5],
      ["10800", 2],
    ];
    for (const [stated, expected] of [
      [{ continuedFromEpoch: "0" }, continued],
      [{ continuedFromEpoch: "744" }, ended],
      [{}, continued],
    ] as const) {
      const audit = await recompute({ lives, events, served: { toEpoch: "23", ...stated } });
      expect([audit.tabulateWhole(), audit.tabulateAsServed()].map(describeFirst)).to.deep.equal([continued, expected]);
    }
  });

  describe("of a replacement that never reports", () => {
    const lives = LIVES.with(2, pad("   ", "-"));
    const attest = (blockAt: number) => emit("Attested", blockAt, { level: 1n, expiresAt: 1_000_000n });
    const events = [...EVENTS.slice(0, -1), attest(3_600), EVENTS.at(-1)!, attest(36_000)];
    const claimUnlisted = (toEpoch: string, fromEpoch: string, devices: NamedDevice[]) => ({
      toEpoch: "23",
      unlisted: [{ fromEpoch, toEpoch, identityRoot: findRoot(devices) }],
    });

    it("has its wait until the attestation, and then an outage", async () => {
      const [row] = (await recompute({ lives, events })).tabulateWhole().rows;
      expect([row!.waitingSec, row!.service!.longestOutage!.hourCount]).to.deep.equal(["21600", 15]);
    });

    it("counts for the list before if its own is missing, and for the comparison if the server says so", async () => {
      const served = claimUnlisted("23", "3", FIRST);
      const [lacking, audit] = [
        await recompute({ lives, events, second: null }),
        await recompute({ lives, events, served }),
      ];
      expect(listHours(lacking.tabulateWhole())).to.deep.equal(["1 3 21 0", "0 21 3 0"]);
      expect(lacking.tabulateWhole().record.unlisted).to.deep.equal(served.unlisted);
      expect(audit.tabulateAsServed()).to.deep.equal(lacking.tabulateWhole());
      expect(listHours(audit.tabulateWhole())[0]).to.equal("2 0 21 0");
    });

    it("counts for no list that came later, whatever the server says", async () => {
      const audit = await recompute({ lives, events, served: claimUnlisted("2", "0", SECOND) });
      expect(audit.tabulateAsServed()).to.deep.equal(audit.tabulateWhole());
    });
  });

  describe("differs from a server's", () => {
    let own: Table;
    beforeEach(async () => (own = (await recompute()).tabulateWhole()));
    const compare = (rows: Table["rows"], record: Partial<LotRecord> = {}) => {
      const subjects: string[] = [];
      compareRecords(own, { rows, record: { ...own.record, ...record } }, ({ subject, found }) => {
        subjects.push(`${subject.replace(/GPU \S+(\d),/, "GPU $1,")} ${found}`);
      });
      return subjects;
    };
    const changeFirst = (changes: object) =>
      own.rows.map((row) => (row.name === nameGpu(0) ? { ...row, ...changes } : row));

    it("in nothing if only the order is another", () => expect(compare(own.rows.toReversed())).to.deep.equal([]));

    it("in a figure, for which it names the month first", () => {
      expect(compare(changeFirst({ service: { ...own.rows[0]!.service, downSec: "0" } }))).to.deep.equal([
        "GPU 0, 1970-01: service.downSec 0",
        "GPU 0, all months: service.downSec 0",
      ]);
      expect(compare(own.rows, { gpuCount: 4 })).to.deep.equal(["summary: gpuCount 4"]);
    });

    it("in what the meter shows for unknown hours, once the server has read them", async () => {
      const gaps = [{ month: "1970-01", fromEpoch: "1", toEpoch: "2", isPending: true }];
      const tabulate = async (isPending: boolean) =>
        (await recompute({ served: { toEpoch: "23", gaps: [{ ...gaps[0]!, isPending }] } })).tabulateAsServed();
      expect((await tabulate(true)).record).not.to.have.property("unassigned");
      own = await tabulate(false);
      expect(compare(own.rows, { isFull: true })).to.deep.equal([]);
      const unassigned = { ...own.record.unassigned!, downSec: "0" };
      expect(compare(own.rows, { unassigned }).join()).to.match(/^summary: unassigned/);
    });

    it("in a row that is missing, repeated or invented", () => {
      const [first, ...others] = own.rows;
      expect(compare(others)).to.deep.equal(["GPU 0, all months 0 rows"]);
      expect(compare([...own.rows, first!])).to.deep.equal(["GPU 0, all months 2 rows"]);
      expect(compare([...own.rows, { ...first!, name: nameGpu(7), service: null }])).to.deep.equal([
        "GPU 7, all months a row",
      ]);
    });

    it("in what follows from the lists, unless the server has unknown hours", () => {
      const gaps = [{ month: "1970-01", fromEpoch: "1", toEpoch: "2", isPending: true }];
      expect(compare(changeFirst({ nodeId: "5" }))).to.have.length(2);
      own = { ...own, record: { ...own.record, gaps, total: { ...own.record.total, unknownHourCount: 2 } } };
      const unknown = { ...own.rows[0]!, name: nameGpu(7), service: null };
      expect(compare([...changeFirst({ nodeId: "5" }), unknown], { gpuCount: 4 })).to.deep.equal([]);
      expect(compare(changeFirst({ isSealed: true }))).to.have.length(2);
    });
  });
});
