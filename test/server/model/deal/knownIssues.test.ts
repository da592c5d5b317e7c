import { readFileSync, readdirSync } from "node:fs";
import { expect } from "chai";
import { findKnownIssues } from "../../../../server/model/deal/knownIssues.ts";
import { dealTemplate } from "../../../../server/model/deal/template.ts";
import { parseDeal } from "../../../../server/model/dealFile.ts";

const TEMPLATE = dealTemplate("2027-03-01");
const LOT = TEMPLATE.lots[0]!;
const HOURLY = { lessee: "My lessee", pricing: "metered", rentPerGpuHour: "2.40" };
const CREDITS = { ...LOT.lease, sla: [{ availabilityBps: 9_900, creditBps: 1_000 }] };
const LAST_HIGH = 17;

const listNumbers = (file: unknown) => findKnownIssues(parseDeal("deal", file).content);
const listHigh = (file: unknown) => listNumbers(file).filter((number) => number <= LAST_HIGH);

describe("the known issues of a deal file", () => {
  for (const [name, changes, numbers] of [
    ["the template", {}, [1, 3, 5, 17]],
    ["a loan", { ownership: "loan" }, [3, 5, 17]],
    ["a callable loan", { ownership: "loan", callableMonth: 1 }, [3, 5, 17]],
    ["a loan on two lots", { ownership: "loan", lots: [LOT, LOT] }, [1, 3, 4, 5, 17]],
    ["a loan with credits", { ownership: "loan", lots: [{ ...LOT, lease: CREDITS }] }, [3, 5, 6, 17]],
    ["a loan with hourly rent", { ownership: "loan", lots: [{ ...LOT, lease: HOURLY }] }, [3, 5, 6, 7, 8, 17]],
    ["a purchase with hourly rent", { lots: [{ ...LOT, lease: HOURLY }] }, [1, 2, 3, 5, 6, 7, 8, 17]],
    ["a callable purchase, with or without a table", { callableMonth: 1, callPricesBps: [12_000] }, [1, 3, 5, 15, 17]],
    ["a deal without an owner", { ownership: undefined }, [1, 3, 5, 16, 17]],
  ] as const)
    it(`are ${numbers.join(", ")} and medium ones for ${name}`, () => {
      expect(listHigh({ ...TEMPLATE, ...changes })).to.deep.equal(numbers);
    });

  it("are fewest in the set-up that the guide to a first deal recommends, and as many as it says", () => {
    const loan = listNumbers({ ...TEMPLATE, ownership: "loan" });
    const samples = readdirSync("simulate/deals").map((name): unknown =>
      JSON.parse(readFileSync(`simulate/deals/${name}`, "utf8")),
    );
    for (const file of [TEMPLATE, ...samples]) expect(listNumbers(file)).to.have.length.above(loan.length);
    const highCount = loan.filter((number) => number <= LAST_HIGH).length;
    expect(readFileSync("docs/guide/first-deal.md", "utf8").replaceAll("\n", " ")).to.contain(
      `${highCount} high and ${loan.length - highCount} medium`,
    );
  });
});
