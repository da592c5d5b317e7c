import { join } from "node:path";

import { expect } from "chai";
import type { Page } from "playwright-core";

import type { Program } from "../../server/local.ts";
import { contractsAt, INTERFACES, send } from "../../server/protocol/contracts.ts";
import { DAY_SEC } from "../../server/protocol/seconds.ts";
import { headAt } from "../../world/blockTime.ts";
import {
  advanceTo,
  FIRST_PAYMENT_AT,
  runHour,
  startRunning,
  startWorld,
  type RunningWorld,
} from "../worlds/withProgram.ts";
import { lookAt } from "./looking.ts";
import { launchBrowser } from "./stage.ts";
import { confirmAll, connect, unfold } from "./visiting.ts";
import { injectWallet } from "./wallet.ts";

// A loan has missed its first interest, and lot 1 is on auction. The deployer is both administrator and security agent.

describe("the security agent on the staff's page", function () {
  this.timeout(600_000);
  this.bail(true);
  let world: RunningWorld;
  let program: Program;
  let page: Page;
  const own = () => contractsAt(world.deployment.addresses, world.cast.admin.connect(world.provider));
  const facility = () => own().facility(world.deployment.facilities[0]!.address);
  const pass = async (sec: number) => advanceTo(world.provider, (await headAt(world.provider)) + sec);
  async function openCard(name: string) {
    await program.follow();
    await page.goto("/staff");
    const card = page.locator("section", { hasText: "For you" }).getByTestId(name).first();
    await card.getByRole("button", { name: "Open" }).click();
    return card;
  }
  async function scheduleHold() {
    await program.follow();
    await page.goto("/staff");
    await unfold(page, "Decisions at any time");
    await page.getByRole("link", { name: "Hold a lot's price" }).click();
    await page.getByLabel("Lot", { exact: true }).fill("1");
    await page.getByRole("button", { name: "Preview" }).click();
    await page.getByRole("dialog").getByText("neither raised nor withdrawn").waitFor();
    await confirmAll(page);
  }

  before(async () => {
    process.env["RACKBOND_REQUESTS_PER_MINUTE"] = "1000000";
    world = await startWorld({ covenants: { interestCureSec: 3600 } });
    program = await startRunning(world, join(world.folder, "program"));
    await runHour(world, program);
    await advanceTo(world.provider, FIRST_PAYMENT_AT + 1);
    await send(facility().distribute());
    await pass(7200);
    await send(facility().declareInterestDefault(0));
    await send(facility().startAuction(1));
    await program.follow();
    const context = await (await launchBrowser()).newContext({ baseURL: program.apiUrl, reducedMotion: "reduce" });
    const wallet = await injectWallet(context, world.cast.admin, world.rpcUrl, {});
    page = await context.newPage();
    await page.goto("/staff");
    await connect({ context, page, wallet, complaints: [] });
  });
  after(async () => {
    await program.stop();
    await world.stop();
  });

  it("gets its powers over a facility from the administrator", async () => {
    const { selector } = INTERFACES.facility.getFunction("offerLot");
    await send(own().authority.setTargetFunctionRole(facility(), [selector], 0));
    await (await openCard("deal-open")).getByRole("button", { name: "Give the agent its powers" }).click();
    await confirmAll(page);
    expect(await own().authority.getTargetFunctionRole(facility(), selector)).to.equal(20n);
  });

  it("schedules a hold, and withdraws it while it waits", async () => {
    await scheduleHold();
    await program.follow();
    await page.goto("/staff");
    await page.getByTestId("workout-waiting").waitFor();
    await lookAt(page, "staff-agent");
    await (await openCard("workout-waiting")).getByRole("button", { name: "Cancel the proposal" }).click();
    await confirmAll(page);
    expect(await own().authority.queryFilter(own().authority.filters.OperationCanceled())).to.have.length(1);
  });

  it("executes a hold a week later, and ends the standstill that bridged the wait", async () => {
    await scheduleHold();
    await send(facility().standstill(10 * DAY_SEC));
    const stoppedAssets = await facility().auctionPriceAssets(1);
    await pass(7 * DAY_SEC);
    await (await openCard("workout-ready")).getByRole("button", { name: "Preview" }).click();
    await page.getByRole("dialog").getByText("End the standstill").first().waitFor();
    await confirmAll(page);
    const heldAssets = await facility().auctionPriceAssets(1);
    await pass(10 * DAY_SEC);
    expect(await facility().auctionPriceAssets(1))
      .to.equal(heldAssets)
      .and.be.closeTo(stoppedAssets, stoppedAssets / 1000n);
  });
});
