import { expect } from "chai";
import { read } from "./project.ts";

// The figures of the glossary have one function each. These patterns find a second formula by the names of its
// operands, so they catch a copy, and not one that is disguised.

const FORMULAS = [
  {
    use: "availabilityBpsOf",
    pattern: /(?:available(?:Gpu)?Sec[!)]* \* (?:BPS|10_000n?)|100 \* workingSec)\) \/ /,
    // The model of an invoice checks the contract, so it must not share code with what people see.
    allowed: ["server/protocol/telemetry/availability.ts", "server/model/invoice.ts"],
  },
  {
    use: "activeGpuHoursPerMWh",
    pattern: /[aA]ctive\w*Sec\b[^;,\n]* \/ [^;,\n]*(?:Wh|MJ)\b/,
    allowed: ["server/protocol/telemetry/efficiency.ts"],
  },
  {
    use: "dscrBpsOf",
    pattern: / \* BPS\) \/ (?:service|neededAssets)/,
    allowed: ["server/protocol/cover.ts"],
  },
  {
    use: "ltvBpsOf",
    pattern: /(?:owed|senior|principal)\w*\)? \* BPS[^;,\n]*\) \/ [\w.]*(?:value|exit|book|collateral)Assets/i,
    allowed: ["server/protocol/cover.ts"],
  },
  {
    use: "server/wording/ratios.ts",
    pattern: /toFixed\(2\)\}(?:x|×)|timesText\([\w.?]*(?:\.ratio|dscr)Bps|percentText\([\w.?]*ltvBps, \w+, [01]\)/i,
    allowed: [] as string[],
  },
];

function secondFormulas(files: readonly { path: string; text: string }[]): string[] {
  return files.flatMap(({ path, text }) =>
    FORMULAS.filter(({ pattern, allowed }) => !allowed.includes(path) && pattern.test(text)).map(
      ({ pattern, use }) => `${path} has ${pattern.exec(text)![0]}; use ${use}`,
    ),
  );
}

describe("availability, efficiency and cover", () => {
  it("are each computed and rounded in one place", () => {
    const files = read("", ".ts", ".tsx").filter(({ path }) => !path.startsWith("test/"));
    expect(secondFormulas(files)).to.deep.equal([]);
  });

  it("are found in a second formula", () => {
    for (const text of [
      "Number((availableSec * 10_000n) / (gpuHours * BigInt(HOUR_SEC)))",
      "Number(smActiveGpuSec) / 3600 / Number(facilityEnergyWh)",
      "const ratioBps = (net * BPS) / service;",
      "percentText((BigInt(ltv.owedAssets) * BPS) / valueAssets)",
      "`${(bps / 10_000).toFixed(2)}×`",
      "timesText(cover.ratioBps, language)",
      "percentText(ltvBps, language, 1)",
    ])
      expect(secondFormulas([{ path: "web/page.tsx", text }]), text).to.have.length(1);
  });
});
