import { createRequire } from "node:module";
import { expect } from "chai";
import { config } from "hardhat";
import type { CompilerInput, CompilerOutput } from "hardhat/types/solidity";
import { compile } from "../../scripts/compiler/hooks.ts";
import { shared } from "../../scripts/compiler/jobs.ts";
import { compileOwn } from "../../scripts/compiler/ownCode.ts";
import { compileInParts } from "../../scripts/compiler/parts.ts";
import { compileJson } from "../../scripts/compiler/solc.ts";

const HEAD = "// SPDX-License-Identifier: MIT\npragma solidity 0.8.37;\n";
const SOURCES = {
  "Till.sol": `import "Fees.sol"; import "Drawer.sol";
    contract Till { function open(uint256 assets) external returns (uint256) { new Drawer(); return Fees.on(assets); } }`,
  "Fees.sol": "library Fees { function on(uint256 assets) external pure returns (uint256) { return assets / 3; } }",
  "Drawer.sol": "contract Drawer { uint256 public coinCount; }",
};
const INPUT: CompilerInput = {
  language: "Solidity",
  sources: Object.fromEntries(Object.entries(SOURCES).map(([file, text]) => [file, { content: HEAD + text }])),
  settings: {
    optimizer: { enabled: true },
    outputSelection: { "*": { "": ["ast"], "*": ["abi", "evm.bytecode.object", "evm.methodIdentifiers"] } },
  },
};

describe("the compiler with its calls in WebAssembly", () => {
  it("answers as the plain package does, also where it throws inside or asks for a file", () => {
    const plain = createRequire(import.meta.url)("solc") as { compile(input: string, callbacks: object): string };
    const read = (path: string) => ({ contents: INPUT.sources[path]!.content });
    for (const [text, expected] of [
      ["contract Till { function ( }", "ParserError"],
      ["contract Till { Unknown a; }", "DeclarationError"],
      [SOURCES["Till.sol"], "coinCount()"],
    ] as const) {
      const input = { ...INPUT, sources: { "Till.sol": { content: HEAD + text } } };
      expect(compileJson(input, read))
        .to.equal(plain.compile(JSON.stringify(input), { import: read }))
        .and.contain(expected);
    }
  });
});

describe("the jobs of the compiler", () => {
  const { overrides } = config.solidity.profiles["default"]!;

  it("are merged for files with equal settings", () => {
    expect(overrides["contracts/compute/Spot.sol"]).to.equal(overrides["contracts/registry/Registry.sol"]);
    expect(overrides["contracts/compute/Spot.sol"]).not.to.deep.equal(overrides["contracts/facility/Facility.sol"]);
  });

  it("stay apart for files that go through the intermediate language", () => {
    const telemetry = overrides["contracts/telemetry/Telemetry.sol"]!;
    const jobs = shared({ "A.sol": telemetry, "B.sol": structuredClone(telemetry) });
    expect(jobs["A.sol"]).to.deep.equal(jobs["B.sol"]);
    expect(jobs["A.sol"]).not.to.equal(jobs["B.sol"]);
  });
});

describe("a large job", () => {
  const asked = INPUT.settings.outputSelection["*"]!;
  const outputSelection = Object.fromEntries(Object.keys(SOURCES).map((source) => [source, asked]));
  async function compileSplit({ sources = INPUT.sources, ...settings }) {
    let partCount = 0;
    const input = { ...INPUT, sources, settings: { ...INPUT.settings, outputSelection, ...settings } };
    const output = await compileInParts(input, (part) => (partCount++, compile(part)), 100);
    return { output, partCount };
  }

  it("gives the same output in parts", async () => {
    expect(await compileSplit({})).to.deep.equal({ output: await compile(INPUT), partCount: 3 });
  });

  it("reports an error once", async () => {
    const sources = { ...INPUT.sources, "Drawer.sol": { content: `${HEAD}contract Drawer { Unknown a; }` } };
    const { output } = await compileSplit({ sources });
    expect(output.errors!.map(({ type }) => type)).to.deep.equal(["DeclarationError"]);
  });

  it("stays whole if it goes through the intermediate language", async () => {
    expect((await compileSplit({ viaIR: true })).partCount).to.equal(1);
  });
});

describe("a job that compiles its own code only", () => {
  let whole: CompilerOutput;
  let own: CompilerOutput;
  const contractOf = ({ contracts }: CompilerOutput, name: string) => contracts![`${name}.sol`]![name]!;
  const codeOf = (output: CompilerOutput, name: string) => contractOf(output, name).evm!.bytecode!.object;

  before(async () => {
    whole = await compile(INPUT);
    own = await compileOwn(INPUT, (source) => source === "Till.sol", compile);
  });

  it("gives the same code for its own contract, and for one that this creates", () => {
    for (const name of ["Till", "Drawer"]) expect(codeOf(own, name)).to.equal(codeOf(whole, name)).and.not.equal("");
  });

  it("gives a linked library like an interface: with its functions and its syntax tree, without code", () => {
    expect(codeOf(whole, "Fees")).not.to.equal("");
    expect(codeOf(own, "Fees")).to.equal("");
    expect(contractOf(own, "Fees").evm!.methodIdentifiers).to.have.keys("on(uint256)");
    expect(own.sources).to.deep.equal(whole.sources);
  });

  it("is refused if no file is its own", async () => {
    const refusal = await compileOwn(INPUT, () => false, compile).catch(String);
    expect(refusal).to.contain("has no file with its settings");
  });
});
