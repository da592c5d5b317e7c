import { execFileSync, spawnSync } from "node:child_process";
import { existsSync } from "node:fs";

import { expect } from "chai";
import { parseUnits } from "ethers";
import type { Locator, Page } from "playwright-core";
import readWorkbook from "read-excel-file/node";

import { apiAt } from "../../server/base/apiClient.ts";
import { startWatch } from "../../server/notify/watch.ts";
import { DAY_SEC, epochStartAt } from "../../server/protocol/units.ts";
import type { Facility } from "../../server/schemas/api.ts";
import type { EnergyMonth } from "../../server/schemas/energy.ts";
import { signProspectus } from "../../server/wording/papers/prospectus.ts";
import type { Answers } from "../../web/api/answers.ts";
import { percentText } from "../../web/format.ts";
import { CHROMIUM, startStage, type Stage } from "../e2e/stage.ts";
import { confirmAll, settled, unfoldAll } from "../e2e/visiting.ts";
import { needs } from "../needs.ts";
import { runHere } from "../worlds/commands.ts";

// A figure is read from each place that shows it: pages, API, PDF and workbook. The world has had one payment date, so
// its newest report covers all the rent.

const DECIMAL_COUNT = 6;
const CENT = 10_000n;

/** Where the PDF has the workbook's items that it names otherwise. */
const IN_PDF: Record<string, RegExp> = {
  Invoiced: /Downtime cut .*? Total (?:\S+ ){3}(\S+)/,
  "At the start": /All accounts (\S+)/,
  Reserve: /Reserve (?:\S+ ){3}(\S+) Cash held back/,
  Coupon: /Senior RB1A, (\S+)/,
  "Interest paid": /Senior RB1A, (?:\S+ ){2}(\S+)/,
  "Principal paid": /Senior RB1A, (?:\S+ ){3}(\S+)/,
  "Outstanding at the end": /Senior RB1A, (?:\S+ ){6}(\S+)/,
};

const unitsIn = (text: unknown) => parseUnits(/[\d,.]+/.exec(String(text))![0].replaceAll(",", ""), DECIMAL_COUNT);
const sumOf = (amounts: (bigint | string)[]) => amounts.reduce<bigint>((sum, one) => sum + BigInt(one), 0n);

/** The PDF and notices show whole cents, and all other places every digit. */
function agree(places: Record<string, bigint | string>): void {
  const { PDF, notice, ...exact } = places;
  const [first] = Object.values(exact).map(String);
  expect(first).to.match(/[1-9]/);
  for (const [place, figure] of Object.entries(exact)) expect(String(figure), place).to.equal(first);
  for (const cents of [PDF, notice].filter((one) => one !== undefined).map(BigInt)) {
    expect(cents % CENT).to.equal(0n);
    expect(cents - BigInt(first!)).to.be.within(1n - CENT, CENT - 1n);
  }
}

/** The exact amounts, which are in the titles. */
async function amountsIn(part: Locator): Promise<bigint[]> {
  const amounts = await part.locator(".figures[title]").all();
  return await Promise.all(amounts.map(async (one) => unitsIn(await one.getAttribute("title"))));
}

describe("a figure that is shown in several places", function () {
  this.timeout(1_200_000);
  let stage: Stage;
  let page: Page;
  let facility: Facility;
  let route: string;
  let inReport: (item: string) => { PDF: bigint; workbook: bigint };

  const file = async (path: string) => Buffer.from(await (await fetch(stage.url + path)).arrayBuffer());
  const get = async <P extends keyof Answers>(path: P) =>
    JSON.parse(String(await file(path.replace(":address", stage.performing)))) as Answers[P];
  const rowsOf = async (path: string) => (await readWorkbook(await file(path)))[0]!.data;
  const open = async (path: string) => {
    await page.goto(path);
    await settled(page);
    await unfoldAll(page);
  };
  const openTab = (tab: string) => open(`/facilities/${stage.performing}#/${tab}`);
  const table = (name: string) => page.locator(`[role=region][aria-label="${name}"] table`).first();
  const column = async (name: string, title: string) => {
    await table(name).waitFor();
    const place = (await table(name).locator("thead th").allTextContents()).findIndex((one) => one.endsWith(title));
    expect(place, `${title} in ${name}`).to.be.at.least(0);
    return table(name).locator(`tbody tr > :nth-child(${place + 1})`);
  };
  const amounts = async (name: string, title: string) => await amountsIn(await column(name, title));
  const figure = async (label: string) => {
    const found = page.locator(`dt:text-is("${label}") + dd`).last();
    await found.waitFor();
    return found;
  };

  before(async function () {
    const hasPoppler = spawnSync("pdftotext", ["-v"]).error === undefined;
    needs(this, existsSync(CHROMIUM) && hasPoppler, "install Debian's chromium and poppler-utils");
    stage = await startStage(true);
    ({ page } = await stage.tryAs("investor", { timeZone: "Asia/Tokyo" }));
    await stage.job.program.follow();
    facility = await get("/v1/facilities/:address");
    route = `/v1/facilities/${stage.performing}`;
    const month = (await get("/v1/facilities/:address/reports")).items.find(({ isOver }) => !isOver)!.month;
    const input = await file(`${route}/reports/${month}.pdf`);
    const pdf = String(execFileSync("pdftotext", ["-raw", "-", "-"], { input })).replace(/\s+/g, " ");
    const rows = await rowsOf(`${route}/reports/${month}.xlsx`);
    inReport = (item) => ({
      PDF: unitsIn((IN_PDF[item] ?? new RegExp(`${item} (\\S+)`)).exec(pdf)?.[1]),
      workbook: unitsIn(rows.find((row) => row[2] === item)![3]),
    });
  });

  it("is the same rent, with the invoices that escrow paid at once", async () => {
    const invoices = (await get("/v1/facilities/:address/invoices")).items;
    expect(invoices.length).to.be.above((await get("/v1/facilities/:address/receivables")).items.length);
    const [titles, ...rows] = await rowsOf(`${route}/invoices?format=xlsx`);
    const due = titles!.findIndex((title, place) => /^Due/.test(String(title)) && typeof rows[0]![place] === "number");
    await openTab("collateral");
    let [invoiced, paid] = [0n, 0n];
    for (const lotId of facility.lotIds) {
      await page.getByRole("button", { name: `Details of lot ${lotId}` }).click();
      await page.getByTestId("lot").getByText(`Lot ${lotId} ·`).waitFor();
      invoiced += sumOf(await amounts("Invoices", "Invoiced"));
      paid += sumOf(await amounts("Invoices", "Paid"));
    }
    agree({
      API: sumOf(invoices.map(({ dueAssets }) => dueAssets)),
      ...inReport("Invoiced"),
      download: sumOf(rows.map((row) => unitsIn(row[due]))),
      invoices: invoiced,
    });
    await openTab("payments");
    agree({ paid, ...inReport("Rent collected"), income: sumOf(await amounts("Income by category", "Total")) });
    agree({ API: (await get("/v1/summary")).cash.received, parts: paid + inReport("At the start").workbook });
  });

  it("is the same rent in each column of the first page's picture, which leads to its checks by one click", async () => {
    await open("/");
    await page.locator("#flow").scrollIntoViewIfNeeded();
    const picture = page.getByRole("group", { name: "From rent to payout" });
    await picture.waitFor();
    const inPicture = async (bands: Locator) => sumOf(await amountsIn(bands));
    agree({
      ...inReport("Rent collected"),
      lots: await inPicture(picture.getByRole("button", { name: /^Rent of lot/ })),
      steps: await inPicture(picture.locator(".use")),
      payees: await inPicture(picture.locator(".payee")),
      lead: await inPicture(page.locator("#flow header")),
    });
    await page.getByRole("link", { name: "Recompute this payout" }).click();
    await page.getByText("Correct, if the GPU meters are right").waitFor();
    await page.goBack();
    await page.locator("#flow").scrollIntoViewIfNeeded();
    await picture.getByRole("button", { name: /^Rent of lot 2/ }).press("Enter");
    await page.getByRole("link", { name: "Verify a signed GPU-hour" }).click();
    await page.getByText("Proven", { exact: true }).waitFor();
    await page.getByText("Proof, as text").click();
    expect(await page.locator("textarea").inputValue()).to.include('"lotId": "2"');
  });

  it("is the same debt, coupon, interest, principal, reserve and value", async () => {
    const senior = facility.classes[0]!;
    await openTab("overview");
    const [outstanding] = await amounts("Tranches", "Outstanding");
    const coupon = unitsIn(await (await column("Tranches", "Coupon")).first().innerText());
    agree({ coupon, ...inReport("Coupon") });
    await openTab("collateral");
    const [exit, ...parts] = (await amounts("Collateral value", "After safety discounts")).reverse();
    agree({ API: (await get("/v1/facilities/:address/value")).exitAssets, page: exit!, parts: sumOf(parts) });

    await openTab("payments");
    const first = async (title: string) => (await amounts("Payment calendar", title))[0]!;
    agree({
      API: senior.outstandingAssets,
      ...inReport("Outstanding at the end"),
      classes: outstanding!,
      calendar: await first("Outstanding afterwards"),
    });
    const legend = unitsIn(await page.locator(".u-legend .u-value").last().innerText());
    expect(Number(legend) / Number(senior.outstandingAssets), "legend, in six digits").to.be.closeTo(1, 1e-5);
    agree({ API: senior.interestPaidAssets, ...inReport("Interest paid"), calendar: await first("Interest") });
    agree({ API: senior.principalPaidAssets, ...inReport("Principal paid"), calendar: await first("Principal") });
    agree({
      API: facility.reserveAssets,
      ...inReport("Reserve"),
      page: sumOf(await amountsIn(await figure("Reserve"))),
    });
  });

  it("is the same borrow rate in the loan's form, among the market's figures and at the end of its chart", async () => {
    const [market] = (await get("/v1/markets")).items;
    await open(`/markets/${market!.id}`);
    await page.getByText("Show the figures as a table").first().click();
    await table("Borrow rate").waitFor();
    const drawn = (await table("Borrow rate").locator("tbody tr").allInnerTexts()).map((row) => row.split("UTC"));
    const newest = drawn.sort(([a], [b]) => Date.parse(a!) - Date.parse(b!)).at(-1)!;
    agree({
      API: unitsIn(percentText(market!.borrowRateBps, "en")),
      form: unitsIn(
        await page
          .getByRole("group", { name: /^The loan costs/ })
          .locator("b")
          .innerText(),
      ),
      page: unitsIn(await (await figure("Borrow rate")).innerText()),
      chart: unitsIn(newest[1]),
    });
  });

  it("is left out where nothing was measured", async () => {
    await open(`/facilities/${stage.raising}#/use`);
    expect(await page.getByRole("tabpanel").locator('dt:text-is("PUE")').count()).to.equal(0);
    await openTab("use");
    expect(await (await figure("PUE")).innerText()).to.match(/1\.\d{3}/);
  });

  it("is what was paid for a fresh subscription, whose deadline is in the visitor's zone", async () => {
    await open(`/facilities/${stage.raising}`);
    await page
      .locator("#buy", { hasText: /09:00 GMT\+9 \(00:00 UTC\)/ })
      .first()
      .waitFor();
    await page.getByRole("textbox", { name: "You subscribe" }).fill("10000");
    await page.getByRole("main").getByRole("button", { name: "Review subscription", exact: true }).click();
    await confirmAll(page);
    await stage.job.program.follow();
    await open("/portfolio");
    const value = table("Holdings and debts in tUSD").locator("td", { hasText: /in escrow|out of date|not appraised/ });
    expect(await value.innerText()).to.match(/^10,000\.00\s*in escrow$/);
  });

  it("is the same operating cost and fee, also from the auditor's node", async () => {
    const month = (await get("/v1/facilities/:address/reports")).items[0]!.month;
    const audited = async (name: string) => {
      const place = { RACKBOND_DEPLOYMENT: stage.job.deploymentFile, RACKBOND_RPC_URL: stage.job.chainUrl };
      const { code, out, said } = await runHere(stage.folder, place, [
        "auditor",
        "energy",
        "--api",
        stage.url,
        "--facility",
        stage.performing,
        "--month",
        name,
        "--json",
      ]);
      expect(code, out + said).to.equal(0);
      return (JSON.parse(out) as EnergyMonth).comparison!;
    };
    const { metered, feeAssets, feePaidAssets } = await audited(month);
    await openTab("use");
    await page.getByRole("combobox", { name: "Month", exact: true }).selectOption(month);
    await page.getByText("not all invoiced yet").waitFor();
    for (const [item, auditor] of Object.entries({
      "Cost with metered power": metered.costAssets,
      "Fee earned": feeAssets,
    }))
      agree({ auditor, ...inReport(item), page: sumOf(await amountsIn(await figure(item))) });
    const [servers, , site] = await (await column("Energy and operating costs", "Metered")).allInnerTexts();
    agree({ page: unitsIn(servers), ...inReport("Servers, metered") });
    agree({ page: unitsIn(site), ...inReport("Site, metered") });
    const before = await audited((await get("/v1/facilities/:address/reports")).items[1]!.month);
    agree({ earned: before.feeAssets, paidByTheContract: feePaidAssets });
    expect(before).to.include({ isInvoiced: true, isOverFee: false });
  });

  it("has its currency's sign, and is written in full in every table", async () => {
    const items = (await get("/v1/currencies")).items.map((one) => ({ ...one, code: "EUR" }));
    await page.route("**/v1/currencies", (asked) => asked.fulfill({ json: { items, next: null } }));
    const tabs = ["overview", "payments", "collateral"].map((tab) => `/facilities/${stage.performing}#/${tab}`);
    const faults = [];
    for (const path of ["/", ...tabs, "/portfolio", "/markets", "/audit/reserves"]) {
      await open(path);
      await page.getByText(/€\d/).first().waitFor({ state: "attached" });
      if (path === "/portfolio") await page.getByText("The yield is on your investments").waitFor();
      const symbols = (await page.innerText("main")).match(/.{0,30}(\d[KM]? ?|\()tUSD/g) ?? [];
      const shortened = (await page.locator("table").allInnerTexts()).join().match(/€[\d.]+[KM]/g) ?? [];
      faults.push(...[...symbols, ...shortened].map((text) => `${path}: ${text}`));
    }
    expect(faults).to.deep.equal([]);
  });

  it("is the same alert on the pages, in the report, the notices and the metrics when power gets dear", async () => {
    const { job, performing, url } = stage;
    await page.close(); // an open page would load its figures again and again while the week passes
    const watch = startWatch(
      {
        api: new URL(url),
        facilities: [],
        account: job.world.cast.operator.address,
        rpc: undefined,
        agents: [],
        marginBps: 0,
      },
      1,
    );
    const notices = async () =>
      (await watch()).bySource.get("api")!.filter(({ subject }) => subject === "CostsOverFee");
    expect(await notices()).to.deep.equal([]);
    const { prospectus } = (await get("/v1/facilities/:address/prospectus")).versions[0]!;
    const budgets = prospectus.budgets!.map((row) => ({ ...row, mwhPriceAssets: "400000000" }));
    const signed = await signProspectus(
      job.world.cast.sponsor,
      { chainId: job.chainId, facility: performing },
      { ...prospectus, version: 2, budgets },
    );
    await apiAt(url).request("POST", `${route}/prospectus`, signed);
    const { month, fromAt } = (await get("/v1/facilities/:address/reports")).items[0]!;
    while (epochStartAt(job.program.nextEpoch()) < BigInt(fromAt) + 7n * DAY_SEC) await job.passInBulk(Infinity);
    await job.program.follow();

    const { metered, feeAssets } = (await get("/v1/facilities/:address/energy")).comparison!;
    agree({ API: metered.costAssets, notice: unitsIn((await notices())[0]!.text.split(" are ")[1]) });
    const metric = String(await file("/metrics/deals")).split(`costs_over_fee{facility="${performing}"}`)[1];
    agree({ API: BigInt(metered.costAssets) - BigInt(feeAssets), metric: unitsIn(metric) });
    expect(String(await file(`${route}/reports/${month}.csv`))).to.include("Facility,Operating costs,above the fee");
    ({ page } = await stage.visit("/operator"));
    await page.getByTestId("alerts").getByRole("link", { name: facility.name }).click();
    await page.getByRole("note").getByText("The operator bears the shortfall").waitFor();
  });
});
