import { expect } from "chai";

import { startAgentHost } from "../../../server/agent/host.ts";
import { Random } from "../../differential/random.ts";
import { AT, DOMAIN, EPOCH, NODE, UUIDS, newFolder } from "./bench.ts";

// Starts from an hour that is known, spoils its metrics, and compares what the agent signs with the truth.

const STEP_SEC = 30;
const GAP_SEC = 120;
const SEED_COUNT = 120;
const SECS = Array.from({ length: 126 }, (_, step) => (step - 4) * STEP_SEC);
const IGNORED = "only in series that are ignored";
const FIGURES = ["joules", "watts", "activity"] as const;

/** One set of series of a GPU, or of its slice or partition `part`. A figure that is undefined has no row. */
type Shown = Partial<Record<(typeof FIGURES)[number], number | undefined>> & { job: string; part?: number };
/** The scrape at a second of the hour. */
type Course = (sec: number) => Shown[];

const VENDORS = {
  nvidia: ({ joules, watts, activity, job, part }: Shown) => ({
    labels: `UUID="${UUIDS[0]}",GPU_I_ID="${part ?? ""}",hpc_job="${job}"`,
    DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION: joules && joules * 1e3,
    DCGM_FI_DEV_POWER_USAGE: watts,
    DCGM_FI_PROF_SM_ACTIVE: activity,
  }),
  amd: ({ joules, watts, activity, job, part }: Shown) => ({
    labels: `gpu_id="0",serial_number="",gpu_uuid="${UUIDS[0].slice(4)}",gpu_partition_id="${part ?? 0}",job_id="${job}"`,
    gpu_energy_consumed: joules && joules * 1e6,
    gpu_package_power: watts,
    gpu_prof_sm_active: activity && Math.round(activity * 100),
  }),
};
type Vendor = keyof typeof VENDORS;

function textOf(vendor: Vendor, all: readonly Shown[]): string {
  return all
    .map((shown) => VENDORS[vendor](shown))
    .flatMap(({ labels, ...values }) =>
      Object.entries(values).flatMap(([name, value]) => (value === undefined ? [] : `${name}{${labels}} ${value}\n`)),
    )
    .join("");
}

/** Runs an agent through the hour, with its journal. */
async function signed(vendor: Vendor, course: Course) {
  const log: string[] = [];
  const deviceIndex = new Map([[vendor === "amd" ? UUIDS[0].slice(4) : UUIDS[0], 0]]);
  const node = { ...NODE, deviceIndex, maxGapSec: GAP_SEC, hostname: "a", sign: () => Promise.resolve("0x" as const) };
  const agent = startAgentHost({ folder: newFolder(), domain: DOMAIN, nodes: [node], log: (line) => log.push(line) });
  try {
    await Promise.all(SECS.map((sec) => agent.take("a", BigInt(AT + sec) * 1000n, textOf(vendor, course(sec)))));
    const readings = await agent.closeEpoch(EPOCH);
    const row = readings.find(({ reading }) => BigInt(reading.epoch) === EPOCH)?.reading.devices[0];
    const kJ = (Number(row?.energyEndMJ ?? 0) - Number(row?.energyStartMJ ?? 0)) / 1e6;
    return { availableSec: Number(row?.availableSec ?? 0), allocatedSec: Number(row?.allocatedSec ?? 0), kJ, log };
  } finally {
    await agent.close();
  }
}

/** A GPU that draws 600 W under a job and 80 W without. `jobAt` names the job of the step that ends at a second. */
function sound(jobAt: (sec: number) => string, idleLabel = "") {
  let joules = 1e6;
  const shown = new Map(
    SECS.map((sec): [number, Shown] => {
      const [watts, activity] = jobAt(sec) === "" ? [80, 0] : [600, 0.8 + (sec % 7) / 100];
      joules += watts * STEP_SEC;
      return [sec, { joules, watts: watts + (sec % 7), activity, job: jobAt(sec) || idleLabel }];
    }),
  );
  return (sec: number) => shown.get(Math.max(sec, SECS[0]!))!;
}

/** What a dead GPU shows, given its last values. Its job stays. */
const DEATHS: Record<string, (last: Shown) => Shown> = {
  "0 W": (last) => ({ ...last, watts: 0, activity: 0 }),
  "0 W without a counter": ({ job }) => ({ job, watts: 0, activity: 0 }),
  zeros: ({ job }) => ({ job, joules: 0, watts: 0, activity: 0 }),
  "no rows": ({ job }) => ({ job }),
  "old values": (last) => last,
};

/** Two exporters without a metric of activity. The one that names the job has read its counter earlier. */
function withSecondExporter({ joules, watts, job }: Shown): Shown[] {
  return [
    { joules: joules && joules - 500, watts, job },
    { joules, watts, job: "" },
  ];
}

/** What a fault makes of a scrape, given the last one before the fault. */
const FAULTS: Record<string, (now: Shown, before: Shown) => Shown[]> = {
  "drop all": () => [],
  "drop the label": (now) => [{ ...now, job: "" }],
  "freeze all": (_, before) => [before],
  "zero all": ({ job }) => [{ job, joules: 0, watts: 0, activity: 0 }],
  "zero the label": (now) => [{ ...now, job: "0" }],
  "repeat the rows": (now) => [now, now],
  "repeat old rows": (now, before) => [before, now],
  "add an exporter that is ahead": (now) => withSecondExporter(now),
};
for (const figure of FIGURES) {
  FAULTS[`drop ${figure}`] = (now) => [{ ...now, [figure]: undefined }];
  FAULTS[`freeze ${figure}`] = (now, before) => [{ ...now, [figure]: before[figure] }];
  FAULTS[`zero ${figure}`] = (now) => [{ ...now, [figure]: 0 }];
}

/** An hour with a few jobs, perhaps a death, and up to three faults, one after the other. */
function hourOf(seed: number) {
  const random = new Random(seed);
  const below = (count: number) => random.whole(0, count - 1);
  const stepIn = (fromSec: number, toSec: number) => fromSec + STEP_SEC * below((toSec - fromSec) / STEP_SEC);
  const changes = Array.from({ length: below(6) }, () => stepIn(0, 3600));
  const jobs = [0, ...changes].map((_, place) => (below(3) === 0 ? "" : String(4000 + place)));
  const jobAt = (sec: number) => jobs[changes.filter((one) => one < sec).length]!;
  const alive = sound(jobAt, random.pick(["", "0"]));
  const [death, deathSec] = [random.pick(Object.keys(DEATHS)), below(3) === 0 ? stepIn(0, 3600) : Infinity];
  const trueAt = (sec: number) => (sec <= deathSec ? alive(sec) : DEATHS[death]!(alive(deathSec)));
  const faults = [0, 1200, 2400].slice(below(3)).flatMap((startSec) => {
    const fromSec = stepIn(startSec, startSec + 600);
    const fault = {
      name: random.pick(Object.keys(FAULTS)),
      fromSec,
      toSec: stepIn(fromSec + STEP_SEC, startSec + 1200),
    };
    // A frozen power without a counter cannot be told from a steady one; the last test shows what is signed then.
    const isUncounted = fault.name === "drop joules" || fault.name === "zero joules";
    return death === "old values" && fault.toSec > deathSec && isUncounted ? [] : fault;
  });
  const course: Course = (sec) => {
    const fault = faults.find(({ fromSec, toSec }) => fromSec < sec && sec <= toSec);
    return fault ? FAULTS[fault.name]!(trueAt(sec), trueAt(fault.fromSec)) : [trueAt(sec)];
  };
  const steps = SECS.filter((sec) => sec > 0 && sec <= Math.min(3600, deathSec));
  const truth = { availableSec: STEP_SEC * steps.length, allocatedSec: STEP_SEC * steps.filter(jobAt).length };
  const story = JSON.stringify({ seed, changes, jobs, death, deathSec, faults, truth });
  const faultCount = faults.length + Number(deathSec < Infinity);
  return { vendor: random.pick(["nvidia", "amd"] as const), course, truth, faults, faultCount, story };
}

describe("an agent's hour against the truth", function () {
  this.timeout(120_000);
  const busy = sound(() => "4711");

  it("has no more time than the truth beyond the gap for each fault, and no less without a warning", async () => {
    const seen = new Set<string>();
    for (let seed = 0; seed < SEED_COUNT; seed++) {
      const { vendor, course, truth, faults, faultCount, story } = hourOf(seed);
      const { availableSec, allocatedSec, log } = await signed(vendor, course);
      const why = `${vendor} signed ${availableSec} and ${allocatedSec} s of ${story}`;
      const isWarned = (text: string) => log.some((line) => line.includes(text));
      expect(availableSec, why).to.be.at.most(truth.availableSec + GAP_SEC * faultCount);
      expect(allocatedSec, why).to.be.at.most(truth.allocatedSec + GAP_SEC * faultCount);
      expect(isWarned("counts as downtime"), why).to.equal(availableSec < 3600);
      // A label that is gone for no longer than the gap looks like a pause between two jobs.
      const lostSec = truth.allocatedSec - allocatedSec - Math.max(0, truth.availableSec - availableSec);
      if (lostSec > GAP_SEC * faultCount)
        expect(isWarned("without a workload label") || isWarned(IGNORED), why).to.equal(true);
      if (!faults.some(({ name }) => /exporter|old rows/.test(name))) expect(isWarned(IGNORED), why).to.equal(false);
      if (!faults.some(({ name }) => /label|freeze activity/.test(name)))
        expect(isWarned("without a workload label"), why).to.equal(false);
      for (const { name } of faults) seen.add(name);
    }
    expect([...seen]).to.have.members(Object.keys(FAULTS));
  });

  for (const vendor of ["nvidia", "amd"] as const) {
    it(`takes a job that is called 0, -1 or N/A for none (${vendor})`, async () => {
      for (const label of ["0", "-1", "N/A"]) {
        const shown = sound((sec) => (sec > 0 && sec <= 900 ? "10" : ""), label);
        const hour = await signed(vendor, (sec) => [shown(sec)]);
        expect(hour).to.deep.include({ availableSec: 3600, allocatedSec: 900, log: [] });
      }
    });

    it(`ignores an old copy of the series with its job, for the five minutes that it stays (${vendor})`, async () => {
      const shown = sound((sec) => (sec > 600 && sec <= 2400 ? "4711" : ""));
      const oldAt = (sec: number) => [600, 2400].filter((change) => sec > change && sec <= change + 300).map(shown);
      const hour = await signed(vendor, (sec) => [...oldAt(sec), shown(sec)]);
      expect(hour).to.deep.equal({ availableSec: 3600, allocatedSec: 1800, kJ: 1800 * 0.68, log: [] });
    });

    it(`stops at the death of a GPU, however that shows (${vendor})`, async () => {
      for (const [death, deadOf] of Object.entries(DEATHS)) {
        const hour = await signed(vendor, (sec) => [sec <= 600 ? busy(sec) : deadOf(busy(600))]);
        expect([hour.availableSec, hour.allocatedSec].map((sec) => sec - 615).map(Math.abs), death).to.eql([15, 15]);
        expect(hour.log.join(), death).to.match(/^in the hour from .* UTC, 1 GPU of a \(.+\) had no fresh metrics/);
      }
    });
  }

  describe("with four jobs of five minutes under one name", () => {
    const phaseOf = (sec: number) => (sec + 899) % 900;
    const shown = sound((sec) => (phaseOf(sec) < 300 ? "7" : ""));
    /** Keeps the last series of each job for five minutes, as a collector does. */
    const collected =
      (partsOf: (one: Shown) => Shown[]): Course =>
      (sec) => {
        const isKept = sec > 0 && phaseOf(sec) >= 300 && phaseOf(sec) < 600;
        return [...partsOf(shown(sec)), ...(isKept ? partsOf(shown(sec - phaseOf(sec) + 299)) : [])];
      };
    const later = (job: string): Shown => ({ part: 1, joules: 0, watts: 0, job });

    it("ignores the old copy of a MIG slice that was destroyed with its job, after a minute", async () => {
      const course = collected((one) => [one.job === "" ? one : { ...one, part: 2 }]);
      expect(await signed("nvidia", course)).to.deep.include({ availableSec: 3600, allocatedSec: 1440, log: [] });
    });

    it("ignores the old copies of a job on two partitions of an AMD board", async () => {
      const course = collected((one) => [one, later(one.job)]);
      expect(await signed("amd", course)).to.deep.include({ availableSec: 3600, allocatedSec: 1200, log: [] });
    });

    it("keeps a later partition's own job beside old copies of the first", async () => {
      const course = collected((one) => [one, later("8")]);
      expect(await signed("amd", course)).to.deep.include({ allocatedSec: 3600, log: [] });
    });

    it("cannot tell an old copy on a later partition alone from the truth, as the guide says", async () => {
      const course = collected((one) => [{ ...one, job: "" }, later(one.job)]);
      expect(await signed("amd", course)).to.deep.include({ allocatedSec: 2400, log: [] });
    });

    it("warns if the exporter that names them is ignored, always or at every other scrape", async () => {
      for (const everySec of [30, 60]) {
        const hour = await signed("amd", (sec) =>
          sec % everySec === 0 ? withSecondExporter(shown(sec)) : [{ ...shown(sec), activity: undefined }],
        );
        expect(hour.allocatedSec).to.equal(everySec === 30 ? 0 : 600);
        expect(hour.log.join()).to.contain(IGNORED);
      }
    });
  });

  it("keeps the job of a live MIG slice whose counter was read earlier, or is 0", async () => {
    for (const joulesAt of [(sec: number) => busy(sec - 30).joules, () => 0]) {
      const hour = await signed("nvidia", (sec) => [
        { ...busy(sec), job: "" },
        { ...busy(sec), part: 1, joules: joulesAt(sec) },
      ]);
      expect(hour).to.deep.include({ availableSec: 3600, allocatedSec: 3600, log: [] });
    }
  });

  it("warns if a live slice is ignored now and then, because the board's power dips", async () => {
    const hour = await signed("nvidia", (sec) => [
      { ...busy(sec), job: "", ...(sec % 150 === 0 && { watts: 80 }) },
      { ...busy(sec), part: 1, joules: busy(sec - 30).joules },
    ]);
    expect(hour.allocatedSec).to.be.below(3600);
    expect(hour.log.join()).to.contain(IGNORED);
  });

  it("warns if the exporter that names the job is frozen for over ten minutes beside another", async () => {
    const hour = await signed("nvidia", (sec) =>
      sec > 0 && sec <= 720 ? [busy(0), { ...busy(sec), job: "", activity: 0.1 }] : [busy(sec)],
    );
    expect(hour.allocatedSec).to.equal(2880);
    expect(hour.log.join()).to.contain(IGNORED);
  });

  it("warns of a busy GPU without a label, also if the label flickers, but does not allocate it", async () => {
    const cases = [(sec: number) => sec <= 3300, (sec: number) => sec % 60 === 0];
    for (const [place, isNamed] of cases.entries()) {
      const hour = await signed("nvidia", (sec) => [{ ...busy(sec), job: isNamed(sec) ? "4711" : "" }]);
      expect(hour.allocatedSec).to.equal([3300, 1800][place]);
      expect(hour.log.join()).to.match(/^in the hour from .* worked without a workload label.* whole host.* dedicated/);
    }
    expect((await signed("amd", (sec) => [{ ...busy(sec), activity: 0.19, job: "" }])).log).to.deep.equal([]);
  });

  it("warns of an hour that is frozen throughout, and so has no reading", async () => {
    const hour = await signed("nvidia", () => [busy(-120)]);
    expect(hour.availableSec).to.equal(0);
    expect(hour.log.join()).to.contain("counts as downtime");
  });

  it("signs without a warning the faults that the guide names as looking like the truth", async () => {
    const idle = sound(() => "");
    const faults: [Course, allocatedSec: number][] = [
      [(sec) => [{ ...idle(sec), job: "4711" }], 3600],
      [() => [{ ...busy(0), joules: undefined }], 3600],
      [(sec) => [busy(0), idle(sec)].map((one) => ({ ...one, joules: undefined })), 3600],
      [(sec) => [{ ...busy(sec), job: "", activity: undefined }], 0],
      [(sec) => [{ ...busy(sec), job: sec > 600 && sec <= 720 ? "" : "4711" }], 3480],
    ];
    for (const [course, allocatedSec] of faults)
      expect(await signed("nvidia", course)).to.deep.include({ availableSec: 3600, allocatedSec, log: [] });
  });
});
