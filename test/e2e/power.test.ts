import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import type { Wallet } from "ethers";
import { chromium, type Browser, type Page } from "playwright-core";

import { callsOf } from "../../server/actions/action.ts";
import { planFromTexts } from "../../server/actions/fields.ts";
import { SETTLE } from "../../server/actions/power/delivering.ts";
import { scaledMs } from "../../server/base/timeLimit.ts";
import { send } from "../../server/protocol/contracts.ts";
import type { Served } from "../server/agent/places.ts";
import { FREE, LEASED, USD, hour, outage, startMarket, type MarketStage } from "../worlds/market.ts";
import { serveApi } from "../server/power/servedApi.ts";
import { confirmAll, connect, settled } from "./visiting.ts";
import { injectWallet } from "./wallet.ts";

// An operator and its lessee in a power programme, on a small chain of its own. The event has two hours from 04:00 on
// the second day, and the lot draws 6.72 kWh an hour.

const FROM = 28;
const PATIENCE_MS = scaledMs(120_000);
const SHEDDING = outage(LEASED, { 4: 6n, 5: 6n, [FROM]: 2n, [FROM + 1]: 2n }, true);

describe("an operator in a power programme", function () {
  this.timeout(600_000);
  let s: MarketStage;
  let api: Served | undefined;
  let browser: Browser | undefined;
  let page: Page;

  async function visit(by: Wallet, locale = "en-US"): Promise<Page> {
    const context = await browser!.newContext({ locale, viewport: { width: 1440, height: 900 } });
    context.setDefaultTimeout(PATIENCE_MS);
    const wallet = await injectWallet(context, by, s.rpcUrl);
    const opened = await context.newPage();
    await opened.goto(`${api!.url}/operator/power`);
    await connect({ context, page: opened, wallet, complaints: [] });
    await settled(opened);
    return opened;
  }
  const press = (name: string, on = page) => on.getByRole("button", { name, exact: true }).click();

  before(async () => {
    s = await startMarket();
    const terms = { siteId: 1, kind: 0, minEvidenceClass: 3, toleranceBps: 2_000, utcOffsetSec: 0 };
    await send(s.as(s.bob).power!.open({ ...terms, capAssetsPerMWh: 5_000n * USD }, "<b>Summer peak</b>"));
    writeFileSync(join(s.folder, "deployment.json"), JSON.stringify(s.deployment));
    api = await serveApi(s, "deployment.json");
    browser = await chromium.launch({
      executablePath: process.env["CHROMIUM"] ?? "/usr/bin/chromium",
      args: ["--no-sandbox", "--disable-dev-shm-usage"],
      timeout: scaledMs(180_000),
    });
    page = await visit(s.cast.operator);
  });
  after(async () => {
    await browser?.close();
    await api?.close();
    await s.stop();
  });

  it("comes to a deployment without the demo, whose way in says who gives permission", async () => {
    const newcomer = await browser!.newPage({ locale: "en-US" });
    newcomer.setDefaultTimeout(PATIENCE_MS);
    await newcomer.goto(api!.url);
    await newcomer.getByTestId("way-in").click();
    await newcomer.getByText("You need no permission to register a site").waitFor();
    await settled(newcomer);
    expect(await newcomer.getByTestId("permission").innerText()).to.match(/KYC providers[^]+0x\w{4}…\w{4}/);
    expect(await newcomer.getByTestId("try-operator").count()).to.equal(0);
    await newcomer.close();
  });

  it("joins; the payer's name for the programme stays text", async () => {
    await page.getByText("<b>Summer peak</b>").waitFor();
    await press("Join programme 1");
    await confirmAll(page);
    expect((await s.contracts.power!.programmeOf(1)).isJoined).to.equal(true);
  });

  it("commits a leased lot once its lessee has allowed the hours", async () => {
    await s.report(6, SHEDDING);
    const payer = s.as(s.bob).power!;
    await send(s.coinOf(s.bob).approve(payer.target, 45n * USD));
    const hours = { fromAt: hour(FROM), untilAt: hour(FROM + 2) };
    await send(payer.announce({ ...hours, programmeId: 1, wantedWh: 30_000, assetsPerMWh: 1_500n * USD }, "peak"));
    await press("Commit a lot to event 1");
    await page.getByRole("textbox", { name: "Energy offered over all hours" }).fill("12.5");
    await press("Preview");
    await page.getByRole("dialog").getByText("the lessee of lease 1 allows 0").waitFor();
    await page.keyboard.press("Escape");

    const lessee = await visit(s.cast.lessees[0]!);
    await lessee.getByRole("textbox", { name: "Allow hours for lease 1" }).fill("40");
    await press("Allow hours", lessee);
    await confirmAll(lessee);
    await lessee.context().close();

    await press("Preview");
    await page.getByRole("dialog").getByText("18.75").waitFor();
    await confirmAll(page);
    expect([...(await s.contracts.power!.commitmentOf(1))]).to.deep.equal([1n, LEASED, 12_500n, 0n, false]);
    await page.getByRole("region", { name: "Leased lots" }).getByRole("cell", { name: "38" }).waitFor();
  });

  it("withdraws another lot from the event", async () => {
    await send(s.as(s.cast.operator).power!.commit(1, FREE, 1_000));
    await press("Withdraw lot 3 from event 1");
    await confirmAll(page);
    await page.getByRole("region", { name: "Commitments and results" }).getByText("Withdrawn").waitFor();
  });

  it("sees both baselines, that they differ, and the income, also in Japanese; and leaves", async () => {
    await s.report(FROM + 5, SHEDDING);
    await s.reach(hour(FROM + 30));
    const keeper = s.cast.keeper.connect(s.provider);
    const { deployment, provider, contracts } = s;
    const asset = { symbol: "tUSD", decimalCount: 6 };
    const context = { deployment, provider, contracts, asset, account: keeper.address };
    for (const { to, data } of callsOf(await planFromTexts(SETTLE, context, { commitment: "1" })))
      await send(keeper.sendTransaction({ to, data }));
    const results = page.getByRole("region", { name: "Commitments and results" });
    await results.getByText("Baselines differ").waitFor();
    expect(await results.innerText()).to.match(
      /12\.50\s*kWh\s+13\.44\s*kWh\s+10\.08\s*kWh\s+1 day\s+3\.36\s*kWh\s+6\.72\s*kWh\s+10\.08/,
    );
    await press("Leave programme 1");
    await confirmAll(page);
    expect((await s.contracts.power!.programmeOf(1)).isJoined).to.equal(false);
    const japanese = await visit(s.cast.operator, "ja-JP");
    await japanese.getByText("ベースラインに乖離").waitFor();
  });
});
