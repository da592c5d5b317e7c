import { expect } from "chai";
import { id, Wallet } from "ethers";
import type { Page } from "playwright-core";

import { scaledMs } from "../../server/base/timeLimit.ts";
import type { DemoRole } from "../../server/schemas/demo.ts";
import { until } from "../../world/until.ts";
import { borrow, leaseNewLot, press } from "../e2e/borrowing.ts";
import { confirmOnce } from "../e2e/money/watching.ts";
import { theStage, type Stage, type Visitor } from "../e2e/stage.ts";
import { confirm, connect } from "../e2e/visiting.ts";
import { needs } from "../needs.ts";
import { BROWSERS, type Browser } from "./browsers.ts";
import { injectMetaMask, upgrade, type MetaMask } from "./metaMask.ts";
import { installPackages } from "./packages.ts";

// The main jobs with the code of a real wallet, and in the two other engines of browsers.

const SHOWN_MS = scaledMs(90_000);

describe("the portal with others' wallets and browsers", function () {
  this.timeout(1_800_000);
  let stage: Stage;
  before(async () => {
    await installPackages();
    stage = await theStage();
  });

  describe("with MetaMask's provider and controllers", () => {
    let visitor: Visitor;
    let page: Page;
    let wallet: MetaMask;
    let accountCount = 0;
    afterEach(async function () {
      if (this.currentTest!.isFailed())
        process.stderr.write(`${wallet.faults.join("\n")}\n${await page.innerText("body")}\n`);
      await visitor.context.close();
      expect([...visitor.complaints, ...wallet.faults]).to.deep.equal([]);
    });

    /** Connects a new account. It gets its money and its role only then, in blocks that the wallet has not seen. */
    const arrive = async (role: DemoRole, hasBatches: boolean, dropsAnswers = false) => {
      const key = new Wallet(id(`account ${++accountCount} with MetaMask`), stage.job.provider);
      const { address, privateKey } = key;
      await stage.job.provider.send("hardhat_setBalance", [address, "0xde0b6b3a7640000"]);
      const delegate = hasBatches ? await upgrade(key) : undefined;
      visitor = await stage.visit("/health");
      ({ page } = visitor);
      page.setDefaultTimeout(SHOWN_MS);
      const setting = { rpcUrl: stage.job.chainUrl, origin: stage.url, privateKey };
      wallet = await injectMetaMask(page, { ...setting, delegate, dropsAnswers });
      await page.goto("/deadlines");
      await connect(visitor);
      expect(wallet.prompts.splice(0)).to.deep.equal(["addChain", "personal_sign"]);
      await stage.job.demo!.admit(address, role);
      await stage.job.program.follow();
      return address;
    };
    const ending = () => page.getByTestId("done").innerText();

    for (const [hasBatches, prompts] of [
      [false, ["transaction", "transaction"]],
      [true, ["transaction"]],
    ] as const) {
      const way = hasBatches ? "in one batch" : "step by step";
      const reviewPurchase = async () => {
        await page.goto(`/facilities/${stage.performing}`);
        await page.getByRole("textbox", { name: "You invest" }).fill("100");
        await press(page, "Review purchase");
      };

      it(`buys shares ${way}`, async () => {
        await arrive("investor", hasBatches);
        await reviewPurchase();
        await confirm(page);
        expect(await ending()).to.match(/^You invested (99|100)\.\d\d/);
        expect(wallet.prompts).to.deep.equal(prompts);
      });

      it(`buys shares once and ${way}, although its node fails after each broadcast`, async () => {
        const account = await arrive("investor", hasBatches, true);
        const cash = stage.job.program.contracts.classToken(stage.job.world.deployment.addresses.asset);
        const hadAssets = await cash.balanceOf(account);
        await reviewPurchase();
        await confirmOnce(page);
        expect(await ending()).to.match(/^You invested (99|100)\.\d\d/);
        expect(hadAssets - (await cash.balanceOf(account))).to.be.within(99_000_000n, 101_000_000n);
        expect(wallet.droppedCount).to.be.at.least(prompts.length);
        expect(wallet.prompts).to.deep.equal(prompts);
      });
    }

    it("borrows against shares in one batch", async () => {
      await arrive("investor", true);
      await page.goto("/portfolio");
      await page.getByRole("main").getByRole("link", { name: "Borrow", exact: true }).click();
      await page.getByRole("textbox", { name: "You pledge" }).fill("2000");
      await page.getByRole("textbox", { name: "You borrow" }).fill("900");
      await press(page, "Review loan");
      await confirm(page);
      expect(await ending()).to.match(/^You borrowed 900\.00 tUSD against 2,000/);
      expect(wallet.prompts).to.deep.equal(["transaction"]);
    });

    it("attests a lot, although its node limits searches", async () => {
      await arrive("auditor", false);
      const lotId = await stage.waitingLot();
      await page.goto(`/audit/attest?lot=${lotId}`);
      await press(page, "Use the demo's inventory");
      await press(page, "Preview and attest");
      await confirm(page);
      await ending();
      expect((await stage.job.program.contracts.registry.attestations(lotId, 1)).expiresAt).to.be.above(0n);
    });

    it("takes an operator from its lease to its loan with five prompts", async () => {
      const account = await arrive("operator", true);
      await page.goto("/operator/register");
      await leaseNewLot(stage, { ...visitor, account }, "8400");
      await stage.passHours(1);
      expect(await borrow(stage, page)).to.match(/^You borrowed [\d,.]+ tUSD against lot \d+\./);
      const prompts = wallet.prompts.slice(1); // the first is the registration
      expect(prompts).to.deep.equal(["transaction", "transaction", "transaction", "eth_signTypedData", "transaction"]);
    });
  });

  for (const [name, { start, missing }] of Object.entries(BROWSERS))
    describe(`in ${name}`, () => {
      let browser: Browser | undefined;
      before(async function () {
        needs(this, missing === undefined, `install Debian's ${missing}`);
        browser = await start();
      });
      after(() => browser?.close());
      afterEach(async () => expect(await browser!.run("return window.faults")).to.deep.equal([]));

      const ROOT = `const root = document.querySelector("[role=dialog]") ?? document.querySelector("main") ?? document.body;`;
      /** Repeats a script, which has the dialog or else the page as `root`, until it returns true. */
      const succeed = async (what: string, script: string) => {
        const probe = () => browser!.run<boolean>(ROOT + script);
        await until(probe, what, { limitMs: 90_000, everyMs: 500 }).catch(async (error: unknown) =>
          expect.fail(`${String(error)}\n${await browser!.run<string>(`${ROOT} return root.innerText`)}`),
        );
      };
      const see = (text: RegExp) => succeed(String(text), `return ${String(text)}.test(root.innerText)`);
      const click = (text: RegExp) =>
        succeed(
          `a click on ${String(text)}`,
          `const all = [...root.querySelectorAll("a, button:enabled")];
          const found = all.find((one) => ${String(text)}.test(one.innerText.trim()));
          found?.click();
          return found !== undefined;`,
        );
      /** React notices a new value only if the input's own setter is passed over. */
      const type = (label: string, text: string) =>
        succeed(
          `the field ${label}`,
          `const all = [...root.querySelectorAll("input:enabled")];
          const field = all.find((one) => one.labels?.[0]?.innerText.startsWith(${JSON.stringify(label)}));
          if (field === undefined) return false;
          Object.getOwnPropertyDescriptor(HTMLInputElement.prototype, "value").set.call(field, ${JSON.stringify(text)});
          return field.dispatchEvent(new Event("input", { bubbles: true }));`,
        );
      const open = async (path: string) => {
        await browser!.open(stage.url + path);
        await browser!.run(`window.faults = [];
          addEventListener("error", ({ message }) => faults.push(message));
          addEventListener("unhandledrejection", ({ reason }) => faults.push(String(reason)));`);
      };
      const START = /^(Confirm in the wallet|Start with step 1)$/;

      it("an investor buys shares, and borrows against them", async () => {
        await open("/");
        await click(/^Try it with test money$/);
        await see(/Balance [\d,.]+/);
        await click(/^Review purchase$/);
        await click(START);
        await see(/You invested [\d,.]+/);
        await click(/^Open Portfolio$/);
        await click(/^Borrow$/);
        await type("You pledge", "2000");
        await type("You borrow", "900");
        await click(/^Review loan$/);
        await click(START);
        await see(/You borrowed 900\.00 tUSD against 2,000/);
      });

      it("an operator registers a lot", async () => {
        await open("/start");
        await click(/^Try it as operator$/);
        await click(/^Use a simulated host$/);
        await see(/The list has no errors/);
        await click(/^Register lot$/);
        await click(START);
        await see(/You registered the lot/);
      });

      it("an auditor proves an hour, and recomputes a payout", async () => {
        await open("/");
        await click(/^Prove one$/);
        await see(/^Proven$/m);
        expect(await browser!.run("return window.faults")).to.deep.equal([]);
        await open(`/audit/waterfall?facility=${stage.performing}&date=0`);
        await see(/Correct, if the GPU meters are right/);
        await click(/^Check a sample$/);
        await see(/30 of [\d,]+ checked/);
      });
    });
});
