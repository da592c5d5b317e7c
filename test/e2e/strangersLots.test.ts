import { expect } from "chai";
import { id, MaxUint256, toBeHex, Wallet } from "ethers";

import { contractsAt, send } from "../../server/protocol/contracts.ts";
import { lookAt } from "./looking.ts";
import { startStage, type Stage, type Visitor } from "./stage.ts";
import { connect, settled, unfoldAll } from "./visiting.ts";

// A stranger registers lots with the largest figures that the registry takes, and passes some to an honest operator.

const YEAR_500_000_AT = 498_030n * 31_556_952n;
const PATHS = ["/", "/audit", "/audit/attest", "/audit/sealed", "/audit/duplicates", "/sponsor", "/deadlines"];
const OWN_PATHS = ["register", "leases", "financing", "compute", "power"].map((name) => `/operator/${name}`);

describe("The portal beside a stranger's lots", function () {
  this.timeout(0);
  let stage: Stage;
  let [visitor, operator]: Visitor[] = [];
  let leads: string[];
  const lotIds: bigint[] = [];

  const leadOf = async ({ page, wallet }: Visitor) => {
    await page.goto("/operator");
    // Until its wallet is connected again, the operator sees the lots of all, whose totals have no planned GPUs.
    const lead = await page.getByText(wallet ? /GPUs: .* are planned/ : /GPUs: .* are running/).innerText();
    return lead.replace(/^.*? (has|have) /, ""); // the operator's name arrives later
  };
  const expectSound = async ({ page, complaints }: Visitor, paths: readonly string[]) => {
    for (const path of paths) {
      await page.goto(path);
      await settled(page);
      await unfoldAll(page);
      expect(await page.locator("main").innerText(), path).not.to.match(/This page has an error|Invalid|NaN/);
    }
    expect(complaints).to.deep.equal([]);
  };

  before(async () => {
    stage = await startStage(false);
    await stage.passHours(1);
    const { program, world } = stage.job;
    visitor = await stage.visit("/");
    operator = await stage.visit("/", { wallet: world.cast.operator });
    await connect(operator);
    leads = [await leadOf(visitor), await leadOf(operator)];

    const stranger = new Wallet(id("stranger"), program.provider);
    await program.provider.send("anvil_setBalance", [stranger.address, "0xde0b6b3a7640000"]);
    const { registry } = contractsAt(world.deployment.addresses, stranger);
    await send(registry.registerSite("0x5a5a", toBeHex(MaxUint256)));
    const [siteId, { modelId }] = [await registry.siteCount(), await registry.lot(1)];
    for (const [gpuCount, at] of [
      [2n ** 32n - 1n, YEAR_500_000_AT],
      [2n ** 32n - 1n, 2n ** 64n - 1n],
      [256n, 1n],
    ] as const) {
      await send(registry.registerLot(siteId, modelId, gpuCount, MaxUint256, at, id(`root ${at}`)));
      lotIds.push(await registry.lotCount());
    }
    for (const lotId of lotIds.slice(1)) await send(registry.passLot(lotId, world.cast.operator.address));
    await program.follow();
  });

  it("keeps the fleet's totals for a visitor, and marks the stranger's rows", async () => {
    const { page } = visitor!;
    const [totals] = leads[0]!.split(" The totals leave out");
    expect((await leadOf(visitor!)).split(" The totals leave out"))
      .to.have.length(2)
      .and.include(totals);
    const row = await page.locator(`tr[data-lot="${lotIds[0]}"]`).innerText();
    expect(row).to.contain("after the year 9999").and.contain("not in the totals");
    await lookAt(page, "strangers-lots");
  });

  it("keeps them for the operator to whom lots were passed, who can retire these", async () => {
    const { page } = operator!;
    expect(await leadOf(operator!)).to.equal(`${leads[1]} The totals leave out 2 unattested lots.`);
    await page.locator(`tr[data-lot="${lotIds[1]}"] th button`).click();
    await unfoldAll(page);
    await page
      .getByTestId("corrections")
      .getByRole("button", { name: /Retire/, disabled: false })
      .waitFor();
  });

  it("shows the other pages", async () => {
    const ofLot = ["/audit/attest", "/audit", "/operator/financing"].map((path) => `${path}?lot=${lotIds[1]}`);
    await expectSound(visitor!, [...PATHS, ...ofLot]);
    await expectSound(operator!, [...OWN_PATHS, `/operator/register?lot=${lotIds[1]}`]);
  });
});
