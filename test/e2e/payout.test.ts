import { expect } from "chai";
import { strFromU8, unzipSync } from "fflate";
import { readFileSync } from "node:fs";
import type { Page } from "playwright-core";

import { parseAssets } from "../../server/protocol/units.ts";
import type { Reserve } from "../../server/schemas/history.ts";
import { axeFindings } from "./looking.ts";
import { CHANGES, changeAnswers, type Change } from "./payoutStates.ts";
import { theStage, type Stage, type Visitor } from "./stage.ts";
import { clipped, settled } from "./visiting.ts";

// A visitor checks a payout from its signed hours to one share, with a server that is honest, that lies, or that lacks data.

const AGREED = { invoices: "checked", rent: "checked", payments: "checked", shares: "checked" };
const UNSAMPLED = { hours: "unchecked", reports: "unchecked" };

describe("the check of a payout", function () {
  this.timeout(600_000);
  let stage: Stage;
  let visitor: Visitor;
  let page: Page;
  let paidOut: string;

  before(async () => {
    stage = await theStage();
    visitor = await stage.visit("/health");
    page = visitor.page;
  });

  after(async () => {
    await page.unrouteAll({ behavior: "ignoreErrors" });
    await visitor.context.close();
  });

  const open = async (change?: Change, query = `facility=${stage.performing}&date=0&seed=test`) => {
    await (change === undefined ? page.unrouteAll({ behavior: "ignoreErrors" }) : changeAnswers(page, change));
    await page.goto(`/audit/waterfall?${query}`);
    await settled(page);
  };
  const states = async () => {
    const steps = await page.locator("[data-step]").all();
    const pairs = steps.map(async (step) => [
      await step.getAttribute("data-step"),
      await step.getAttribute("data-state"),
    ]);
    return Object.fromEntries(await Promise.all(pairs)) as Record<string, string>;
  };
  const verdict = async () => [
    await page.locator(".verdict").getAttribute("data-tone"),
    await page.locator(".verdict h2").innerText(),
  ];
  const equation = async () =>
    (await page.locator(".equation .figure").allInnerTexts()).join(" ").replace(/\s?tUSD/, "");
  const openLines = () => page.locator(".ledger details[open] > summary").allInnerTexts();
  const sample = async () => {
    await page.getByRole("button", { name: "Check a sample" }).first().click();
    await page.getByRole("button", { name: "Check another sample" }).waitFor();
  };
  /** The page fits a phone and a desk, and has no violation of WCAG. */
  const expectSound = async () => {
    for (const width of [390, 1440]) {
      await page.setViewportSize({ width, height: 900 });
      expect([...(await clipped(page)), ...(await axeFindings(page))], `${width} px`).to.deep.equal([]);
    }
  };

  it("arrives by one click at the amount that the facility's page has, with the same cents", async () => {
    await page.goto(`/facilities/${stage.performing}#/payments`);
    const flow = page.locator(".flow-card");
    const centsIn = (text: string) => /[\d,]+\.\d\d/.exec(text)![0];
    paidOut = centsIn(await flow.locator("header b").innerText());
    const senior = centsIn(await flow.getByRole("button", { name: /^Senior holders/ }).innerText());
    const principal = centsIn(await flow.getByRole("button", { name: /Senior principal/ }).innerText());
    await settled(page);
    expect(await page.locator(".mantine-Accordion-control").first().innerText()).to.include(senior);
    expect(await page.locator("tr", { hasText: "Paid" }).filter({ hasText: "Senior" }).first().innerText()).to.include(
      principal,
    );
    await flow.getByRole("link", { name: "Recompute this payout" }).click();
    await page.getByText("Correct, if the GPU meters are right").waitFor();
    expect(await equation()).to.equal(`${paidOut} = ${paidOut}`);
    expect(await states()).to.deep.equal({ ...UNSAMPLED, ...AGREED });
    expect(await page.locator("[data-step=shares]").innerText()).to.include(`${senior} among`);
    expect(await page.locator("[data-step=payments]").innerText()).to.include(principal);
  });

  it("names the payees, has no line of zero, and links each invoice", async () => {
    await page.locator(".ledger").getByText("Demo Servicer").waitFor();
    const amounts = await page.locator(".ledger summary .ledger-line > :nth-child(2)").allInnerTexts();
    expect(amounts.filter((text) => !/[1-9]/.test(text))).to.deep.equal([]);
    const [first, second, ...paid] = amounts.slice(0, -2).map((text) => parseAssets(text.replaceAll(",", ""), 6));
    expect(paid.reduce((sum, assets) => sum + assets)).to.equal(first! + second!);
    for (const lotId of [1, 2]) {
      await page.getByRole("link", { name: new RegExp(`^Rent of lot ${lotId}`) }).click();
      const href = await page.getByRole("link", { name: `Invoice RB-${lotId}-001` }).getAttribute("href");
      expect((await (await fetch(stage.url + href!)).text()).slice(0, 5)).to.equal("%PDF-");
    }
    await page.getByRole("link", { name: /^Senior holders.*interest/ }).click();
    await page.getByText(/[\d,.]+ × [\d.]+% × \d+ \/ 360/).waitFor();
  });

  it("proves a sample on a click, and leaves the reports unchecked", async () => {
    await open();
    await sample();
    expect(await states()).to.deep.equal({ hours: "partly", reports: "unchecked", ...AGREED });
    expect(await page.locator("[data-step=hours]").innerText()).to.match(/30 of [\d,]+ checked[^]+Seed: test/);
    expect(await verdict()).to.deep.equal(["good", "Correct, if the GPU meters are right"]);
    await page.getByText("The drawn hours").click();
    await expectSound();
    await page.locator(".payout-hours a[href*=device]").first().click();
    await page.getByText("Proven", { exact: true }).waitFor();
  });

  it("saves the working papers of the payout's period", async () => {
    await open();
    const download = page.waitForEvent("download");
    await page.getByRole("button", { name: "Download the working papers" }).click();
    const files = unzipSync(readFileSync(await (await download).path()));
    expect(strFromU8(files["payments.csv"]!)).to.contain("balance × rate × days");
    expect(visitor.complaints).to.deep.equal([]);
  });

  for (const [name, changed, line] of [
    ["invoice", { invoices: "differs", rent: "unchecked" }, /rent by use of lot 2/],
    ["payment", { payments: "differs" }, /fee/],
    ["share", { shares: "differs" }, /One equity share/],
  ] as const)
    it(`turns red at the right step for an altered ${name}, and opens its line`, async () => {
      await open(CHANGES[name]);
      expect(await states()).to.deep.equal({ ...UNSAMPLED, ...AGREED, ...changed });
      expect(await verdict()).to.deep.equal(["bad", "A difference was found"]);
      const [onChain, sign, recomputed] = (await equation()).split(" ");
      expect([sign, onChain === recomputed]).to.deep.equal(["≠", false]);
      expect(await openLines()).to.have.length(1);
      expect((await openLines())[0]).to.match(line);
      if (name === "invoice") await expectSound();
    });

  it("turns red at the first step for an altered reading, once the sample has run", async () => {
    await open(CHANGES.reading);
    expect(await states()).to.deep.equal({ ...UNSAMPLED, ...AGREED });
    await sample();
    expect(await states()).to.deep.equal({ hours: "differs", reports: "unchecked", ...AGREED });
    expect(await verdict()).to.deep.equal(["bad", "A difference was found"]);
    expect(await page.getByTestId("sample").innerText()).to.include("Proof_WrongSignature");
  });

  it("calls nothing a difference or a pass for which the server has no data", async () => {
    await open(CHANGES.noInvoices);
    expect(await states()).to.deep.equal({ ...UNSAMPLED, ...AGREED, invoices: "unchecked", rent: "unchecked" });
    expect([...(await verdict()), await equation()]).to.deep.equal([
      "warn",
      "Checked only in part",
      `${paidOut} = ${paidOut}`,
    ]);
    await open(CHANGES.noReadings);
    await sample();
    expect(await states()).to.deep.equal({ ...UNSAMPLED, ...AGREED });
    await open(CHANGES.noStep);
    expect([await verdict(), await states()]).to.deep.equal([["warn", "Not checked"], {}]);
  });

  for (const [name, invoices, text] of [
    ["otherIncome", "partly", /Income of lot 2[^]+Not checked/],
    ["lateRent", "checked", /Late rent of lot 1[^]+Still owed/],
    ["hundredLots", "checked", /97 more/],
  ] as const)
    it(`gives each source its own state: ${name}`, async () => {
      await open(CHANGES[name]);
      expect(await states()).to.deep.equal({ ...UNSAMPLED, ...AGREED, invoices });
      expect((await verdict())[0]).to.equal(invoices === "checked" ? "good" : "warn");
      expect(await page.locator("[data-step=invoices]").innerText()).to.match(text);
      await expectSound();
    });

  it("gives the date of a first payout, and shows no other payout for one that does not exist", async () => {
    await open(undefined, `facility=${stage.raising}`);
    await page.getByText(/The first payout is due on \w+ \d+, \d{4}/).waitFor();
    await open(undefined, `facility=${stage.performing}&date=7`);
    await page.getByText("This facility has no such payout").waitFor();
  });

  it("leads the reserves with a contract that is short, whatever the others hold", async () => {
    const short = ({ items }: { items: Reserve[] }) => {
      for (const one of items)
        one.balanceAssets = String(BigInt(one.balanceAssets) + (one.kind === "leases" ? -1n : 1n));
    };
    await changeAnswers(page, [/\/v1\/reserves/, short]);
    await page.goto("/audit/reserves");
    await page.getByText("Leases holds less than it owes").waitFor();
    expect([await verdict(), (await equation()).split(" ")[1]]).to.deep.equal([["bad", "Money is missing"], ">"]);
  });
});
