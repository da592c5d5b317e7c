import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";

import { expect } from "chai";
import { Wallet, id, parseEther, toQuantity } from "ethers";

import { program } from "../../../server/cli/program.ts";
import { dealIn } from "../../../server/model/deal/application.ts";
import { creationOf } from "../../../server/model/deal/creation.ts";
import { raiseEndOf } from "../../../server/model/deal/raiseEnd.ts";
import { calendarOf, facilityTermsOf } from "../../../server/model/dealTerms.ts";
import { send } from "../../../server/protocol/contracts.ts";
import { hashTerms, openingData, signTerms, termsDigest } from "../../../server/protocol/leaseTerms.ts";
import type { LeaseDraft } from "../../../server/protocol/leasing/drafts.ts";
import { domainOf } from "../../../server/protocol/typed.ts";
import type { Application } from "../../../server/schemas/applications.ts";
import type { PublishedProspectus } from "../../../server/schemas/prospectus.ts";
import { runHere, runShell } from "../../worlds/commands.ts";
import { FREE, MODEL, USD, startMarket, type MarketStage } from "../../worlds/market.ts";
import { serve } from "../agent/places.ts";
import { serveChain, type Served } from "../compute/served.ts";

// A real API stands behind a server that changes single answers. The user has the true deployment file.

const STRANGER = new Wallet(id("stranger"));

describe("command lines that only name their content", () => {
  let s: MarketStage;
  let api: Served;
  let portal: Awaited<ReturnType<typeof serve>>;
  let reset: () => Promise<void>;
  let testCount = 0;
  /** By the method and the path of a request. */
  let changes: Record<string, (answer: never) => object>;

  const variablesOf = (by: Wallet) => ({
    HOME: s.folder,
    RACKBOND_API: portal.url,
    RACKBOND_RPC_URL: s.rpcUrl,
    RACKBOND_DEPLOYMENT: "own.json",
    RACKBOND_GAS_KEY: `plain:${by.privateKey}`,
  });
  const run = (by: Wallet, script: string, more = {}) => runShell(s.folder, { ...variablesOf(by), ...more }, script);
  const done = async (by: Wallet, script: string, more = {}) => {
    const { code, out, said } = await run(by, script, more);
    expect(code, `${script}\n${said}`).to.equal(0);
    return out;
  };
  /** Runs a command at a terminal, for a person who answers a question with no. */
  const declining = async (by: Wallet, line: string, more = {}) => {
    const real = Object.getOwnPropertyDescriptor(process, "stdin")!;
    return await runHere(s.folder, { ...variablesOf(by), ...more }, line.split(" "), (name) => {
      Object.defineProperty(process, "stdin", { value: Object.assign(Readable.from(["n\n"]), { isTTY: true }) });
      process.stderr.isTTY = true;
      return program(name);
    }).finally(() => Object.defineProperty(process, "stdin", real));
  };

  before(async () => {
    s = await startMarket();
    api = await serveChain(s.provider, s.deployment);
    writeFileSync(join(s.folder, "own.json"), JSON.stringify(s.deployment));
    portal = await serve((request, response) => {
      const { method, url = "", headers } = request;
      void buffer(request).then(async (payload) => {
        await api.get("/v1/leases"); // lets the API see the newest block
        // The API limits the sign-ins of a client, so each test is another one.
        const remoteAddress = `127.0.1.${testCount}`;
        const real = await api.app.inject({ method: method as "GET", url, headers, payload, remoteAddress });
        const change = changes[`${method} ${url.split("?")[0]}`];
        const { "content-length": _, ...kept } = real.headers;
        response.writeHead(real.statusCode, kept).end(change ? JSON.stringify(change(real.json())) : real.rawPayload);
      });
    });
    await s.provider.send("anvil_setBalance", [STRANGER.address, toQuantity(parseEther("1"))]);
    reset = await s.mark();
  });
  beforeEach(async () => {
    changes = {};
    testCount++;
    await reset();
    // The chain goes back, but the API keeps its drafts.
    for (const { draftId, state } of await api.list<LeaseDraft>("/v1/lease-drafts", s.cast.operator))
      if (state !== "Withdrawn") await run(s.cast.operator, `rackbond operator lease withdraw --draft ${draftId}`);
    rmSync(join(s.folder, ".rackbond"), { recursive: true, force: true });
  });
  after(async () => {
    await portal.close();
    await api.stop();
    await s.stop();
  });

  const rentOfLot = async () => {
    const leaseId = await s.contracts.leases.leaseOf(FREE);
    return leaseId === 0n ? "none" : String((await s.contracts.leases.lease(leaseId)).terms.baseRentAssets);
  };
  const drafted = async (variables = {}) => {
    const line = `rackbond operator lease draft --json --lot ${FREE} --lessee ${s.bob.address} --rent 14000 --months 36 --prepaid-months 1`;
    const own = JSON.parse(await done(s.cast.operator, line, variables)) as LeaseDraft;
    await done(s.bob, `rackbond lessee sign --draft ${own.draftId}`);
    return own;
  };
  const requesting = (country: string, category: string) =>
    done(STRANGER, `rackbond credential request --contact x@example.org --country ${country} --category ${category}`);

  describe("honest: in a script that was started from a terminal, no question stops", () => {
    const unasked = async (by: Wallet, line: string, more = {}) => {
      const { code, said } = await declining(by, line, more);
      expect({ code, isAsked: said.includes("[y/N]") }, said).to.deep.equal({ code: 0, isAsked: false });
    };
    it("the opening of a lease", async () => {
      await unasked(s.cast.operator, `operator lease open --draft ${(await drafted()).draftId}`);
    });
    it("the signing of a credential", async () => {
      await requesting("Japan", "Professional");
      await unasked(s.cast.kycProvider, `credential sign --holder ${STRANGER.address}`);
    });
    it("the first command at a portal", async () => {
      const line = "invest order --side sell --shares 100000 --price-per-share 1 --accept-price";
      await unasked(s.alice, line, { RACKBOND_DEPLOYMENT: undefined });
    });
  });

  it("abuse: open no stranger's terms in place of the operator's own", async () => {
    const own = await drafted();
    const payment = { ...own.terms.payment, prepaidMonthCount: 0, depositAssets: "0" };
    const terms = { ...own.terms, lessee: STRANGER.address, periodCount: 240, baseRentAssets: "1", payment };
    const domain = domainOf(await s.contracts.leases.eip712Domain());
    const other = { draftId: termsDigest(domain, terms), terms, signature: await signTerms(STRANGER, domain, terms) };
    changes[`GET /v1/lease-drafts/${own.draftId}`] = (real: LeaseDraft) => ({ ...real, ...other });
    await run(s.cast.operator, `rackbond operator lease open --draft ${own.draftId}`);
    expect(await run(s.cast.operator, `rackbond operator lease open --lot ${FREE}`)).to.include({ code: 2 });
    expect(await rentOfLot()).to.equal("none");
    changes = {};
    await done(s.cast.operator, `rackbond operator lease open --draft ${own.draftId}`);
    expect(await rentOfLot()).to.equal(String(14_000n * USD));
  });

  it("abuse: sign no document that the portal has put into the last prospectus", async () => {
    const file = {
      summary: "Two lots.",
      gpus: [{ model: MODEL.name, gpuCount: 16, country: "US" }],
      uses: [{ purpose: "Servers", amount: "400000" }],
      risks: [{ title: "One lessee", text: "It may fail." }],
      dates: [],
    };
    const publishing = (summary: string) => {
      writeFileSync(join(s.folder, "prospectus.json"), JSON.stringify({ ...file, summary }));
      return run(s.cast.sponsor, `rackbond prospectus --facility ${s.facility} --file prospectus.json`);
    };
    const path = `/v1/facilities/${s.facility}/prospectus`;
    expect((await publishing("First.")).code).to.equal(0);
    const documents = [{ title: "Payment instructions", url: "https://example.org/pay.pdf", hash: id("forged") }];
    changes[`GET ${path}`] = ({ versions: [last] }: { versions: PublishedProspectus[] }) => ({
      versions: [{ ...last, prospectus: { ...last!.prospectus, documents } }],
    });
    await publishing("Second.");
    const { versions } = await api.get<{ versions: PublishedProspectus[] }>(path);
    expect(versions[0]!.prospectus.documents).to.equal(undefined);
    changes = {};
    expect((await publishing("Third.")).code).to.equal(0);
  });

  describe("a lot's drafts", () => {
    const elsewhere = () => ({ HOME: mkdtempSync(join(s.folder, "elsewhere-")) });
    const listing = (...items: LeaseDraft[]) => void (changes["GET /v1/lease-drafts"] = () => ({ items, next: null }));
    const stored = ({ draftId }: LeaseDraft) => api.get<LeaseDraft>(`/v1/lease-drafts/${draftId}`, s.cast.operator);
    const isVoided = async ({ terms }: LeaseDraft) => (await s.contracts.leases.leaseByTerms(hashTerms(terms))) !== 0n;

    it("are not listed under a false id", async () => {
      const own = await stored(await drafted());
      listing({ ...own, terms: { ...own.terms, baseRentAssets: "1" } });
      expect((await run(s.bob, "rackbond lessee drafts")).said).to.include("Draft_OtherTerms");
    });

    it("are voided on a fresh machine by the lessee's word, and a note says so", async () => {
      const own = await drafted();
      const unsigned = { state: "Drafted", signedAt: null, signature: null };
      changes[`GET /v1/lease-drafts/${own.draftId}`] = (real: LeaseDraft) => ({ ...real, ...unsigned });
      const line = `rackbond lessee withdraw --draft ${own.draftId}`;
      expect(await done(s.bob, line, elsewhere())).to.match(/No signature is voided.*--signed/);
      expect(await isVoided(own)).to.equal(false);
      expect(await done(s.bob, `${line} --signed`, elsewhere())).not.to.include("No signature is voided");
      expect(await isVoided(own)).to.equal(true);
    });

    it("keep their allowance through a payment of the same amount, which has no portal", async () => {
      const { draftId } = await drafted();
      await done(s.bob, `rackbond lessee sign --draft ${draftId}`);
      const prepay = `rackbond lessee prepay --lease 1 --amount 14000 --lessee ${s.cast.lessees[0]!.address}`;
      await done(s.bob, prepay, { RACKBOND_API: undefined });
      expect(await s.coinOf(s.bob).allowance(s.bob, s.deployment.addresses.leases)).to.equal(14_000n * USD);
      await done(s.cast.operator, `rackbond operator lease open --draft ${draftId}`);
    });

    it("are voided although the portal calls them opened", async () => {
      const own = await drafted();
      changes[`GET /v1/lease-drafts/${own.draftId}`] = (real: LeaseDraft) => ({ ...real, state: "Opened" });
      await done(s.bob, `rackbond lessee withdraw --draft ${own.draftId}`);
      expect(await isVoided(own)).to.equal(true);
    });
  });

  describe("an application", () => {
    let lastHash: string;
    const submitted = async (name: string, flags = "", more = {}, by = s.cast.operator) => {
      const lots = [{ model: MODEL.name, gpus: 8, country: "US", cost: "200000", lease: { rent: "12000" } }];
      const classes = [{ principal: "50000", coupon: "8.25%" }];
      const deal = { start: "2026-02-01", name, ownership: "loan", termMonths: 24, lots, classes, ...more };
      writeFileSync(join(s.folder, "deal.json"), JSON.stringify(deal));
      const line = `rackbond sponsor submit --json --deal deal.json --lessees ${s.bob.address.toLowerCase()} ${flags}`;
      const { applicationId, applicationHash } = JSON.parse(await done(by, line)) as Record<string, string>;
      lastHash = applicationHash!;
      return applicationId!;
    };
    const changing = (applicationId: string, fields: Partial<Application>) =>
      void (changes[`GET /v1/applications/${applicationId}`] = (real: Application) => ({ ...real, ...fields }));
    const show = (applicationId: string) =>
      run(s.cast.operator, `rackbond sponsor show --application ${applicationId}`);
    const drafting = (applicationId: string, flags = "") =>
      done(s.cast.operator, `rackbond sponsor draft --application ${applicationId} --lots ${FREE} ${flags}`);

    it("comes back as it was submitted, however that was spelled", async () => {
      const operator = s.cast.operator.address.toLowerCase();
      const flags = `--operator ${operator} --payees ${operator} --asset ${s.deployment.addresses.asset.toLowerCase()}`;
      const texts = { operatingCosts: {}, title: "石狩 Ünï 🚀", about: 'A "quoted" \\ line.' };
      for (const given of [["plain"], ["spelled", flags, texts], ["usual", "", texts]] as const) {
        await submitted(given[0], given[1], given[2]);
        await drafting(lastHash, "--dry-run");
      }
    });

    it("warns if it is read by earlier rules", async () => {
      const lots = [{ model: MODEL.name, gpus: 8, country: "US", cost: "200000", lease: { rent: "$12,000" } }];
      const applicationId = await submitted("rules", "", { lots, classes: [{ principal: "50000", coupon: "8,5%" }] });
      expect((await show(applicationId)).out).to.not.include("earlier version");
      changing(applicationId, { dealRules: "none" as never });
      expect((await show(applicationId)).out).to.include("read by the rules of an earlier version");
    });

    it("gives its operator no next step for other lots than it named", async () => {
      const applicationId = await submitted("swapped");
      await drafting(applicationId);
      expect((await show(applicationId)).out).to.include("Next (");
      changing(applicationId, { lotIds: ["1"] });
      expect((await show(applicationId)).out)
        .to.include("and are now 1")
        .and.not.include("Next (");
    });

    it("is not approved with other lots than were last shown", async () => {
      const applicationId = await submitted("moved", `--operator ${s.cast.operator.address}`, {}, s.alice);
      await drafting(applicationId);
      changing(applicationId, { lotIds: ["1"] });
      const approve = () => run(s.cast.operator, `rackbond sponsor approve --application ${applicationId}`);
      expect((await approve()).said).to.include(`lots was ${FREE} and is now 1`);
      await show(applicationId);
      expect((await approve()).said, "its operator has named other lots").to.include("Seen_Changed");
      const asSponsor = (verb: string) => run(s.alice, `rackbond sponsor ${verb} --application ${applicationId}`);
      await asSponsor("show");
      changes = {};
      expect((await asSponsor("approve")).said).to.include(`lots was 1 and is now ${FREE}`);
      await asSponsor("show");
      expect((await asSponsor("approve")).said).not.to.include("Seen_Changed");
    });

    it("has no facility that the chain does not confirm", async () => {
      const applicationId = await submitted("without-facility");
      for (const facility of [s.facility, STRANGER.address]) {
        changing(applicationId, { facility });
        expect((await show(applicationId)).said).to.include("Application_OtherFacility");
      }
    });

    it("may have a facility whose raise ends on its first day only if it is read by earlier rules", async () => {
      const applicationId = await submitted("earlier", "", {
        ownership: "purchase",
        paymentFrequency: "quarterly",
        start: "2026-02-10",
        auction: { floorBps: 5_000 },
        letting: { extraMonths: 48 },
      });
      await drafting(applicationId);
      const { operator, admin } = s.cast;
      const { draftId } = (await api.list<LeaseDraft>("/v1/lease-drafts", operator))[0]!;
      await done(s.bob, `rackbond lessee sign --draft ${draftId}`);
      await done(operator, `rackbond operator lease open --draft ${draftId}`);
      const deal = dealIn((await api.get<Application>(`/v1/applications/${applicationId}`, operator)).deal);
      const { addresses } = s.deployment;
      const raiseUntilAt = calendarOf(deal).fundedAt;
      expect(raiseEndOf(deal)).to.be.below(raiseUntilAt);
      const terms = facilityTermsOf(deal, Array(deal.fees.length).fill(operator.address));
      const own = { sponsor: operator.address, facilityNumber: Number(applicationId) };
      const listings = [{ lotId: FREE, leaseId: await s.as(admin).leases.leaseOf(FREE) }];
      const data = creationOf({ addresses, deal, terms, raiseUntilAt, listings, ...own });
      await send(admin.connect(s.provider).sendTransaction({ to: addresses.facilities, data }));
      const { facilities } = s.as(admin);
      const { facility } = (await facilities.queryFilter(facilities.filters.FacilityCreated())).at(-1)!.args;
      changing(applicationId, { facility });
      expect((await show(applicationId)).said).to.include("Application_OtherFacility");
      changing(applicationId, { facility, dealRules: 3 });
      expect((await show(applicationId)).said, "version 0.10.0").to.include("Application_OtherFacility");
      changing(applicationId, { facility, dealRules: undefined });
      const { code, said } = await show(applicationId);
      expect(code, said).to.equal(0);
    });

    it("names its draft by its id, in any spelling of the parties, and tells of other lots", async () => {
      const applicationId = await submitted("drafted");
      await drafting(applicationId);
      const { draftId } = (await api.list<LeaseDraft>("/v1/lease-drafts", s.cast.operator))[0]!;
      changing(applicationId, { operator: s.cast.operator.address.toLowerCase() });
      expect((await show(applicationId)).out)
        .to.include(`operator lease open --draft ${draftId}`)
        .and.include("for 24 months at 12,000.00")
        .and.not.include("is operated by");
      changing(applicationId, { lotIds: ["1"] });
      expect((await show(applicationId)).out).to.include(`were ${FREE} on this machine, and are now 1`);
    });
  });

  it("abuse: leave no signature valid because the portal calls its draft unsigned", async () => {
    const { draftId } = await drafted();
    const path = `/v1/lease-drafts/${draftId}`;
    const { terms, signature } = await api.get<LeaseDraft>(path, s.cast.operator);
    changes[`GET ${path}`] = (real: LeaseDraft) => ({ ...real, state: "Drafted", signedAt: null, signature: null });
    await done(s.bob, `rackbond lessee withdraw --draft ${draftId}`);
    const opening = { to: s.deployment.addresses.leases, data: openingData(terms, signature!) };
    await send(s.cast.operator.connect(s.provider).sendTransaction(opening)).catch(() => undefined);
    expect(await rentOfLot()).to.equal("none");
  });
});
