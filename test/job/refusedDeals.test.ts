import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { id, type Wallet } from "ethers";

import { apiAt } from "../../server/base/apiClient.ts";
import { codeOf } from "../../server/base/failure.ts";
import type { Program } from "../../server/local.ts";
import { creationOf } from "../../server/model/deal/creation.ts";
import { leaseTermsOf } from "../../server/model/deal/leases.ts";
import { parseDeal } from "../../server/model/dealFile.ts";
import { calendarOf, facilityTermsOf } from "../../server/model/dealTerms.ts";
import { contractsAt, send } from "../../server/protocol/contracts.ts";
import { contractTerms, TERMS } from "../../server/protocol/leaseTerms.ts";
import type { LeaseTermsJson } from "../../server/protocol/leasing/drafts.ts";
import { ENFORCER_ROLE_ID } from "../../server/protocol/roles.ts";
import { DAY_SEC, YEAR_SEC } from "../../server/protocol/seconds.ts";
import { encodeAgentRoles, readAgentSeat } from "../../server/protocol/securityAgent.ts";
import { domainOf } from "../../server/protocol/typed.ts";
import type { Application } from "../../server/schemas/applications.ts";
import type { ProspectusVersions } from "../../server/schemas/prospectus.ts";
import { signProspectus } from "../../server/wording/papers/prospectus.ts";
import { fund } from "../../world/seed.ts";
import { runHere } from "../worlds/commands.ts";
import { START_AT, startRunning, startWorld, type RunningWorld } from "../worlds/withProgram.ts";

// A loan of $70,000 with a balloon of $15,000 on a lot of $100,000. Only a rated lessee's rent leaves it without a gap.

const USD = 1_000_000n;

describe("The ways to create a facility", function () {
  this.timeout(600_000);
  let world: RunningWorld;
  let program: Program;
  let [stateCount, fileCount] = [0, 0];

  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const run = async (by: Wallet, line: string, isRefused = false) => {
    await program.follow();
    const variables = {
      HOME: world.folder,
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: world.rpcUrl,
      RACKBOND_GAS_KEY: `plain:${by.privateKey}`,
    };
    const words = line.replace(/--api$/, `--api ${program.apiUrl}`).split(" ");
    const nonce = await world.provider.getTransactionCount(by);
    const { code, out, said } = await runHere(world.folder, variables, words);
    expect(code !== 0, `${line}\n${out}${said}`).to.equal(isRefused);
    if (isRefused) expect(await world.provider.getTransactionCount(by), "nothing is sent").to.equal(nonce);
    return out + said;
  };
  const refuse = (by: Wallet, line: string) => run(by, line, true);
  const signIn = async (wallet: Wallet) => {
    const client = apiAt(program.apiUrl);
    await program.follow();
    await client.signIn(wallet);
    return client;
  };

  const writeDeal = (changes: object = {}, lease: object = {}) => {
    const lot = { model: world.fleet[0]!.model.name, gpus: 4, country: "US", cost: "100000" };
    const file = {
      name: `own-${++fileCount}`,
      ownership: "loan",
      start: "2026-02-01",
      termMonths: 36,
      lots: [{ ...lot, lease: { rent: "4000", tripleNet: true, ...lease } }],
      classes: [{ principal: "70000", coupon: "9%", balloon: "15000" }],
      ...changes,
    };
    writeFileSync(join(world.folder, "deal.json"), JSON.stringify(file));
    return file;
  };
  /** Registers a lot, and lets it as the usual file says, but for these changes. */
  const letLot = async (change = (terms: LeaseTermsJson) => terms, ageSec = 0) => {
    const { operator, lessees } = world.cast;
    const { registry, leases } = as(operator);
    const [lotId, deal] = [(await registry.lotCount()) + 1n, parseDeal("deal", writeDeal()).content];
    const commissionedAt = START_AT - 3 * DAY_SEC - ageSec;
    await send(registry.registerLot(1, id(deal.lots[0]!.model), 4, 100_000n * USD, commissionedAt, id(`lot ${lotId}`)));
    const place = {
      lotId,
      lessee: lessees[0]!.address,
      payee: operator.address,
      asset: world.deployment.addresses.asset,
    };
    const terms = contractTerms(change(leaseTermsOf(deal, deal.leases[0]!, place)));
    const domain = domainOf(await leases.eip712Domain());
    await send(leases.open(terms, await lessees[0]!.signTypedData(domain, TERMS.types, terms)));
    return lotId;
  };
  const rate = async (isRated: boolean) => {
    const asOfAt = (await world.provider.getBlock("latest"))!.timestamp;
    const rating = { asOfAt, maxAgeSec: isRated ? YEAR_SEC : 0, lesseeBucket: 4 };
    await send(as(world.cast.admin).valuation.rate(world.cast.lessees[0]!, rating));
    await world.provider.send("evm_mine", [asOfAt + 60]);
  };
  const creation = (lotId: bigint) =>
    `facility --deal deal.json --sponsor ${world.cast.operator.address} --lots ${lotId} --state ${++stateCount}.json`;
  const submission = () => `sponsor submit --deal deal.json --lessees ${world.cast.lessees[0]!.address} --api`;
  const apply = async (lotId: bigint) => {
    const applicationId = /^applicationId: (\d+)$/m.exec(await run(world.cast.operator, submission()))![1]!;
    await run(world.cast.operator, `sponsor draft --application ${applicationId} --lots ${lotId} --api`);
    return applicationId;
  };

  before(async () => {
    world = await startWorld({ isListed: true });
    writeFileSync(join(world.folder, "deployment.json"), JSON.stringify(world.deployment));
    program = await startRunning(world, join(world.folder, "data"));
  });
  beforeEach(() => rate(true));
  after(async () => {
    await program.stop();
    await world.stop();
  });

  it("all refuse a gap that only the chain's rating shows", async () => {
    const { admin, operator } = world.cast;
    const lotId = await letLot();
    const approval = `sponsor approve --application ${await apply(lotId)} --dry-run --api`;
    const deal = parseDeal("deal", writeDeal()).content;
    const data = creationOf({
      deal,
      terms: facilityTermsOf(deal, []),
      addresses: world.deployment.addresses,
      sponsor: operator.address,
      raiseUntilAt: calendarOf(deal).fundedAt,
      listings: [{ lotId, leaseId: await as(admin).leases.leaseOf(lotId) }],
    });
    const batch = { chainId: String(world.deployment.chainId), meta: { createdFromSafeAddress: admin.address } };
    const transactions = [{ to: world.deployment.addresses.facilities, value: "0", data }];
    writeFileSync(join(world.folder, "safe.json"), JSON.stringify({ version: "1.0", ...batch, transactions }));
    const lines = [approval, `${creation(lotId)} --dry-run`, "govern send safe.json --dry-run"];
    for (const line of lines) await run(admin, line);

    await rate(false);
    await run(admin, "deal --check deal.json");
    expect(await refuse(operator, submission())).to.contain("The loan has a gap");
    for (const line of lines)
      expect(await refuse(admin, line), line).to.match(
        /ratings on the chain\. The loan has a gap.*have the lessees rated/,
      );
  });

  it("count a lot's real age, and only the months that its lessee cannot leave", async () => {
    const leaving = (terms: LeaseTermsJson) => ({ ...terms, exit: { ...terms.exit, minPeriodCount: 1 } });
    const [free, old, young] = [await letLot(leaving), await letLot(undefined, 2 * YEAR_SEC), await letLot()];
    expect(await refuse(world.cast.admin, creation(free))).to.contain("The loan has a gap");
    writeDeal({ ownership: "purchase" });
    expect(await refuse(world.cast.admin, creation(free))).to.contain("needs rent that no listed lease promises");
    await rate(false);
    const file = writeDeal({ classes: [{ principal: "40000", coupon: "9%" }] });
    await run(world.cast.admin, `${creation(young)} --dry-run`);
    expect(await refuse(world.cast.admin, creation(old)))
      .to.contain("The loan has a gap")
      .and.contain("ageMonths is 24 on the chain and 0 in the file");
    writeDeal({ lots: [{ ...file.lots[0], ageMonths: 24 }], classes: [{ principal: "10000", coupon: "9%" }] });
    await run(world.cast.admin, `${creation(old)} --dry-run`);
  });

  it("all refuse a lease that its lessee can leave, until the file says so", async () => {
    const { admin, operator } = world.cast;
    const small = { classes: [{ principal: "30000", coupon: "9%" }] };
    const lotId = await letLot();
    writeDeal(small);
    const applicationId = await apply(lotId);
    const leaving = await letLot((terms) => ({
      ...terms,
      exit: { ...terms.exit, minPeriodCount: 12, noticeSec: 30 * DAY_SEC },
    }));
    const check = `deal --check deal.json --lots ${leaving}`;
    const submit = submission().replace("--api", `--lots ${leaving} --dry-run --api`);
    const ways = [
      [admin, check],
      [operator, submit],
      [admin, `${creation(leaving)} --dry-run`],
    ] as const;
    const naming = `sponsor draft --application ${applicationId} --lots ${leaving} --api`;
    writeDeal(small);
    for (const [by, line] of [...ways, [operator, naming] as const])
      expect(await refuse(by, line), line).to.contain("exit.firmMonths is 12 on the chain and 36 in the file");
    // A server takes any lots, so the issuer compares them again.
    await (await signIn(operator)).request("POST", `v1/applications/${applicationId}/lots`, { lotIds: [`${leaving}`] });
    await run(admin, `sponsor show --application ${applicationId} --api`);
    expect(await refuse(admin, `sponsor approve --application ${applicationId} --api`)).to.contain("exit.firmMonths");

    writeDeal(small, { exit: { firmMonths: 12 } });
    for (const [by, line] of ways) await run(by, line);
    expect(await run(admin, check)).to.contain(`were compared with the file: ${leaving}.`);
    expect(await run(admin, "deal --check deal.json")).to.contain("No lot or lease was compared");
  });

  it("name each term that differs, and take several lots for one of the file", async () => {
    const { admin } = world.cast;
    const [lotId, otherId] = [await letLot(), await letLot()];
    const small = { classes: [{ principal: "10000", coupon: "9%" }] };
    const [lot] = writeDeal().lots;
    const check = (ids: unknown) => `deal --check deal.json --lots ${String(ids)}`;
    const times = { months: 35, dueDays: 11, cureDays: 21, lateFee: "5%" };
    const options = { purchase: "50000", renewal: { months: 12, rent: "90%" }, documentHash: id("other") };
    const sla = [{ availability: "99%", credit: "10%" }];
    const lease = { rent: "4001", deposit: "1", grade: 3, sla, ...times, ...options };
    writeDeal({ ...small, lots: [{ model: "B200", gpus: 5, country: "CA", cost: "100001", lease }] });
    const said = await refuse(admin, check(lotId));
    const fields = "model gpus country cost months rent dueDays cureDays lateFee deposit tripleNet sla purchase";
    for (const field of `${fields} renewal.months documentHash grade`.split(" "))
      expect(said).to.match(new RegExp(`[:;] ${field}( \\(USD\\))? is `));
    writeDeal(small, { stepUpPerYear: "1%" });
    expect(await refuse(admin, check(lotId))).to.contain("rent[12] is 4000 on the chain and 4040 in the file");
    writeDeal({ ...small, start: "2026-01-31" });
    expect(await refuse(admin, check(lotId))).to.contain("start is 2026-02-01 on the chain");
    writeDeal({ ...small, start: "2026-03-10", termMonths: 35 });
    await run(admin, check(lotId));

    writeDeal(small);
    expect(await refuse(admin, check([lotId, otherId]))).to.contain(`Lot ${otherId} is not in the deal file`);
    writeDeal({ ...small, lots: [lot, lot] });
    expect(await refuse(admin, check(lotId))).to.contain('have 0 GPUs for "Lot 2"');
    writeDeal({ ...small, lots: [{ ...lot, gpus: 8, cost: "200000", lease: { ...lot!.lease, rent: "8000" } }] });
    await run(admin, check([lotId, otherId]));
  });

  it("refuse a lease whose efficiency clause can cut the rent, until the file says so", async () => {
    const efficiency = {
      metric: "Pue",
      targetUnits: 13_000,
      sharedBps: 5_000,
      maxBps: 500,
      kWhRateAssets: "1",
    } as const;
    const check = `deal --check deal.json --lots ${await letLot((terms) => ({ ...terms, tripleNet: false, efficiency }))}`;
    const small = { classes: [{ principal: "10000", coupon: "9%" }], operatingCosts: {} };
    writeDeal(small, { tripleNet: false });
    expect(await refuse(world.cast.admin, check)).to.contain("efficiencyCredit is 5");
    writeDeal(small, { tripleNet: false, efficiencyCredit: "5%" });
    await run(world.cast.admin, check);
  });

  it("limit later leases to 48 months beyond the deal, although its file says nothing of them", async () => {
    const lotId = await letLot();
    writeDeal();
    expect(await run(world.cast.admin, `${creation(lotId)} --dry-run`)).to.contain("83 months");
  });

  it("refuse a purchase whose lease on the chain has credits that its file lacks", async () => {
    const sla = [{ availabilityBps: 9_900, creditBps: 1_000 }];
    const lotId = await letLot((terms) => ({ ...terms, tripleNet: false, sla }));
    writeDeal({ ownership: "purchase" });
    expect(await refuse(world.cast.admin, creation(lotId))).to.contain(`These lack one: lot ${lotId}.`);
  });

  it("refuse a loan whose lease on the chain has a longer cure period than its file", async () => {
    const lotId = await letLot((terms) => ({ ...terms, payment: { ...terms.payment, cureSec: 111 * DAY_SEC } }));
    writeDeal({ letting: { maxUnpaidDays: 0 } });
    expect(await refuse(world.cast.admin, creation(lotId))).to.contain("has 121 days to pay and to cure");
  });

  it("refuse a file's own terms, also at the API, and still give its report", async () => {
    const { admin, operator, lessees } = world.cast;
    const lotId = await letLot();
    const file = writeDeal({ auction: { days: 7 } });
    for (const line of ["deal --check deal.json", submission(), creation(lotId)])
      expect(await refuse(admin, line), line).to.contain("Set auction.days to 30 or more.");
    const parties = { operator: operator.address, lessees: [lessees[0]!.address], payees: [] };
    const body = { deal: JSON.stringify(file), asset: world.deployment.addresses.asset, ...parties };
    const posted = (await signIn(operator)).request("POST", "v1/applications", body);
    expect(await posted.catch(codeOf)).to.equal("Deal_ShortAuction");
    await run(admin, "deal report deal.json --paths 100");
  });

  it("take an accepted gap only from an application, and tell every subscriber first", async () => {
    const { admin, operator, equity } = world.cast;
    const { addresses, chainId } = world.deployment;
    await rate(false);
    const lotId = await letLot();
    // The lot is a month older than the file takes it to be, so the chain's gap is the larger one.
    const readGap = (said: string) => /"acceptedGap": "(\d+)"/.exec(said)![1]!;
    writeDeal({ acceptedGap: readGap(await refuse(operator, submission())) });
    const refused = await refuse(admin, `sponsor approve --application ${await apply(lotId)} --api`);
    expect(refused).to.contain("is accepted");
    writeDeal({ acceptedGap: readGap(refused) });
    const risk = `This loan has a gap of up to $${Number(readGap(refused)).toLocaleString("en")}.`;
    expect(await refuse(admin, creation(lotId))).to.contain("sponsor submit");
    const applicationId = await apply(lotId);
    expect(await run(admin, `sponsor approve --application ${applicationId} --api`)).to.contain(risk);

    const api = await signIn(operator);
    const facility = (await api.request<Application>("GET", `v1/applications/${applicationId}`)).facility!;
    for (const data of encodeAgentRoles(facility))
      await send(admin.connect(world.provider).sendTransaction({ to: addresses.authority, data }));
    await run(admin, `facility --deal deal.json --sponsor ${operator.address} --created ${facility} --state all.json`);
    await fund({ provider: world.provider, addresses }, equity, facility, 1_000n * USD);
    const subscription = `invest subscribe --facility ${facility} --class 0 --amount 1000 --dry-run`;
    expect(await refuse(equity, `${subscription} --api`))
      .to.contain(risk)
      .and.contain("has not signed");
    expect(await run(equity, subscription), "without a portal").to.contain(risk);

    const path = `v1/facilities/${facility}/prospectus`;
    const words = { summary: "All is well.", gpus: [{ model: "H100", gpuCount: 4, country: "US" }], dates: [] };
    const risks = [{ title: "None", text: "None." }];
    const postSilent = async (version: number) => {
      const silent = { ...words, version, risks, uses: [{ purpose: "GPUs", assets: String(70_001n * USD) }] };
      return await api
        .request("POST", path, await signProspectus(operator, { chainId, facility }, silent))
        .catch(codeOf);
    };
    expect(await postSilent(1)).to.equal("Prospectus_AcceptedRisks");
    await run(operator, `sponsor prospectus --application ${applicationId} --api`);
    expect(await postSilent(2)).to.equal("Prospectus_AcceptedRisks");
    const own = { ...words, risks, uses: [{ purpose: "GPUs", amount: "70001" }] };
    writeFileSync(join(world.folder, "own.json"), JSON.stringify(own));
    await run(operator, `prospectus --facility ${facility} --file own.json --api`);
    const { versions } = await api.request<ProspectusVersions>("GET", path);
    expect(versions).to.have.length(2);
    for (const { prospectus } of versions) {
      expect(prospectus.acceptedRisks![0]!.en).to.contain(risk);
      expect(prospectus.acceptedRisks![0]!.ja).to.contain("担保不足");
    }
    expect(await run(equity, `${subscription} --api`)).to.contain(risk);
  });

  it("wait for a security agent", async () => {
    const { admin } = world.cast;
    const lotId = await letLot();
    const approval = `sponsor approve --application ${await apply(lotId)} --api`;
    const contracts = as(admin);
    const { agents } = await readAgentSeat({ ...world, contracts });
    const { executionDelay: delaySec } = await contracts.authority.hasRole(ENFORCER_ROLE_ID, agents[0]!);
    for (const agent of agents) await send(contracts.authority.revokeRole(ENFORCER_ROLE_ID, agent));
    for (const line of [approval, creation(lotId)]) expect(await refuse(admin, line)).to.contain("govern grant AGENT");
    for (const agent of agents) await send(contracts.authority.grantRole(ENFORCER_ROLE_ID, agent, delaySec));
  });

  it("stop for a sponsor whose other facility is being enforced, unless that is accepted", async () => {
    const { admin, sponsor } = world.cast;
    const lotId = (await as(admin).registry.lotCount()) + 1n;
    const file = writeDeal({ start: "2026-09-01", classes: [{ principal: "10000", coupon: "9%" }] });
    const lot = { ...file.lots[0]!, ageMonths: 7, lease: { gpuHourRate: "2" } };
    const { registry } = as(world.cast.operator);
    await send(registry.registerLot(1, id(lot.model), 4, 100_000n * USD, START_AT, id(`lot ${lotId}`)));
    writeDeal({ ...file, lots: [lot] });
    const ways = [
      [sponsor, submission().replace("--api", "--dry-run --api")],
      [admin, `${creation(lotId).replace(world.cast.operator.address, sponsor.address)} --dry-run`],
    ] as const;
    const other = as(admin).facility(world.deployment.facilities[0]!.address);
    // No rent comes, so its dates use up its cash.
    await world.provider.send("evm_mine", [START_AT + 160 * DAY_SEC]);
    for (let date = 0; date < 4; date++) await send(other.distribute());
    await world.provider.send("evm_mine", [START_AT + 200 * DAY_SEC]);
    await send(other.declareInterestDefault(0));
    for (const [by, line] of ways) {
      expect(await refuse(by, line), line).to.match(/is in default and being enforced.*--accept-in-default/);
      await run(by, line.replace("--dry-run", "--accept-in-default --dry-run"));
    }
  });
});
