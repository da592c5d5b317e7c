import { expect } from "chai";
import type { Page } from "playwright-core";

import { scaledMs } from "../../server/base/timeLimit.ts";
import { startCallable } from "../worlds/callable.ts";
import { faultsOf } from "./looking.ts";
import { launchBrowser } from "./stage.ts";

describe("the known issues on a facility's page", function () {
  this.timeout(900_000);
  let w: Awaited<ReturnType<typeof startCallable>>;
  let page: Page;

  before(async () => {
    process.env["RACKBOND_REQUESTS_PER_MINUTE"] = "1000000";
    w = await startCallable();
    const options = { baseURL: w.program.apiUrl, locale: "en-US", timezoneId: "UTC", reducedMotion: "reduce" } as const;
    page = await (await (await launchBrowser()).newContext(options)).newPage();
    page.setDefaultTimeout(scaledMs(30_000));
  });
  after(() => w.stop());

  it("are those of a callable purchase of one lot, in both languages", async () => {
    await page.goto(`/facilities/${w.address}`);
    await page.getByRole("note").getByText("Known issue 15: A call takes the equity's profit").waitFor();
    const fold = page.locator("#known-issues");
    await fold.locator("summary").click();
    await fold.getByText("A lone bidder sets the price").waitFor();
    const numbers = await Promise.all((await fold.locator("li").all()).map((item) => item.getAttribute("value")));
    expect(numbers).to.include.members(["1", "3", "4", "15", "19"]).and.not.include("5").and.not.include("16");
    await fold.getByText(/an operator without a rival waits.* The most that it can cost: the lot's worth\./).waitFor();
    expect(await fold.innerText())
      .to.match(/Only with loans against shares\s+The first depositor/)
      .and.not.match(/0\.9\.0|\d, \d/);
    const manual = await page.request.get((await fold.getByRole("link").getAttribute("href"))!);
    expect(manual.headers()["content-type"]).to.contain("text/plain");
    expect(await manual.text()).to.contain("### 3. A lone bidder sets the price");
    expect(await faultsOf(page, "known-issues", true)).to.deep.equal([]);

    await page.getByRole("banner").getByText("日本語").click();
    await fold.getByText("入札者が一人だと価格を決められます").waitFor();
    expect(await faultsOf(page, "known-issues-ja", false)).to.deep.equal([]);
  });
});
