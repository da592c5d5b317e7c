import { expect } from "chai";
import type { Page } from "playwright-core";

import { send } from "../../server/protocol/contracts.ts";
import type { Habits } from "../web/testWallet.ts";
import { press } from "./borrowing.ts";
import { oweFee } from "./money/leasing.ts";
import { findAction, openParties, USD, type Occasion, type Parties } from "./money/parties.ts";
import { CASES } from "./money/table.ts";
import { confirmOnce, confirmStale, readPreview, UNKNOWN } from "./money/watching.ts";
import { theStage, type Stage, type Visitor } from "./stage.ts";
import { confirmAll, connect } from "./visiting.ts";

// The same preview is open in two tabs. The first is confirmed, and the answer to each of its broadcasts is lost. Then
// the second is confirmed. The chain says how often the money has moved.

/** A wallet that sees each block at once. A usual one takes up to 20 seconds, which is too long for every action. */
const PROMPT_WALLET: Habits = { dropsAnswers: true, blockMs: 0 };

describe("money that is confirmed twice, over a network that loses answers", function () {
  this.timeout(600_000);
  let stage: Stage;
  let parties: Parties;
  before(async () => {
    stage = await theStage();
    parties = openParties(stage);
  });

  const countSent = (account: string) => stage.job.provider.getTransactionCount(account, "pending");

  /** Opens a second tab beside the visitor's, and shows a preview in both. */
  async function previewTwice({ context, page }: Visitor, preview: (tab: Page) => Promise<void>) {
    await stage.job.program.follow();
    const tabs = [page, context.pages()[1] ?? (await context.newPage())] as const;
    await Promise.all(tabs.map((tab) => preview(tab).then(() => readPreview(tab))));
    return tabs;
  }

  async function expectMovedOnce(
    [first, second]: readonly [Page, Page],
    account: string,
    { change, read, isBatch = false }: Required<Pick<Occasion, "change" | "read">> & { isBatch?: boolean },
    meanwhile?: () => Promise<void>,
  ) {
    const [had, hadSentCount] = [await read(), await countSent(account)];
    const stepCount = await first.locator(".dialog-steps > li").count();
    await confirmOnce(first, meanwhile);
    await confirmStale(second);
    expect(change).not.to.equal(0n);
    // Prices and interest move a little between a case's figure and its block.
    expect((await read()) - had).to.be.closeTo(change, (change < 0n ? -change : change) / 50n);
    // An account's first batch upgrades it, which takes a nonce of its own.
    expect((await countSent(account)) - hadSentCount).to.equal(isBatch ? 2 : stepCount);
  }

  /** Fills in an action's form on the page of all actions, without loading the portal again. */
  async function previewForm(tab: Page, key: string, { by, texts }: Occasion): Promise<void> {
    const path = `/actions?${new URLSearchParams({ action: key }).toString()}`;
    if (tab.url() === "about:blank") await tab.goto(path);
    else await tab.evaluate(`history.pushState(null, "", "${path}")`);
    await tab.getByTestId("wallet").getByText(by.address.slice(-4)).waitFor();
    for (const [name, text] of Object.entries(texts)) {
      const { label, choices, choiceLabels } = findAction(key).fields[name]!;
      const input = tab.getByRole("main").getByLabel(label.en, { exact: true }).and(tab.locator("input"));
      if (choices === undefined) await input.fill(String(text));
      else {
        await input.click();
        await tab.getByRole("option", { name: choiceLabels![choices.indexOf(String(text))]!.en }).click();
      }
      await input.blur();
    }
    await press(tab, "Preview");
  }

  async function runCase(visitor: Visitor, key: string, isBatch = false): Promise<void> {
    const occasion = await CASES[key]!(parties);
    const { by, change, read = () => parties.readCash(by) } = occasion;
    await visitor.wallet!.select(by);
    const tabs = await previewTwice(visitor, (tab) => previewForm(tab, key, occasion));
    await expectMovedOnce(tabs, by.address, { change, read, isBatch });
    for (const tab of tabs) await tab.getByRole("dialog").getByRole("button", { name: "Close" }).first().click();
  }

  async function arrive(wallet: Occasion["by"], habits: Habits): Promise<Visitor> {
    const visitor = await stage.visit("/actions", { wallet, habits });
    await connect(visitor);
    return visitor;
  }

  describe("on the pages of the main jobs", () => {
    let visitor: Visitor;
    afterEach(() => visitor.context.close());

    const previewPayment = async (tab: Page) => {
      await tab.goto("/lessee");
      await press(tab, "Pay");
    };

    it("buys shares once with the demo's wallet, and says that the outcome is unknown while the network is down", async () => {
      const newcomer = (visitor = await stage.tryAs("investor"));
      const tabs = await previewTwice(visitor, async (tab) => {
        await tab.goto(`/facilities/${stage.performing}`);
        await tab.getByRole("textbox", { name: "You invest" }).fill("500");
        await press(tab, "Review purchase");
      });
      let [broadcastCount, isDown] = [0, false];
      await visitor.page.route("**/v1/**", async (route) => {
        const isBroadcast = route.request().postData()?.includes("eth_sendRawTransaction") === true;
        // The first broadcast is the permission.
        if (!isDown && isBroadcast && ++broadcastCount === 2) {
          await route.fetch();
          isDown = true;
        }
        await (isDown ? route.abort() : route.continue());
      });
      const read = () => parties.readCash({ address: newcomer.account });
      const had = await read();
      await expectMovedOnce(tabs, newcomer.account, { change: -500n * USD, read }, async () => {
        const unknown = visitor.page.getByRole("dialog").getByText(UNKNOWN).first();
        await unknown.waitFor();
        await visitor.page.waitForTimeout(5_000);
        expect([await unknown.isVisible(), (await read()) < had]).to.deep.equal([true, true]);
        isDown = false;
      });
    });

    it("pays an invoice once, with a wallet that is slow to see new blocks", async () => {
      const { lessee } = await oweFee(parties);
      visitor = await arrive(lessee, { dropsAnswers: true });
      const tabs = await previewTwice(visitor, previewPayment);
      await expectMovedOnce(tabs, lessee.address, { change: -2_000n * USD, read: () => parties.readCash(lessee) });
    });

    it("pays only the rest of an invoice, of which another account has paid a part since the preview", async () => {
      const [{ lessee, lease }, other] = [await oweFee(parties), await parties.admit()];
      await parties.give(other, 750n * USD);
      await stage.job.program.follow();
      visitor = await arrive(lessee, {});
      const { page } = visitor;
      await previewPayment(page);
      await readPreview(page);
      await send(parties.as(other).leases.pay(lease, 1, 750n * USD));
      const [had, hadSentCount] = [await parties.readCash(lessee), await countSent(lessee.address)];
      await confirmStale(page);
      expect(await page.getByTestId("changed").innerText()).to.match(/2,000\.00[^]+1,250\.00/);
      expect(await countSent(lessee.address)).to.equal(hadSentCount);
      await confirmAll(page);
      expect(had - (await parties.readCash(lessee))).to.equal(1_250n * USD);
    });

    it("lends once in a batch", async () => {
      visitor = await arrive(await parties.admit(), { ...PROMPT_WALLET, batches: "offered" });
      await runCase(visitor, "invest supply", true);
      expect(visitor.wallet!.requests).to.deep.equal(["personal_sign", "wallet_sendCalls"]);
    });
  });

  describe("in the form of each action", () => {
    let visitor: Visitor;
    before(async () => (visitor = await arrive(await parties.admit(), PROMPT_WALLET)));
    afterEach(async function () {
      if (!this.currentTest!.isFailed()) return;
      // An open dialog would fail the next case too.
      for (const tab of visitor.context.pages()) {
        process.stderr.write(`${(await tab.getByRole("dialog").allInnerTexts()).join()}\n`);
        await tab.reload();
      }
    });

    for (const key of Object.keys(CASES)) it(key, () => runCase(visitor, key));
  });
});
