import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { encodeBytes32String, type Wallet } from "ethers";

import { contractsAt } from "../../../server/protocol/contracts.ts";
import { runHere } from "../../worlds/commands.ts";
import { startWorld, type RunningWorld } from "../../worlds/withProgram.ts";

describe("what is typed after a command", () => {
  let world: RunningWorld;
  before(async function () {
    this.timeout(240_000);
    world = await startWorld();
    writeFileSync(join(world.folder, "deployment.json"), JSON.stringify(world.deployment));
  });
  after(() => world.stop());

  const run = async ({ privateKey }: Wallet, words: string) => {
    const place = { RACKBOND_DEPLOYMENT: "deployment.json", RACKBOND_RPC_URL: world.rpcUrl };
    const { out, said } = await runHere(
      world.folder,
      { ...place, RACKBOND_GAS_KEY: `plain:${privateKey}` },
      words.split(" "),
    );
    return out + said;
  };
  const publish = (words: string) => run(world.cast.admin, `govern publish-rate ${words}`);
  const rateOf = async (name: string) => {
    const { referenceRates } = contractsAt(world.deployment.addresses, world.provider);
    return (await referenceRates!.rateBefore(encodeBytes32String(name), 2 ** 32 - 1)).rateE7;
  };

  it("invest reads amounts by the shared rule", async () => {
    const transfer = (shares: string) =>
      run(world.cast.investors[0]!, `invest transfer --shares ${shares} --to ${world.cast.equity.address} --dry-run`);
    expect(await transfer("24.000")).to.contain("can mean 24 or 24000");
    expect(await transfer("2500,50")).to.contain("2,500.50");
  });

  it("govern names the prefix of a Safe's address", async () => {
    expect(await publish(`SOFR --rate 3.9% --as eth:${world.cast.admin.address}`)).to.contain("remove the prefix");
  });

  it("publish-rate spells an index as deal files do", async () => {
    await publish("€STR --rate +0.477%");
    expect(await publish("estr --rate 0,5%")).to.contain("ESTR has been 0.477 %");
    expect([await rateOf("ESTR"), await rateOf("estr")]).to.deep.equal([50_000n, 0n]);
  });

  it("publish-rate goes on with a spelling that has rates, and does not choose between two", async () => {
    await publish("Euribor --rate 2% --exact-name");
    await publish("Euribor --rate 2.1%");
    await publish("EURIBOR --rate 2.2%");
    expect(await publish("Euribor --rate 2.3%")).to.contain("are two indices");
    expect([await rateOf("Euribor"), await rateOf("EURIBOR")]).to.deep.equal([210_000n, 220_000n]);
  });

  it("publish-rate holds back a far rate until it is accepted", async () => {
    expect(await publish("SOFR --rate 39%")).to.contain("add --accept-rate");
    await publish("SOFR --rate 3.9%");
    for (const rate of ["39%", "0.39%"]) expect(await publish(`SOFR --rate ${rate}`)).to.contain("add --accept-rate");
    expect(await rateOf("SOFR")).to.equal(390_000n);
    await publish("SOFR --rate 5.5% --accept-rate");
    expect(await rateOf("SOFR")).to.equal(550_000n);
  });
});
