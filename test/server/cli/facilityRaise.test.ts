import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { encodeBytes32String, id } from "ethers";

import { recordOf } from "../../../server/actions/operator/price.ts";
import { leaseTermsOf } from "../../../server/model/deal/leases.ts";
import { dealTemplate } from "../../../server/model/deal/template.ts";
import { costOf, parseDeal } from "../../../server/model/dealFile.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { contractTerms, countryBytes, TERMS } from "../../../server/protocol/leaseTerms.ts";
import { domainOf } from "../../../server/protocol/typed.ts";
import { headAt } from "../../../world/blockTime.ts";
import { runHere } from "../../worlds/commands.ts";
import { startDeployed } from "../../worlds/deployed.ts";

describe("rackbond facility and the end of the raise", function () {
  this.timeout(300_000);
  let world: Awaited<ReturnType<typeof startDeployed>>;
  before(async () => {
    world = await startDeployed();
    const deal = { ...dealTemplate("2026-02-01"), paymentFrequency: "quarterly" };
    writeFileSync(join(world.folder, "deal.json"), JSON.stringify(deal));
    const { content } = parseDeal("deal", deal);
    const [{ addresses }, { operator, admin, lessees }] = [world.deployment, world.cast];
    const { registry, leases } = contractsAt(addresses, operator.connect(world.provider));
    const { model, tdpW, gpuCount } = content.lots[0]!;
    await send(contractsAt(addresses, admin.connect(world.provider)).registry.addModel(model, tdpW));
    await send(registry.registerSite(countryBytes("US"), encodeBytes32String("US")));
    await send(
      registry.registerLot(1, id(model), gpuCount, costOf(content), await headAt(world.provider), id("boards")),
    );
    const place = { lotId: 1n, lessee: lessees[0]!.address, payee: operator.address, asset: addresses.asset };
    const terms = contractTerms(leaseTermsOf(content, content.leases[0]!, place));
    const domain = domainOf(await leases.eip712Domain());
    await send(leases.open(terms, await lessees[0]!.signTypedData(domain, TERMS.types, terms)));
  });
  after(() => world.stop());

  const run = (line: string) => {
    const place = { RACKBOND_DEPLOYMENT: "deployment.json", RACKBOND_RPC_URL: world.chain.url };
    return runHere(
      world.folder,
      { ...place, RACKBOND_GAS_KEY: `plain:${world.cast.admin.privateKey}` },
      line.split(" "),
    );
  };
  const create = (state: string) =>
    run(
      `facility --deal deal.json --sponsor ${world.cast.sponsor.address} --lots 1 --state ${state} --rpc ${world.chain.url} --json`,
    );

  it("stops a purchase that begins within a month of its lease, but not one that begins with a month", async () => {
    const tryDeal = (startOn: string, termMonths: number, flag = "") => {
      writeFileSync(join(world.folder, "running.json"), JSON.stringify({ ...dealTemplate(startOn), termMonths }));
      return run(`facility --deal running.json --sponsor ${world.cast.sponsor.address} --lots 1 --dry-run${flag}`);
    };
    expect((await tryDeal("2026-02-20", 36)).said).to.match(/invoiced from 2026-03-02.* add --accept-kept-rent/);
    for (const { code, said } of [
      await tryDeal("2026-02-20", 36, " --accept-kept-rent"),
      await tryDeal("2026-03-01", 35),
    ])
      expect(code, said).to.equal(0);
  });

  it("ends the raise before a short first month, and says so", async () => {
    const { code, out, said } = await create("first.json");
    expect(code, said).to.equal(0);
    expect(said).to.contain("Note: The raise ends at 2026-01-29 12:00 UTC, before the deal's start");
    const { deployment, provider } = world;
    const chain = { deployment, provider, contracts: contractsAt(deployment.addresses, provider) };
    const { settings } = await recordOf(chain, (JSON.parse(out) as { facility: string }).facility);
    expect(Number(settings.raiseUntilAt)).to.equal(Date.parse("2026-01-29T12:00Z") / 1000);
  });

  it("names that deadline when it has passed", async () => {
    await world.provider.send("evm_mine", [Date.parse("2026-01-30") / 1000]);
    const { code, said } = await create("second.json");
    expect(code).to.be.above(0);
    expect(said).to.contain("begins on 2026-02-01 and its raise ends at 2026-01-29 12:00 UTC, which has passed");
  });
});
