import { expect } from "chai";

import { compareInventory, readInventory } from "../../../server/audit/inventory.ts";
import { RowDescriber } from "../../../server/protocol/hardware/describedRows.ts";
import { GPU_CATALOGUE, wattsOf } from "../../../server/protocol/hardware/gpuModels.ts";
import { isModelName, isOtherModel } from "../../../server/protocol/hardware/modelNames.ts";
import { readDeviceTable } from "../../../server/protocol/telemetry/deviceTable.ts";
import { textOfPoint } from "../../../server/protocol/telemetry/nodePoint.ts";
import { nodeKeyOf } from "../../../world/cast.ts";
import { gpuModel } from "../../../world/catalogue.ts";

const uuid = (last: number) => `GPU-0B200000-1234-4234-8234-00000000000${last}`;
const pointOfFile = (host: string) => nodeKeyOf("whole", host);
const listOf = (...lines: string[]) => readDeviceTable(Buffer.from(lines.join("\n")), { pointOfFile });

describe("a GPU model", () => {
  /** Each line has the spellings of one model. */
  const MODELS = [
    "NVIDIA H100 80GB HBM3|NVIDIA-H100-80GB-HBM3|h100-sxm|H100SXM5|GH100 [H100 SXM5 80GB]",
    "NVIDIA H100 PCIe|H100 80GB PCI-E|Ｈ１００ ＰＣＩｅ",
    "NVIDIA H100 NVL|H100 NVL 94GB PCIe|H100 NVL 96GB",
    "NVIDIA H200|H200 SXM 141GB",
    "NVIDIA H200 NVL|H200 PCIe",
    "NVIDIA GH200 480GB|GH200 96GB",
    "NVIDIA B200|B200 180GB|B200 192GB|GB100 [B200]|NVIDIA DGX B200 1440GB",
    "NVIDIA GB200|GB200 NVL72",
    "NVIDIA A100-SXM4-80GB|A100 SXM 80 GB",
    "NVIDIA A100-SXM4-40GB",
    "NVIDIA A100 80GB PCIe",
    "NVIDIA RTX A1000|A1000",
    "NVIDIA GeForce RTX 3090|RTX3090",
    "NVIDIA GeForce RTX 3090 Ti",
    "AMD Instinct MI300X|AMD Instinct MI300X VF|MI300X OAM|AMD Instinct MI300 OAM",
    "AMD Instinct MI325X|AMD Instinct MI325 OAM",
    "AMD Instinct MI350X|AMD Instinct MI350 OAM",
    "AMD Instinct MI350P",
    "AMD Instinct MI355X|AMD Instinct MI355 OAM|AMD_Instinct_MI355_OAM|Instinct MI-355 OAM 288GB",
    "NVIDIA RTX PRO 6000 Blackwell Server Edition|RTX PRO 6000 SE|GB202GL [RTX PRO 6000 Blackwell Server Edition]",
    "NVIDIA RTX PRO 6000 Blackwell Workstation Edition|RTX PRO 6000 WS 96GB",
    "NVIDIA RTX PRO 6000 Blackwell Max-Q Workstation Edition|RTX Pro 6000 MaxQ",
    "NVIDIA RTX PRO 4500 Blackwell|RTX PRO 4500 Workstation Edition",
    "NVIDIA RTX PRO 4500 Blackwell Server Edition",
    "NVIDIA RTX 4000 Ada Generation",
    "NVIDIA RTX 4000 SFF Ada Generation|RTX 4000 Ada SFF",
    "NVIDIA GeForce RTX 4090",
    "NVIDIA GeForce RTX 4090 Laptop GPU|RTX 4090 Mobile",
    "NVIDIA H20|H20 96GB",
    "NVIDIA H20-3e|H20 141GB",
    "AMD Instinct MI300A",
    "NVIDIA L4",
    "NVIDIA L40",
    "NVIDIA L40S",
    "NVIDIA A10",
    "Tesla T4",
    "NVIDIA T400 4GB",
    "NVIDIA TITAN V|TITAN V",
    "NVIDIA CMP 170HX",
    "NVIDIA NVS 510",
    "NVIDIA GeForce MX450",
    "AMD Radeon VII",
    "AMD Radeon PRO W7900",
    "Intel(R) Data Center GPU Max 1550",
    "Intel Arc A770|Intel(R) Arc(TM) A770 Graphics",
  ].flatMap((line, model) => line.split("|").map((name) => ({ name, model })));

  it("differs from every other one, and not from its own spellings", () => {
    for (const one of MODELS)
      for (const other of MODELS)
        expect(isOtherModel(one.name, other.name), `${one.name}, ${other.name}`).to.equal(one.model !== other.model);
  });

  it("is not read from the name of a host in a cluster called ARC or Titan", () => {
    for (const name of ["arc-a100", "arc-b200", "arc-b12", "nvidia-titan-01"])
      expect(isModelName(name), name).to.equal(false);
    for (const name of ["GeForce GTX TITAN 6 GB", "Intel(R) Arc(TM) A770 Graphics"])
      expect(isModelName(name), name).to.equal(true);
  });

  it("is not contradicted by a name that says less, or nothing", () => {
    for (const name of ["A100", "DGX A100 640GB", "NVIDIA PG509-210", "NVIDIA Graphics Device", "Titan 4U", ""])
      expect(isOtherModel(name, "NVIDIA A100-SXM4-80GB"), name).to.equal(false);
  });

  it("can be any edition of an RTX PRO, if its name has only the series", () => {
    for (const edition of ["", " Server Edition"])
      for (const name of ["RTX PRO 4500", "NVIDIA RTX PRO4500 32GB"])
        expect(isOtherModel(name, `NVIDIA RTX PRO 4500 Blackwell${edition}`), name + edition).to.equal(false);
    expect(isOtherModel("RTX PRO 4500", "RTX PRO 6000 Server Edition")).to.equal(true);
  });

  it("is each entry of the catalogue, under all its names", () => {
    for (const one of GPU_CATALOGUE)
      for (const other of GPU_CATALOGUE) {
        expect(isOtherModel(one.name, other.name), `${one.name}, ${other.name}`).to.equal(one !== other);
        for (const name of [...(one.aliases ?? []), ...(one.shortNames ?? [])])
          expect(isOtherModel(name, one.name), name).to.equal(false);
      }
    expect(isOtherModel("RTX PRO 6000 96GB", "RTX PRO 6000 Max-Q")).to.equal(false);
    expect(wattsOf("AMD Instinct MI355 OAM")).to.equal(1400);
  });

  it("has its design power only under its whole name", () => {
    const names = ["nvidia-h100-80gb-hbm3", "NVIDIA H100 PCIe", "AMD Instinct MI300X OAM", "NVIDIA RTX A1000", "H100"];
    expect(names.map(wattsOf)).to.deep.equal([700, 350, 750, undefined, undefined]);
    expect(gpuModel("NVIDIA H100 PCIe")).to.include({ name: "NVIDIA H100 PCIe", tdpW: 350 });
    const recorded = ["H200 NVL", "GB200", "H100 80GB", "A100-PCIE-80GB"];
    expect(recorded.map((name) => gpuModel(`NVIDIA ${name}`).tdpW)).to.deep.equal([600, 1200, 700, 300]);
    for (const name of ["NVIDIA RTX A1000", "NVIDIA GH200 480GB"]) expect(() => gpuModel(name)).to.throw(name);
  });
});

describe("a row of an inventory system", () => {
  const said = (row: string) =>
    new RowDescriber(["Name", "Model", "Role", "UUID", "Description"]).describe(row.split(","));

  it("is not a GPU if it says so", () => {
    for (const row of [
      "PSU1",
      "gpu-01 NIC 2",
      "GPU fan 3",
      "x,,Power supply",
      "PSU1,NVIDIA DGX H100",
      ",NVIDIA ConnectX-7",
      ",AMD EPYC 9654",
      ",NVIDIA HGX H100 baseboard",
      "NVIDIA L40S-48Q",
      "NVIDIA H100 80GB HBM3 MIG 1g.10gb",
      ",ASPEED AST2600",
    ])
      expect(said(row).notGpu, row).to.contain("a lot holds only whole GPUs");
  });

  it("says nothing by the name of its server or slot", () => {
    for (const row of [
      "GPU0,PowerEdge XE9680,GPU server",
      "rack-a10-3,UCS B200 M5",
      "A2",
      "GPU 3 (CPU1)",
      "dgx-a2-07",
      "CPU1 riser 2,,GPU",
      `cpu-07,,,${uuid(0)}`,
      "mig-node-1,102-G30211-0C,Display controller",
    ])
      expect(said(row), row).to.deep.equal({});
  });

  it("has the model of its most exact cell", () => {
    for (const row of ["H100 PCIe,H100", "H100 PCIe,NVIDIA DGX H100", "GPU 0,H100 PCIe"])
      expect(said(row), row).to.deep.equal({ model: "H100 PCIe" });
  });

  it("stays a GPU of its model, whatever it is used for or said about it", () => {
    for (const rest of ["high-memory", "Neural network training", ",,MIG: 7x 1g.10gb", ",,replaces NVIDIA H100"])
      expect(said(`,NVIDIA H200,${rest}`), rest).to.deep.equal({ model: "NVIDIA H200" });
    expect(said(",AMD MI300X accelerator 192GB memory")).to.have.keys("model");
  });

  it("is a difference for an auditor if it is not a GPU of the lot's model", () => {
    const rows = ["H100", "NVIDIA H100 NVL", "NVIDIA DGX Display"].map((model, at) => `${model},${uuid(at)}`);
    const seen = readInventory(Buffer.from(["name,uuid", ...rows].join("\n")));
    const registered = rows.map((_, at) => ({ name: uuid(at), nodeId: 1n }));
    const { differences } = compareInventory(seen, registered, [], "H100 SXM");
    expect(differences.map(({ kind }) => kind)).to.deep.equal(["otherModel", "notGpu"]);
  });
});

describe("a list of whole GPUs", () => {
  it("has no partitions, which show by their id or by their common serial", () => {
    const faultsOf = (title: string, cells: string[]) =>
      JSON.stringify(
        listOf(`uuid,${title},host,node_key`, ...cells.map((cell, at) => `${uuid(at)},${cell},a,a`)).faults,
      );
    expect(faultsOf("partition_id", ["0", "1"])).to.contain("partition 1 of a GPU");
    expect(faultsOf("partition_id", ["0", "N/A", "4294967295"])).to.equal("[]");
    expect(faultsOf("serial", Array<string>(8).fill("692400000001"))).to.contain("rows have the serial 692400000001");
    expect(faultsOf("serial", Array<string>(4).fill("692400000001"))).to.equal("[]");
  });

  it("reads a filler as no serial", () => {
    const serials = ["0", "0000000000000", "0000000000000", "-", "Unknown", "Unknown", "To Be Filled By O.E.M."];
    const list = listOf("uuid,serial,host,node_key", ...serials.map((serial, at) => `${uuid(at)},${serial},a,a`));
    expect(list.boards).to.deep.equal(serials.map((_, at) => ({ uuid: uuid(at) })));
  });

  it("gives the rule of each row that it refuses", () => {
    const rules = [
      [`${uuid(0).replace("GPU", "MIG")},a,,`, "is a MIG instance"],
      ["12,a,,", "must have 6 to 128"],
      ["0,a,,", "neither a UUID nor a serial"],
      ["PS000001,a,,PSU", '"PSU" is not a GPU'],
      [`${uuid(1)},a b,,`, "is not a host name"],
      [`${uuid(2)},a,0x12,`, "0x and 128 digits"],
    ];
    const { faults } = listOf("uuid,host,node_point,role", ...rules.map(([row]) => row!));
    for (const [at, [, rule]] of rules.entries()) expect(faults[at]!.what).to.contain(rule);
  });

  it("may join the rows of agents that print a model with those of older ones", () => {
    const older = ["uuid,serial,hostname,node_point", `${uuid(0)},,a,${textOfPoint(pointOfFile("a"))}`];
    const newer = [`${older[0]},model`, `${uuid(1)},,b,${textOfPoint(pointOfFile("b"))},NVIDIA L4`];
    for (const list of [listOf(...older, ...newer), listOf(...newer, ...older)])
      expect([list.faults, list.names.length, list.models?.[0]?.name]).to.deep.equal([[], 2, "NVIDIA L4"]);
  });
});
