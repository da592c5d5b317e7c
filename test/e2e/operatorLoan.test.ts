import { expect } from "chai";
import { id, ZeroAddress } from "ethers";
import type { Page } from "playwright-core";

import { scaledMs } from "../../server/base/timeLimit.ts";
import { answerOrRefusal, contractsAt, send } from "../../server/protocol/contracts.ts";
import { DAY_SEC } from "../../server/protocol/seconds.ts";
import { headAt } from "../../world/blockTime.ts";
import { fund } from "../../world/seed.ts";
import { loanLife } from "../worlds/loanLife.ts";
import { act, figureOf, leaseNewLot, numberOf, press } from "./borrowing.ts";
import { lookAt } from "./looking.ts";
import { openFromAfar } from "./remoteNode.ts";
import { startStage, tryAs, type Newcomer, type Stage } from "./stage.ts";
import { clipped, confirm, confirmClosing, unfold } from "./visiting.ts";

// A new operator borrows against eight H200. The story takes three years, so it has a stage of its own.

const SHOWN_MS = scaledMs(90_000);
const MAX_CLICK_COUNT = 20;
const MAX_DRAW_REQUESTS = 60;
const FIGURES = ["Cash after deposit", "All-in rate", "Monthly payment", "Back to you each month", "The lien ends by"];
const CENT = 0.01;
const dayAtOf = (shown: string) => Date.parse(`${shown} UTC`) / 1000;

describe("an operator's own loan", function () {
  this.timeout(1_800_000);
  this.bail(true);
  let stage: Stage;
  let visitor: Newcomer;
  let page: Page;
  let lotId: string;
  /** What the page showed before the application. */
  let promised: {
    received: number;
    closingAt: number;
    lienEnd: string;
    payOffDay: string;
    rows: string[][];
    figures: string[];
    balance: number;
  };
  const contracts = () => stage.job.program.contracts;
  const balance = async () =>
    Number(await contracts().classToken(stage.job.world.deployment.addresses.asset).balanceOf(visitor.account)) / 1e6;
  const passUntil = async (at: number) => {
    while ((await headAt(stage.job.provider)) < at) await stage.job.passInBulk(at);
    await stage.job.program.follow();
  };
  /** The page counts the clicks itself, so that no step of the test can leave one out. */
  const clickCount = () => page.evaluate<number>("Number(sessionStorage.clickCount)");
  /** Does what the test needs and the operator does not. */
  const uncounted = async (work: () => Promise<void>) => {
    const count = await clickCount();
    await work();
    await page.evaluate(`sessionStorage.clickCount = ${count}`);
  };
  const look = (name: string) => uncounted(() => lookAt(page, name));
  /** Answers as an overloaded server does, for a second from the next request on. */
  const overload = (path: string) => {
    let untilMs: number | undefined;
    return page.route(path, (route) =>
      Date.now() < (untilMs ??= Date.now() + 1000)
        ? route.fulfill({ status: 503, json: { code: "Server_Busy" } })
        : route.continue(),
    );
  };
  /** Opens a dialog of the loan, which must repeat the offer. Returns its text. */
  const preview = async (name: string) => {
    await press(page, name);
    await page
      .getByRole("dialog")
      .getByText("You owe")
      .waitFor()
      .catch(async () => expect.fail(`${name} has no preview:\n${await page.innerText("body")}`));
    const text = await page.getByRole("dialog").innerText();
    for (const figure of [...promised.figures, promised.rows[0]![0]!]) expect(text, name).to.contain(figure);
    expect(text).not.to.match(/not drafted|differs from/);
    expect(await clipped(page)).to.deep.equal([]);
    return text;
  };

  before(async () => {
    stage = await startStage(false);
    await stage.passHours(1);
    const first = await stage.visit("/");
    ({ page } = first);
    page.setDefaultTimeout(SHOWN_MS);
    await page.addInitScript(
      'addEventListener("mousedown", () => (sessionStorage.clickCount = Number(sessionStorage.clickCount ?? 0) + 1), true)',
    );
    // A simulated host's outages follow from its operator's address. The offer's table assumes none, so the key is fixed.
    const { id: deploymentId } = (await (await page.request.get("/v1/deployment")).json()) as { id: string };
    const kept = JSON.stringify({ deploymentId, role: "operator", keys: { operator: id("borrower") } });
    await page.evaluate(`localStorage.setItem("rackbond.demo", ${JSON.stringify(kept)})`);
    await page.reload();
    visitor = await tryAs(first, "operator");
    lotId = await leaseNewLot(stage, visitor, "14000", { model: "H200", cost: "280000" });
    // The simulated lessee would prepay a month after the offer, and rent that comes sooner changes the all-in rate.
    const { provider, world } = stage.job;
    const [{ addresses }, { saver }, rentAssets] = [world.deployment, world.cast, 14_000_000_000n];
    await fund({ provider, addresses }, saver, addresses.leases, rentAssets);
    const { leases } = contractsAt(addresses, saver.connect(provider));
    await send(leases.prepay(await leases.leaseOf(lotId), rentAssets));
  });
  after(() => visitor.context.close());

  it("cannot be applied for until the lot has reported", async () => {
    const obstacle = page.getByTestId("loan").getByText("The lot has never reported");
    await obstacle.waitFor();
    expect(await page.getByRole("button", { name: "Apply for this loan" }).isDisabled()).to.equal(true);
    // This stage drives its own hours, so the test stands in for the clock of `npm start`.
    const demo = await stage.job.demo!.state();
    await page.route("**/v1/demo", (route) =>
      route.fulfill({ json: { ...demo, time: { ...demo.time, pace: "Steady" } } }),
    );
    await page.route("**/v1/demo/hour", (route) => stage.passHours(1).then(() => route.fulfill({ json: {} })));
    await page.reload();
    await press(page, "Skip to the next report");
    await obstacle.waitFor({ state: "detached" });
    await page.unrouteAll({ behavior: "wait" });
  });

  it("follows the operator's own amount, and refuses too much", async () => {
    await uncounted(() => page.getByText("Change the amount").click());
    await page.getByLabel("Loan amount").fill("100,000");
    await page.getByText("83,500.00").waitFor(); // less 2,500 of reserve and 14,000 of deposit
    await page.getByLabel("Loan amount").fill("280,000");
    await page.getByText("The loan must be a whole amount from 100 to").waitFor();
    await page.getByLabel("Loan amount").fill("");
  });

  it("counts its deposit in its rate", async () => {
    const loan = page.getByTestId("loan");
    expect(numberOf(await figureOf(page, "All-in rate"))).to.be.within(12.5, 14);
    await loan.getByText("coupon 10.00%").waitFor();
    await look("loan-proposed");
    await uncounted(() => unfold(loan, "What becomes of the rent"));
    await loan.locator("tbody tr").first().waitFor();
    promised = {
      received: numberOf(await figureOf(page, "Cash after deposit")),
      closingAt: dayAtOf(/subscribe until (.*?)\./.exec(await loan.innerText())![1]!),
      figures: await Promise.all(FIGURES.map((label) => figureOf(page, label))),
      balance: await balance(),
      lienEnd: await figureOf(page, "The lien ends by"),
      payOffDay: /without a premium, from noon UTC on (.*)/.exec(await loan.innerText())![1]!,
      rows: await Promise.all((await loan.locator("tbody tr").all()).map((row) => row.locator("td").allInnerTexts())),
    };
    expect(promised.rows).to.have.length(36);
    expect(await figureOf(page, "Monthly payment")).to.contain(promised.rows[0]![2]);
    expect(await figureOf(page, "Back to you each month")).to.contain(promised.rows[0]![4]);
  });

  it("is applied for with its deposit, and goes on after a reload", async () => {
    expect(await preview("Apply for this loan"))
      .to.match(/Performance deposit, paid now\s+14,000.00/)
      .and.to.contain("may sell the lot");
    await confirmClosing(page);
    await page.reload();
    await page.getByTestId("loan-issuer").waitFor();
    await stage.answer();
    expect(await preview("Finish applying")).to.contain("GPUs lose value quickly");
    await confirmClosing(page);
    expect(await page.getByRole("button", { name: "Finish applying" }).count()).to.equal(0);
    await page.getByTestId("loan-investors").waitFor();
    await stage.answer();
  });

  it("pays out what was promised, also if the wallet rejects a step after the pledge and the server is busy", async () => {
    await page.goto("about:blank");
    await passUntil(promised.closingAt);
    await page.goBack();
    await page.getByTestId("loan-draw").waitFor();
    await look("loan-raised");
    await uncounted(async () => {
      const { requestCount, ms } = await openFromAfar(page, "Draw the loan");
      process.stdout.write(`      Draw opens with ${requestCount} requests in ${ms} ms\n`);
      expect(requestCount).to.be.within(10, MAX_DRAW_REQUESTS);
    });
    await uncounted(async () => {
      let sentCount = 0;
      await page.route("**/v1/demo/rpc", (route) =>
        route.request().postData()!.includes("eth_sendRawTransaction") && ++sentCount === 4
          ? route.fulfill({ json: { error: { code: 4001, message: "User rejected the request." } } })
          : route.continue(),
      );
      await preview("Draw the loan");
      await confirm(page);
      await page.getByRole("button", { name: /^Continue with step/ }).waitFor();
      await page.unrouteAll({ behavior: "wait" });
    });
    expect(await contracts().registry.lienHolder(lotId)).not.to.equal(ZeroAddress);
    await page.reload();
    await page.getByTestId("loan-draw").waitFor();
    for (const path of ["**/v1/demo/rpc", "**/v1/applications/*"]) await overload(path);
    expect(await preview("Draw the loan")).to.contain("may sell the lot");
    await page.unrouteAll({ behavior: "wait" });
    expect([...new Set(visitor.complaints.splice(0).map((line) => line.split(": ").at(-1)))]).to.deep.equal(["503"]);
    await confirm(page);
    await page.getByTestId("done").getByText(`against lot ${lotId}.`).waitFor();
    await page.keyboard.press("Escape");
    await page.getByTestId("own-loan").getByText(`due ${promised.rows[0]![0]}`).waitFor();
    expect(await figureOf(page, "Interest rate")).to.equal("10.00%");
    expect(numberOf(await figureOf(page, "Next payment"))).to.be.closeTo(numberOf(promised.rows[0]![2]!), 2 * CENT);
    expect((await balance()) - promised.balance).to.equal(promised.received);
  });

  it("runs after twenty clicks at most, and adds no other role to the menu", async () => {
    process.stdout.write(`      ${await clickCount()} clicks\n`);
    expect(await clickCount()).to.be.at.most(MAX_CLICK_COUNT);
    await page.getByTestId("next-step").getByText("Watch your fleet").waitFor();
    expect(await page.getByTestId("next-step").count()).to.equal(1);
  });

  it("has a button for its payoff, with the first day that the offer named and the contract keeps", async () => {
    expect(await figureOf(page, "Can be paid off from")).to.equal(promised.payOffDay);
    const facility = await contracts().registry.lienHolder(lotId);
    const refusal = await answerOrRefusal(contracts().facility(facility).redemptionAssets());
    expect(refusal).to.have.nested.property("facts.callableAt", String(dayAtOf(promised.payOffDay) + DAY_SEC / 2));
    await press(page, "Pay off the loan");
    await page.getByRole("dialog").getByText("The facility can be repaid early from").waitFor();
    await page.getByRole("button", { name: "Not now" }).click();
  });

  it("brings its first month's money in the demo, and still shows the lien's last day", async () => {
    const [before, [day, , , , back, costs]] = [await balance(), promised.rows[0]!];
    await page.goto("about:blank");
    await passUntil(dayAtOf(day!) + DAY_SEC);
    await page.goto("/operator/financing");
    expect(await figureOf(page, "The lien ends by")).to.equal(promised.lienEnd);
    await page.getByText(`${costs} tUSD of it is your fee for operating costs`).waitFor();
    expect(await page.getByRole("button", { name: "Withdraw your money" }).count()).to.equal(1);
    expect(await figureOf(page, "Loan balance")).to.contain(promised.rows[0]![6]);
    await lookAt(page, "loan-running");
    await page.getByRole("link", { name: "Next payment and covenants" }).click();
    for (const own of ["fee for operating costs", "spare rent"]) await page.getByText(`To you: ${own}`).waitFor();
    await page.getByText("No invoice is unpaid").waitFor();
    await page.getByRole("link", { name: /^Decide whether to pay off/ }).waitFor();
    expect(await page.getByRole("link", { name: /^Review and renew/ }).count()).to.equal(0);
    await lookAt(page, "loan-servicing");
    await page.goto("/operator/financing");
    await act(page, "Withdraw your money");
    expect((await balance()) - before).to.be.closeTo(numberOf(back!), CENT);
  });

  it("pays every later row of the page's table, and frees the lot by the promised day", async () => {
    const { world, provider } = stage.job;
    const facility = contracts().facility(await contracts().registry.lienHolder(lotId));
    const residual = contracts().classToken(await facility.classToken(1));
    const waiting = async () =>
      Number((await facility.claimableAssets(visitor.account)) + (await residual.claimableAssets(visitor.account))) /
      1e6;
    await page.goto("about:blank");
    const runDate = await loanLife(world, provider, BigInt(lotId), world.cast.lessees[0]!);
    for (const [day, , payment, , back, , owed] of promised.rows.slice(1)) {
      const [before, date] = [await waiting(), await runDate()];
      expect(Number(date.dueAt)).to.equal(dayAtOf(day!) + DAY_SEC / 2);
      expect(Number(date.paymentAssets) / 1e6, day).to.be.closeTo(numberOf(payment!), CENT);
      expect(Number(date.owedAssets) / 1e6, day).to.be.closeTo(numberOf(owed!), CENT);
      expect((await waiting()) - before, day).to.be.closeTo(numberOf(back!), CENT);
    }
    await stage.job.program.follow();
    await page.goto("/operator/financing");
    await act(page, "Release the lot");
    expect(await contracts().registry.lienHolder(lotId)).to.equal(ZeroAddress);
    expect(await headAt(provider)).to.be.below(dayAtOf(promised.lienEnd) + DAY_SEC);
    await page.getByTestId("own-loan").waitFor({ state: "detached" });
    await act(page, "Withdraw your money");
    expect(await waiting()).to.equal(0);
    expect(visitor.complaints).to.deep.equal([]);
  });
});
