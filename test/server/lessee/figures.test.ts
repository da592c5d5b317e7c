import { execFileSync, spawnSync } from "node:child_process";

import { expect } from "chai";
import { ZeroHash } from "ethers";

import type { ActionContext } from "../../../server/actions/action.ts";
import { computeLeaseCommitment, paymentLines } from "../../../server/actions/lessee/commitment.ts";
import { profilePlan } from "../../../server/actions/profile.ts";
import { invoicePdf } from "../../../server/api/papers/invoicePdf.ts";
import type { NumberedInvoice } from "../../../server/schemas/invoices.ts";
import { termsFromFields, USUAL, type DraftFields } from "../../../server/wording/draftFields.ts";
import { invoiceBooklet } from "../../../server/wording/papers/invoice.ts";
import { Profiles__factory } from "../../../types/factories/registry/Profiles__factory.ts";
import { needs } from "../../needs.ts";
import { numberedInvoice } from "../api/sampleMoney.ts";

const ACCOUNT = `0x${"1".repeat(40)}`;

describe("a lessee's commitment", () => {
  /** For the year 2026, in cents. */
  const termsWith = (fields: Partial<DraftFields>) => {
    const terms = termsFromFields(
      { ...USUAL, lotId: "1", lessee: ACCOUNT, startDay: "2026-01-01", months: "12", ...fields },
      { payee: ACCOUNT, asset: ACCOUNT, indexSource: ACCOUNT, assetDecimalCount: 2, salt: ZeroHash },
    );
    if (Array.isArray(terms)) throw new Error(JSON.stringify(terms));
    return terms;
  };
  const commitment = (fields: Partial<DraftFields>) => computeLeaseCommitment(termsWith(fields), 2);

  it("begins with the rent of any pricing, the payment at the start and the deposit", () => {
    const lines = (fields: Partial<DraftFields>) =>
      paymentLines(termsWith(fields), { symbol: "USD", decimalCount: 2 }).map(
        ({ label, after }) => `${label.en}: ${after.en}`,
      );
    expect(lines({ baseRent: "100", prepaidMonths: "2", deposit: "50" })).to.deep.equal([
      "Rent per month: 100.00 USD",
      "To pay at the start: 250.00 USD",
      "Deposit, part of the payment at the start: 50.00 USD",
    ]);
    expect(lines({ baseRent: "100", rentSteps: "1:0,3:100,9:110" })[0]).to.include(": 0.00 USD to 110.00 USD");
    expect(lines({ pricing: "Metered", gpuHourRate: "2" })[0]).to.equal("Rate per GPU-hour: 2.00 USD");
    expect(lines({ pricing: "IndexLinked", indexFloor: "1", indexCap: "3" })[0]).to.include("1.00 USD to 3.00 USD");
  });

  it("follows the steps of the rent, and prices an outage in the dearest month", () => {
    const sla = [{ availability: "95", credit: "25" }];
    expect(commitment({ baseRent: "100", rentSteps: "1:0,3:100,9:110", sla })).to.include({
      totalAssets: 6n * 10_000n + 4n * 11_000n,
      outageAssets: 8_250n,
      earliest: null,
    });
    expect(commitment({ baseRent: "100" }).outageAssets).to.equal(10_000n);
  });

  it("has part of a month's rent and the fee for the others, if the notice outlasts the firm months", () => {
    expect(
      commitment({ baseRent: "100", minMonths: "1", noticeDays: "45", terminationFee: "7" }).earliest,
    ).to.deep.equal({
      endAt: BigInt(Date.UTC(2026, 1, 15) / 1000),
      assets: 15_000n + 10n * 700n,
    });
  });

  it("counts rent by the hour at full use and at the index's cap, with the largest bonus", () => {
    expect(commitment({ pricing: "Metered", gpuHourRate: "2" })).to.include({
      totalAssets: 3_504_000n,
      outageAssets: 0n,
    });
    const efficiency = { metric: "Pue", target: "1.3", kWhRate: "0.1" } as const;
    expect(commitment({ pricing: "IndexLinked", indexFloor: "1", indexCap: "3", ...efficiency })).to.include({
      totalAssets: 5_256_000n,
      bonusAssets: 525_600n,
    });
  });
});

describe("an invoice's page", () => {
  const place = { portalUrl: "https://portal.example", chainId: "1", leases: ACCOUNT };
  const receipt = { ...numberedInvoice.receipts[0]!, payer: ACCOUNT, paidAssets: "1000000", lateFeeAssets: "7" };
  const invoice: NumberedInvoice = {
    ...numberedInvoice,
    allocatedGpuSec: "3600001",
    rateAssets: "2000000",
    baseAssets: "0",
    meteredAssets: "2000000555",
    slaCreditAssets: "200000056",
    excessCreditAssets: "500000",
    dueAssets: "1799500499",
    receipts: Array<typeof receipt>(30).fill(receipt),
    paidAssets: "30000000",
    lateFeeAssets: "210",
    leftAssets: "1769500499",
  };
  const added = (rows: readonly (readonly string[])[]) =>
    rows.reduce((sum, [, text]) => sum + BigInt(text!.replace(/[,.]/g, "")), 0n);

  it("adds up in cents and rounds the debt up, with credits, late fees and many payments", () => {
    const { rows, total } = invoiceBooklet(invoice, place, "en").parts[0]![1]!;
    expect(rows[0]).to.deep.equal(["Use: 1,000.0003 GPU-hours at 2.00 tUSD", "2,000.01"]);
    expect(rows[3]).to.deep.equal(["Invoice total", "1,799.51"]);
    expect(total![1]).to.equal("1,769.51");
    expect(added(rows.slice(0, 3))).to.equal(179_951n);
    expect(added(rows.slice(3))).to.equal(added([total!]));
    expect(rows.at(-1)![0]).to.equal("Later payments (10)");
  });

  for (const [currency, due, left] of [
    ["JPY", "1,800", "1,770"],
    ["KWD", "1,799.501", "1,769.501"],
  ] as const)
    it(`rounds up to the smallest coin of ${currency}, and still adds up`, () => {
      const { rows, total } = invoiceBooklet({ ...invoice, currency }, place, "en").parts[0]![1]!;
      expect([rows[3]![1], total![1]]).to.deep.equal([due, left]);
      expect([added(rows.slice(0, 3)), added(rows.slice(3))]).to.deep.equal([added([rows[3]!]), added([total!])]);
    });

  it("keeps every digit of a token that is not listed", () => {
    expect(invoiceBooklet({ ...invoice, currency: null }, place, "en").parts[0]![1]!.total![1]).to.equal(
      "1,769.500499",
    );
  });

  it("rounds a late fee of 18 decimals, and says so", () => {
    const [rent, lateFeeAssets] = [String(1000n * 10n ** 18n), "2666666666666666667"];
    const amounts = { dueAssets: rent, leftAssets: "0", receipts: [{ ...receipt, paidAssets: rent, lateFeeAssets }] };
    const yen = { ...invoice, ...amounts, lateFeeAssets, currency: "JPY", assetDecimalCount: 18 };
    const { rows, lead } = invoiceBooklet({ ...yen, kind: "TerminationFee" }, place, "en").parts[0]![1]!;
    expect(rows.map(([, text]) => text)).to.deep.equal(["1,000", "1,000", "3", "-1,003"]);
    expect(lead).to.include("rounded");
  });

  it("is foretold to an account that takes a name with letters that the font lacks", async () => {
    const profiles = Profiles__factory.connect(ACCOUNT);
    const context = { account: ACCOUNT, contracts: { profiles } } as ActionContext;
    const warningOf = async (name: string) => (await profilePlan(context, { name, website: "" })).warnings?.[1]?.en;
    for (const name of ["髙島データセンター", "Łódź Müller", "Пример", "Παράδειγμα"])
      expect(await warningOf(name), name).to.equal(undefined);
    for (const [name, printed] of Object.entries({ 주식회사: "????", 云计算: "云?算", "Điện toán": "Đien toán" }))
      expect(await warningOf(name)).to.include(`"${printed}"`);
  });

  it("is the same file each time, links only to the portal, and says what it cannot print", async function () {
    needs(this, spawnSync("pdftotext", ["-v"]).error === undefined, "install Debian's poppler-utils");
    const named = { ...invoice, lesseeName: "髙島 Łódź Cổ phần Știință 한", payeeName: "https://other.example" };
    const pdf = await invoicePdf(named, place, "en");
    const text = execFileSync("pdftotext", ["-", "-"], { input: pdf }).toString();
    expect(text).to.include("髙島 Łódź Co phan Stiintă ?").and.include("cannot print");
    expect(pdf.toString("latin1").match(/(?<=\/URI \()https:\/\/[^/)]+/g)).to.deep.equal(
      Array(3).fill(place.portalUrl),
    );
    expect((await invoicePdf(named, place, "en")).equals(pdf)).to.equal(true);
  });
});
