import { expect } from "chai";
import { id, type Wallet } from "ethers";

import { send } from "../../../server/protocol/contracts.ts";
import { AUTHORITY_ROLES } from "../../../server/protocol/roles.ts";
import { runShell } from "../../worlds/commands.ts";
import { FREE, MODEL, USD, hour } from "../../worlds/market.ts";
import { startMetered } from "../compute/metered.ts";
import { OWN_LOT, listSerials, registerTwoLots } from "./cases/lots.ts";
import { createFacility, runForJson, type Market } from "./cases/market.ts";
import { readGuideLines } from "./guides.ts";
import { startStage } from "./stage.ts";
import { plantInvoice } from "./strangersDebts.ts";

// Runs the guides' lines for the verbs that check what a portal or a counterparty supplies. A shell reads each line as
// it is written, except that `--lot 1` names a lot of this world.

const LINES = readGuideLines();

describe("a guide's script with a true portal", function () {
  this.timeout(300_000);
  let s: Market;
  before(async () => void (s = await startStage(await startMetered())));
  beforeEach(async () => {
    await s.clear();
    await s.done(s.bob, "lessee drafts"); // connects the relay
  });
  after(() => s.stop());

  /** Runs each line that begins so, from the same state. `prepare` runs before each, and gives its variables. */
  async function runEach(start: RegExp, by: Wallet, prepare: () => Promise<object> | object = () => ({})) {
    const lines = LINES.filter((line) => start.test(line));
    expect(lines).not.to.have.length(0);
    for (const line of lines) {
      const back = await s.mark();
      const variables = {
        HOME: s.home,
        API: s.url,
        PORTAL: s.url,
        RACKBOND_API: s.url,
        RACKBOND_RPC_URL: s.rpcUrl,
        RACKBOND_DEPLOYMENT: "deployment.json",
        RACKBOND_GAS_KEY: line.includes("--as ") ? undefined : `plain:${by.privateKey}`,
        LOT: String(FREE),
        LESSEE: s.bob.address,
        ...(await prepare()),
      };
      const script = `rackbond ${line.replace(/--lot 1\b/, "--lot $LOT")}`;
      const { code, out, said } = await runShell(s.home, variables, script);
      expect(code, `${line}\n${out}${said}`).to.equal(0);
      await back();
    }
  }

  const draft = async () => {
    await s.api.store.db.query("delete from lease_drafts");
    const line = `operator lease draft --lot ${FREE} --lessee ${s.bob.address} --rent 14000 --months 36`;
    return { DRAFT: (await runForJson(s, s.cast.operator, line))["draftId"]! };
  };
  const sign = async () => {
    const drafted = await draft();
    await s.done(s.bob, `lessee sign --draft ${drafted.DRAFT}`);
    return drafted;
  };

  it("drafts, signs and opens a lease", async () => {
    await runEach(/^operator lease draft /, s.cast.operator);
    await runEach(/^lessee sign /, s.bob, draft);
    await runEach(/^operator lease open /, s.cast.operator, sign);
  });

  it("lists and pays invoices, also as a paying agent, and hears of them", async () => {
    const { leaseId, number } = await plantInvoice(s, 12n * USD, s.bob);
    const named = () => ({ LEASE: leaseId, INVOICE: number });
    await runEach(/^lessee (pay (?!.*--lessee )|invoices )/, s.bob, named);
    await runEach(/^lessee pay .*--lessee /, s.alice, named);
    await runEach(/^lessee prepay /, s.cast.lessees[0]!, () => ({ LEASE: "1" }));
    await runEach(/^(deadlines|sponsor status) /, s.bob, () => ({ SPV: s.bob.address, FACILITY: s.facility }));
    const recipients = [{ email: "a@example.org", subjects: ["BondShort"] }];
    const smtp = { host: "127.0.0.1", from: "b@example.org" };
    s.write("notify.json", { api: s.url, account: s.bob.address, recipients, smtp });
    await s.done(s.bob, "notify --config notify.json --once");
  });

  it("pays a deposit, and applies for a loan", async () => {
    const { operator, admin } = s.cast;
    await s.report(1);
    await runEach(/^operator bond /, operator);
    await s.done(operator, `operator bond --lot ${FREE}`);
    await s.done(admin, `staff curve --model "${MODEL.name}" --values 100,80,60,40,20,10 --ignore-index`);
    await s.done(operator, `operator lease open --draft ${(await sign()).DRAFT}`);
    await runEach(/^operator borrow /, operator);
  });

  it("submits an application, and follows it by its id", async () => {
    const { operator, admin } = s.cast;
    const lots = [{ model: MODEL.name, gpus: 8, country: "US", cost: "200000", lease: { rent: "12000" } }];
    const classes = [{ principal: "50000", coupon: "8.25%" }];
    s.write("deal.json", { name: "own", ownership: "loan", start: "2026-03-01", termMonths: 24, lots, classes });
    for (const file of ["lease.txt", "subscription.txt"]) s.write(file, file);
    await runEach(/^sponsor submit (?!.*--as )/, operator, () => ({ OPERATOR: operator.address }));
    const ID = (await s.api.list<{ applicationId: string }>("/v1/applications", operator))[0]!.applicationId;
    await runEach(/^sponsor show (?!.*--as )/, operator, () => ({ ID }));
    await s.done(operator, `sponsor draft --application ${ID} --lots ${FREE}`);
    const { draftId } = (await s.api.list<{ draftId: string }>("/v1/lease-drafts", operator))[0]!;
    await s.done(s.bob, `lessee sign --draft ${draftId}`);
    await s.done(operator, `operator lease open --draft ${draftId}`);
    for (const role of ["risk", "issuer"] as const) {
      await send(s.as(admin).authority.grantRole(AUTHORITY_ROLES.indexOf(role), operator, 0));
      await s.done(operator, `sponsor approve --application ${ID}`);
    }
    await runEach(/^sponsor prospectus /, operator, () => ({ ID }));
  });

  it("fills an order, and subscribes to a facility that is newer than its deployment file", async () => {
    await s.done(s.alice, "invest order --class RB1A --side sell --shares 100 --price-per-share 1.02 --days 7");
    await runEach(/^invest fill /, s.bob);
    const FACILITY = await createFacility(s);
    s.write("deployment.json", s.deployment);
    await runEach(/^invest subscribe --facility \$FACILITY /, s.cast.equity, () => ({ FACILITY }));
  });

  it("attests an inventory", async () => {
    await registerTwoLots(s);
    // The lots of this world have invented roots, and an attested or bound list that nobody has stops new evidence.
    for (let lotId = 1; lotId < OWN_LOT; lotId++) await send(s.as(s.cast.auditor).registry.revokeAttestation(lotId, 1));
    for (const lotId of [1, 2]) await send(s.as(s.cast.admin).registry.strikeRoot(lotId, id(`lot ${lotId}`)));
    for (const file of ["inventory.csv", "fleet.csv"]) s.write(file, `serial\n${listSerials("OWN").join("\n")}\n`);
    await runEach(/^auditor inventory /, s.cast.auditor, () => ({ LOT: String(OWN_LOT) }));
  });

  it("makes the calls of a role", async () => {
    const { admin } = s.cast;
    const { address } = s.alice;
    await runEach(/^govern call gate/, admin, () => ({ DEPLOYER: address, KYC_PROVIDER: address, STAFF: address }));
    const call = "gate.listHolder markets true";
    await s.done(admin, `govern call ${call} --as ${admin.address} --safe-file call.json`);
    s.write("network/deployment.json", s.deployment);
    await runEach(/^govern send /, admin, () => ({ FILE: "call.json" }));
    await send(s.as(admin).authority.grantRole(AUTHORITY_ROLES.indexOf("lister"), s.bob, 3600));
    const [, PROPOSAL] = /"id":"(\w+)"/.exec(await s.done(s.bob, `govern propose ${call} --json`))!;
    await s.reach(hour(24));
    await runEach(/^govern execute /, s.bob, () => ({ PROPOSAL }));
  });
});
