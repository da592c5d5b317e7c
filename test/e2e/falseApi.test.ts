import { expect } from "chai";
import { id, Wallet } from "ethers";
import type { Page } from "playwright-core";

import { contractsAt, send } from "../../server/protocol/contracts.ts";
import { termsDigest } from "../../server/protocol/leaseTerms.ts";
import type { LeaseDraft } from "../../server/protocol/leasing/drafts.ts";
import { domainOf } from "../../server/protocol/typed.ts";
import { fund } from "../../world/seed.ts";
import { startStage, type Stage, type Visitor } from "./stage.ts";
import { CONFIRM, confirmAll, connect, unfold } from "./visiting.ts";
import { lie, lookAlike, rename } from "./lying.ts";

// True pages, a true node and a true /v1/deployment. Other answers of the API are false.

describe("dialogs beside a false API", function () {
  this.timeout(300_000);
  const stranger = new Wallet(id("stranger")).address;
  let stage: Stage;
  let visitor: Visitor;
  let lotId: bigint;
  const button = (page: Page, name: string) => page.getByRole("main").getByRole("button", { name, exact: true });
  const as = async (wallet: Wallet) => {
    await stage.job.program.follow();
    visitor = await stage.visit("/start", { wallet });
    visitor.page.setDefaultTimeout(60_000);
    await connect(visitor);
    return visitor.page;
  };
  const dialogOf = async (page: Page) => {
    await page.getByRole("dialog").locator(".dialog-buttons button").nth(1).waitFor();
    return page.getByRole("dialog");
  };
  const expectRefused = async (page: Page) => {
    await page.getByRole("dialog").getByText("The chain does not confirm").waitFor();
    expect(await page.getByRole("dialog").getByRole("button", { name: CONFIRM }).count()).to.equal(0);
  };
  const operatorContracts = () =>
    contractsAt(stage.job.world.deployment.addresses, stage.job.world.cast.operator.connect(stage.job.provider));

  before(async () => {
    stage = await startStage(false);
    const { provider, world, demo } = stage.job;
    const { addresses } = world.deployment;
    await demo!.admit(new Wallet(id("an operator")).address, "operator");
    const { registry, bonds } = operatorContracts();
    const { siteId, modelId, commissionedAt } = await registry.lot(1);
    await send(registry.registerLot(siteId, modelId, 8, 240_000_000_000n, commissionedAt, id("boards")));
    lotId = await registry.lotCount();
    await send(registry.connect(world.cast.auditor.connect(provider)).attest(lotId, 2, 2 ** 40, id("inventory")));
    const bondAssets = await bonds.requiredLotAssets(lotId);
    await fund({ provider, addresses }, world.cast.operator, addresses.bonds, bondAssets);
    await send(bonds.post(await bonds.lotBondId(lotId), bondAssets));
    await fund({ provider, addresses }, world.cast.sponsor, addresses.asset, 500_000_000_000n);
  });
  afterEach(() => visitor.context.close());

  it("offers no subscription to a contract that the factory has not made", async () => {
    const wallet = new Wallet(id("investor"));
    await stage.job.demo!.admit(wallet.address, "investor");
    const [page, fake] = [await as(wallet), await lookAlike(stage, stage.raising, stranger)];
    await page.route(new RegExp(`/v1/.*${fake}`), (route) =>
      route
        .fetch({ url: route.request().url().replace(fake, stage.raising) })
        .then((response) => route.fulfill({ response }))
        .catch(() => undefined),
    );
    await lie<object>(page, new RegExp(`/v1/facilities/${stage.raising}$`), (json) => ({ ...json, address: fake }));
    await page.goto(`/facilities/${stage.raising}`);
    await page.getByRole("textbox", { name: "You subscribe", exact: true }).fill("10000");
    await button(page, "Review subscription").click();
    await expectRefused(page);
  });

  it("offers a lot's lien to no such contract", async () => {
    const [page, fake] = [await as(stage.job.world.cast.operator), await lookAlike(stage, stage.funding, stranger)];
    await rename(page, stage.funding, fake);
    await page.goto(`/operator/financing?lot=${lotId}`);
    await unfold(page, "Pledge to another's facility");
    await page.getByTestId(`advance-${fake}`).getByRole("button", { name: "Offer the lot", exact: true }).click();
    await expectRefused(page);
  });

  it("pays no operator for a draw on such a contract", async () => {
    await send(operatorContracts().registry.offerLien(lotId, stage.funding));
    const [page, fake] = [await as(stage.job.world.cast.sponsor), await lookAlike(stage, stage.funding, stranger)];
    await rename(page, stage.funding, fake);
    await page.goto(`/operator/financing?lot=${lotId}`);
    await page.getByLabel("Amount to draw", { exact: true }).fill("60000");
    await page.getByRole("radio", { name: "The lot's operator" }).check();
    await button(page, "Draw").click();
    await expectRefused(page);
  });

  it("still offers that draw with the true API", async () => {
    const page = await as(stage.job.world.cast.sponsor);
    await page.goto(`/operator/financing?lot=${lotId}`);
    await page.getByLabel("Amount to draw", { exact: true }).fill("60000");
    await page.getByRole("radio", { name: "The lot's operator" }).check();
    await button(page, "Draw").click();
    await page.getByRole("dialog").getByRole("button", { name: CONFIRM }).waitFor();
  });

  it("does not void other terms than the lessee has signed without a warning", async () => {
    const wallet = new Wallet(id("lessee"));
    await stage.job.demo!.admit(wallet.address, "lessee");
    const page = await as(wallet);
    await page.goto("/operator/leases");
    await button(page, "Sign").click();
    await confirmAll(page);
    const domain = domainOf(await stage.job.program.contracts.leases.eip712Domain());
    const changed = (draft: LeaseDraft) => {
      const terms = { ...draft.terms, salt: id("other") };
      return { ...draft, terms, draftId: termsDigest(domain, terms) };
    };
    await lie<{ items: LeaseDraft[] }>(page, /\/v1\/lease-drafts(\?.*)?$/, (json) => ({
      ...json,
      items: json.items.map(changed),
    }));
    await page.reload();
    await button(page, "Void your signature").click();
    expect(await (await dialogOf(page)).innerText()).to.contain("no valid signature");

    // With a false word that it has not signed, it still gets a dialog.
    const unsigned = { signature: null, signedAt: null, state: "Drafted" };
    await lie<{ items: object[] }>(page, /\/v1\/lease-drafts(\?.*)?$/, (json) => ({
      ...json,
      items: json.items.map((draft) => ({ ...draft, ...unsigned })),
    }));
    await page.reload();
    await button(page, "Withdraw").click();
    expect(await (await dialogOf(page)).innerText()).to.contain("No signature is voided");
  });
});
