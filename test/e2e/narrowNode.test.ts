import { expect } from "chai";
import { id } from "ethers";
import type { Locator, Page } from "playwright-core";

import { contractsAt, send } from "../../server/protocol/contracts.ts";
import type { Series } from "../../server/schemas/compute/series.ts";
import { gpuModel } from "../../world/catalogue.ts";
import { lookAt } from "./looking.ts";
import { startStage, type Stage, type Visitor } from "./stage.ts";
import { CONFIRM, confirmAll, connect } from "./visiting.ts";

// The wallet's node searches ten blocks at a time, on a chain with millions.

const OFFER = "Use the portal's answer";
const MARK = "Based on the portal's answer";

describe("a wallet whose node cannot search the chain's history", function () {
  this.timeout(900_000);
  let stage: Stage;
  let seller: Visitor;
  let lotId: bigint;

  const press = (within: Page | Locator, name: string) => within.getByRole("button", { name, exact: true }).click();

  before(async () => {
    stage = await startStage(false);
    const { world, provider } = stage.job;
    const { operator, auditor } = world.cast;
    const { registry } = contractsAt(world.deployment.addresses, operator.connect(provider));
    const siteId = await registry.registerSite.staticCall("0x4649", id("FI"));
    await send(registry.registerSite("0x4649", id("FI")));
    const lot = [siteId, id(gpuModel("H100").name), 8, 240_000_000_000n, 1, id("a lot without an agent")] as const;
    lotId = await registry.registerLot.staticCall(...lot);
    await send(registry.registerLot(...lot));
    const nowAt = (await provider.getBlock("latest"))!.timestamp;
    await send(registry.connect(auditor.connect(provider)).attest(lotId, 2, nowAt + 90 * 86_400, id("report")));
    await stage.passHours(1);
    seller = await stage.visit("/operator/compute", {
      wallet: operator,
      habits: { searchCount: 10, emptyCount: 5_000_000 },
    });
    await connect(seller);
  });
  after(() => seller.context.close());
  afterEach(() => expect(seller.complaints).to.deep.equal([]));

  it("is offered the portal's answer in a dialog, whose preview is then marked", async () => {
    const { page } = seller;
    const dialog = page.getByRole("dialog");
    const screens = process.env["E2E_SCREENS"];
    const shoot = (name: string) => screens !== undefined && page.screenshot({ path: `${screens}/${name}.png` });
    await page.getByLabel("Lot", { exact: true }).selectOption(String(lotId));
    await page.getByLabel("Start price per GPU-hour", { exact: true }).fill("2");
    await page.getByLabel("Days", { exact: true }).fill("10");
    await press(page, "Offer these hours");
    await confirmAll(page);
    await stage.job.program.follow();
    const listed = await fetch(`${stage.url}/v1/compute/series?lotId=${lotId}`);
    const [series] = ((await listed.json()) as { items: Series[] }).items;
    // The seller's own page takes a series from the API. This form finds it in the market's events.
    await page.goto("/actions?action=compute+floor");
    const form = page.getByRole("main");
    await form.getByLabel("Series", { exact: true }).first().fill(series!.seriesId);
    await form.getByLabel("Least price per GPU-hour").first().fill("1.5");
    await press(form, "Preview");
    await dialog.getByText("searches too few blocks at a time").waitFor();
    expect(await dialog.getByText(MARK).count()).to.equal(0);
    await shoot("narrow-dialog-offer");
    await press(dialog, OFFER);
    await dialog.getByRole("button", { name: CONFIRM, disabled: false }).waitFor();
    expect(await dialog.getByText(MARK).count()).to.equal(1);
    await shoot("narrow-dialog-mark");
    await confirmAll(page);
  });

  it("is offered it again on the page of duplicates, which until then says what it has not compared", async () => {
    const { page } = seller;
    await page.goto("/audit/duplicates");
    const lack = page.getByText("Former lists were not compared");
    await lack.waitFor();
    await lookAt(page, "narrow-duplicates-offer");
    await press(page, OFFER);
    await page.getByText(MARK).waitFor();
    await lack.waitFor({ state: "detached" });
    await lookAt(page, "narrow-duplicates-mark");
  });
});
