import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import type { Wallet } from "ethers";

import { runHere } from "../../scripts/rehearse/runHere.ts";
import { readLaterShares, requestsOf, waitingIn } from "../../server/actions/vault/vault.ts";
import type { Program } from "../../server/local.ts";
import { estimateMoneyBack, type AskedShares } from "../../server/model/moneyBack.ts";
import { contractsAt, send } from "../../server/protocol/contracts.ts";
import { HOUR_SEC } from "../../server/protocol/seconds.ts";
import type { Vault } from "../../server/schemas/exchange.ts";
import type { VaultOutlook } from "../../server/schemas/vaultOutlook.ts";
import { decimalText } from "../../server/wording/shownAmounts.ts";
import { headAt } from "../../world/blockTime.ts";
import { startVaultLife } from "../worlds/vaultLife.ts";
import { getJson, startRunning } from "../worlds/withProgram.ts";

const toMonth = (at: bigint | number | string) => new Date(Number(at) * 1000).toISOString().slice(0, 7);

describe("a redemption is paid in full in the month that the vault's page and the command named", function () {
  this.timeout(900_000);
  let world: Awaited<ReturnType<typeof startVaultLife>>;
  let program: Program;
  let saver: Wallet;
  let allShares: bigint;

  beforeEach(async () => {
    world = await startVaultLife();
    ({ saver } = world.cast);
    allShares = await world.contracts.vault.totalSupply();
    writeFileSync(join(world.folder, "deployment.json"), JSON.stringify(world.deployment));
    program = await startRunning({ ...world, cast: { ...world.cast, oracles: [] } }, join(world.folder, "data"));
  });
  afterEach(async () => {
    await program.stop();
    await world.stop();
  });

  async function invest(by: Wallet, ...args: string[]) {
    const settings = {
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: world.rpcUrl,
      RACKBOND_GAS_KEY: `plain:${by.privateKey}`,
    };
    const { code, out, said } = await runHere(world.folder, settings, ["invest", ...args, "--json"]);
    expect(code, said).to.equal(0);
    return (JSON.parse(out) as { preview: Record<string, string> }).preview;
  }

  /** The month that the page computes from the API's two answers. */
  async function readPage(asked: AskedShares): Promise<string> {
    await program.follow();
    const vault = await getJson<Vault>(program, "/v1/vault");
    const back = estimateMoneyBack(vault, await getJson<VaultOutlook>(program, "/v1/vault/outlook"), asked);
    return typeof back === "string" ? back : toMonth(back.at);
  }

  /** Asks for a part of the vault by the command, which has the dialog's plan. Returns the month that both named. */
  async function redeem(by: Wallet, percent: bigint): Promise<string> {
    const addedShares = (allShares * percent) / 100n;
    const month = await readPage({ addedShares });
    const shares = decimalText(addedShares, 12, 12).replaceAll(",", "");
    const { paidInFullAt } = await invest(by, "redeem", "--shares", shares, "--api", program.apiUrl);
    expect(toMonth(paidInFullAt!), "the command's month").to.equal(month);
    await world.keepAt((await headAt(world.provider)) + HOUR_SEC);
    return month;
  }

  /** Runs payment dates until nothing of the account waits, and claims. Returns the month of that. */
  async function waitUntilPaid(by: Wallet): Promise<string> {
    const { contracts, provider, deployment } = world;
    const facility = contracts.facility(deployment.facilities[0]!.address);
    while (waitingIn(await requestsOf({ contracts, account: by.address })) > 0n) {
      const [dateCount, dueAt] = [await facility.paymentCount(), await facility.nextPaymentAt()];
      expect(dateCount, "the payment dates that were run").to.be.below(60n);
      await world.keepAt(Number(dueAt));
      expect(await facility.paymentCount()).to.equal(dateCount + 1n);
    }
    await invest(by, "take");
    expect(await requestsOf({ contracts, account: by.address })).to.deep.equal([]);
    return toMonth(await headAt(provider));
  }

  // The vault has a tenth of its tranche in cash, and gets about 2 % of it on each date.
  for (const [size, percent, month] of [
    ["less than the idle cash", 5n, "2026-01"],
    ["a few months' payments", 20n, "2026-07"],
    ["most of the vault", 80n, "2029-10"],
    ["all of it", 100n, "2031-01"],
  ] as const)
    it(`for ${size}`, async () => {
      const named = await redeem(saver, percent);
      expect({ named, paid: await waitUntilPaid(saver) }).to.deep.equal({ named: month, paid: month });
    });

  it("for a request behind another's, which it does not delay", async () => {
    const { contracts, deployment, provider, cast } = world;
    const other = cast.investors[0]!;
    await send(contractsAt(deployment.addresses, saver.connect(provider)).vault.transfer(other, allShares / 2n));
    const named = [await redeem(other, 20n), await redeem(saver, 15n)];
    const laterShares = await readLaterShares(world, await requestsOf({ contracts, account: other.address }));
    expect([await readPage({ laterShares }), await readPage({ laterShares: 0n })], "while they wait").to.deep.equal(
      named,
    );
    expect([await waitUntilPaid(other), await waitUntilPaid(saver)]).to.deep.equal(named);
    expect(named[0]).to.not.equal(named[1]);
  });
});
