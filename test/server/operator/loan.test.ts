import { expect } from "chai";
import { id, Wallet, ZeroAddress, ZeroHash, type Provider } from "ethers";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { callsOf, type ActionContext, type PortalApi } from "../../../server/actions/action.ts";
import { figureText } from "../../../server/actions/figures.ts";
import { proposeLoan } from "../../../server/actions/operator/loanProposal.ts";
import { dealTextOf, openApplicationOf } from "../../../server/actions/operator/loans.ts";
import { appliedLoanOf, planApply, planLoanDraw, planRestOfApply } from "../../../server/actions/operator/loanSteps.ts";
import { priceFormatter } from "../../../server/actions/operator/price.ts";
import { readApplicationId } from "../../../server/actions/sponsor/applicationHash.ts";
import { isCreatedAsFiled } from "../../../server/actions/sponsor/creation.ts";
import { dossierOf } from "../../../server/actions/sponsor/dossier.ts";
import { progressOf } from "../../../server/actions/sponsor/progress.ts";
import { tryPlan } from "../../../server/actions/trial.ts";
import { apiAt } from "../../../server/base/apiClient.ts";
import { codeOf } from "../../../server/base/failure.ts";
import { ROLES } from "../../../server/deploy/governance.ts";
import { startKeeper } from "../../../server/keeper/keeper.ts";
import type { Program } from "../../../server/local.ts";
import { BID_SHARE } from "../../../server/model/risk/bids.ts";
import type { Advance, Financing } from "../../../server/schemas/operators.ts";
import { addMonths } from "../../../server/protocol/calendar.ts";
import { contractsAt, send, type Contracts } from "../../../server/protocol/contracts.ts";
import { nameLots } from "../../../server/actions/sponsor/applying.ts";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { TERMS } from "../../../server/protocol/leaseTerms.ts";
import { DAY_SEC, YEAR_SEC } from "../../../server/protocol/seconds.ts";
import { identityAnchor, nodeKeyHash } from "../../../server/protocol/telemetry/identity.ts";
import { identityRootOf } from "../../../server/protocol/telemetry/identityTree.ts";
import { domainOf } from "../../../server/protocol/typed.ts";
import type { Portfolio } from "../../../server/schemas/money.ts";
import type { EquityOutcomes } from "../../../server/schemas/outcomes.ts";
import type { FacilityPool } from "../../../server/schemas/pool.ts";
import type { Servicing } from "../../../server/schemas/servicing.ts";
import { openDeferral } from "../../../web/saved/deferred.ts";
import { headAt } from "../../../world/blockTime.ts";
import { nodeKeyOf } from "../../../world/cast.ts";
import { gpuModel } from "../../../world/catalogue.ts";
import { carryOut } from "../../../world/demo/plans.ts";
import { generateHost } from "../../../world/exporter.ts";
import { facilitySettings } from "../../../world/facility.ts";
import { addModel, fund } from "../../../world/seed.ts";
import { runHere } from "../../worlds/commands.ts";
import { loanLife } from "../../worlds/loanLife.ts";
import { createLoan } from "../../worlds/loans.ts";
import {
  advanceTo,
  getJson,
  outsideReading,
  postReading,
  runHour,
  SEED,
  START_AT,
  startRunning,
  startWorld,
  type RunningWorld,
} from "../../worlds/withProgram.ts";

const USD = 10n ** 6n;
const UNIT = { symbol: "tUSD", decimalCount: 6 };
const FORMAT = priceFormatter(UNIT);
const MODEL = gpuModel("H200");
/** The second lot is in Japan, has weak evidence, and neither a lease nor an agent. */
const [LEASED, SILENT] = [3n, 4n];
const HOST = generateHost({
  seed: SEED,
  startAt: START_AT,
  hostIndex: 2,
  gpuCount: 8,
  modelName: MODEL.name,
  tdpW: 700,
});
const BOARDS = HOST.gpus.map(({ uuid }) => uuid);

interface Proposed {
  closingAt: string;
  lienEndAt: string;
  principalAssets: string;
  receivedAssets: string;
  byCoverAssets: string;
  rateBps: number;
  allInRateBps: number;
  dates: Record<"dueAt" | "paymentAssets" | "backAssets" | "costsAssets" | "owedAssets", string>[];
}

describe("operator borrow", function () {
  this.timeout(600_000);
  this.bail(true);
  const lessee = new Wallet(id("an unrated lessee"));
  let world: RunningWorld;
  let program: Program | undefined;
  let leaseId: bigint;

  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const give = (wallet: Wallet, spender: string, assets: bigint) =>
    fund({ provider: world.provider, addresses: world.deployment.addresses }, wallet, spender, assets);
  const balance = () => as(lessee).classToken(world.deployment.addresses.asset).balanceOf(world.cast.operator);

  async function run(line: string, isRefused = false, by = world.cast.operator): Promise<string> {
    await program?.follow();
    const variables = {
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: world.rpcUrl,
      RACKBOND_GAS_KEY: `plain:${by.privateKey}`,
    };
    const { code, out, said } = await runHere(world.folder, variables, line.trim().split(" "));
    expect(code !== 0, `${line}\n${out.slice(-500)}${said}`).to.equal(isRefused);
    return out || said;
  }
  const borrow = (flags = "", isRefused = false, by?: Wallet) =>
    run(`operator borrow --lot ${LEASED} ${flags}`, isRefused, by);
  const proposed = async (flags = "") => JSON.parse(await borrow(`--json ${flags}`)) as Proposed;
  const applying = () => `--apply --api ${program!.apiUrl}`;

  async function borrower(): Promise<ActionContext> {
    const { deployment, provider, cast } = world;
    const api = apiAt(program!.apiUrl);
    await program!.follow();
    await api.signIn(cast.operator);
    return { deployment, provider, api, asset: UNIT, contracts: as(cast.operator), account: cast.operator.address };
  }

  async function report(count: number): Promise<void> {
    const epoch = program!.nextEpoch();
    const hosts = [{ ...HOST, gpus: HOST.gpus.slice(0, count) }];
    const fleet = world.fleet.with(1, { model: MODEL, hosts, gpuCount: count });
    await advanceTo(world.provider, (Number(epoch) + 1) * 3600);
    await program!.follow();
    const devices = outsideReading({ ...world, fleet }, epoch).reading.devices.map((one) => ({
      ...one,
      energyStartMJ: String(epoch * 36_000_000n),
      energyEndMJ: String((epoch + 1n) * 36_000_000n),
    }));
    const own = { nodeId: "3", lotId: String(LEASED), sequenceIndex: String(count), devices };
    const { status, body } = await postReading(program!, outsideReading({ ...world, fleet }, epoch, own));
    expect(status, JSON.stringify(body)).to.be.below(300);
    await runHour(world, program!);
  }

  before(async () => {
    world = await startWorld({ isListed: true });
    writeFileSync(join(world.folder, "deployment.json"), JSON.stringify(world.deployment));
    const { admin, operator, auditor } = world.cast;
    const { addresses } = world.deployment;
    const { registry, leases } = as(operator);
    await addModel(as(admin), MODEL, START_AT - 2 * DAY_SEC);
    await give(operator, addresses.bonds, 20_000n * USD);

    const { x, y } = nodeKeyOf(SEED, HOST.hostname);
    await send(registry.registerNodes(1, [{ x, y }]));
    const root = identityRootOf(
      BOARDS.map((name) => ({ anchor: identityAnchor(name), nodeKeyHash: nodeKeyHash(x, y) })),
    );
    await send(registry.registerLot(1, id(MODEL.name), 8, 280_000n * USD, START_AT - 90 * DAY_SEC, root));
    await send(as(auditor).registry.attest(LEASED, 2, START_AT + 4 * YEAR_SEC, id("inventory")));
    await send(registry.registerSite("0x4a50", id("Tokyo")));
    const siteId = await registry.siteCount();
    await send(registry.registerLot(siteId, id(MODEL.name), 4, 140_000n * USD, START_AT - YEAR_SEC, id("boards")));
    await send(as(auditor).registry.attest(SILENT, 1, START_AT + YEAR_SEC, id("inventory")));

    const terms = {
      ...NO_CLAUSES,
      lotId: LEASED,
      lessee: lessee.address,
      payee: operator.address,
      asset: addresses.asset,
      pricing: 0,
      startAt: START_AT + DAY_SEC,
      periodCount: 36,
      baseRentAssets: 14_000n * USD,
      gpuHourRateAssets: 0n,
      payment: { ...NO_CLAUSES.payment, dueSec: 10 * DAY_SEC, cureSec: 30 * DAY_SEC, prepaidMonthCount: 3n },
      exit: { ...NO_CLAUSES.exit, minPeriodCount: 12 },
      sla: [{ availabilityBps: 9_500, creditBps: 2_500 }],
      documentHash: id("lease"),
      salt: ZeroHash,
    };
    await world.provider.send("hardhat_setBalance", [lessee.address, "0xde0b6b3a7640000"]);
    await give(lessee, addresses.leases, 3n * terms.baseRentAssets);
    await send(
      leases.open(terms, await lessee.signTypedData(domainOf(await leases.eip712Domain()), TERMS.types, terms)),
    );
    leaseId = await leases.leaseCount();

    world.deployment.identities.push({ lotId: String(LEASED), devices: BOARDS.map((name) => ({ name, nodeId: "3" })) });
    mkdirSync(join(world.folder, "data"));
    program = await startRunning(world, join(world.folder, "data"));
    await program.follow();
    await runHour(world, program);
  });
  after(async () => {
    await program?.stop();
    await world.stop();
  });

  it("takes no application until the lot is bonded and enough of its GPUs report", async () => {
    expect(await borrow("", true)).to.match(
      /Resolve first: The lot's performance deposit.*\nResolve first: The lot has never reported/,
    );
    expect(await borrow(applying(), true)).to.contain("The lot has never reported");
    await report(6);
    expect(await borrow(applying(), true)).to.contain("Only 6 of the lot's GPUs are in the newest report");
    await report(8);
  });

  it("estimates a loan for a typed rent, before a lot has a lease", async () => {
    const context = await borrower();
    const [real, assumed] = [await proposeLoan(context, LEASED, {}), await proposeLoan(context, LEASED, {}, "14000")];
    const { byCoverAssets, closingAt } = real.loan;
    expect(assumed.loan).to.include({ byCoverAssets, closingAt, monthCount: 36 });
    const estimate = (rent: string) => proposeLoan(context, SILENT, {}, rent);
    const [low, high] = [await estimate("2500"), await estimate("3000")];
    expect(low.leased.leaseId).to.equal(0n);
    expect(low.loan.principalAssets).to.be.within(100n * USD, high.loan.principalAssets - 1n);
    expect(await estimate("0").catch(codeOf)).to.equal("Loan_BadTerms");
    expect(await estimate("1").catch(codeOf)).to.equal("Loan_TooSmall");
  });

  it("lets a Safe apply at once and pay the deposit later, and then has only that step left", async () => {
    const context = await borrower();
    const proposal = await proposeLoan(context, LEASED, {});
    const deferral = openDeferral(world.deployment.chainId, context.account, context.api!);
    const saved = await deferral.defer((await planApply({ ...context, api: deferral.api }, proposal, FORMAT)).steps);
    const rest = await planApply(context, proposal, FORMAT);
    expect(saved).to.deep.equal([
      { kind: "calls", calls: callsOf(rest).map(({ label, to, data }) => ({ label, to, data })) },
    ]);
    await carryOut(world.cast.operator.connect(world.provider), rest);
    const applicationId = (await openApplicationOf(context, LEASED))!;
    expect((await appliedLoanOf(context, applicationId))!.stage).to.equal("issuer");
    await run(`sponsor close --reason tried --application ${applicationId} --api ${program!.apiUrl}`);
    expect(await borrow()).to.contain("To apply, add --apply");
  });

  it("warns of the lease only if the file misstates it, and gives no edited file the offer's figures", async () => {
    const context = await borrower();
    const text = dealTextOf(await proposeLoan(context, LEASED, {}));
    const api = `--api ${program!.apiUrl}`;
    for (const [from, to, isRefused, isOffer] of [
      ["", "", false, true],
      ['"callableMonth": 1', '"callableMonth": 6', false, false],
      ['"rent": "14000', '"rent": "15000', true, false],
      ['"firmMonths": 1', '"firmMonths": 2', true, false],
    ] as const) {
      writeFileSync(join(world.folder, "edited.json"), text.replace(from, to));
      const said = await run(
        `sponsor submit --deal edited.json --operator ${context.account} --lessees ${lessee.address} ${api}`,
      );
      const applicationId = /applicationId: (\d+)/.exec(said)![1]!;
      const named = await run(`sponsor draft --lots ${LEASED} --application ${applicationId} ${api}`, isRefused);
      const found = [named.includes("differs from"), (await appliedLoanOf(context, applicationId)) !== undefined];
      expect(found, to).to.deep.equal([isRefused, isOffer]);
      await run(`sponsor close --reason tried --application ${applicationId} ${api}`);
    }
  });

  it("is matched by other facilities, which name each covenant that a lot would break", async () => {
    const dates = { raiseUntilAt: START_AT + 9 * DAY_SEC, firstPaymentAt: START_AT + 40 * DAY_SEC };
    const offering = { name: "Open", symbol: "OPEN", seniorAssets: 700_000n * USD, costAssets: 1_000_000n * USD };
    const settings = facilitySettings(world.deployment.addresses, world.cast, { ...offering, ...dates });
    const { facility } = await createLoan(as(world.cast.admin), settings, world.cast.equity);
    for (const [lotId, codes] of [
      [LEASED, []],
      [SILENT, ["OtherCountry", "NeverReported", "CoverTooLow", "ValueTooLow"]],
    ] as const) {
      const line = `operator advance --lot ${lotId} --facility ${facility} --json`;
      const [{ covenantObstacles }] = (JSON.parse(await run(line)) as { advances: [Advance] }).advances;
      expect(covenantObstacles.map(({ code }) => code)).to.deep.equal(codes);
      const { advances } = await getJson<Financing>(program!, `/v1/lots/${lotId}/financing`);
      expect(advances[0]!.covenantObstacles.map(({ code }) => code)).to.deep.equal(codes);
    }
    expect(await run(`operator advance --lot ${SILENT}`)).to.contain("in the way: The lot has never reported");
  });

  it("leaves five days for the raise after the delays of the issuer and the administrator", async () => {
    const leftSec = Number((await proposed()).closingAt) - (await headAt(world.provider));
    expect(leftSec - ROLES.ISSUER.delaySec - ROLES.ADMIN.delaySec).to.be.at.least(5 * DAY_SEC);
  });

  it("takes the operator's own terms, and says why it refuses others", async () => {
    const [usual, dear] = [await proposed(), await proposed("--power-price 0.30 --amount 50000")];
    expect(dear.principalAssets).to.equal(String(50_000n * USD));
    expect(BigInt(dear.byCoverAssets)).to.be.below(BigInt(usual.byCoverAssets));
    for (const [flags, why] of [
      ["--amount 250000", "a whole amount from 100 to"],
      ["--months 37", "the 36 that the lease has left"],
      ["--coupon 0.1", "from 1% to 50%"],
      ["--start 2025-12-01", "must be after 2026-01-01"],
      ["--start 2028-10-01", "at least 6 months of rent"],
      ["--power-price 8", "leave too little of the rent"],
      ["--apply", "needs --api"],
    ])
      expect(await borrow(flags, true)).to.contain(why);
    expect(await borrow(applying(), true, lessee)).to.contain("Only its operator");
    expect(await run(`operator borrow --lot ${SILENT}`, true)).to.contain("needs a take-or-pay lease");
    expect(await run("operator borrow --lot 1", true)).to.contain("is pledged already");
  });

  it("leaves it to sponsor show to ask for what the lots and parties of a deal still lack", async () => {
    const { operator, lessees } = world.cast;
    const api = `--api ${program!.apiUrl}`;
    const lots = [{ model: MODEL.name, gpus: 4, country: "JP", cost: "140k", lease: { rent: "7k" } }];
    const classes = [{ principal: "50k", coupon: "9%", upfrontFee: "1%" }];
    const deal = { name: "own", ownership: "loan", start: "2026-03-01", termMonths: 24, lots, classes };
    writeFileSync(join(world.folder, "own.json"), JSON.stringify(deal));
    const context = await borrower();
    const askedOf = async (borrower: Wallet, tenant: Wallet, lotId?: bigint) => {
      const said = await run(
        `sponsor submit --deal own.json --operator ${borrower.address} --lessees ${tenant.address} ${api}`,
      );
      const application = `--application ${/applicationId: (\d+)/.exec(said)![1]!} ${api}`;
      if (lotId !== undefined) await nameLots(context, application.split(" ")[1]!, [String(lotId)]);
      const shown = await run(`sponsor show ${application}`);
      for (const text of [said, shown]) expect(text).to.contain("No upfront fee would be paid.");
      await run(`sponsor close --reason tried ${application}`);
      return [...shown.matchAll(/Meanwhile \(\w+\): rackbond (.*?) --/g)].map(([, verb]) => verb);
    };
    const lacking = ["operator bond", "attest", "operator status", "staff rate", "staff execute"];
    expect(await askedOf(operator, lessee, SILENT)).to.deep.equal(lacking);
    expect(await askedOf(operator, lessees[0]!, LEASED)).to.deep.equal([]);
    expect(await askedOf(lessee, lessees[0]!)).to.deep.equal(["credential request", "credential present"]);
  });

  describe("in the second month of a partly prepaid lease to an unrated lessee", () => {
    let loan: Proposed;
    let facility: string;
    let show: string;
    /** The scenarios that subscribers saw. */
    let offered: EquityOutcomes;

    const next = async (by = world.cast.operator) =>
      await run(/Next \(\w+\): rackbond (.*)/.exec(await run(show))![1]!, false, by);

    it("proposes an ordinary deal, which the issuer creates", async () => {
      const { admin } = world.cast;
      // Running oracles would report the missed hours, and the invoice would wait until those are Final.
      await program!.stop();
      await advanceTo(world.provider, START_AT + 36 * DAY_SEC);
      await startKeeper(as(world.cast.keeper), world.deployment).run(BigInt(await headAt(world.provider)));
      program = await startRunning(world, join(world.folder, "data"));
      expect((await as(lessee).leases.lease(leaseId)).status.settledCount).to.equal(1n);
      loan = await proposed("--save loan.json");
      expect(loan.rateBps).to.be.within(1_000, 1_300);
      // The deposit is posted by now, and still counts.
      expect(loan.allInRateBps - loan.rateBps).to.be.within(150, 300);
      expect(await run("deal --check loan.json"))
        .to.contain("no faults")
        .and.contain("Exit: the lessee may leave from 2027-01-")
        .and.contain(id("lease"));

      show = /Follow it with: rackbond (.*)/.exec(await borrow(applying()))![1]!;
      expect(await borrow(applying(), true)).to.contain("has this lot already");
      await advanceTo(world.provider, Number(loan.closingAt) - DAY_SEC);
      await next(admin);
      facility = /^facility: (\w+)/m.exec(await run(show))![1]!;
    });

    it("asks for the security agent and its role on the facility, until both are there", async () => {
      const { admin, lender } = world.cast;
      const { authority } = as(admin);
      const [noAgent, noRole] = ["govern grant AGENT", "staff give-roles"];
      const applicationId = readApplicationId(/--application (\w+)/.exec(show)![1]!);
      expect(await planRestOfApply(await borrower(), applicationId, FORMAT).catch(codeOf)).to.equal("Agent_NoRoles");
      const readStage = async () => (await appliedLoanOf(await borrower(), applicationId))!.stage;
      expect(await readStage()).to.equal("issuer");
      expect(await run(show)).not.to.contain("rackbond invest subscribe");
      await send(authority.revokeRole(ROLES.AGENT.roleId, admin.address));
      expect(await run(show))
        .to.contain(noAgent)
        .and.contain(noRole);
      for (const { roleId, delaySec } of [ROLES.AGENT, ROLES.ENFORCER])
        await send(authority.grantRole(roleId, lender.address, delaySec));
      expect(await run(show))
        .to.contain(noRole)
        .and.not.contain(noAgent);
      for (const [, line] of (await run(show)).matchAll(/Meanwhile \(admin\): rackbond (.*)/g))
        await run(line!, false, admin);
      expect(await run(show)).not.to.contain(noRole);
      expect(await readStage()).to.equal("apply");
    });

    it("goes the sponsor's way to the promised draw", async () => {
      const { operator, lender } = world.cast;
      const classTokens = await Promise.all([0, 1].map((index) => as(lender).facility(facility).classToken(index)));
      const facilities = [{ address: facility, classTokens, prices: [], markets: [] }];
      writeFileSync(join(world.folder, "deployment.json"), JSON.stringify({ ...world.deployment, facilities }));
      const before = await balance();
      const applicationId = readApplicationId(/--application (\w+)/.exec(show)![1]!);
      const stepsOf = async (planOf: typeof planLoanDraw, seen: Partial<ActionContext> = {}) => {
        const context = { ...(await borrower()), ...seen };
        const plan = await planOf(context, applicationId, FORMAT);
        await tryPlan(context, plan);
        expect(plan.effects.map(({ after }) => figureText(after))).to.include.members([
          FORMAT.amount(String(BigInt(loan.receivedAssets) - 14_000n * USD)),
          FORMAT.percent(loan.allInRateBps),
          FORMAT.day(loan.lienEndAt),
        ]);
        return plan.steps.map(({ label }) => label.en.split(" ")[0]);
      };
      expect(await stepsOf(planRestOfApply)).to.deep.equal(["Allow", "Subscribe", "Publish"]);
      // The issuer may have been shown another file than the operator and the sponsor see.
      const own = await borrower();
      const dossier = await dossierOf(own, applicationId);
      const { deal, payees } = dossier;
      const fee = { name: "servicing", collectionsBps: 3_500, fixed: "0", cap: "0" };
      for (const other of [
        { deal: { ...deal, fees: [...deal.fees, fee] }, payees: [...payees, lender.address] },
        { payees: payees.map(() => lender.address) },
        { deal: { ...deal, callableMonth: 6 } },
        { deal: { ...deal, auction: { ...deal.auction, floorBps: 1 } } },
        { operator: lender.address },
      ])
        expect(await isCreatedAsFiled(own, { ...dossier, ...other }, facility)).to.equal(false);
      const deployment = { ...own.deployment, addresses: { ...own.deployment.addresses, gate: lender.address } };
      expect(await dossierOf({ ...own, deployment }, applicationId).catch(codeOf)).to.equal(
        "Application_OtherFacility",
      );
      // A page cannot compare the file, so it shows the facility's fees and their payees.
      const moves = (await progressOf(own, dossier)).stages.flatMap((stage) => stage.moves ?? []);
      const { effects, warnings } = await moves.find(({ command }) => command.includes("prospectus"))!.plan!(own);
      expect(figureText(effects.find(({ label }) => label.en === "Fee 1")!.after)).to.contain(payees[0]);
      expect(warnings![0]!.en).to.contain("could not be compared");
      const told = { keptAssets: "1", advanceBps: 1, minEvidenceClass: 4, allowedCountries: ["KP"] };
      const request = async (...asked: Parameters<PortalApi["request"]>) => {
        const answer = await own.api!.request<Partial<Financing>>(...asked);
        return { ...answer, advances: answer.advances?.map((one) => ({ ...one, ...told })) };
      };
      const misled = await appliedLoanOf({ ...own, api: { ...own.api, request } as PortalApi }, applicationId);
      expect(misled!.raise).to.deep.equal((await appliedLoanOf(own, applicationId))!.raise);
      const onDay = (dayCount: number) => {
        const getBlock = () => Promise.resolve({ timestamp: Number(loan.closingAt) + dayCount * DAY_SEC });
        const { provider } = world;
        const searching = {
          getBlockNumber: provider.getBlockNumber.bind(provider),
          getLogs: provider.getLogs.bind(provider),
        };
        return { provider: { getBlock, ...searching } as unknown as Provider };
      };
      expect(await stepsOf(planRestOfApply, onDay(-15))).to.deep.equal(["Publish"]);
      expect(await stepsOf(planRestOfApply, onDay(1)).catch(codeOf)).to.equal("Loan_Changed");
      expect(await stepsOf(planLoanDraw).catch(codeOf)).to.equal("Loan_NotRaised");
      // The lessee may leave after 12 of its 36 months, and subscribers are told so before the raise ends.
      const exitAt = Number(addMonths(BigInt(START_AT + DAY_SEC), 12));
      const { owedAssets } = loan.dates.find(({ dueAt }) => Number(dueAt) >= exitAt)!;
      const { earlyExit } = await getJson<FacilityPool>(program!, `/v1/facilities/${facility}/pool`);
      expect(earlyExit).to.include({ exitAt: String(exitAt), feeAssets: "0", owedAssets });
      offered = await getJson<EquityOutcomes>(program!, `/v1/facilities/${facility}/outcomes`);
      const warning = `may leave on 2027-01-02 without a fee, while ${FORMAT.amount(owedAssets)} of senior debt is still owed`;
      const api = `--api ${program!.apiUrl}`;
      expect(await run(`invest listing --facility ${facility} ${api}`))
        .to.contain(warning)
        .and.contain("rent: Committed to 2027-01-02, though it runs to 2029-01-02.");
      expect(await run(`invest facilities ${api}`))
        .to.contain(warning)
        .and.match(
          /quote +shares offered +price, % of principal left +yield at that price .*\n.* subscription .* 100\.00 % /,
        );
      expect(await next(), "the prospectus").to.contain(warning);
      await next(); // the residual class
      // The fee for operating costs is no cost of the loan in the preview of the pledge either.
      const pledge = await next();
      expect(Math.round(100 * Number(/Effective yearly rate: ([\d.]+)/.exec(pledge)![1]))).to.be.closeTo(
        loan.allInRateBps,
        15,
      );
      expect(pledge).to.contain(FORMAT.day(loan.lienEndAt)).and.not.contain("280,000");
      await give(lender, facility, BigInt(loan.principalAssets));
      await send(as(lender).facility(facility).subscribe(0, loan.principalAssets));
      const silent = {
        ...as(operator),
        telemetry: { firstEpoch: () => Promise.resolve(0n), lastEpoch: () => Promise.resolve(0n) },
      } as unknown as Contracts;
      expect(await stepsOf(planLoanDraw, { contracts: silent }).catch(codeOf)).to.equal("Loan_Obstacles");
      await advanceTo(world.provider, Number(loan.closingAt));
      // The portal's Draw goes on from wherever the commands have stopped.
      for (const [step, left] of [
        ["End the raise", ["End", "Draw", "Withdraw", "Close"]],
        ["Draw", ["Draw", "Withdraw", "Close"]],
        ["Close the availability period", ["Close"]],
      ] as const) {
        expect(await stepsOf(planLoanDraw)).to.deep.equal(left);
        expect(await next()).to.contain(`Step 1: ${step}`);
      }
      expect((await balance()) - before).to.equal(BigInt(loan.receivedAssets));
      expect(await run(show)).to.contain("[done] Lots, ratings and roles");
      await as(lender).facility(facility).standstill.staticCall(DAY_SEC);
    });

    it("is forecast for its sponsor as it was promised", async () => {
      const shown = await run(show);
      const { forecast } = JSON.parse(
        await run(`${/rackbond (sponsor status.*)/.exec(shown)![1]} --json`),
      ) as Servicing;
      const paid = (...kinds: string[]) =>
        String(
          forecast!.steps.reduce((sum, step) => sum + (kinds.includes(step.kind) ? BigInt(step.paidAssets) : 0n), 0n),
        );
      expect(loan.dates[0]).to.include({
        dueAt: forecast!.dueAt,
        paymentAssets: paid("Interest", "Principal"),
        backAssets: paid("Fee", "Residual"),
      });
    });

    it("tells lenders what a default leaves unpaid after the GPUs are sold, and gives its equity no outcomes", async () => {
      await program!.follow();
      const { outcomes, defaultLossAssets } = await getJson<EquityOutcomes>(
        program!,
        `/v1/facilities/${facility}/outcomes`,
      );
      expect([outcomes.length, defaultLossAssets.length]).to.deep.equal([0, 1]);
      const [debt, book] = [Number(loan.principalAssets), Number(await as(lessee).valuation.bookAssets(LEASED))];
      // Until the sale, interest runs for less than a year, and the GPUs lose less than a third of their value.
      expect(Number(defaultLossAssets[0])).to.be.within(
        Math.max(1, debt - BID_SHARE * book),
        debt * (1 + loan.rateBps / 10_000) - (BID_SHARE * book * 2) / 3,
      );
    });

    it("loses in no scenario more than its subscribers were told during the raise", async () => {
      const { stops } = await getJson<EquityOutcomes>(program!, `/v1/facilities/${facility}/outcomes`);
      expect(stops!.map(({ scenario }) => scenario)).to.deep.equal(["Leaving", "Default", "Downturn"]);
      for (const { scenario, seniorLossAssets } of stops!) {
        // This raise has ended at its deadline.
        const told = [...offered.lateStops!, ...offered.stops!].find((stop) => stop.scenario === scenario)!;
        const moreAssets = BigInt(seniorLossAssets) - BigInt(told.seniorLossAssets);
        // A raise that had ended at once would have cost a day's interest more.
        expect(moreAssets, scenario).to.be.within(-BigInt(loan.principalAssets) / 1_000n, USD);
      }
    });

    it("is a debt in the borrower's portfolio, so borrowing does not raise its net value", async () => {
      const portfolio = `invest portfolio --api ${program!.apiUrl}`;
      const { wealth, facilityLoans } = JSON.parse(await run(`${portfolio} --json`)) as Portfolio;
      // The operator is also the borrower of the world's own loan.
      expect(facilityLoans!.map((one) => one.facility)).to.have.members([
        world.deployment.facilities[0]!.address,
        facility,
      ]);
      const own = facilityLoans!.find((one) => one.facility === facility)!;
      // This is the coupon of 10 %. The proposal's effective rate also counts the fees.
      expect(own.rateBps).to.equal(1_000);
      const owedAssets = facilityLoans!.reduce((sum, one) => sum + BigInt(one.owedAssets), 0n);
      // The oracles keep making blocks, so the contract can be some seconds of interest ahead.
      const aheadAssets = (await as(lessee).facility(facility).owedAssets(0)) - BigInt(own.owedAssets);
      expect(Number(aheadAssets)).to.be.within(0, Number(USD));
      expect(wealth[0]!.netValueAssets).to.equal(
        String(BigInt(wealth[0]!.netAssets!) + (await balance()) - owedAssets),
      );
      expect(await run(portfolio))
        .to.contain("owed to facilities")
        .and.contain("does not count hardware");
    });

    it("pays the promised amounts on each date without a breach, and frees the lot on the promised day", async () => {
      await program!.stop();
      program = undefined;
      const runDate = await loanLife(world, world.provider, LEASED, lessee);
      expect(loan.dates).to.have.length(35);
      for (const date of loan.dates) {
        const [before, { dueAt, paymentAssets, owedAssets }] = [await balance(), await runDate()];
        const costsAssets = await as(lessee).facility(facility).claimableAssets(world.cast.operator);
        await run(`operator withdraw --facility ${facility}`);
        const backAssets = (await balance()) - before;
        for (const [name, found] of Object.entries({ dueAt, paymentAssets, owedAssets, costsAssets, backAssets }))
          expect(date).to.have.property(name, String(found));
        expect(backAssets).to.be.above(costsAssets);
      }
      await run(`operator release --lot ${LEASED}`);
      expect(await as(lessee).registry.lienHolder(LEASED)).to.equal(ZeroAddress);
      const dayOf = (at: number | string) => Math.floor(Number(at) / DAY_SEC);
      expect(dayOf(await headAt(world.provider))).to.equal(dayOf(loan.lienEndAt));
    });
  });
});
