import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { encodeBytes32String, id } from "ethers";

import { ROLES } from "../../../server/deploy/governance.ts";
import { leaseTermsOf } from "../../../server/model/deal/leases.ts";
import { dealTemplate } from "../../../server/model/deal/template.ts";
import { costOf, parseDeal } from "../../../server/model/dealFile.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { contractTerms, countryBytes, TERMS } from "../../../server/protocol/leaseTerms.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { domainOf } from "../../../server/protocol/typed.ts";
import { headAt } from "../../../world/blockTime.ts";
import { runHere } from "../../worlds/commands.ts";
import { startDeployed } from "../../worlds/deployed.ts";

interface Printed {
  readonly facility: string | null;
  readonly open: { step: string; earliest: string }[];
  readonly toSign: { safeFile: string }[];
}

describe("rackbond facility, for a loan whose model has no curve, when the roles have delays", function () {
  this.timeout(300_000);
  let world: Awaited<ReturnType<typeof startDeployed>>;
  before(async () => {
    world = await startDeployed();
    const template = dealTemplate("2026-02-01");
    const deal = { ...template, ownership: "loan", classes: [{ ...template.classes[0], principal: "5,000,000" }] };
    writeFileSync(join(world.folder, "deal.json"), JSON.stringify(deal));
    const { content } = parseDeal("deal", deal);
    const [{ addresses }, { operator, admin, lessees }] = [world.deployment, world.cast];
    const { registry, leases } = contractsAt(addresses, operator.connect(world.provider));
    const staff = contractsAt(addresses, admin.connect(world.provider));
    const { model, tdpW, gpuCount } = content.lots[0]!;
    await send(staff.registry.addModel(model, tdpW));
    await send(registry.registerSite(countryBytes("US"), encodeBytes32String("US")));
    await send(
      registry.registerLot(1, id(model), gpuCount, costOf(content), await headAt(world.provider), id("boards")),
    );
    const place = { lotId: 1n, lessee: lessees[0]!.address, payee: operator.address, asset: addresses.asset };
    const terms = contractTerms(leaseTermsOf(content, content.leases[0]!, place));
    const domain = domainOf(await leases.eip712Domain());
    await send(leases.open(terms, await lessees[0]!.signTypedData(domain, TERMS.types, terms)));
    for (const { roleId } of [ROLES.RISK, ROLES.ISSUER])
      await send(staff.authority.grantRole(roleId, admin.address, 2 * DAY_SEC));
  });
  after(() => world.stop());

  const run = (who: "admin" | "sponsor", line: string) => {
    const place = { RACKBOND_DEPLOYMENT: "deployment.json", RACKBOND_RPC_URL: world.chain.url };
    const key = { RACKBOND_GAS_KEY: `plain:${world.cast[who].privateKey}` };
    return runHere(world.folder, { ...place, ...key }, line.split(" "));
  };
  const create = (flags: string) =>
    run("sponsor", `facility --deal deal.json --sponsor ${world.cast.sponsor.address} --lots 1 ${flags}`);
  async function passDays(count: number): Promise<void> {
    await world.provider.send("evm_mine", [(await headAt(world.provider)) + count * DAY_SEC]);
  }
  /** Runs the command, and has the holder send the file that it writes. */
  async function advance(): Promise<Printed> {
    const { out, said } = await create("--state state.json --json");
    expect(out, said).to.not.equal("");
    const printed = JSON.parse(out) as Printed;
    for (const { safeFile } of printed.toSign) {
      const sent = await run("admin", `govern send ${safeFile}`);
      expect(sent.code, sent.said).to.equal(0);
    }
    return printed;
  }

  it("has the curve set first, counts both delays, and then has the facility created", async () => {
    const dry = await create("--dry-run");
    expect(dry.out, dry.said).to.contain("The issuer's turn comes when the curve is set");
    const [curve, creation] = (await advance()).open.map(({ earliest }) => Date.parse(earliest) / 1000);
    expect(creation! - curve!).to.equal(2 * DAY_SEC);
    await passDays(2);
    await advance();
    expect((await advance()).open.map(({ step }) => step)).to.deep.equal(["facility"]);
    await passDays(2);
    await advance();
    expect((await advance()).facility).to.match(/^0x/);
  });
});
