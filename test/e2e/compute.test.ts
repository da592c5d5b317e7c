import { expect } from "chai";
import { id, type Wallet } from "ethers";
import type { Locator, Page } from "playwright-core";

import { scaledMs } from "../../server/base/timeLimit.ts";
import { gpuModel } from "../../world/catalogue.ts";
import { fund } from "../../world/seed.ts";
import type { Series } from "../../server/schemas/compute/series.ts";
import { contractsAt, send } from "../../server/protocol/contracts.ts";
import { lookAt } from "./looking.ts";
import { startStage, type Stage, type Visitor, type VisitOptions } from "./stage.ts";
import { confirm, confirmAll, connect } from "./visiting.ts";

// GPU-hours from the offer to the refund: an operator offers a lot, one buyer buys and resells, another uses the hours.
// The lot has no agent, so it is silent, and its reports show nothing delivered.

const SHOWN_MS = scaledMs(60_000);
const USD = 10n ** 6n;
const DAY_SEC = 86_400;
const KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl";
const SILENT = "Include lots that send no readings";

describe("the compute market", function () {
  this.timeout(1_800_000);
  let stage: Stage;
  let lotId: bigint;
  let wallets: Record<"seller" | "first" | "second", Wallet>;
  let seller: Visitor, first: Visitor, second: Visitor;

  const contractsOf = (wallet: Wallet) =>
    contractsAt(stage.job.world.deployment.addresses, wallet.connect(stage.job.provider));
  const cashOf = (wallet: Wallet) =>
    contractsOf(wallet).classToken(stage.job.world.deployment.addresses.asset).balanceOf(wallet.address);
  const allSeries = async () => {
    await stage.job.program.follow();
    const answer = await fetch(`${stage.url}/v1/compute/series?lotId=${lotId}`);
    return ((await answer.json()) as { items: Series[] }).items.toReversed();
  };
  const field = (within: Page | Locator, label: string) => within.getByLabel(label, { exact: true });
  const press = (within: Page | Locator, name: string) => within.getByRole("button", { name, exact: true }).click();
  const rowsOf = (page: Page, list: string) =>
    page.getByRole("region", { name: list, exact: true }).locator("tbody tr");
  const act = async (page: Page, name: string) => {
    await press(page, name);
    await confirmAll(page);
  };
  const refused = async (page: Page, name: string, sentence: RegExp) => {
    await press(page, name);
    await page.getByRole("dialog").getByText(sentence).waitFor();
    await press(page.getByRole("dialog"), "Not now");
  };
  const tab = (page: Page, name: string) => page.getByRole("tab", { name, exact: true }).click();

  before(async () => {
    stage = await startStage(false);
    const { world, provider } = stage.job;
    const { cast, deployment } = world;
    wallets = { seller: cast.operator, first: cast.investors[0]!, second: cast.investors[1]! };
    for (const wallet of Object.values(wallets))
      await fund({ provider, addresses: deployment.addresses }, wallet, deployment.addresses.asset, 100_000n * USD);
    const { registry } = contractsOf(cast.operator);
    // The demo sells hours too, but none in Finland.
    const siteId = await registry.registerSite.staticCall("0x4649", id("FI"));
    await send(registry.registerSite("0x4649", id("FI")));
    const lot = [siteId, id(gpuModel("H100").name), 8, 240_000n * USD, 1, id("a lot without an agent")] as const;
    lotId = await registry.registerLot.staticCall(...lot);
    await send(registry.registerLot(...lot));
    const nowAt = (await provider.getBlock("latest"))!.timestamp;
    await send(contractsOf(cast.auditor).registry.attest(lotId, 2, nowAt + 90 * DAY_SEC, id("report")));
    await stage.passHours(1);
    const visit = async (path: string, wallet: Wallet, locale: VisitOptions["locale"] = "en-US") => {
      const visitor = await stage.visit(path, { wallet, locale });
      visitor.page.setDefaultTimeout(SHOWN_MS);
      await connect(visitor);
      return visitor;
    };
    seller = await visit("/operator/compute", wallets.seller);
    first = await visit("/compute/hours", wallets.first, "de-DE");
    second = await visit("/compute/hours", wallets.second);
  });
  after(() => Promise.all([seller, first, second].map(({ context }) => context.close())));
  afterEach(() => expect([seller, first, second].flatMap(({ complaints }) => complaints)).to.deep.equal([]));

  it("lets an operator offer a lot with one price, and says why it cannot offer the same hours again", async () => {
    const { page } = seller;
    await field(page, "Lot").selectOption(String(lotId));
    await field(page, "Start price per GPU-hour").fill("2");
    await field(page, "Days").fill("10");
    await act(page, "Offer these hours");
    const [series] = await allSeries();
    expect(series).to.include({ state: "Selling", gpuCount: 8 });
    // Spot sales need no bond.
    expect([series!.floor.minAssets, series!.pricing.capAssets, series!.funds.bondAssets]).to.deep.equal(
      [USD, 4n * USD, 0n].map(String),
    );
    await field(page, "Days").fill("9");
    await refused(page, "Offer these hours", /Another series has some of these GPUs from/);
  });

  it("finds hours for a buyer, who pays what it was shown; an amount with two meanings is not taken", async () => {
    const { page } = first;
    await page.goto("/compute");
    const find = page.getByTestId("find");
    await find.getByText("More conditions").click();
    await field(find, "Countries").fill("fi");
    await find.getByText("Series left out because their lots send no readings: 1.").waitFor();
    expect(await rowsOf(page, "Series").filter({ hasText: ", FI" }).count()).to.equal(0);
    await field(page, SILENT).check();
    await rowsOf(page, "Series").filter({ hasText: ", FI" }).getByText("Sends no readings").waitFor();
    await field(find, "GPUs").fill("9");
    await find.getByText("In the tightest hour, 8 GPUs are free").waitFor();
    await field(find, "GPUs").fill("4");
    await field(find, "Hours").fill("6");
    await field(find, "Start").selectOption({ index: 2 });
    await field(find, "Highest price per GPU-hour").fill("2.500");
    await find.getByText(/This can mean/).waitFor();
    expect(await find.getByRole("button", { name: "Buy these hours" }).isDisabled()).to.equal(true);
    await field(find, "Highest price per GPU-hour").fill("2,5");
    await find.getByText("Total: 48.00 tUSD").waitFor();
    const before = await cashOf(wallets.first);
    await act(page, "Buy these hours");
    expect(before - (await cashOf(wallets.first))).to.equal(48n * USD);
  });

  it("lets the buyer split its hours, transfer some and list others, but not above their price", async () => {
    const { page } = first;
    await page.goto("/compute/hours");
    const rights = rowsOf(page, "Hours that you hold");
    const chosen = page.getByTestId("chosen");
    await press(rights.first(), "Use or pass on…");
    await tab(page, "Split");
    await field(chosen, "Split at").selectOption({ index: 1 });
    await act(page, "Split these hours");
    await rights.nth(1).waitFor();
    await press(rights.first(), "Use or pass on…"); // the later four hours
    await field(chosen, "GPUs").fill("1");
    await tab(page, "Transfer");
    await field(chosen, "Receiver's address").fill(wallets.second.address);
    await act(page, "Transfer these hours");
    await field(chosen, "GPUs").fill("3");
    await tab(page, "Resell");
    await field(chosen, "Price per GPU-hour").fill("2,5");
    await refused(page, "List for resale", /above the limit of 2 tUSD/);
    await field(chosen, "Price per GPU-hour").fill("1,5");
    await act(page, "List for resale");
    await rowsOf(page, "Your resales").getByText("1.5000 tUSD").waitFor();
  });

  it("lets another buyer take the resale and use it with a public key, which the operator sees", async () => {
    const { page } = second;
    await page.goto("/compute");
    await field(page, SILENT).check();
    await press(rowsOf(page, "Resales").filter({ hasText: ", FI" }), "Buy…");
    const before = await cashOf(wallets.first);
    await act(page, "Buy from this holder");
    expect((await cashOf(wallets.first)) - before).to.equal(18n * USD);
    await rowsOf(first.page, "Your payments").filter({ hasText: "Resold" }).getByText("18.00 tUSD").waitFor();

    await page.goto("/compute/hours");
    await press(rowsOf(page, "Hours that you hold").first(), "Use or pass on…");
    await field(page, "Public SSH key").fill("-----BEGIN OPENSSH PRIVATE KEY-----");
    await page.getByText("This is a private key").waitFor();
    await field(page, "Public SSH key").fill(`${KEY} somebody@example.com`);
    await act(page, "Use these hours");
    await rowsOf(page, "Hours in use").getByText("not named yet").waitFor();
    await press(rowsOf(seller.page, "Series").filter({ hasText: ", FI" }), "Manage");
    await rowsOf(seller.page, "Access to give").getByText(KEY, { exact: true }).waitFor();
    await act(seller.page, "Waive the fee");
    await rowsOf(page, "Hours in use").getByRole("link", { name: "Allocation 1" }).click();
    await page.getByText("This series has no bastion.").waitFor();
    await page.getByTestId("stop").getByText("The seller has waived it").waitFor();
    expect(await page.getByTestId("stop").locator("dt + dd").allInnerTexts()).to.deep.equal([
      "32.00 tUSD",
      "0.00 tUSD",
    ]);
  });

  it("takes a purchase and a standing order on the page of the series, and gives the order's money back", async () => {
    const { page } = second;
    await page.goto(`/compute/series/${(await allSeries())[0]!.seriesId}`);
    await act(page, "Buy these hours");
    const before = await cashOf(wallets.second);
    await tab(page, "Standing order");
    await field(page, "Highest price per GPU-hour").fill("1.25");
    await field(page, "Public SSH key").fill(KEY);
    await act(page, "Place the order");
    expect(before - (await cashOf(wallets.second))).to.equal(1_250_000n);
    await page.goto("/compute/hours");
    await act(page, "Close the order");
    expect(await cashOf(wallets.second)).to.equal(before);
  });

  it("lets the operator change floor and bond, announce maintenance and take hours back", async () => {
    const { page } = seller;
    const chosen = page.getByTestId("chosen");
    const [before] = await allSeries();
    await field(chosen, "Least price per GPU-hour").fill("1.5");
    await field(chosen, "Power price (USD/MWh)").fill("0");
    await act(page, "Set the floor");
    await tab(page, "Seller's bond");
    await field(chosen, "Amount").fill("300");
    await act(page, "Add to the bond");
    await field(chosen, "Amount").fill("100");
    await act(page, "Withdraw from the bond");
    await tab(page, "Maintenance");
    await field(chosen, "Reason").selectOption({ label: "Cooling" });
    await act(page, "Announce maintenance");
    await tab(page, "Take back");
    const endAt = String(Number(before!.untilAt) - DAY_SEC);
    await field(chosen, "Take back all hours from").selectOption(endAt);
    await act(page, "Take these hours back");
    const [after] = await allSeries();
    expect([after!.floor.dayAssets, after!.maintenance[0]?.reason, after!.endAt]).to.deep.equal([
      "1500000",
      "Cooling",
      endAt,
    ]);
    expect(BigInt(after!.funds.bondAssets)).to.equal(200n * USD);
  });

  it("auctions a later window of hosts behind a bastion, whose best bid is in the forward curve", async () => {
    const [earlier] = await allSeries();
    const firstDay = new Date(Number(earlier!.untilAt) * 1000).toISOString().slice(0, 10);
    await field(seller.page, "First day (UTC)").fill(firstDay);
    await field(seller.page, "GPUs to auction").fill("4");
    const offer = seller.page.getByTestId("offer");
    await offer.getByLabel("Let buyers in through a bastion").check();
    await field(offer, "Bastion's host key").fill(KEY);
    await field(offer, "Bastion").fill("bastion.example.com; id");
    await offer.getByText("Write it like bastion.example.com:2222").waitFor();
    await field(offer, "Bastion").fill("bastion.example.com");
    await field(offer, "GPUs per host").fill("4");
    await field(offer, "Memory of each host").fill("2 TB");
    await act(seller.page, "Offer these hours");
    await press(rowsOf(seller.page, "Series").filter({ hasText: "In auction" }), "Manage");
    await tab(seller.page, "Bastion");
    await act(seller.page, "Pause sales");
    await act(seller.page, "Resume sales");
    expect((await allSeries())[1]!.hosting).to.deep.include({
      hostGpuCount: 4,
      bastion: { endpoint: "rackbond-jump@bastion.example.com:22", hostKey: KEY },
      isPaused: false,
    });
    const { page } = second;
    await page.goto(`/compute/series/${(await allSeries())[1]!.seriesId}`);
    await page.getByText("Memory 2 TB").first().waitFor();
    await field(seller.page.getByRole("tabpanel"), "Memory of each host").fill("");
    await act(seller.page, "Set the bastion");
    expect((await allSeries())[1]!.hosting!.machine.memory).to.equal(null);
    await field(page, "Price per GPU-hour").fill("1.75");
    await act(page, "Place the bid");
    await page.goto("/compute");
    await rowsOf(page, "Window").getByText("1.7500 tUSD").waitFor();
  });

  it("rents the demo's host, and turns the bastion's ticket into a line to log in with", async () => {
    const { page } = first;
    await page.goto("/compute?gpus=1");
    await press(page, "Ask for 2 GPUs");
    await field(page, "Hours").fill("12");
    await field(page, "Public SSH key").fill(KEY);
    await page.getByText("CUDA 12.8").waitFor();
    await press(page, "Rent these hosts");
    await confirm(page);
    await page.waitForURL("/compute/allocations/2");
    await page.getByTestId("next-step").getByText("Open your rental").waitFor();
    await page.getByText("your files are deleted at").waitFor();
    await page.getByText("With ssh alone").click();
    const ticket = { allocationId: "2", firstDevice: 0, address: "10.0.0.11:2222", user: "rb-2", hostKey: KEY };
    const paste = (one: object) => field(page, "2. Paste what it printed").fill(JSON.stringify({ tickets: [one] }));
    await paste({ ...ticket, user: "$(id)" });
    await page.getByText("This is not a list of tickets.").waitFor();
    await paste(ticket);
    await page.getByText("-p 2222 rb-2@10.0.0.11").waitFor();
  });

  it("names the devices, and lets their user prove that they were missing", async () => {
    const { page } = second;
    await page.goto("/health");
    await stage.passHours(7);
    await page.goto("/compute/allocations/1");
    await page.getByText("GPU numbers: 0–3").waitFor();
    await rowsOf(page, "Measured hours").getByText("0.00%").first().waitFor();
    await act(page, "Prove the missing hours");
    const proven = rowsOf(page, "Measured hours").last().locator("td").last();
    await proven.getByText("4 hr").waitFor();
  });

  it("fits its pages into every window, in both languages", async () => {
    const [spot, auctioned] = (await allSeries()).map(({ seriesId }) => `/compute/series/${seriesId}`);
    const pages = {
      compute: "/compute",
      series: spot!,
      auction: auctioned!,
      hours: "/compute/hours",
      selling: "/operator/compute",
      allocation: "/compute/allocations/1",
      host: "/compute/allocations/2",
    };
    for (const [name, path] of Object.entries(pages)) {
      const visitor = await stage.visit(path, {
        timeZone: "Asia/Tokyo",
        wallet: name === "selling" ? wallets.seller : name === "host" ? wallets.first : wallets.second,
      });
      await connect(visitor);
      await lookAt(visitor.page, `market-${name}`);
      expect(visitor.complaints).to.deep.equal([]);
      await visitor.context.close();
    }
  });

  it("refunds the hours that were proven, and those that the meters do not show", async () => {
    const { page } = second;
    for (const visitor of [seller, first, second]) await visitor.page.goto("/health");
    while ((await allSeries())[0]!.supply.lapsedUnits === 0) await stage.passHours(4);
    await stage.passHours(2);
    await page.goto("/compute/hours");
    await rowsOf(page, "Hours in use").getByText("Not delivered: 16 hr").waitFor();
    await rowsOf(page, "Refunds paid").first().waitFor();
  });
});
