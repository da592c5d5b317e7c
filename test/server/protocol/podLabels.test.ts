import { expect } from "chai";

import { lineOf, parseExposition, readExposition } from "../../../server/protocol/telemetry/exposition.ts";
import { isCounted, readScrape, scrapeOf } from "../../../server/protocol/telemetry/scrape.ts";

const uuidOf = (index: number) => `GPU-5a5a5a5a-1111-4222-8333-00000000000${index}`;
const VALUES = {
  DCGM_FI_DEV_POWER_USAGE: 600,
  DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION: 9000,
  DCGM_FI_PROF_SM_ACTIVE: 0.7,
};

/** Two GPUs as NVIDIA's exporter writes them. The pod on the first has labels of its own. */
function exportWith(podLabels: Record<string, string>, slice = ""): string {
  const copied = Object.entries(podLabels).map(([label, value]) => `${label}="${value}",`);
  const rows = [0, 1].flatMap((index) => {
    const own = `gpu="${index}",UUID="${uuidOf(index)}",pci_bus_id="0:1${index}",device="nvidia${index}",modelName="NVIDIA B200",${slice}hostname="a"`;
    const labels = `${own},${index === 0 ? copied.join("") : ""}container="main",namespace="ml",pod="train-${index}"`;
    return Object.entries(VALUES).map(([metric, value]) => `${metric}{${labels}} ${value}`);
  });
  return rows.join("\n");
}

const many = (count: number, value: string) =>
  Object.fromEntries(Array.from({ length: count }, (_, at) => [`label_${at}`, value]));

describe("the labels that an exporter copies from a pod", () => {
  const CASES: Record<string, Record<string, string>> = {
    "repeat the exporter's": { gpu: "true", device: "cuda", hostname: "web", modelName: "llama" },
    "name another GPU": { UUID: uuidOf(1), uuid: uuidOf(1), exported_UUID: uuidOf(1) },
    "name no workload": { pod: "", namespace: "", exported_pod: "", exported_namespace: "" },
    "name the exporter's pod": { pod: "dcgm-exporter", exported_pod: "dcgm-exporter" },
    "name a MIG slice": { GPU_I_PROFILE: "1g.10gb", GPU_I_ID: "3" },
    "begin with a digit": { "3scale": "on" },
    "are very many": many(200, "x"),
    "are very long": many(50, "x".repeat(1000)),
  };
  for (const [what, labels] of Object.entries(CASES))
    it(`change no figure if they ${what}, also after the agent's journal`, () => {
      const plain = readScrape(exportWith({}));
      expect(plain.samples.map(({ workload }) => workload)).to.deep.equal(["train-0", "train-1"]);
      expect(readScrape(exportWith(labels))).to.deep.equal(plain);
      const journal = readExposition(exportWith(labels), isCounted).map(lineOf).join("\n");
      expect(scrapeOf(parseExposition(journal))).to.deep.equal(plain);
    });

  it("do not rename a GPU whose exporter writes no host name", () => {
    const text = exportWith({ UUID: uuidOf(1) }).replaceAll('hostname="a",', "");
    expect(readScrape(text)).to.deep.equal(readScrape(exportWith({})));
  });

  it("leave a true MIG slice its size", () => {
    const text = exportWith({ GPU_I_PROFILE: "7g.180gb" }, 'GPU_I_PROFILE="1g.23gb",GPU_I_ID="3",');
    expect(readScrape(text).samples.map(({ smActivePpm }) => smActivePpm)).to.deep.equal([100_000n, 100_000n]);
  });

  it("change nothing in the rows of a compute instance", () => {
    const slice = 'GPU_I_PROFILE="1g.23gb",GPU_I_ID="3",GPU_CI_ID="0",';
    const labels = { exported_GPU_I_PROFILE: "7g.180gb", exported_pod: "other" };
    expect(readScrape(exportWith(labels, slice))).to.deep.equal(readScrape(exportWith({}, slice)));
  });

  it("are not looked for in a row without a pod, to which a relay has appended a container", () => {
    const text = exportWith({}).replace(/container=.*pod=/g, 'exported_namespace="docker",exported_pod=');
    expect(readScrape(text).samples.map(({ workload }) => workload)).to.deep.equal(["train-0", "train-1"]);
  });

  it("do not rename a GPU in the sorted rows of a Prometheus, whose own renaming still counts", () => {
    const idOf = (labels: string) => readScrape(`DCGM_FI_DEV_POWER_USAGE{${labels}} 1`).samples[0]!.uuid;
    expect(idOf(`UUID="${uuidOf(0)}",exported_UUID="${uuidOf(1)}"`)).to.equal(uuidOf(0));
    expect(idOf(`UUID="machine-7",exported_UUID="${uuidOf(1)}"`)).to.equal(uuidOf(1));
  });

  it("are still refused twice in the journal, and so is a used label that no journal can hold", () => {
    expect(() => parseExposition(exportWith({ gpu: "true" }))).to.throw("a label is repeated");
    expect(() => readScrape(exportWith({ hpc_job: "x".repeat(20_000) }))).to.throw("the line is too long");
  });
});
