import { expect } from "chai";

import { dealTemplate } from "../../../server/model/deal/template.ts";
import { parseDeal } from "../../../server/model/dealFile.ts";
import { randomCourse } from "../../../server/model/risk/course.ts";
import { randomOf, seedOf } from "../../../server/model/risk/random.ts";
import { startOf } from "../../../server/model/risk/start.ts";
import { defaultRateText } from "../../../server/model/risk/termWords.ts";

const FILE = dealTemplate("2027-02-01");
const [PRIME, DISTRESSED] = [
  { lessee: "one", bucket: 0 },
  { lessee: "other", bucket: 7 },
];

function read(leases: object[], paths = {}) {
  const lots = leases.map((lease) => ({ ...FILE.lots[0], lease: { ...FILE.lots[0]!.lease, ...lease } }));
  return parseDeal("deal", { ...FILE, lots, paths });
}

describe("Finding: a prime and a distressed lessee had the same chance of default", () => {
  it("lets each lessee of a pool default at its own grade's rate, and marks that as assumed", () => {
    const { content, figures } = read([PRIME, DISTRESSED]);
    const start = startOf(content);
    const courses = Array.from({ length: 2_000 }, (_, number) => randomCourse(start, randomOf(seedOf("1", number))));
    const inAYear = (lessee: number) => courses.filter((one) => one.stopMonths[lessee]! < 12).length / courses.length;
    expect(inAYear(0)).to.be.below(0.003);
    expect(inAYear(1)).to.be.within(0.22, 0.28);
    const marked = figures.filter(({ path, mark }) => path === "/paths/defaultBpsAYear" && mark === "A");
    expect(marked.map(({ value }) => value)).to.deep.equal([5, 2_500]);
  });

  it("takes a file's own rate, even of zero, and shows the grades' rates beside it", () => {
    const { content } = read([PRIME, DISTRESSED], { defaultAYear: "0%" });
    expect(startOf(content).defaultBps).to.deep.equal([0, 0]);
    expect(defaultRateText(content)).to.match(/ 0 % .* 25 % \(distressed\)/);
  });

  it("gives no better rate to a lessee for being unrated, or for a second lease", () => {
    const rateOf = (...leases: object[]) => read(leases).content.paths.defaultBpsAYear;
    expect([PRIME, DISTRESSED].map((one) => rateOf({ ...one, unrated: true }))).to.deep.equal([300, 2_500]);
    expect(rateOf(PRIME, { ...PRIME, bucket: 5 })).to.equal(600);
  });
});
