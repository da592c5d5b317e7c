import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import type { Wallet } from "ethers";

import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import { AUTHORITY_ROLES } from "../../../server/protocol/roles.ts";
import { FREE } from "../../worlds/market.ts";
import { startFalsePortal, type FalsePortal } from "./falsePortal.ts";
import { STRANGER } from "./variants.ts";

const NO_FILE = { RACKBOND_DEPLOYMENT: undefined };

describe("a command on a public chain", function () {
  this.timeout(600_000);
  let s: FalsePortal;
  before(async () => void (s = await startFalsePortal(84_532)));
  beforeEach(async () => {
    await s.clear();
    serving({});
  });
  after(() => s.stop());

  const serving = (changes: Partial<Deployment>) =>
    s.lie({ changes: { "GET /v1/deployment": () => ({ ...s.deployment, ...changes }) } });
  const authority = () => contractsAt(s.deployment.addresses, s.cast.admin.connect(s.provider)).authority;
  async function expectRefused(by: Wallet, line: string, remedy: string, more = {}) {
    const { code, said } = await s.run(by, line, more);
    expect({ code, said }, line).to.include({ code: 2 });
    expect(said, line).to.contain(remedy);
  }

  describe("without a deployment file", () => {
    const MINT = "invest mint --amount 1";

    it("signs and sends nothing, also for a multisig, and also beside a file that 0.10.0 has saved", async () => {
      const folder = join(s.folder, ".rackbond", "portals", `@127.0.0.1+${new URL(s.url).port}`);
      mkdirSync(folder, { recursive: true });
      writeFileSync(join(folder, "deployment.json"), JSON.stringify(s.deployment));
      for (const line of [
        MINT,
        `${MINT} --as ${s.bob.address}`,
        `credential sign --holder ${STRANGER.address} --country Japan --category Professional`,
        `operator borrow --lot ${FREE} --apply`,
        `operator agents --lot ${FREE}`,
        `attest --lot ${FREE} --identities none --as ${s.bob.address}`,
      ])
        await expectRefused(s.alice, line, "name it with --deployment", NO_FILE);
      await s.done(s.alice, MINT, { RACKBOND_DEPLOYMENT: join(folder, "deployment.json") });
    });

    it("does not believe a portal that calls the chain local", async () => {
      serving({ chainId: 31_337 });
      const sentCount = await s.provider.getTransactionCount(s.alice);
      expect((await s.run(s.alice, MINT, NO_FILE)).said).to.contain("84532");
      expect(await s.provider.getTransactionCount(s.alice)).to.equal(sentCount);
      expect(existsSync(join(s.folder, ".rackbond", "portals"))).to.equal(false);
    });

    it("reads with the portal's", async () => {
      for (const line of ["invest positions", "operator models", "lessee drafts", "sponsor list"])
        await s.done(s.alice, line, NO_FILE);
    });
  });

  it("finds a facility that is newer than its file on the chain, although the portal hides it", async () => {
    s.write("older.json", { ...s.deployment, facilities: [] });
    serving({ facilities: [] });
    const line = `invest transfer --class RB1A --shares 1 --to ${s.bob.address} --dry-run`;
    await s.done(s.alice, line, { RACKBOND_DEPLOYMENT: "older.json" });
  });

  it("takes the oracles for a changed list from the portal's cards, also with a file", async () => {
    s.lie({ changes: { "GET /v1/oracles": () => ({ cards: null }) }, redirect: () => "/v1/gate" });
    await expectRefused(s.cast.operator, `operator replace --lot ${FREE} --old A --serial B`, "no list of oracles");
  });

  it("certifies only the country and the category that the provider states", async () => {
    const { kycProvider } = s.cast;
    await s.done(STRANGER, "credential request --contact x@example.org --country Singapore --category Institutional");
    expect(await s.done(kycProvider, "staff queue")).to.contain("--country COUNTRY --category CATEGORY");
    const sign = `credential sign --holder ${STRANGER.address}`;
    for (const flags of ["", " --country Japan", " --category Professional"])
      await expectRefused(kycProvider, sign + flags, "give --country and --category");
    const out = await s.done(kycProvider, `${sign} --country Japan --category Professional`);
    expect(out).to.contain("Japan, Professional");
  });

  it("signs for an application only under its hash, and prints no hash or draft that the portal has chosen", async () => {
    const { operator } = s.cast;
    const hash = /^applicationHash: (\w+)$/m.exec(await s.submit(s.alice, ` --operator ${operator.address}`))![1]!;
    await send(authority().grantRole(AUTHORITY_ROLES.indexOf("risk"), operator, 0));
    for (const verb of [`draft --lots ${FREE}`, "approve", "prospectus"])
      await expectRefused(operator, `sponsor ${verb} --application 1001`, "the applicationHash");
    expect(await s.done(operator, "staff queue")).to.contain("sponsor approve --application HASH");
    await s.done(operator, `sponsor draft --lots ${FREE} --application ${hash}`);

    const show = (flags: string) => s.done(operator, `sponsor show --application ${flags}`);
    expect(await show("1001"))
      .to.contain("--application HASH")
      .and.contain("--draft DRAFT")
      .and.not.contain(hash);
    expect(await show(hash))
      .to.contain(`--application ${hash}`)
      .and.match(/--draft 0x/);
    expect(await show("1001 --save read.json"), "for whoever has lost the hash").to.contain(hash);
  });
});
