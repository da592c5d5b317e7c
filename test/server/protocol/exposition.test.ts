import { readFileSync, readdirSync } from "node:fs";
import { expect } from "chai";
import fc from "fast-check";
import { Gauge, Registry } from "prom-client";
import { startMetrics } from "../../../server/agent/metrics.ts";
import {
  addSample,
  closeEpoch,
  newAccumulator,
  wholeSec,
  type Accumulator,
} from "../../../server/protocol/telemetry/accumulator.ts";
import { addDrops, noDrops, type Drops } from "../../../server/protocol/telemetry/drops.ts";
import {
  MAX_EXPOSITION_CHARS,
  lineOf,
  parseExposition,
  readExposition,
} from "../../../server/protocol/telemetry/exposition.ts";
import { readScrape, type GpuSample } from "../../../server/protocol/telemetry/scrape.ts";
import {
  FLAG_COUNTER_RESET,
  FLAG_ENERGY_INTEGRATED,
  FLAG_SM_FROM_ENGINE,
  FLAG_SM_UNKNOWN,
} from "../../../server/protocol/telemetry/reading.ts";
import { Refusal } from "../../../server/protocol/refusal.ts";
import { needsDataSet } from "../../dataSets.ts";
import { parseScrape } from "./parseScrape.ts";

type Row = [uuid: string, model: string, ...rest: (string | number | null)[]];
type Vector = {
  name: string;
  text: string;
  samples: Row[];
  drops: Partial<Drops>;
  error?: { code: string; line: number };
};
const vectors = JSON.parse(readFileSync(new URL("../../vectors/exposition.json", import.meta.url), "utf8")) as Vector[];

const text = (value: bigint | null) => (value === null ? null : String(value));
const rowOf = (sample: GpuSample): Row => [
  sample.uuid,
  sample.model,
  text(sample.energyMJ),
  text(sample.powerMilliW),
  text(sample.smActivePpm),
  sample.smSource,
  sample.droppedCount,
];
const refusalOf = (run: () => unknown): Refusal => {
  try {
    run();
  } catch (error) {
    if (error instanceof Refusal) return error;
  }
  throw new Error("it was not refused");
};

describe("protocol exposition", () => {
  describe("given the shared cases", () => {
    for (const { name, text: scrape, samples, drops, error } of vectors) {
      it(name, () => {
        if (error !== undefined) {
          const { code, facts } = refusalOf(() => parseScrape(scrape));
          expect({ code, line: facts["line"] }).to.deep.equal(error);
          return;
        }
        const read = parseScrape(scrape);
        expect(read.samples.map(rowOf)).to.deep.equal(samples);
        expect(read.drops).to.deep.equal({ ...noDrops(), ...drops });
      });
    }
  });

  it("names the pod that a row of the board or of a slice is labelled with", () => {
    const workloads = (...pods: string[]) =>
      parseScrape(
        pods.map((pod, i) => `DCGM_FI_DEV_POWER_USAGE{UUID="GPU-1",GPU_I_ID="${i}",pod="${pod}"} 1\n`).join(""),
      ).samples.map(({ workload }) => workload);
    expect(workloads("")).to.deep.equal([""]);
    expect(workloads("", "train-0", "train-1")).to.deep.equal(["train-0"]);
  });

  it("reads AMD's metrics with any prefix, but no recording rule and no metric of another program", () => {
    const powerOf = (name: string, labels = 'serial_number="692409005408",card_model="102-G30211-00"') =>
      parseScrape(`${name}{${labels}} 140\n`).samples.map(({ powerMilliW }) => powerMilliW);
    for (const prefix of ["", "amd_", "rocm_", "amd", "gpu_dc1_"])
      expect(powerOf(`${prefix}gpu_package_power`), prefix).to.deep.equal([140_000n]);
    expect(powerOf("node:gpu_package_power")).to.deep.equal([]);
    expect(powerOf("nv_gpu_power_usage", 'gpu_uuid="GPU-1"')).to.deep.equal([]);
  });

  it("takes the exporter's own workload where Prometheus renamed it, and a scheduler's job where there is no pod", () => {
    const workload = (labels: string, name = "DCGM_FI_DEV_POWER_USAGE") =>
      parseScrape(`${name}{UUID="GPU-1",serial_number="692409005408",${labels}} 1\n`).samples[0]?.workload;
    expect(workload('pod="dcgm-exporter-x",exported_pod="train-0"')).to.equal("train-0");
    expect(workload('pod="",hpc_job="417"')).to.equal("417");
    expect(workload('pod="",job_id="8",job_user="u"', "amd_gpu_package_power")).to.equal("8");
    expect(workload('pod="",hpc_job="",job_id=""')).to.equal("");
  });

  describe("with the names that DCGM 4.6 gave its fields", () => {
    const text = (names: [energy: string, power: string, sm: string], energy: string) => {
      const labels = 'gpu="0",UUID="GPU-1",device="nvidia0",modelName="NVIDIA H100 80GB HBM3",hostname="gpu-node-1"';
      return [energy, "412.500000", "0.730000"].map((value, i) => `${names[i]}{${labels}} ${value}\n`).join("");
    };
    const before = text(
      ["DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION", "DCGM_FI_DEV_POWER_USAGE", "DCGM_FI_PROF_SM_ACTIVE"],
      "5000000000",
    );
    const since = text(
      ["DCGM_FI_DEV_GPU_ENERGY_JOULES_TOTAL", "DCGM_FI_DEV_BOARD_POWER_WATTS", "DCGM_FI_PROF_SM_UTIL_RATIO"],
      "5000000",
    );
    it("reads the same as before, the energy in joules included", () => {
      expect(readScrape(since)).to.deep.equal(readScrape(before));
      expect(readScrape(since).samples[0]).to.include({ energyMJ: 5_000_000_000n, powerMilliW: 412_500n });
    });
    it("reads the counter under the name that OpenTelemetry gives it", () => {
      expect(readScrape(since.replace("JOULES_TOTAL", "JOULES_TOTAL_total"))).to.deep.equal(readScrape(since));
    });
    it("prefers the finer old counter where an exporter has both", () => {
      const both = before.replace("5000000000", "5000000499") + since;
      const { samples, drops } = readScrape(both);
      expect(samples[0]).to.include({ energyMJ: 5_000_000_499n, droppedCount: 0 });
      expect(drops).to.deep.equal(noDrops());
      const [other] = readScrape(since + before.replace("5000000000", "5000000499")).samples;
      expect(other).to.deep.equal(samples[0]);
    });
    it("takes engine-busy time only with its mark, and never where there is SM activity", () => {
      const engine = (name: string, more = "") => readScrape(`${name}{UUID="GPU-1"} 1\n${more}`).samples[0];
      for (const name of ["DCGM_FI_PROF_GR_ENGINE_ACTIVE", "DCGM_FI_PROF_GR_ENGINE_UTIL_RATIO"]) {
        expect(engine(name)).to.include({ smActivePpm: 1_000_000n, smSource: "engine" });
        expect(engine(name, since)).to.include({ smActivePpm: 730_000n, smSource: "sm" });
      }
    });
  });

  it("takes a pod for the exporter's own only if the `up` of the row's target names it", () => {
    const own = 'job="gpus",instance="a:9400",namespace="gpu-operator",pod="dcgm-exporter-x7k2p"';
    const workload = (labels: string, up = own) =>
      readScrape(`DCGM_FI_DEV_POWER_USAGE{UUID="GPU-1",${labels}} 1\nup{${up}} 1\n`).samples[0]!.workload;
    expect(workload(own)).to.equal("");
    expect(workload(`${own},hpc_job="417"`)).to.equal("417");
    expect(workload(`${own},pod_name="of-a-relabelling"`)).to.equal("");
    const many = Array.from({ length: 100 }, (_, at) => `feature_${at}="true",`).join("");
    expect(workload(many + own)).to.equal("");
    for (const other of ["gpus", "a:9400", "gpu-operator", "x7k2p"])
      expect(workload(own, own.replace(other, "other")), other).to.equal("dcgm-exporter-x7k2p");
    expect(workload(own.replace("gpu-operator", ""))).to.equal("");
    expect(workload('pod="train-0",exported_pod=""')).to.equal("train-0");
  });

  describe("of a board that is divided by MIG", () => {
    type Slice = readonly [profile: string, active: number];
    const text = (slices: readonly Slice[], metric = "DCGM_FI_PROF_SM_ACTIVE", model = "NVIDIA H100 80GB HBM3") =>
      slices
        .map(([profile, active], i) => {
          const labels = `gpu="0",UUID="GPU-1",modelName="${model}",GPU_I_PROFILE="${profile}",GPU_I_ID="${i + 3}"`;
          return (
            `DCGM_FI_DEV_POWER_USAGE{${labels}} 412.500000\n` +
            `${metric}{${labels},pod="p${i}"} ${active.toFixed(6)}\n`
          );
        })
        .join("");
    const activePpm = (...given: Parameters<typeof text>) => readScrape(text(...given)).samples[0]!.smActivePpm;

    it("takes the mean of a slice's compute instances, and the workload of either", () => {
      const rowsOf = (instance: number, active: number, pod: string) => {
        const labels = `UUID="GPU-1",GPU_I_PROFILE="7g.80gb",GPU_I_ID="1",GPU_CI_ID="${instance}",pod="${pod}"`;
        return `DCGM_FI_PROF_SM_ACTIVE{${labels}} ${active}\nDCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION{${labels}} ${900 - instance}\n`;
      };
      const [sample] = readScrape(rowsOf(0, 0, "") + rowsOf(1, 0.8, "train")).samples;
      expect(sample).to.include({ smActivePpm: 400_000n, workload: "train" });
    });

    it("sums the activity of the slices by their size", () => {
      expect(
        activePpm([
          ["4g.40gb", 1],
          ["3g.40gb", 1],
        ]),
      ).to.equal(1_000_000n);
      expect(
        activePpm([
          ["4g.40gb", 0.5],
          ["3g.40gb", 0],
        ]),
      ).to.equal(285_714n);
      expect(
        activePpm([
          ["1g.10gb+me", 1],
          ["1g.20gb", 1],
        ]),
      ).to.equal(285_714n);
      expect(
        activePpm(
          [
            ["2g.12gb", 1],
            ["2g.12gb", 1],
          ],
          "DCGM_FI_PROF_SM_ACTIVE",
          "NVIDIA A30",
        ),
      ).to.equal(1_000_000n);
    });
    it("marks engine-busy time here too, and prefers SM activity", () => {
      const engine = text(
        [
          ["4g.40gb", 1],
          ["3g.40gb", 1],
        ],
        "DCGM_FI_PROF_GR_ENGINE_ACTIVE",
      );
      expect(readScrape(engine).samples[0]).to.include({ smActivePpm: 1_000_000n, smSource: "engine" });
      const both = readScrape(
        engine +
          text([
            ["4g.40gb", 0.25],
            ["3g.40gb", 0.25],
          ]),
      ).samples[0];
      expect(both).to.include({ smActivePpm: 250_000n, smSource: "sm", powerMilliW: 412_500n });
    });
    it("counts a slice once, and prefers the board's own row", () => {
      const once = text([["3g.40gb", 1]]);
      expect(readScrape(once + once.replaceAll("p0", "p1")).samples[0]!.smActivePpm).to.equal(428_571n);
      const own = 'DCGM_FI_PROF_SM_ACTIVE{gpu="0",UUID="GPU-1"} 0.4\n';
      for (const rows of [own + once, once + own])
        expect(readScrape(rows).samples[0]).to.include({ smActivePpm: 400_000n, droppedCount: 1 });
    });
  });

  it("writes a series the same, however it was written, and reads it back", () => {
    const text = (labels: string, tail = "") => `DCGM_FI_DEV_POWER_USAGE{${labels}} 1.50${tail}\n`;
    const lines = [
      text('pod="a\\"b\\\\\\n", UUID="GPU-1" ,', " 1700000000000"),
      text('UUID="GPU-1",pod="a\\"b\\\\\\n"'),
    ].map((one) => parseExposition(one).map(lineOf));
    expect(lines[0]).to.deep.equal(lines[1]);
    expect(parseExposition(lines[0]![0]!)[0]!.labels.get("pod")).to.equal('a"b\\\n');
  });

  describe("in the answer of an exporter that also has other metrics", () => {
    const row = 'DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION{gpu="0",UUID="GPU-1",modelName="NVIDIA H100 80GB HBM3"} 5000000';
    const energyOf = (text: string) => readScrape(text).samples.map(({ uuid, energyMJ }) => [uuid, energyMJ]);

    it("reads a board's row with blanks wherever Prometheus allows them", () => {
      const name = "DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION";
      for (const text of [
        `${name} {UUID="GPU-1"} 5e+06`,
        `  ${name}\t{ UUID = "GPU-1" , }   5000000   1700000000000  `,
        `\t${name}{UUID="GPU-1"}5000000`,
      ])
        expect(energyOf(`  # a comment\n${text}\n`), text).to.deep.equal([["GPU-1", 5_000_000n]]);
    });

    it("is not disturbed by a row of another metric, whatever it looks like", () => {
      for (const foreign of [
        "host_lag_seconds Nan",
        'host_energy_joules_total {host="a"} 12',
        "host_fan_rpm 3 1700000000000",
        '{"host.fan","a.b"="c"} 3',
        'host_note{text="an unclosed quote} 1',
        "host_hex 0x1p-2",
        "host_empty",
        `host_long{text="${"x".repeat(20_000)}"} 1`,
      ])
        expect(energyOf(`${foreign}\n${row}\n`), foreign.slice(0, 60)).to.deep.equal([["GPU-1", 5_000_000n]]);
    });

    it("takes every spelling of a number that Go takes, and no other", () => {
      const valueOf = (value: string) => readExposition(`a ${value}`, () => true)[0]!.value;
      for (const nan of ["NaN", "Nan", "nan", "NAN"]) expect(valueOf(nan)).to.equal("NaN");
      for (const most of ["Inf", "+Inf", "inf", "+infinity", "INF"]) expect(valueOf(most)).to.equal("+Inf");
      for (const least of ["-Inf", "-inf", "-Infinity"]) expect(valueOf(least)).to.equal("-Inf");
      for (const finite of ["1", "+1.", ".5", "-1e-9", "1E+6"]) expect(valueOf(finite)).to.equal(finite);
      for (const wrong of ["0x1p4", "0x10", "1_000", "-nan", "infinit", "1e", "e1", "."])
        expect(() => valueOf(wrong), wrong).to.throw(Refusal, "not a number");
      expect(parseScrape('DCGM_FI_DEV_POWER_USAGE{UUID="GPU-1"} nan').drops.notANumberCount).to.equal(1);
    });

    it("can be the /metrics of the agent or of the server", async () => {
      const measured = {
        measuredBoards: 8,
        journalBytes: 1,
        cutBytes: 0,
        orphanRecords: 0,
        rejectedReadings: 0,
        oracles: [],
      };
      const agents = await startMetrics(() => Promise.resolve(measured)).text();
      const registry = new Registry();
      new Gauge({ name: "rackbond_lag_seconds", help: "a value that is not known", registers: [registry] }).set(
        Number.NaN,
      );
      const servers = await registry.metrics(); // prom-client, which the server uses, writes Nan
      expect(servers).to.contain("rackbond_lag_seconds Nan");
      expect(energyOf(`${agents}\n${servers}\n${row}\n`)).to.deep.equal([["GPU-1", 5_000_000n]]);
      expect(parseExposition(agents + servers).length).to.be.greaterThan(20);
    });

    it("is refused if it is not an exporter's, and if a board's own row is damaged", () => {
      for (const text of ["<html>", '{"error":"no"}', "404 page not found"])
        expect(() => readScrape(text), text).to.throw(Refusal, "Exposition_Malformed");
      expect(() => readScrape(`host_fan_rpm 3\n${row}x\n`)).to.throw(Refusal, "line 2");
    });
  });

  describe("hostile text", () => {
    it("is refused above a size", () => {
      expect(() => parseExposition("\n".repeat(MAX_EXPOSITION_CHARS + 1))).to.throw(Refusal, "Exposition_TooLong");
      expect(() => parseExposition(`a{b="${"x".repeat(20_000)}"} 1`)).to.throw(Refusal, "the line is too long");
    });
    it("is refused above a number of labels", () => {
      const labels = Array.from({ length: 65 }, (_, i) => `l${i}="x"`).join(",");
      expect(() => parseExposition(`a{${labels}} 1`)).to.throw(Refusal, "too many labels");
    });
    it("of the largest size takes bounded time: work grows with the length", () => {
      const shapes = [
        `a{b="${"\\\\".repeat(8_000)}`,
        `a${" ".repeat(16_000)}x`,
        `a{${" ".repeat(16_000)}`,
        `a{${'b="",'.repeat(60)}`,
        `a 1${" ".repeat(16_000)}2x`,
        "9".repeat(16_000),
      ];
      for (const shape of shapes) {
        expect(() => parseExposition(shape), shape.slice(0, 20)).to.throw(Refusal);
        expect(() => readExposition(shape, () => true), shape.slice(0, 20)).to.throw(Refusal);
      }
      const row = 'DCGM_FI_DEV_POWER_USAGE{UUID="GPU-1"} 1\n';
      expect(parseExposition(row.repeat(Math.floor(MAX_EXPOSITION_CHARS / row.length)))).to.have.length(100_000);
    });
    it("never gives anything but a scrape or a refusal", () => {
      const alphabet = fc.constantFrom(
        "a",
        "{",
        "}",
        '"',
        "\\",
        "=",
        ",",
        " ",
        "\n",
        "1",
        ".",
        "e",
        "N",
        "-",
        "#",
        "\r",
      );
      fc.assert(
        fc.property(fc.array(alphabet, { maxLength: 60 }), (letters) => {
          for (const read of [parseScrape, readScrape]) {
            try {
              read(letters.join(""));
            } catch (error) {
              expect(error).to.be.instanceOf(Refusal);
            }
          }
        }),
      );
    });
  });

  describe("given real dcgm-exporter scrapes", () => {
    // File, boards, model, energy of the first board in mJ, power in mW.
    const files = [
      ["h100x8_vllm_idle_aicr_2026-03-10.prom", 8, "NVIDIA H100 80GB HBM3", null, 66_997n],
      ["t4_under_load_ericsson.prom", 1, "Tesla T4", 15_152_422_938n, 68_244n],
      ["l40s_idle_upcloud.prom", 1, "NVIDIA L40S", 5_551_899_580n, 35_686n],
      ["l4_idle_kops_aws.prom", 1, "NVIDIA L4", 4_742_776n, 16_365n],
    ] as const;
    for (const [file, boards, model, energyMJ, powerMilliW] of files) {
      it(`${file}: every board is read and nothing dropped`, function () {
        const { samples, drops } = parseScrape(readFileSync(`${needsDataSet(this, "dcgm")}/${file}`, "utf8"));
        expect(samples).to.have.length(boards);
        expect(new Set(samples.map((sample) => sample.model))).to.deep.equal(new Set([model]));
        expect(samples[0]).to.include({ energyMJ, powerMilliW });
        expect(drops).to.deep.equal(noDrops());
      });
    }
    it("covers every recorded file", function () {
      const present = readdirSync(needsDataSet(this, "dcgm")).filter((name) => name.endsWith(".prom"));
      expect(present.sort()).to.deep.equal(files.map(([file]) => file).sort());
    });
  });
});

describe("protocol accumulator", () => {
  const GAP = 60_000n;
  type Sample = GpuSample & { isAllocated: boolean };
  const sample = (change: Partial<Sample>): Sample => ({
    uuid: "GPU-1",
    model: "",
    workload: "",
    isAllocated: false,
    energyMJ: null,
    powerMilliW: null,
    smActivePpm: null,
    smSource: null,
    droppedCount: 0,
    ...change,
  });
  const feed = (samples: [bigint, Partial<Sample>][], from: Accumulator = newAccumulator()) => {
    let accumulator = from;
    let drops = noDrops();
    for (const [at, change] of samples) {
      const advance = addSample(accumulator, sample(change), at, GAP);
      accumulator = advance.accumulator;
      drops = addDrops(drops, advance.drops);
    }
    return { accumulator, drops };
  };

  it("takes the growth of the board's counter, across gaps too", () => {
    const { accumulator, drops } = feed([
      [0n, { energyMJ: 500n }],
      [1000n, { energyMJ: 700n }],
      [1_000_000n, { energyMJ: 900n }],
    ]);
    expect(accumulator.energyMJ).to.equal(400n);
    expect(accumulator.availableMilliSec).to.equal(1000n);
    expect(drops).to.deep.equal({ ...noDrops(), gapCount: 1 });
  });
  it("counts a counter that fell from zero, and says so until the epoch closes", () => {
    const { accumulator, drops } = feed([
      [0n, { energyMJ: 500n }],
      [1000n, { energyMJ: 30n }],
    ]);
    expect(accumulator.energyMJ).to.equal(30n);
    expect(drops.counterResetCount).to.equal(1);
    expect(accumulator.flagsBitmap & FLAG_COUNTER_RESET).to.equal(FLAG_COUNTER_RESET);
    expect(closeEpoch(accumulator)).to.deep.equal({ ...accumulator, flagsBitmap: 0 });
  });
  it("keeps a counter across a scrape that lacks it", () => {
    const { accumulator } = feed([
      [0n, { energyMJ: 500n, powerMilliW: 100n }],
      [1000n, { powerMilliW: 100n }],
      [2000n, { energyMJ: 800n, powerMilliW: 100n }],
    ]);
    expect(accumulator.energyMJ).to.equal(300n);
    expect(accumulator.flagsBitmap & FLAG_ENERGY_INTEGRATED).to.equal(0);
  });
  it("integrates power where there is no counter: 400 W for ten seconds are 4 kJ", () => {
    const { accumulator } = feed([
      [0n, { powerMilliW: 300_000n }],
      [10_000n, { powerMilliW: 500_000n }],
    ]);
    expect(accumulator.energyMJ).to.equal(4_000_000n);
    expect(accumulator.flagsBitmap).to.equal(FLAG_ENERGY_INTEGRATED | FLAG_SM_UNKNOWN);
  });
  it("counts neither energy nor time over a gap", () => {
    const at = (span: bigint) =>
      feed([
        [0n, { powerMilliW: 1000n }],
        [span, { powerMilliW: 1000n }],
      ]).accumulator;
    expect(at(GAP).energyMJ).to.equal(60_000n);
    expect(at(GAP + 1n)).to.include({ energyMJ: 0n, availableMilliSec: 0n });
  });
  it("drops a sample of the same time or an earlier one", () => {
    const { accumulator, drops } = feed([
      [5000n, { energyMJ: 1n }],
      [5000n, { energyMJ: 9n }],
      [4999n, { energyMJ: 9n }],
    ]);
    expect(accumulator.energyMJ).to.equal(0n);
    expect(drops).to.deep.equal({ ...noDrops(), duplicateCount: 1, outOfOrderCount: 1 });
  });
  it("weighs activity with time and says what it was measured by", () => {
    const { accumulator } = feed([
      [0n, { smActivePpm: 0n, smSource: "sm" }],
      [1000n, { smActivePpm: 500_000n, smSource: "engine" }],
      [3000n, { smActivePpm: 250_000n, smSource: "sm" }],
    ]);
    expect(accumulator.smActiveMilliSec).to.equal(1000n);
    expect(accumulator.flagsBitmap).to.equal(FLAG_SM_FROM_ENGINE);
    expect(wholeSec(accumulator.availableMilliSec)).to.equal(3n);
  });
  it("counts time as allocated when the board is allocated at its end, and never over a gap", () => {
    const { accumulator } = feed([
      [0n, { isAllocated: true }],
      [1000n, { isAllocated: false }],
      [3000n, { isAllocated: true }],
      [3000n + GAP + 1n, { isAllocated: true }],
    ]);
    expect(accumulator).to.include({ availableMilliSec: 3000n, allocatedMilliSec: 2000n });
  });
  it("loses nothing to rounding, however often it is sampled", () => {
    const spans = fc.array(fc.bigInt(1n, GAP), { minLength: 1, maxLength: 30 });
    fc.assert(
      fc.property(spans, fc.bigInt(0n, 10_000_000n), fc.bigInt(0n, 1_000_000n), (gaps, powerMilliW, smActivePpm) => {
        let at = 0n;
        const samples: [bigint, Partial<Sample>][] = [[0n, { powerMilliW, smActivePpm }]];
        for (const gap of gaps) samples.push([(at += gap), { powerMilliW, smActivePpm }]);
        const { accumulator } = feed(samples);
        expect(accumulator.energyMJ * 1000n + accumulator.halfMicroJ / 2n).to.equal(powerMilliW * at);
        expect(accumulator.smActiveMilliSec * 1_000_000n + accumulator.smPpmMilliSec).to.equal(smActivePpm * at);
        expect(accumulator.smActiveMilliSec <= accumulator.availableMilliSec).to.equal(true);
      }),
    );
  });
  it("refuses a gap limit that is not a positive time", () => {
    expect(() => addSample(newAccumulator(), sample({}), 0n, 0n)).to.throw(Refusal, "Accumulator_BadGap");
  });
});
