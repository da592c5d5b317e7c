import { existsSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

import { expect } from "chai";
import type { Wallet } from "ethers";
import { chromium } from "playwright-core";

import { openClosing } from "../../server/base/closing.ts";
import { scaledMs } from "../../server/base/timeLimit.ts";
import { send } from "../../server/protocol/contracts.ts";
import { decimalText } from "../../server/wording/shownAmounts.ts";
import { at, CLOSED, DAY, PERFORMING, USD } from "../contracts/facilityWorld.ts";
import { injectWallet } from "../e2e/wallet.ts";
import { needs } from "../needs.ts";
import { desertedWorld, PAYMENT_AT, type Deserted } from "./deserted.ts";

const HOSTILE = "<img src=x>\u001b[2J";

describe("leaving with all servers gone", function () {
  this.timeout(900_000);
  const closing = openClosing();
  let w: Deserted;
  let metered: Wallet;
  before(async () => {
    w = await desertedWorld(closing);
    metered = w.cast.lessees[1]!;
  });
  beforeEach(() => w.reset());
  after(() => closing.close());

  const positionOf = async (wallet: Wallet) => [...(await w.contracts.markets.position(w.marketId, wallet))];
  const subscribe = async (wallet: Wallet, facility: string, classIndex: number, assets: bigint) => {
    await w.give(wallet, assets, facility);
    await send(w.as(wallet).facility(facility).subscribe(classIndex, assets));
  };
  /** Pays the first metered rent in advance, so that the payment date does not wait for it. */
  const prepay = async () => {
    await w.give(metered, 10n * USD, w.deployment.addresses.leases);
    await send(w.as(metered).leases.prepay(2, 10n * USD));
  };

  it("the package is small, sends nothing unasked, and names what is wrong", async () => {
    expect(statSync(w.made.archive).size).to.be.below(1_000_000);
    const head = await w.provider.getBlockNumber();
    expect(head, "a search of the whole chain is refused").to.be.above(w.free.limit.blockCount);
    expect(await w.exit(w.holder, "claim", 2)).to.include("--yes");
    expect(await w.exit(w.holder, "claim --dry-run", 1)).to.include("record the meter of lot 1");
    expect(await w.exit(w.holder, `claim --yes --facility ${w.holder.address}`, 1)).to.include("is no facility");
    expect(await w.provider.getBlockNumber()).to.equal(head);
  });

  it("a holder does the keeper's steps and claims, after a lessee has settled", async () => {
    w.free.limit.blockCount = 5;
    await w.give(w.holder, 10n * USD);
    expect(await w.exit(w.holder, "claim --yes", 1)).to.include("it waits for rent");
    expect(await w.exit(w.holder, "settle --yes --lease 2"), "it pays no rent of another").to.include("nothing to do");
    expect(await w.exit(metered, "settle --yes", 1)).to.include("the account has only 0.00.");
    expect(await w.exit(metered, "settle --yes --json", 1), "JSON is not rounded").to.include("has only 0.0.");
    await w.give(metered, 10n * USD);
    await w.exit(metered, "settle --yes");
    const said = await w.exit(w.holder, "claim --yes");
    expect(said).to.include(`claim ${decimalText((await w.cashOf(w.holder)) - 10n * USD, 6)} from tranche 0`);
    expect(await w.exit(w.holder, "claim --yes")).to.include("nothing to do");
    expect(w.free.counts.ranges).to.be.above(0);
  });

  it("a subscriber finds a facility that is newer than its file, and gets its refund", async () => {
    await subscribe(w.holder, (await w.create(HOSTILE, w.holder)).facility, 1, 77n * USD);
    expect(await w.exit(w.holder, `show --account ${w.holder.address}`)).to.include("<img src=x> [2J Residual: 77.0");
    await w.reach(PAYMENT_AT + 2 * DAY);
    expect(await w.exit(w.holder, "redeem --yes")).to.include("This deployment has no vault.");
    expect(await w.cashOf(w.holder)).to.equal(77n * USD);
  });

  it("borrower and lender close their positions without a price", async () => {
    await w.reach(at("2026-06-01"));
    expect(await w.exit(w.cast.lender, "close --yes", 1)).to.include("until borrowers repay");
    expect(await w.exit(w.borrower, "repay --yes --accept-unbacked-loan", 1)).to.include("add money");
    await w.give(w.borrower, 10n * USD);
    await w.exit(w.borrower, `close --yes --accept-unbacked-loan --market ${w.marketId}`);
    await w.exit(w.cast.lender, "close --yes");
    for (const wallet of [w.borrower, w.cast.lender]) expect(await positionOf(wallet)).to.deep.equal([0n, 0n, 0n]);
    expect(await w.cashOf(w.cast.lender)).to.be.above(w.seniorAssets);
  });

  it("a lessee gets its deposit back at the end of the lease, though no oracle ever came back", async () => {
    await prepay();
    const { status } = await w.contracts.leases.lease(2);
    await w.reach(at("2026-03-05"));
    expect(await w.exit(metered, "settle --yes", 1)).to.include("try again after 2026-03-06 00:00:00 UTC");
    await w.reach(at("2031-01-05"));
    await w.exit(metered, "settle --yes");
    expect(await w.cashOf(metered)).to.be.within(status.depositAssets, status.depositAssets + 10n * USD - 1n);
    expect(await w.contracts.leases.leaseOf(2)).to.equal(0n);
  });

  it("a facility moves to a new version: one holder follows with its payout, the others keep the cash", async () => {
    const { cast, contracts, place, deployment } = w;
    const write = (facilities: typeof deployment.facilities) =>
      writeFileSync(join(w.folder, "whole.json"), JSON.stringify({ ...deployment, facilities }));
    const rackbond = (by: Wallet, line: string) => w.rackbond(by, `${line} --deployment whole.json`);
    write([place]);
    const { to, data, facilityCode, classTokenCode } = await rackbond(cast.sponsor, "deploy version");
    const verify = (codes: unknown[]) => rackbond(w.holder, `deploy verify --proposed ${codes.join()}`);
    expect(await verify([facilityCode, classTokenCode])).to.deep.equal({ comparedCount: 8, differing: [] });
    expect(await verify([place.address, classTokenCode]).catch(String)).to.match(/Facility at .*: the code differs/);
    await send(cast.admin.connect(w.provider).sendTransaction({ to, data }));
    const { facility, classTokens } = await w.create("Two", cast.lender);
    write([{ address: facility, classTokens, prices: [], markets: [] }]);
    expect(await contracts.facilities.versionOf(facility)).to.equal(1n);
    await prepay();
    const move = `move --yes --from ${place.address} --to ${facility}`;
    expect(await w.exit(w.holder, move, 1)).to.include("only its key can make the move");
    await subscribe(cast.lender, facility, 1, w.costAssets - w.seniorAssets);
    expect(await w.exit(cast.sponsor, move, 1)).to.include("has raised only");
    await subscribe(cast.lender, facility, 0, w.seniorAssets);
    for (const flag of [" --accept-others-deal", " --withdraw"]) await w.exit(cast.operator, `allow-${move}${flag}`);
    expect(await w.exit(cast.sponsor, move, 1)).to.include("has to agree first");
    await w.exit(cast.operator, `allow-${move} --accept-others-deal`);
    w.free.searched.clear();
    await w.exit(cast.sponsor, move);
    expect([...w.free.searched], "a search for a creation reads the whole history").not.to.include(
      deployment.addresses.facilities.toLowerCase(),
    );
    expect([await contracts.registry.lienHolder(2), await contracts.leases.payeeOf(1)]).to.deep.equal([
      facility,
      facility,
    ]);
    expect(await contracts.facility(place.address).state()).to.equal(CLOSED);
    expect(await contracts.facility(facility).state()).to.equal(PERFORMING);

    for (const wallet of [w.holder, cast.equity]) await w.exit(wallet, "claim --yes");
    expect(await w.cashOf(w.holder)).to.be.above(await contracts.classToken(place.classTokens[0]!).balanceOf(w.holder));
    expect(await w.cashOf(cast.equity)).to.be.above(0n);
    await rackbond(cast.lender, "invest order --side sell --shares 1000 --total-price 1000");
    await rackbond(w.holder, "invest fill --order order.json --side buy --class 0 --shares 1000 --limit-price 1");
    expect(await contracts.classToken(classTokens[0]!).balanceOf(w.holder)).to.equal(1000n * USD);
  });

  it("the page, opened as a file, loads nothing, shows each step first, and gets a borrower out", async function () {
    const executablePath = process.env["CHROMIUM"] ?? "/usr/bin/chromium";
    needs(this, existsSync(executablePath), "install Debian's chromium");
    await prepay();
    await subscribe(w.borrower, (await w.create(HOSTILE)).facility, 0, 5n * USD);
    const browser = await chromium.launch({
      executablePath,
      args: ["--no-sandbox", "--disable-dev-shm-usage"],
      timeout: scaledMs(180_000),
    });
    closing.add(() => browser.close());
    const context = await browser.newContext({ offline: true });
    context.setDefaultTimeout(scaledMs(180_000));
    const wallet = await injectWallet(context, w.borrower, w.free.url);
    const page = await context.newPage();
    const loaded: string[] = [];
    page.on("request", (request) => loaded.push(request.url()));
    await page.goto(pathToFileURL(w.page).href);
    const click = (name: string) => page.getByRole("button", { name }).click();
    const isAsking = async () => {
      await page.locator("#steps button, #status:empty").first().waitFor({ state: "attached" });
      return (await page.locator("#steps button").count()) > 0;
    };

    await page.setInputFiles("#file", join(w.made.modules, "..", "package.json"));
    await page.getByText("is no deployment file").waitFor();
    await page.setInputFiles("#file", join(w.folder, "deployment.json"));
    await page.getByText("Look at only one").click();
    await page.fill("#lease", "9");
    await click("Connect Test Wallet");
    await page.getByText("there is no lease 9").waitFor();
    await page.fill("#lease", "");
    await click("Connect Test Wallet");
    await page.getByText("shares of <img src=x>").waitFor();
    await click("claim");
    await click("Skip");
    wallet.rejectNext();
    await click("Send");
    await page.getByText("You rejected it").waitFor();
    expect(wallet.requests).to.deep.equal([]);

    await page.getByLabel("Repay a loan although").check();
    for (const verb of ["claim", "close"]) {
      await click(verb);
      while (await isAsking()) await click("Send");
      expect(await page.locator("#failure").textContent()).to.equal("");
      const screens = process.env["E2E_SCREENS"];
      if (screens !== undefined) await page.screenshot({ path: join(screens, `exit-${verb}.png`), fullPage: true });
    }
    expect(await positionOf(w.borrower)).to.deep.equal([0n, 0n, 0n]);
    expect(await page.locator("#holdings").textContent()).to.include(decimalText(await w.cashOf(w.borrower), 6));
    expect(loaded).to.deep.equal([page.url()]);
  });
});
