import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import Fastify from "fastify";
import { encodeBytes32String, id, toUtf8Bytes, Wallet } from "ethers";

import type { Call } from "../../server/actions/action.ts";
import { verdictOf } from "../../server/actions/risks.ts";
import { planApproval, requestOf } from "../../server/actions/sponsor/approval.ts";
import { clausesOf } from "../../server/actions/sponsor/callWords.ts";
import { listedDocuments } from "../../server/actions/sponsor/documents.ts";
import { differencesOf, dossierOf, lettingsOf } from "../../server/actions/sponsor/dossier.ts";
import { apiAt } from "../../server/base/apiClient.ts";
import { codeOf } from "../../server/base/failure.ts";
import { readDeployment } from "../../server/cli/commandContext.ts";
import { ROLES } from "../../server/deploy/governance.ts";
import type { Facility } from "../../server/schemas/api.ts";
import type { Operation } from "../../server/schemas/access.ts";
import type { Application } from "../../server/schemas/applications.ts";
import type { LeaseDraft } from "../../server/protocol/leasing/drafts.ts";
import { contractsAt, send } from "../../server/protocol/contracts.ts";
import { DAY_SEC } from "../../server/protocol/seconds.ts";
import { WAD } from "../../server/protocol/units.ts";
import { MockCoin__factory } from "../../types/factories/mocks/MockCoin__factory.ts";
import { MockFeed__factory } from "../../types/factories/mocks/MockFeed__factory.ts";
import { headAt } from "../../world/blockTime.ts";
import { startJob, type Job } from "../../world/job.ts";
import { ROOT } from "../architecture/project.ts";
import { runHere, runShell } from "../worlds/commands.ts";
import { optionsIn } from "../worlds/month.ts";

// The sponsor's way on the command line: by the guide with the demo's parties, then with each party's own key.

const GUIDE = readFileSync(join(ROOT, "docs/guide/sponsor.md"), "utf8");
const USD = 1_000_000n;
const SPONSOR = new Wallet(id("a sponsor"));

describe("the sponsor's way", function () {
  this.timeout(900_000);
  const folder = mkdtempSync(join(tmpdir(), "rackbond-sponsor-"));
  let job: Job;

  before(async () => {
    job = await startJob(optionsIn(join(folder, "data")), () => undefined);
    writeFileSync(join(folder, "platform.json"), JSON.stringify(job.world.deployment));
  });
  after(async () => {
    await job.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  const clientOf = async (wallet: Wallet) => {
    const client = apiAt(job.program.apiUrl);
    await job.program.follow();
    await client.signIn(wallet);
    return client;
  };
  const issuerContext = async () => {
    const { deployment, cast } = job.world;
    const chain = { deployment, provider: job.provider, contracts: job.program.contracts };
    const [asset, api] = [{ symbol: "tUSD", decimalCount: 6 }, await clientOf(cast.offices.ISSUER)];
    return { ...chain, asset, api, account: cast.offices.ISSUER.address };
  };
  const kept = async (applicationId: string) =>
    (await clientOf(job.world.cast.auditor)).request<Application>("GET", `v1/applications/${applicationId}`);
  /** Runs a command that must end with this code, and returns all that it printed. */
  const run = async (by: Wallet, line: string, expectedCode = 0) => {
    await job.program.follow();
    const variables = {
      RACKBOND_DEPLOYMENT: "platform.json",
      RACKBOND_RPC_URL: job.chainUrl,
      RACKBOND_GAS_KEY: `plain:${by.privateKey}`,
    };
    const api = /^(sponsor|operator) (?!start|draw)/.test(line) ? ["--api", job.program.apiUrl] : [];
    const { code, out, said } = await runHere(folder, variables, [...line.split(" "), ...api]);
    expect(code, said).to.equal(expectedCode);
    return out + said;
  };
  const writeDeal = (lot: object, changes: object = {}) => {
    const lots = [
      {
        model: "NVIDIA H100 80GB HBM3",
        gpus: 4,
        country: "US",
        cost: "100000",
        lease: { rent: "5000", freeMonths: 1 },
        ...lot,
      },
    ];
    const deal = {
      name: "own",
      ownership: "purchase",
      start: "2026-02-01",
      termMonths: 24,
      lots,
      classes: [{ principal: "50000", coupon: "8.25%" }],
      ...changes,
    };
    writeFileSync(join(folder, "own.json"), JSON.stringify(deal));
    const { operator, lessees } = job.world.cast;
    return `sponsor submit --deal own.json --operator ${operator.address} --lessees ${lessees[0]!.address}`;
  };
  const submit = async (lot: object, changes?: object) =>
    /^applicationId: (\d+)$/m.exec(await run(SPONSOR, writeDeal(lot, changes)))![1]!;

  /** Checks the guide's files and another one, also against an API that has put the other one into the prospectus. */
  const checkDocuments = async (facility: string, leaseId: bigint) => {
    const check = (line: string, code: number) => run(SPONSOR, `document check ${line}`, code);
    const [listed, { apiUrl }] = [`--facility ${facility} --api`, job.program];
    writeFileSync(join(folder, "other.txt"), "other");
    expect(await run(SPONSOR, "document hash other.txt")).to.equal(`${id("other")}  other.txt\n`);
    await check(`lease.txt --lease ${leaseId}`, 0);
    await check(`subscription.txt ${listed} ${apiUrl}`, 0);
    expect(await check(`other.txt --lease ${leaseId}`, 1)).to.contain("is not the legal contract");
    expect(await check("other.txt --lease 1", 1)).to.contain("names no legal contract");
    expect(await check(`other.txt ${listed} ${apiUrl}`, 1)).to.contain("does not list this file");
    expect(await check("missing.txt --lease 1", 2)).to.contain("cannot hash missing.txt");
    const path = `/v1/facilities/${facility}/prospectus`;
    const { body } = await apiAt(apiUrl).answer("GET", path);
    const liar = Fastify().get(path, () => String(body).replace(/"hash":"\w+"/, `"hash":"${id("other")}"`));
    const said = check(`other.txt ${listed} ${await liar.listen({ host: "127.0.0.1", port: 0 })}`, 1);
    expect(await said.finally(() => liar.close())).to.contain("no valid signature of the sponsor");
  };

  it("takes a newcomer by the guide to a facility that has drawn, and whose GPUs report", async () => {
    const { contracts } = job.program;
    let printed = "";
    for (const [, before, block] of GUIDE.matchAll(/^```sh follow ?(\w*)\n([^]*?)^```/gm)) {
      for (let turn = 0; before === "answer" && turn < 3; turn++) await job.demo!.answer();
      const lines = block!
        .replace("http://127.0.0.1:3000", job.program.apiUrl)
        .replace("http://127.0.0.1:8545", job.chainUrl);
      const script = ["set -a; [ ! -f variables ] || . ./variables", lines, "export -p > variables"].join("\n");
      const { code, out, said } = await runShell(folder, {}, script);
      expect(code, `${lines}\n${said}`).to.equal(0);
      printed += out;
    }
    expect(printed)
      .to.contain("NVIDIA GH200 is added for good")
      .and.contain("Tranche A: 360,000.00 tUSD of 360,000.00 tUSD");
    expect(printed).not.to.match(/differs from/);
    const { applicationId, facility, lotIds } = await kept(/^applicationId: (\d+)$/m.exec(printed)![1]!);
    const shown = await apiAt(job.program.apiUrl).request<Facility>("GET", `v1/facilities/${facility!}`);
    expect(shown).to.deep.include({ state: "Performing", drawnAssets: String(600_000n * USD), cautions: [] });
    expect(shown.classes[0]!.symbol).to.equal(`RB${applicationId}-A`);
    expect(job.world.deployment.facilities.at(-1)!.address, "the keeper's").to.equal(facility);
    expect(await contracts.leases.rentAt(await contracts.leases.leaseOf(lotIds[0]!), 12)).to.equal(25_228_800_000n);
    const hash = id(readFileSync(join(folder, "lease.txt"), "utf8"));
    const leaseId = await contracts.leases.leaseOf(lotIds[0]!);
    expect((await contracts.leases.lease(leaseId)).terms.documentHash).to.equal(hash);
    expect(printed).to.contain("Call date: none").and.contain(`This file is "Contract of lease ${leaseId}, on lot`);
    await checkDocuments(facility!, leaseId);
    for (let hour = 0; hour < 2; hour++) await job.passHour();
    expect(await run(job.world.cast.operator, "operator status")).to.contain("16 of 16 reporting");
  });

  it("raises and draws yen at a floating coupon, once the platform lists both", async () => {
    const { usher, offices } = job.world.cast;
    const as = (wallet: Wallet) => contractsAt(job.world.deployment.addresses, wallet.connect(job.provider));
    const lot = { cost: "16,000,000", country: "JP", lease: { rent: "800,000", dueDays: 30, deposit: "800,000" } };
    const changes = {
      ownership: "purchase",
      currency: { code: "JPY", perDollar: "160" },
      classes: [{ principal: "8,000,000", coupon: "3%", floating: "TONA", dayCount: "actual/365" }],
      fees: [{ name: "Trustee", fixed: "10,000" }],
      vendorTies: [{ vendor: "Maker", kind: "guarantee", amount: "2m" }],
    };
    expect(await run(SPONSOR, writeDeal(lot, changes), 2))
      .to.contain("have the risk manager list yours")
      .and.contain("Note on own.json: TONA is assumed at 1%");
    const yen = await new MockCoin__factory(usher.connect(job.provider)).deploy(18);
    const feed = await new MockFeed__factory(usher.connect(job.provider)).deploy(18, WAD / 160n);
    await send(as(usher).currencies!.list(yen, toUtf8Bytes("JPY"), feed, DAY_SEC, 100));
    await send(as(offices.ARBITER).referenceRates!.publish(encodeBytes32String("TONA"), 50_000));
    await job.demo!.admit(SPONSOR.address, "sponsor");
    const applicationId = await submit(lot, changes);
    await job.demo!.answer();
    const direct = `facility --deal own.json --sponsor ${SPONSOR.address} --payees ${SPONSOR.address} --dry-run`;
    for (const line of [`sponsor show --application ${applicationId}`, direct])
      expect(await run(SPONSOR, line))
        .to.contain("8,000,000.00 MOCK. It pays TONA (at least 0 %, at most 20 %) plus 3 % a year (actual/365)")
        .and.contain("This is a purchase")
        .and.contain("at a cost of 100,000.00 tUSD")
        .and.contain("A month costs 800,000.00 MOCK")
        .and.contain("A date uses the rent up to")
        // February is shorter than the 31 days to draw, so the raise ends early.
        .and.not.match(/^(Note:(?! The raise ends at 2026-01-29 12:00 UTC)|Warning)/m);
    await job.demo!.answer();
    await run(SPONSOR, `sponsor prospectus --application ${applicationId}`);
    await job.demo!.answer();
    const { facility, lotIds } = await kept(applicationId);
    expect(
      await apiAt(job.program.apiUrl).request("GET", `v1/facilities/${facility!}/prospectus`),
    ).to.deep.nested.include({
      "versions[0].prospectus.vendorTies": [{ vendor: "Maker", kind: "guarantee", assets: String(2_000_000n * WAD) }],
    });
    await run(SPONSOR, `sponsor start-funding --facility ${facility!}`);
    await run(SPONSOR, `sponsor draw --lot ${lotIds[0]!} --pay sponsor`);
    expect(await yen.balanceOf(SPONSOR.address)).to.equal(16_000_000n * WAD);
  });

  it("takes a loan on two lots to its draws, with the operator as its borrower", async () => {
    const { operator, lessees, offices } = job.world.cast;
    const lots = ["100000", "300000"].map((cost) => ({
      model: "H100",
      gpus: 4,
      country: "US",
      cost,
      lease: { rent: "5000" },
    }));
    await job.demo!.admit(SPONSOR.address, "sponsor");
    const submitted = await run(SPONSOR, `${writeDeal({}, { ownership: "loan", lots })},${lessees[0]!.address}`);
    const applicationId = /^applicationId: (\d+)$/m.exec(submitted)![1]!;
    const show = () => run(SPONSOR, `sponsor show --application ${applicationId}`);
    await job.demo!.answer();
    expect(await show()).to.contain(`The borrower is ${operator.address}. It operates every listed lot.`);

    const issuer = await issuerContext();
    const stranger = { ...(await dossierOf(issuer, applicationId)), operator: offices.RISK.address };
    expect(await planApproval(issuer, stranger).catch(codeOf)).to.equal("Config_Borrower");
    // On a public chain, a token with other code than the test token's is real money.
    const { asset } = issuer.deployment.addresses;
    const [code, dossier] = [await job.provider.getCode(asset), await dossierOf(issuer, applicationId)];
    const listLosses = async (assetCode: string) => {
      await job.provider.send("hardhat_setCode", [asset, assetCode]);
      const plan = await planApproval({ ...issuer, deployment: { ...issuer.deployment, chainId: 84_532 } }, dossier);
      return verdictOf(plan).stops.map(({ loss }) => loss);
    };
    expect(await listLosses(`${code}00`)).to.include("noHandover");
    expect(await listLosses(code)).not.to.include("noHandover");
    const clauses = await clausesOf(issuer, (await requestOf(issuer, stranger))!.calls[0]!);
    expect(clauses.find(({ label }) => label.en === "WARNING")!.text.en).to.contain("does not operate these lots");

    await job.demo!.answer();
    const facility = (await kept(applicationId)).facility!;
    expect(await show()).to.contain(
      `Next (operator): rackbond invest subscribe --facility ${facility} --class 1 --amount 1\n`,
    );
    expect(await run(SPONSOR, `sponsor prospectus --application ${applicationId}`)).to.match(
      /The loan to the operator, at most.*47,938/,
    );
    await job.demo!.answer();
    await run(SPONSOR, `sponsor start-funding --facility ${facility}`);
    expect(await show()).not.to.contain("--pay operator");
    for (const payee of ["sponsor", "operator"])
      await run(SPONSOR, new RegExp(`rackbond (sponsor draw .* --pay ${payee})`).exec(await show())![1]!);
    await run(SPONSOR, `sponsor start-performing --facility ${facility}`);
    expect(await show())
      .to.contain("11,984.50 tUSD drawn")
      .and.contain("35,953.50 tUSD drawn");
  });

  it("tells a sponsor why the demo declines its deal", async () => {
    const applicationId = await submit({ gpus: 257 });
    await job.demo!.answer();
    expect(await run(SPONSOR, `sponsor show --application ${applicationId}`)).to.contain("at most 256 GPUs");
  });

  it("refuses a deal that could not become a facility", async () => {
    expect(await run(SPONSOR, writeDeal({}, { start: "2025-12-01" }), 1)).to.contain("start on a later day");
    expect(await run(SPONSOR, writeDeal({}, { start: "2027-06-01" }), 1)).to.contain("at most 366 days");
    expect(await run(SPONSOR, `${writeDeal({})},${SPONSOR.address}`, 1)).to.contain("one lessee for each lease");
    const classes = [{ principal: "50000", coupon: "3%", floating: "TIBOR" }];
    expect(await run(SPONSOR, writeDeal({}, { classes }), 2)).to.contain("No rate of TIBOR");
  });

  it("keeps an application once, and lets only its parties and the offices at it", async () => {
    const { investors, auditor, operator, offices } = job.world.cast;
    const applicationId = await submit({});
    expect(await submit({})).to.equal(applicationId);
    const ask = async (by: Wallet, path = "", body?: object) =>
      (await clientOf(by))
        .request(body ? "POST" : "GET", `v1/applications/${applicationId}${path}`, body)
        .then(() => "done", codeOf);
    expect(await ask(investors[0]!)).to.equal("Viewer_NotAllowed");
    expect(await run(investors[0]!, "sponsor list")).to.contain("There is no application.");
    expect(await ask(SPONSOR, "/lots", { lotIds: ["1"] })).to.equal("Viewer_NotAllowed");
    expect(await ask(operator, "/lots", { lotIds: ["99"] })).to.equal("Application_BadLots");
    expect(await ask(auditor, "/closing", { reason: "no" })).to.equal("Viewer_NotAllowed");
    expect(await ask(offices.RISK, "/closing", { reason: "no\u001b[2J" })).to.equal("Text_NotPlain");
    expect(await run(operator, `sponsor draft --application ${applicationId} --lots 1`, 1)).to.contain(
      "Lot 1 with lease 1 differs from",
    );
    await run(offices.RISK, `sponsor close --application ${applicationId} --reason no`);
    expect(await ask(operator, "/lots", { lotIds: ["1"] })).to.equal("Application_NotOpen");
    expect(await run(offices.ISSUER, `sponsor approve --application ${applicationId}`, 1)).to.contain("is closed");
  });

  context("with the offices' own keys and delays", () => {
    const passDelay = async () => {
      await job.provider.send("evm_mine", [(await headAt(job.provider)) + 2 * DAY_SEC]);
    };

    it("shows each office what it signs, and lets the platform complete the facility", async () => {
      const { operator, offices, lessees, admin } = job.world.cast;
      // This lease has the hash that version 0.3.0 gave it.
      writeFileSync(join(folder, "phrase.txt"), "own, lease of Lot 1");
      const lease = { rent: "5000", freeMonths: 1, documentHash: id("own, lease of Lot 1") };
      const applicationId = await submit({ model: "NVIDIA A2", tdpW: 60, lease });
      const of = `--application ${applicationId}`;
      expect(await run(offices.ISSUER, `sponsor approve ${of}`, 1)).to.contain("needs the role RISK");
      expect(await run(offices.RISK, `sponsor approve ${of}`)).to.contain("design power of 60 W");
      expect(await run(SPONSOR, `sponsor show ${of}`)).to.contain(`${offices.RISK.address} has proposed this`);
      expect(await run(offices.RISK, `sponsor approve ${of}`)).not.to.contain("sent in");
      await passDelay();
      await run(offices.RISK, `sponsor approve ${of}`);

      const { registry } = contractsAt(job.world.deployment.addresses, operator.connect(job.provider));
      const nowAt = await headAt(job.provider);
      for (const [salt, count] of [3, 4, 4].entries())
        await send(registry.registerLot(1, id("NVIDIA A2"), count, 100_000n * USD, nowAt, id(`A2 ${salt}`)));
      const lotId = await registry.lotCount();
      expect(await run(operator, `sponsor draft ${of} --lots ${lotId - 2n}`, 1)).to.contain("gpus is 3 on the chain");
      await run(operator, `sponsor draft ${of} --lots ${lotId}`);
      expect(await run(offices.ISSUER, `sponsor approve ${of}`, 1)).to.contain("nothing to approve");
      const [draft] = await (await clientOf(operator)).list<LeaseDraft>("v1/lease-drafts", "before");
      const sign = `operator lease sign --draft ${draft!.draftId} --contract`;
      expect(await run(lessees[0]!, `${sign} own.json`, 1)).to.contain("Nothing was signed");
      await run(lessees[0]!, `${sign} phrase.txt`);
      const apart = `operator lease draft --lot ${lotId} --lessee ${admin.address} --rent 5000 --dry-run`;
      expect(await run(operator, apart)).to.match(/legal contract:? +none/);
      expect(await run(operator, `${apart} --contract phrase.txt`)).to.contain(lease.documentHash);
      const opening = `operator lease open --draft ${draft!.draftId}`;
      expect(await run(operator, `sponsor show ${of}`)).to.contain(opening);
      await run(operator, opening);
      const words = [
        "This is a purchase",
        "It pays 8.25 % a year (30/360) on 23 dates",
        "pays 115,000.00 tUSD in all for 24 months",
        "0.00 tUSD from month 1, 5,000.00 tUSD from month 2.",
        `Lot ${lotId}: 4 × NVIDIA A2`,
      ];
      const proposed = await run(offices.ISSUER, `sponsor approve ${of}`);
      for (const said of [proposed, await run(SPONSOR, "govern list")])
        for (const one of words) expect(said).to.contain(one);
      const rename = `sponsor draft ${of} --lots ${lotId - 1n}`;
      expect(await run(operator, rename, 1)).to.contain("ask it to cancel proposal");
      await run(operator, `sponsor draft ${of} --lots ${lotId}`);
      const otherPath = `v1/applications/${await submit({})}/lots`;
      await (await clientOf(operator)).request("POST", otherPath, { lotIds: ["1"] });
      const [{ target, callData }] = (await apiAt(job.program.apiUrl).list("v1/access/operations", "before")) as [
        Operation,
      ];
      const { authority } = contractsAt(job.world.deployment.addresses, offices.ISSUER.connect(job.provider));
      await send(authority.cancel(offices.ISSUER, target, callData));
      await run(operator, rename);
      await run(operator, `sponsor draft ${of} --lots ${lotId}`);
      await run(offices.ISSUER, `sponsor approve ${of}`);
      const { deployment } = job.world;
      const issuer = await issuerContext();
      const dossier = await dossierOf(issuer, applicationId);
      const { documentHash: _, ...plain } = dossier.deal.leases[0]!;
      const leaseWarnings = async (changed: object) => {
        const other = { ...dossier, applicationId: "1", deal: { ...dossier.deal, leases: [{ ...plain, ...changed }] } };
        return (await differencesOf(issuer, other)).flatMap(({ en }) => (en.includes("differs from") ? en : [])).join();
      };
      expect(await leaseWarnings({})).to.equal("");
      expect(await leaseWarnings({ documentHash: id("other") })).to.contain("documentHash is");
      expect(await leaseWarnings({ dueDays: 11 })).to.contain("dueDays is 10 on the chain and 11");
      expect(await listedDocuments(issuer, dossier, [])).to.deep.equal([]);
      const isRelated = async (lessee: string) =>
        (await lettingsOf(issuer, { ...dossier, lessees: [lessee] }))[0]!.terms.relatedParty;
      expect([await isRelated(SPONSOR.address), await isRelated(admin.address)]).to.deep.equal([true, false]);
      const [{ to, data }] = (await requestOf(issuer, dossier))!.calls as [Call];
      const forged = data.replace(deployment.addresses.gate.slice(2).toLowerCase(), admin.address.slice(2));
      expect((await clausesOf(issuer, { to, data: forged }))[0]!.text.en).to.contain(
        `may not hold: gate ${admin.address}`,
      );
      await passDelay();
      await run(offices.ISSUER, `sponsor approve ${of}`);
      expect(await planApproval(issuer, dossier).catch(codeOf), "by a server that is behind").to.equal(
        "Application_NotOpen",
      );

      const facility = (await kept(applicationId)).facility!;
      await run(offices.ISSUER, `sponsor show ${of} --save approved.json`);
      const complete = `facility --deal approved.json --created ${facility} --sponsor`;
      expect(await run(admin, `${complete} ${admin.address}`, 2)).to.contain("no facility with this sponsor");
      expect(await run(admin, `${complete} ${SPONSOR.address}`, 1))
        .to.contain("ADMIN (")
        .and.not.contain("ISSUER");
      const added = readDeployment(join(folder, "platform.json")).facilities.at(-1)!;
      expect([added.address, added.markets.length]).to.deep.equal([facility, 1]);
    });

    it("has rackbond facility speak in words, and find a loan with debt terms that the issuer made", async () => {
      const { admin, offices, operator, usher } = job.world.cast;
      const { authority } = contractsAt(job.world.deployment.addresses, usher.connect(job.provider));
      await send(authority.renounceRole(ROLES.ISSUER.roleId, usher.address));
      writeDeal({ lease: { gpuHourRate: "2" } }, { ownership: "loan", reserve: { debtBps: 500 } });
      const { registry } = contractsAt(job.world.deployment.addresses, operator.connect(job.provider));
      const model = id("NVIDIA H100 80GB HBM3");
      await send(registry.registerLot(1, model, 4, 100_000n * USD, await headAt(job.provider), id("own lot")));
      const line = `facility --deal own.json --sponsor ${SPONSOR.address} --lots ${await registry.lotCount()} --state own-state.json`;
      const said = await run(admin, line, 1);
      expect(said)
        .to.contain("It shrinks to 5 % of the senior debt")
        .and.match(/"RB\d-A"/)
        .and.not.match(/[0-9a-f]{65}/);
      expect(said.split("\n").length).to.be.below(25);
      const sign = /rackbond (govern send \S+)/.exec(said)![1]!;
      await run(offices.ISSUER, sign);
      await passDelay();
      expect(await run(admin, line, 1)).to.contain("can now execute");
      await run(offices.ISSUER, sign);
      expect(await run(admin, line, 1)).to.match(/^facility: 0x/m);
    });
  });
});
