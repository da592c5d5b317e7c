import { expect } from "chai";
import { id, Wallet } from "ethers";
import type { Page } from "playwright-core";

import { scaledMs } from "../../server/base/timeLimit.ts";
import { theStage, type Newcomer, type Stage } from "./stage.ts";
import { confirmAll, confirmClosing, connect, settled, unfold } from "./visiting.ts";

const SHOWN_MS = scaledMs(60_000);
const CHANGES = "Replace a GPU, correct or retire a lot";
const NEW_GPU = "GPU-5F2C9A10-77AA-4C1E-9D3B-1B0F6E2D4A77";
const serialAt = (index: number) => `165492300770${index}`;

/** A newcomer fills in the long forms, leaves them, and comes back. It adds two sites and a lot to the stage. */
export function describeTypedForms(): void {
  describe("what a visitor has typed", function () {
    this.timeout(600_000);
    let stage: Stage;
    let visitor: Newcomer;
    let page: Page;
    const field = (label: string) => page.getByLabel(label, { exact: true });
    const select = (name: string) => page.getByRole("combobox", { name, exact: true });
    const press = (name: string) => page.getByRole("main").getByRole("button", { name, exact: true }).click();
    const open = async (path: string) => {
      await stage.job.program.follow();
      await page.goto(path);
      await settled(page);
    };
    const leaveAndReturn = async () => {
      await page.getByRole("banner").getByRole("link", { name: "Rackbond" }).click();
      await page.waitForURL("/");
      await page.goBack();
    };
    const typeSite = async (country: string, zone: string) => {
      await select("Country").fill(country);
      await page.getByRole("option", { name: country }).first().click();
      await page.getByLabel("Grid zone").fill(zone);
    };

    before(async () => {
      stage = await theStage();
      visitor = await stage.tryAs("operator");
      page = visitor.page;
      page.setDefaultTimeout(SHOWN_MS);
    });
    after(() => visitor.context.close());

    it("stays in a deal, whose faults have the labels of their fields", async () => {
      await open("/sponsor");
      await field("Coupon").fill("10");
      await leaveAndReturn();
      await page.reload();
      expect(await field("Coupon").inputValue()).to.equal("10");
      expect(await page.getByTestId("faults").innerText()).to.match(/\nCoupon is "10": .* like "4\.5%"/);
      await press("Edit as a file");
      await page.reload();
      expect(await field("Deal file").inputValue()).to.contain('"coupon": "10"');
    });

    it("does not pass to another account in the same tab", async () => {
      const wallet = new Wallet(id("first typist"));
      const other = await stage.visit("/sponsor", { wallet });
      await connect(other);
      const coupon = other.page.getByLabel("Coupon", { exact: true });
      await coupon.fill("10");
      await other.wallet!.select(new Wallet(id("second typist")));
      await other.page.getByTestId("faults").waitFor({ state: "detached" });
      expect(await coupon.inputValue()).to.match(/%$/);
      await other.context.close();
    });

    it("stays in a profile, when another part is changed", async () => {
      await open("/profile");
      await field("Name").fill("Saimaa Compute");
      await field("Website").fill("https://example.com/");
      await press("Publish the name");
      await confirmAll(page);
      await open("/profile");
      expect(await field("Name").inputValue()).to.equal("Saimaa Compute");
      await field("Name").fill("Saimaa Oy");
      await press("Publish the name");
      await confirmAll(page);
      const { profiles } = stage.job.program.contracts;
      const events = await profiles!.queryFilter(profiles!.filters.ProfileSet(visitor.account));
      expect(events.at(-1)!.args.slice(1)).to.deep.equal(["Saimaa Oy", "https://example.com/"]);
    });

    it("stays in a new lot, which goes to the typed site and not to the registered one", async () => {
      const { registry } = stage.job.program.contracts;
      await page.goto("/actions?action=operator+site");
      await field("Country").fill("US");
      await field("Grid zone").fill("ERCOT");
      await press("Preview");
      await confirmAll(page);
      await open("/operator/register");
      await press("Register a site");
      await typeSite("Finland", "FI");
      await select("GPU model").click();
      await page.getByRole("option", { name: /H100/ }).first().click();
      await page.getByLabel("Acquisition cost of the lot").fill("240000");
      await page.getByLabel("In service since").fill("2025-12-01");
      await page.reload();
      const rows = stage.newHost(77).rows.map((row, index) => `${serialAt(index)},${row}`);
      const buffer = Buffer.from(["serial,uuid,hostname,node_point", ...rows].join("\n"));
      await page.locator("input[type=file]").first().setInputFiles({ name: "gpus.csv", mimeType: "text/csv", buffer });
      await page.getByTestId("sound").waitFor();
      await leaveAndReturn();
      await page.getByTestId("sound").waitFor();
      await press("Register lot");
      await confirmClosing(page);
      const lot = await registry.lot((await page.getByTestId("enrolled").getAttribute("data-lot"))!);
      expect([(await registry.sites(lot.siteId)).country, lot.costAssets]).to.deep.equal(["0x4649", 240_000_000_000n]);
    });

    it("is gone after the registration, and a site that is registered by itself is chosen", async () => {
      await open("/operator/register");
      expect(await page.getByLabel("Acquisition cost of the lot").inputValue()).to.equal("");
      await press("Register a site");
      await typeSite("Japan", "Tokyo");
      await press("Register site");
      await confirmAll(page);
      await stage.job.program.follow();
      await select("Site").and(page.locator('[value$="Tokyo"]')).waitFor();
    });

    it("names a GPU that is replaced, by its serial in the registered list", async () => {
      await open("/operator");
      await unfold(page, CHANGES);
      await page.getByLabel("Old GPU (UUID or serial)").fill(serialAt(2));
      await page.getByLabel("UUID of the new GPU").fill(NEW_GPU);
      await press("Replace the GPU");
      await page.getByRole("dialog").getByText("GPU 2", { exact: true }).waitFor();
      await page.keyboard.press("Escape");
    });

    it("stays in a lease's draft until it is cancelled, and in an offer of hours", async () => {
      await stage.answer();
      await open("/operator/leases");
      const rent = page.getByTestId("draft").getByLabel(/^Rent per month/);
      await rent.fill("9100");
      await page.reload();
      expect(await rent.inputValue()).to.equal("9100");
      await press("Cancel");
      await press("Draft a lease");
      expect(await rent.inputValue()).to.equal("");

      await open("/operator/compute");
      const days = page.getByTestId("offer").getByLabel("Days", { exact: true });
      await days.fill("3");
      await page.reload();
      expect(await days.inputValue()).to.equal("3");
    });

    it("gives a lot that the fleet does not call running while no agent reports", async () => {
      await stage.passHours(2);
      await open("/operator");
      expect(await page.getByText(/GPUs: /).innerText()).to.match(/GPUs: 8 have no reading in the last report\.$/);
      expect(visitor.complaints).to.deep.equal([]);
    });
  });
}
