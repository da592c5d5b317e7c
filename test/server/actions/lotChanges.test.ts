import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { id, type Wallet } from "ethers";

import { SIGNING_DELAY_SEC, type ActionContext } from "../../../server/actions/action.ts";
import { handLotOver } from "../../../server/actions/operator/purchaseEnd.ts";
import { codeOf } from "../../../server/base/failure.ts";
import { send } from "../../../server/protocol/contracts.ts";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { domainOf, structOf } from "../../../server/protocol/typed.ts";
import { Leases__factory } from "../../../types/factories/lease/Leases__factory.ts";
import { COUNTRY } from "../../../world/facility.ts";
import { runHere } from "../../worlds/commands.ts";
import { FREE, hour, PLEDGED, RENT, startMarket, USD, type MarketStage } from "../../worlds/market.ts";

// Bob rents the unpledged lot 3 under lease 2, which keeps it in the United States and lets him buy it.

const PRICE = 150_000n * USD;

describe("a lot changes its site or its operator", () => {
  let s: MarketStage;
  let restore: () => Promise<void>;
  let operator: Wallet;

  before(async () => {
    s = await startMarket();
    ({ operator } = s.cast);
    writeFileSync(join(s.folder, "deployment.json"), JSON.stringify(s.deployment));
    const terms = {
      ...NO_CLAUSES,
      lotId: FREE,
      lessee: s.bob.address,
      payee: operator.address,
      asset: s.deployment.addresses.asset,
      pricing: 0,
      startAt: hour(0),
      periodCount: 12,
      baseRentAssets: RENT,
      gpuHourRateAssets: 0n,
      exit: { ...NO_CLAUSES.exit, purchaseAssets: PRICE },
      countries: [COUNTRY],
      documentHash: id("lease"),
      salt: id("salt"),
    };
    const domain = domainOf(await s.contracts.leases.eip712Domain());
    const signature = await s.bob.signTypedData(domain, structOf(Leases__factory.abi, "open", "terms").types, terms);
    await send(s.as(operator).leases.open(terms, signature));
    await s.reach(hour(1));
    restore = await s.mark();
  });
  afterEach(() => restore());
  after(() => s.stop());

  const run = async ({ privateKey }: Wallet, words: string, expectedCode = 0) => {
    const place = { RACKBOND_DEPLOYMENT: "deployment.json", RACKBOND_RPC_URL: s.rpcUrl };
    const variables = { ...place, RACKBOND_GAS_KEY: `plain:${privateKey}` };
    const { code, out, said } = await runHere(s.folder, variables, ["operator", ...words.split(" ")]);
    expect(code, out + said).to.equal(expectedCode);
    return out + said;
  };
  const operatorOf = async () => (await s.contracts.registry.lot(FREE)).operator;
  const collectable = (wallet: Wallet) => s.contracts.leases.collectableAssets(wallet, s.deployment.addresses.asset);

  it("move warns of the evidence and the countries, and voids nothing for the same site", async () => {
    await run(operator, "move --lot 3 --site 1");
    expect(await s.contracts.registry.evidenceClass(FREE)).to.equal(3n);
    expect(await run(operator, "move --lot 3 --site 2", 1)).to.include("Register the new site first");
    await run(operator, "site --country FI --grid-zone FI");
    expect(await run(operator, `move --lot ${PLEDGED} --site 2`, 1)).to.match(
      /A lot in Finland breaks.*--accept-breach/,
    );
    expect(await run(operator, "move --lot 3 --site 2 --accept-breach"))
      .to.include("levels 3 and 4")
      .and.include("Lease 2 does not allow Finland");
    expect((await s.contracts.registry.lot(FREE)).siteId).to.equal(2n);
  });

  it("pass gives away the lot with its rent, and leaves the seller its bond", async () => {
    const { bonds, leases } = s.contracts;
    const assets = await s.coinOf(operator).balanceOf(operator);
    await run(operator, "bond --lot 3");
    expect(await run(operator, `pass --lot 3 --to ${s.alice.address}`)).to.include("does not pass");
    expect([await operatorOf(), await leases.payeeOf(2)]).to.deep.equal([s.alice.address, s.alice.address]);
    await run(operator, "unbond --lot 3");
    await s.reach(hour(2) + Number(await bonds.unbondingSec()));
    await run(operator, "unbond --lot 3");
    expect(await s.coinOf(operator).balanceOf(operator)).to.equal(assets);
  });

  it("pass refuses a pledged lot and the platform's contracts, and goes on after its first step", async () => {
    expect(await run(operator, `pass --lot ${PLEDGED} --to ${s.alice.address}`, 1)).to.include("is pledged to");
    for (const to of [s.facility, s.deployment.addresses.markets])
      expect(await run(operator, `pass --lot 3 --to ${to}`, 1)).to.include("a contract of the platform");
    await send(s.as(operator).registry.passLot(FREE, s.alice));
    await run(operator, `pass --lot 3 --to ${s.alice.address}`);
    expect(await s.contracts.leases.payeeOf(2)).to.equal(s.alice.address);
  });

  it("pass stops for an address that was never used, and retire for a leased lot", async () => {
    const pass = `pass --lot 3 --to 0x${"12".repeat(20)}`;
    expect(await run(operator, pass, 1)).to.include("--accept-unused-address");
    await run(operator, `${pass} --accept-unused-address --dry-run`);
    expect(await run(operator, "retire --lot 3", 1)).to.match(/Lease 2 has this lot.*--accept-broken-lease/);
    await run(operator, "retire --lot 3 --accept-broken-lease");
  });

  it("rebond cancels the notice for a bond", async () => {
    await run(operator, "bond --lot 3");
    expect(await run(operator, "rebond --lot 3", 1)).to.include("has given no notice");
    await run(operator, "unbond --lot 3");
    expect(await s.contracts.bonds.isBonded(FREE)).to.equal(false);
    await run(operator, "rebond --lot 3");
    expect(await s.contracts.bonds.isBonded(FREE)).to.equal(true);
  });

  it("hand-over gives the buyer the lot and the seller the price", async () => {
    expect(await run(operator, "lease hand-over --lease 2", 1)).to.include("No purchase waits");
    await run(s.bob, "lease purchase --lease 2");
    expect(await run(operator, `pass --lot 3 --to ${s.alice.address}`, 1)).to.include("The lessee has bought");
    expect(await run(s.bob, "lease hand-over --lease 2", 1)).to.include(`Only ${operator.address}`);
    await run(operator, "lease hand-over --lease 2");
    expect([await operatorOf(), await collectable(operator)]).to.deep.equal([s.bob.address, PRICE]);
  });

  it("hand-over refuses a late seller that sends its steps one by one, but not a multisig's batch", async () => {
    await run(s.bob, "lease purchase --lease 2");
    await s.reach(hour(30 * 24 - 7));
    await run(operator, "lease hand-over --lease 2 --dry-run");
    const planned = (more: Partial<ActionContext>) => {
      const { contracts, deployment, provider } = s;
      const asset = { symbol: "USD", decimalCount: 6 };
      const context = { contracts, deployment, provider, asset, account: operator.address, ...more } as ActionContext;
      return handLotOver.plan(context, { lease: 2n }).then(
        ({ steps }) => steps.length,
        (error: unknown) => codeOf(error),
      );
    };
    expect(await planned({ signingDelaySec: SIGNING_DELAY_SEC }), "a custodian").to.equal("Lease_HandOverLate");
    for (const at of [30 * 24 - 4, 30 * 24 + 2]) {
      await s.reach(hour(at));
      expect(await run(operator, "lease hand-over --lease 2", 1)).to.include("one batch of a multisig");
    }
    expect(await operatorOf()).to.equal(operator.address);
    await s.provider.send("anvil_setCode", [operator.address, "0x00"]);
    expect(await planned({ signingDelaySec: SIGNING_DELAY_SEC, signsEachStep: true })).to.equal("Lease_HandOverLate");
    expect(await planned({ signingDelaySec: SIGNING_DELAY_SEC })).to.equal(2);
  });

  it("end-purchase returns the price of a lot that is not handed over in 30 days", async () => {
    await run(s.bob, "lease purchase --lease 2");
    expect(await run(s.bob, "lease end-purchase --lease 2", 1)).to.include("The seller has until 2026-01-31");
    await s.reach(hour(31 * 24));
    expect(await run(s.bob, "lease end-purchase --lease 2")).to.include(s.bob.address);
    expect([await operatorOf(), await collectable(s.bob)]).to.deep.equal([operator.address, PRICE]);
  });
});
