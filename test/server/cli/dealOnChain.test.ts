import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { encodeBytes32String, id, toUtf8Bytes, type Wallet } from "ethers";

import { leaseTermsOf } from "../../../server/model/deal/leases.ts";
import { parseDeal } from "../../../server/model/dealFile.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { contractTerms, TERMS } from "../../../server/protocol/leaseTerms.ts";
import { DAY_SEC, YEAR_SEC } from "../../../server/protocol/seconds.ts";
import { domainOf } from "../../../server/protocol/typed.ts";
import { runHere } from "../../worlds/commands.ts";
import { START_AT, startWorld, type RunningWorld } from "../../worlds/withProgram.ts";

describe("deal --check with a chain", function () {
  this.timeout(300_000);
  let world: RunningWorld;
  let lotId: bigint;

  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const makeFile = (ownership: string) => {
    const lot = { model: world.fleet[0]!.model.name, gpus: 4, country: "US", cost: "100000", ageMonths: 8 };
    const lots = [{ ...lot, lease: { rent: "4000", tripleNet: true } }];
    const classes = [{ principal: "10000", coupon: "9%" }];
    return { name: "own", ownership, start: "2026-09-01", termMonths: 36, lots, classes };
  };
  const check = async (ownership: string, ...flags: string[]) => {
    writeFileSync(join(world.folder, "deal.json"), JSON.stringify(makeFile(ownership)));
    const variables = { RACKBOND_DEPLOYMENT: "deployment.json", RACKBOND_RPC_URL: world.rpcUrl };
    const { code, out, said } = await runHere(world.folder, variables, ["deal", "--check", "deal.json", ...flags]);
    return `exit ${code}\n${out}${said}`;
  };

  // The sponsor of the world's facility operates one more lot.
  before(async () => {
    world = await startWorld({ isListed: true });
    writeFileSync(join(world.folder, "deployment.json"), JSON.stringify(world.deployment));
    const { registry } = as(world.cast.sponsor);
    await send(registry.registerSite(toUtf8Bytes("US"), encodeBytes32String("US-ERCOT")));
    const [siteId, modelId] = [await registry.siteCount(), id(world.fleet[0]!.model.name)];
    await send(registry.registerLot(siteId, modelId, 4, 100_000_000_000n, START_AT - 3 * DAY_SEC, id("own lot")));
    lotId = await registry.lotCount();
    await send(as(world.cast.auditor).registry.attest(lotId, 2, START_AT + YEAR_SEC, id("inventory")));
  });
  after(() => world.stop());

  it("finds the file's lot without --lots, and compares it once it is let", async () => {
    expect(await check("loan")).to.match(new RegExp(`^exit 0.*the matching lots \\(${lotId}\\) are not let yet`, "s"));
    const { sponsor, lessees } = world.cast;
    const [{ leases }, deal] = [as(sponsor), parseDeal("deal", makeFile("loan")).content];
    const parties = { lessee: lessees[0]!.address, payee: sponsor.address, asset: world.deployment.addresses.asset };
    const terms = contractTerms(leaseTermsOf(deal, deal.leases[0]!, { lotId, ...parties }));
    const signature = await lessees[0]!.signTypedData(domainOf(await leases.eip712Domain()), TERMS.types, terms);
    await send(leases.open(terms, signature));
    expect(await check("loan")).to.match(new RegExp(`^exit 0.*were compared with the file: ${lotId}\\.`, "s"));
  });

  it("stops for a borrower whose other facility is being enforced, unless that is accepted", async () => {
    const other = as(world.cast.admin).facility(world.deployment.facilities[0]!.address);
    // No rent comes, so its dates use up its cash.
    await world.provider.send("evm_mine", [START_AT + 160 * DAY_SEC]);
    for (let date = 0; date < 4; date++) await send(other.distribute());
    await world.provider.send("evm_mine", [START_AT + 200 * DAY_SEC]);
    await send(other.declareInterestDefault(0));
    expect(await check("loan")).to.match(/^exit 1.*is in default and being enforced.*--accept-in-default/s);
    expect(await check("loan", "--accept-in-default")).to.match(/^exit 0/);
  });

  it("does not stop for that party as a seller, who owes the facility nothing", async () => {
    const said = await check("purchase");
    expect(said, said).to.match(/^exit 0.*were compared with the file/s);
  });
});
