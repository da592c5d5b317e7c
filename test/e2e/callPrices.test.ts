import { text } from "node:stream/consumers";

import { expect } from "chai";
import type { Page } from "playwright-core";

import { scaledMs } from "../../server/base/timeLimit.ts";
import { judgeTerms } from "../../server/model/deal/refusals.ts";
import { parseDeal } from "../../server/model/dealFile.ts";
import { startCallable } from "../worlds/callable.ts";
import { faultsOf } from "./looking.ts";
import { launchBrowser } from "./stage.ts";

describe("a table of call prices in the portal", function () {
  this.timeout(900_000);
  let w: Awaited<ReturnType<typeof startCallable>>;
  let page: Page;
  const errors: string[] = [];

  const switchTo = (language: string) => page.getByRole("banner").getByText(language).click();

  before(async () => {
    process.env["RACKBOND_REQUESTS_PER_MINUTE"] = "1000000";
    w = await startCallable();
    const options = { baseURL: w.program.apiUrl, locale: "en-US", timezoneId: "UTC", reducedMotion: "reduce" } as const;
    page = await (await (await launchBrowser()).newContext(options)).newPage();
    page.setDefaultTimeout(scaledMs(30_000));
    page.on("pageerror", ({ message }) => errors.push(message));
  });
  afterEach(() => expect(errors).to.deep.equal([]));
  after(() => w.stop());

  it("shows an equity investor the price that binds, the prices to come, and what the table leaves open", async () => {
    const drawn = Number(await w.program.contracts.facility(w.address).drawnAssets(1)) / 1e6;
    const [today, last] = [1.3, 0.1].map((part) =>
      (drawn * part).toLocaleString("en-US", { minimumFractionDigits: 2 }),
    );
    await page.goto(`/facilities/${w.address}?tranche=1`);
    const prices = page.getByTestId("call-prices");
    await prices.getByText("Set by the table of call prices").waitFor();
    expect(await prices.innerText())
      .to.match(new RegExp(`Price of a call today\\s+${today}`))
      .and.contain("130.00%")
      .and.contain("does not bind a casualty release");
    expect(await page.getByRole("note").allInnerTexts()).to.match(/at least the price in its table/);
    expect(await faultsOf(page, "call-prices", true)).to.deep.equal([]);
    expect(await prices.innerText()).to.match(new RegExp(`any later day\\s+10.00%\\s+${last}`));

    await switchTo("日本語");
    await prices.getByText("償還価格表により決定").waitFor();
    expect(await prices.innerText())
      .to.match(new RegExp(`本日の償還価格\\s+${today}`))
      .and.contain("従量制の賃料は保護しません");
    expect(await faultsOf(page, "call-prices-ja", false)).to.deep.equal([]);
    await switchTo("English");
  });

  it("writes a table for a sponsor's callable purchase, and keeps it fresh while the form changes", async () => {
    await page.goto("/sponsor");
    await page.getByLabel("Callable from month (optional)").fill("1");
    await page.getByText("No refinancing is possible").first().waitFor();
    await page.getByLabel("Rent of a GPU-hour").fill("2.60");
    const saving = page.waitForEvent("download");
    await page.getByRole("button", { name: "Save the deal file" }).click();
    const deal = parseDeal("deal", JSON.parse(await text(await (await saving).createReadStream()))).content;
    expect([deal.callPricesBps!.length > 30, judgeTerms(deal)]).to.deep.equal([true, []]);

    await page.getByRole("button", { name: "Edit as a file" }).click();
    const editor = page.getByLabel("Deal file", { exact: true });
    await editor.fill((await editor.inputValue()).replace('"2.60"', '"2.50"'));
    await switchTo("日本語");
    await page.getByText("償還価格表が現在の案件の条件と一致しません").waitFor();
    expect(await faultsOf(page, "call-prices-sponsor-ja", false)).to.deep.equal([]);
    await page.getByRole("button", { name: "提案する償還価格表を書き込む" }).click();
    await page.getByText("償還価格表が現在の案件の条件と一致しません").waitFor({ state: "detached" });
    await page.getByText("借り換えできません").waitFor();

    const file = page.locator("textarea");
    await file.fill((await file.inputValue()).replace('"2.50"', '"2.70"'));
    await page.getByTestId("refusals").getByText("償還価格表が提案された表を下回っています").waitFor();
    await page.getByRole("button", { name: "提案する償還価格表を書き込む" }).click();
    await page.getByTestId("refusals").waitFor({ state: "detached" });
  });
});
