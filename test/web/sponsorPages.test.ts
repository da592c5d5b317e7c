import { expect } from "chai";
import { priceFormatter } from "../../server/actions/operator/price.ts";
import { debtFiguresOf, type Debt } from "../../server/actions/sponsor/debtFigures.ts";
import { currentStageOf } from "../../server/actions/sponsor/progress.ts";
import type { DateForecast } from "../../server/schemas/servicing.ts";
import { shownName } from "../../server/wording/givenNames.ts";
import { firstTyped, GROUPS } from "../../web/pages/sponsor/dealText.ts";

type Step = [kind: DateForecast["steps"][number]["kind"], due: number, paid: number];

const FORMAT = { ...priceFormatter({ symbol: "", decimalCount: 0 }), amount: String, day: String, percent: String };
const CLASSES: Debt["classes"] = [
  { kind: "Senior", couponBps: 800, outstandingAssets: "3000", owedAssets: "3010" },
  { kind: "Senior", couponBps: 1_200, outstandingAssets: "1000", owedAssets: "1005" },
  { kind: "Residual", couponBps: 0, outstandingAssets: "500", owedAssets: "0" },
];

/** The figures at a time, of a loan whose next date is at 100. */
function figuresAt(asOfAt: string, state: Debt["state"], ...given: Step[]) {
  const steps = given.map(([kind, due, paid]) => ({
    kind,
    subjectIndex: 0,
    payee: null,
    dueAssets: `${due}`,
    paidAssets: `${paid}`,
  }));
  const forecast = steps.length === 0 ? null : { dueAt: "100", steps };
  return debtFiguresOf(
    { state, marginBps: 25, nextPaymentAt: "100", classes: CLASSES },
    { asOfAt, forecast },
    "en",
    FORMAT,
  );
}

describe("portal: a sponsor's and a borrower's pages", () => {
  describe("a running loan", () => {
    it("has the seniors' balance, their weighted rate with its margin, and only what goes to them", () => {
      const figures = figuresAt(
        "90",
        "Performing",
        ["Fee", 7, 7],
        ["Interest", 30, 30],
        ["Principal", 100, 100],
        ["Turbo", 3_900, 5],
      );
      expect(figures.map(({ value }) => value)).to.deep.equal(["4000", "925", "135"]);
      expect(figures[2]).to.include({ note: "due 100, from the rent", tone: undefined });
    });

    it("shows what is due and what is lacking when it is late", () => {
      const [, , next] = figuresAt("110", "CashTrap", ["Interest", 30, 20], ["Principal", 100, 0]);
      expect(next).to.include({ value: "130", tone: "bad" });
      expect(next!.note).to.match(/^due since 100.*short by 110$/);
    });

    it("pays what is spare in early amortisation, and owes everything in enforcement", () => {
      const nextIn = (state: Debt["state"]) =>
        figuresAt("90", state, ["Interest", 30, 30], ["Principal", 4_000, 200])[2];
      expect(nextIn("EarlyAmortisation")).to.include({ value: "230", tone: undefined });
      expect(nextIn("Enforcement")).to.include({ value: "4030", tone: "bad" });
    });

    it("does not show a payment without a forecast as zero", () => {
      expect(figuresAt("90", "Performing")[2]!.value).to.equal("not known");
    });
  });

  it("put each field of the deal into exactly one group", () => {
    expect(Object.values(GROUPS).flat()).to.have.members(Object.keys(firstTyped("2027-01-01")));
  });

  it("wait for the first open stage, and never for the set-up", () => {
    const stages = (["setup", "prospectus", "raise"] as const).map((name) => ({ name, state: "open" as const }));
    expect(currentStageOf([{ name: "issuer", state: "done" }, ...stages])?.name).to.equal("prospectus");
  });

  it("translate the names that the tools gave, and no others", () => {
    const names = ["Loan on lot 6", "Operating costs", "Loan on lot 6 and 7"];
    expect(names.map((name) => shownName(name, "ja"))).to.deep.equal(["ロット6の融資", "運営報酬", names[2]]);
    expect(names.map((name) => shownName(name, "en"))).to.deep.equal(names);
  });
});
