import { join } from "node:path";

import { expect } from "chai";
import { formatUnits, id } from "ethers";
import type { Page } from "playwright-core";

import { pledgedLots } from "../../server/actions/pledgedLots.ts";
import type { QueueItem } from "../../server/actions/staff/queueItem.ts";
import { ROLES } from "../../server/deploy/governance.ts";
import { send } from "../../server/protocol/contracts.ts";
import { DAY_SEC } from "../../server/protocol/seconds.ts";
import { DISPUTE_FILES } from "../../world/demo/staffWork.ts";
import { runHere } from "../worlds/commands.ts";
import { lookAt } from "./looking.ts";
import { startStage, type Newcomer, type Stage } from "./stage.ts";
import { clipped, confirmAll, unfold } from "./visiting.ts";

// A visitor tries the staff's role, and empties its queue. The story adds facilities, so it has its own stage.

const FOLLOW_MS = 1_000;

describe("a member of the staff", function () {
  this.timeout(1_200_000);
  let stage: Stage;
  let visitor: Newcomer;
  let page: Page;
  let following: NodeJS.Timeout;
  before(async () => {
    stage = await startStage(true);
    following = setInterval(() => void stage.job.program.follow(), FOLLOW_MS);
    await stage.passHours(1);
    visitor = await stage.tryAs("staff");
    ({ page } = visitor);
    await stage.answer();
    await page.getByRole("link", { name: "Work through the queue" }).first().click();
  });
  after(() => clearInterval(following));

  const contracts = () => stage.job.program.contracts;
  const own = (name: string) => page.locator("section", { hasText: "For you" }).getByTestId(name);
  const rowOf = (label: string) => page.getByRole("dialog").getByRole("row", { name: label }).innerText();
  const fourth = () => stage.job.world.deployment.facilities[3]!.address;

  async function open(name: string) {
    const card = own(name);
    const toggle = card.getByRole("button", { name: /^(Open|Hide)$/ });
    if ((await toggle.innerText()) === "Open") await toggle.click();
    return card;
  }
  const press = async (name: string, button: string) =>
    (await open(name)).getByRole("button", { name: button }).click();
  async function choose(name: string, label: string, option: string) {
    await (await open(name)).getByLabel(label).click();
    await page.getByRole("option", { name: option }).click();
  }
  async function queue(...flags: string[]) {
    const variables = {
      RACKBOND_DEPLOYMENT: join(stage.folder, "deployment.json"),
      RACKBOND_RPC_URL: stage.job.chainUrl,
      ...(!flags.includes("--public") && {
        RACKBOND_GAS_KEY: `plain:${stage.job.world.cast.offices.ISSUER.privateKey}`,
      }),
    };
    const { code, out, said } = await runHere(stage.folder, variables, [
      "staff",
      "queue",
      "--api",
      stage.url,
      ...flags,
    ]);
    expect(code, said).to.equal(0);
    return out;
  }

  it("finds all six kinds in one queue, and is no administrator", async () => {
    for (const kind of ["admission", "deal", "rating", "curve", "dispute", "standstill"]) await open(`${kind}-open`);
    expect(await page.getByTestId(/-later$/).count()).to.equal(0);
    await lookAt(page, "staff-queue");
    expect((await contracts().authority.hasRole(ROLES.ADMIN.roleId, visitor.account)).isMember).to.equal(false);
  });

  it("sees a dispute's claim, answer and hour before it rules", async () => {
    const card = await open("dispute-open");
    await card.getByRole("group", { name: "The claim" }).getByText("they were switched off").waitFor();
    await card.getByRole("group", { name: "The operator's answer" }).getByText("The hosts were running").waitFor();
    await card.getByText("48 of 48 GPUs").waitFor();
    expect(await card.innerText()).not.to.match(/\d{4}-\d\d-\d\d/);
    await card.getByRole("link", { name: "Verify the signed hour" }).click();
    await page.getByText("Proven", { exact: true }).waitFor();
    await page.goBack();
  });

  it("checks a party's file where the server does not have it", async () => {
    const json = { ...(await stage.job.demo!.state()), disputeFiles: [] };
    await page.route("**/v1/demo", (route) => route.fulfill({ json }));
    await page.reload();
    const claim = (await open("dispute-open")).getByRole("group", { name: "The claim" });
    for (const [text, said] of [
      [DISPUTE_FILES.answer, "This is not the file"],
      [DISPUTE_FILES.claim, "matches the hash"],
    ] as const) {
      await claim
        .locator("input[type=file]")
        .setInputFiles({ name: "claim.txt", mimeType: "text/plain", buffer: Buffer.from(text) });
      await claim.getByText(said).waitFor();
    }
    await page.unroute("**/v1/demo");
  });

  it("gets the same queue from the command, without what is private to others", async () => {
    const { items } = JSON.parse(await queue("--public", "--json")) as { items: QueueItem[] };
    expect(items.map(({ kind }) => kind)).to.have.members(["rating", "curve", "dispute", "standstill", "other"]);
    // The disputed lot backs a loan whose money is still held.
    expect(items.find(({ kind }) => kind === "other")).to.include({ role: "guardian" });
    expect(items.find(({ kind }) => kind === "other")!.details[0]!.en).to.match(
      /are disputed.* are held for borrowers/,
    );
    expect(await queue())
      .to.contain("rackbond sponsor approve --application")
      .and.not.contain("Demo Pension Fund");
  });

  it("admits a holder, rules on a dispute and ends a standstill", async () => {
    await press("admission-open", "Sign");
    await confirmAll(page);

    await choose("dispute-open", "Who is right", "The operator");
    await press("dispute-open", "Preview");
    await page.getByRole("dialog").locator("dd", { hasText: "5,000.00" }).waitFor();
    await confirmAll(page);
    expect((await contracts().disputes.disputes(1)).state).to.equal(4n);

    await (await open("standstill-open")).getByLabel("Days from now").fill("0");
    await press("standstill-open", "Preview");
    await confirmAll(page);
    expect(await contracts().facility(fourth()).standstillSec()).to.be.lessThan(BigInt(DAY_SEC));
  });

  it("proposes a rating, a curve and a deal, with the old value beside the new", async () => {
    await choose("rating-open", "Grade", "good (2): would pay through an ordinary downturn");
    await press("rating-open", "Preview");
    expect(await rowOf("Grade")).to.match(/not rated[^]*good \(2\)/);
    const [before, after] = (await rowOf("Loan to value"))
      .match(/[\d.]+/g)!
      .slice(-2)
      .map(Number);
    expect(after).to.be.lessThan(before!);
    expect(await clipped(page)).to.deep.equal([]);
    await confirmAll(page);
    await own("rating-waiting").getByText("is rated good (2)").waitFor();

    await (await open("curve-open")).getByLabel("Per cent of cost").fill("90 55 35 20");
    await press("curve-open", "Preview");
    expect(await rowOf("after year 1")).to.match(/62\.50[^]*55\.00/);
    await page.getByRole("dialog").getByText("This proposal can lower values").waitFor();
    await page.setViewportSize({ width: 390, height: 844 });
    expect(await clipped(page)).to.deep.equal([]);
    await confirmAll(page);
    await page.setViewportSize({ width: 1440, height: 900 });

    await press("deal-open", "Approve");
    await confirmAll(page);
    await own("deal-waiting").waitFor();
  });

  it("executes them after the delay, and the contracts then have the value that was shown", async () => {
    const { valuation, registry } = contracts();
    await stage.passHours(1);
    await press("rating-ready", "Execute the proposal");
    await confirmAll(page);
    await press("curve-ready", "Execute the proposal");
    const shown = (await rowOf("Collateral value")).match(/[\d,]+\.\d\d/g)!.at(-1)!;
    await confirmAll(page);
    expect([...(await valuation.curve(id("Demo GPU"))).residualBps]).to.deep.equal([9_000n, 5_500n, 3_500n, 2_000n]);
    const anybody = stage.job.world.cast.saver.connect(registry.runner!.provider);
    await send(valuation.connect(anybody).appraise(fourth(), await pledgedLots(contracts())(fourth())));
    const value = Number(formatUnits((await valuation.facilityValue(fourth())).exitAssets, 6));
    expect(Math.abs(value - Number(shown.replaceAll(",", "")))).to.be.lessThan(value / 10_000);

    await press("deal-ready", "Approve");
    await confirmAll(page);
    await unfold(page, "For other roles");
    await page.getByText('Finish the set-up of "Rackbond Five"').waitFor();
    await page.getByText("Nothing waits for you").waitFor();
    await stage.answer();
    expect(visitor.complaints).to.deep.equal([]);
  });
});
