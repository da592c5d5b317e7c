import { expect } from "chai";

import { startOf } from "../../../../server/model/risk/start.ts";
import { catalogued, GPU_CATALOGUE, isSameModel, wattsOf } from "../../../../server/protocol/hardware/gpuModels.ts";
import { dealWith, fileWith, read } from "./files.ts";

describe("names in a deal file", () => {
  function leasedTo(...names: (string | undefined)[]) {
    const { content, notes } = read({ lots: names.flatMap((lessee) => fileWith({ lease: { lessee } }).lots) });
    return { content, indexes: startOf(content).leases.map((one) => one.lesseeIndex), notes: notes.join("\n") };
  }

  it("are one lessee in any spelling, with a note, and stay as written for the prospectus", () => {
    for (const name of ["Café AI, Inc. ", "CAFÉ AI, INC.", "Cafe AI Inc", "Cafe\u0301\u00a0ＡＩ, Inc."]) {
      const { content, indexes, notes } = leasedTo("Café AI, Inc.", "Other Lab", name);
      expect(indexes).to.deep.equal([0, 1, 0]);
      expect(notes).to.include(`"Café AI, Inc." and "${name}" count as one lessee`).and.not.include("Other Lab");
      expect(content.leases[2]!.lessee).to.equal(name);
    }
  });

  it("keep different firms apart, with a note if only the legal form differs or a name is missing", () => {
    expect(leasedTo("ハンダ", "パンダ", "?", "-").indexes).to.deep.equal([0, 1, 2, 3]);
    const { indexes, notes } = leasedTo("Acme", "Acme B.V.", undefined);
    expect(indexes).to.deep.equal([0, 1, 2]);
    expect(notes).to.include('"Acme" and "Acme B.V." count as different').and.include("No lessee is named for Lot 3,");
    expect(leasedTo(undefined).notes).not.to.include("No lessee");
  });

  it("get a note if one lessee has two grades, or one model two spellings", () => {
    const lots = ["X1", "x1"].flatMap(
      (name, bucket) => fileWith({ lot: { model: name, tdpW: 700 }, lease: { lessee: name, bucket } }).lots,
    );
    expect(read({ lots }).notes.join()).to.include("one rating").and.include('"X1" and "x1" count as different models');
  });
});

describe("the catalogue of GPUs", () => {
  it("gives a deal's short name and an exporter's name the same model and power", () => {
    for (const [typed, model, tdpW] of [
      ["B300", "NVIDIA B300 SXM6 AC", 1100],
      ["gb200", "NVIDIA GB200", 1200],
      ["GB300 NVL72", "NVIDIA GB300", 1400],
      ["RTX Pro 6000", "NVIDIA RTX PRO 6000 Blackwell Server Edition", 600],
      ["RTX PRO 6000 Max-Q", "NVIDIA RTX PRO 6000 Blackwell Max-Q Workstation Edition", 300],
      ["MI325X ", "AMD Instinct MI325X", 1000],
      ["nvidia a100", "NVIDIA A100-SXM4-80GB", 400],
    ] as const) {
      expect(dealWith({ lot: { model: typed } }).lots[0]).to.include({ model, tdpW });
      expect(wattsOf(model)).to.equal(tdpW);
    }
  });

  it("has no name twice, and takes no short name for an identity", () => {
    for (const { name, aliases = [], shortNames = [] } of GPU_CATALOGUE)
      for (const other of [name, ...aliases, ...shortNames]) expect(catalogued(other)?.name).to.equal(name);
    expect(isSameModel("H100 SXM", "NVIDIA H100 80GB HBM3")).to.equal(true);
    expect(isSameModel("H100", "NVIDIA H100 80GB HBM3")).to.equal(false);
  });

  it("leaves a model with its own power as the file has it", () => {
    expect(dealWith({ lot: { model: "B300", tdpW: 1200 } }).lots[0]).to.include({ model: "B300", tdpW: 1200 });
  });
});
