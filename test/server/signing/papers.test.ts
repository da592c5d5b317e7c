import { rmSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { id, toQuantity, WeiPerEther, type Wallet } from "ethers";

import type { ActionContext } from "../../../server/actions/action.ts";
import { planStatement } from "../../../server/actions/auditor/statements.ts";
import { planNextVersion } from "../../../server/actions/prospectuses.ts";
import { addMonths } from "../../../server/protocol/calendar.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { filingAt } from "../../../server/protocol/filingAt.ts";
import type { LeaseDraft } from "../../../server/protocol/leasing/drafts.ts";
import { AUTHORITY_ROLES } from "../../../server/protocol/roles.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import type { Application } from "../../../server/schemas/applications.ts";
import type { CredentialRequest, Permission } from "../../../server/schemas/credentials.ts";
import type { FacilityPool } from "../../../server/schemas/pool.ts";
import type { Prospectus, PublishedProspectus } from "../../../server/schemas/prospectus.ts";
import { signProspectus } from "../../../server/wording/papers/prospectus.ts";
import { FREE, MODEL, PLEDGED, USD, startMarket, type MarketStage } from "../../worlds/market.ts";
import { serveChain } from "../compute/served.ts";
import type { Upstream } from "./relay.ts";
import { startStage, type Place, type Stage } from "./stage.ts";
import { STRANGER } from "./variants.ts";

/** By the method and the path of a request. */
type Changes = Record<string, (answer: never) => object>;
type Page<Item> = { items: Item[] };
type Versions = { versions: PublishedProspectus[] };

describe("papers that are signed beside a false portal", () => {
  let s: Stage<Omit<MarketStage, "stop"> & Place>;

  before(async () => {
    const market = await startMarket();
    const api = await serveChain(market.provider, market.deployment);
    s = await startStage({ ...market, api, reset: await market.mark(), stop: () => api.stop().then(market.stop) });
  });
  beforeEach(() => s.clear());
  after(() => s.stop());

  async function run(by: Wallet, line: string, changes: Changes = {}) {
    const upstream: Upstream = async (request) => {
      const real = await s.portal(request);
      const change = changes[`${request.method} ${request.url.split("?")[0]}`];
      return change ? { ...real, body: JSON.stringify(change(JSON.parse(real.body) as never)) } : real;
    };
    const ran = await s.watch({ by, line }, { answers: new Map(), isRecording: true, upstream });
    return { ...ran, signed: ran.signed.join("\n") };
  }
  async function expectRefused(by: Wallet, line: string, changes: Changes, words: string) {
    const { code, said, signed } = await run(by, line, changes);
    expect({ isRefused: code !== 0, signed }, said).to.deep.equal({ isRefused: true, signed: "" });
    expect(said).to.contain(words);
  }
  const forgetAll = () => rmSync(join(s.home, ".rackbond", "seen"), { recursive: true });
  const contextOf = (account: string, more: Partial<ActionContext> = {}): ActionContext => {
    const { deployment, provider } = s;
    const contracts = contractsAt(deployment.addresses, provider);
    return { deployment, provider, contracts, account, asset: { symbol: "tUSD", decimalCount: 6 }, ...more };
  };

  describe("a credential", () => {
    const SIGN = `credential sign --holder ${STRANGER.address}`;
    const [LIST, PERMISSION] = ["GET /v1/credential-requests", `/v1/accounts/${STRANGER.address}/permission`];
    const request = (country: string, category: string) =>
      s.done(STRANGER, `credential request --contact x@example.org --country ${country} --category ${category}`);
    const list = (changes: Changes = {}) => run(s.cast.kycProvider, "credential list", changes);
    const stored = async () => (await s.api.get<Permission>(PERMISSION, STRANGER)).requests[0]!;
    const listing = (changed: (one: CredentialRequest) => object) => ({
      [LIST]: ({ items }: Page<CredentialRequest>) => ({
        items: items.map((one) => ({ ...one, ...changed(one) })),
        next: null,
      }),
    });

    beforeEach(() => request("Japan", "Professional"));

    it("is listed with the facts that would be signed", async () => {
      const credential = { country: "SG", category: "Retail", expiresAt: "1" };
      expect((await list(listing(() => ({ credential })))).out).to.contain("Japan, Professional");
    });

    it("is printed as it was signed", async () => {
      const other = { state: "Declined", provider: s.bob.address, country: "SG", signature: "0x" };
      const { out } = await run(s.cast.kycProvider, `${SIGN} --json`, {
        "POST /v1/credentials": (real: CredentialRequest) => ({ ...real, ...other, credential: null }),
      });
      expect(JSON.parse(out)).to.deep.equal({ requests: [await stored()] });
    });

    it("has its end and its lowest category from the chain, and is issued after a revocation", async () => {
      await s.provider.send("anvil_setBalance", [s.cast.kycProvider.address, toQuantity(WeiPerEther)]);
      await send(s.as(s.cast.kycProvider).gate.revoke(STRANGER));
      await s.provider.send("evm_mine", []);
      const nowAt = BigInt((await s.provider.getBlock("latest"))!.timestamp);
      for (const chainTimeAt of ["1", "9999999999"]) {
        const { out } = await run(s.cast.kycProvider, `${SIGN} --dry-run --json`, {
          "GET /v1/summary": () => ({ chainTimeAt }),
          "GET /v1/gate": () => ({ minCategory: "Institutional" }),
        });
        expect(JSON.parse(out)).to.include({ issuedAt: String(nowAt), expiresAt: String(addMonths(nowAt, 12)) });
      }
    });

    it("is presented only by its holder", async () => {
      await s.done(s.cast.kycProvider, SIGN);
      const requests = [await stored()];
      const changes = { [`GET /v1/accounts/${s.bob.address}/permission`]: () => ({ requests }) };
      await expectRefused(s.bob, "credential present", changes, "not your account");
    });
  });

  describe("a prospectus from a file", () => {
    const path = () => `/v1/facilities/${s.facility}/prospectus`;
    const versions = async () => (await s.api.get<Versions>(path())).versions;
    const lineFor = (summary: string, title?: string) => {
      s.write("prospectus.json", {
        summary,
        gpus: [{ model: MODEL.name, gpuCount: 16, country: "US" }],
        uses: [{ purpose: "Servers", amount: "400000" }],
        risks: [{ title: "One lessee", text: "It may fail." }],
        dates: [],
        vendorTies: [{ vendor: "Maker", kind: "stake" }],
        documents: title && [{ title, hash: id(title) }],
      });
      return `prospectus --facility ${s.facility} --file prospectus.json`;
    };

    let blockCount = 0;
    beforeEach(async () => {
      // The API keeps its answers for a block, so each test needs a block of its own.
      await s.provider.send("anvil_mine", [++blockCount]);
      await s.done(s.cast.sponsor, lineFor("First.", "Old deed"));
    });

    it("takes nothing from a version that was signed for another facility, also if the key has delegated", async () => {
      const [first] = await versions();
      const place = { chainId: s.deployment.chainId, facility: STRANGER.address };
      const other = { ...first, ...(await signProspectus(s.cast.sponsor, place, first!.prospectus)) };
      await s.provider.send("anvil_setCode", [s.cast.sponsor.address, `0xef0100${STRANGER.address.slice(2)}`]);
      const changes = { [`GET ${path()}`]: () => ({ versions: [other] }) };
      await expectRefused(s.cast.sponsor, lineFor("Second."), changes, "no valid signature of yours");
    });

    it("keeps the documents of a version that the portal withholds", async () => {
      await s.done(s.cast.sponsor, lineFor("Second.", "New deed"));
      for (const count of [1, 2]) {
        const changes = { [`GET ${path()}`]: (real: Versions) => ({ versions: real.versions.slice(count) }) };
        const { out, said } = await run(s.cast.sponsor, `${lineFor("Third.")} --dry-run`, changes);
        expect(said).to.contain("The portal lacks version 2");
        expect(out).to.contain("New deed");
      }
    });

    it("follows the portal's version with a note on a fresh machine, and is not published twice", async () => {
      forgetAll();
      expect((await run(s.cast.sponsor, lineFor("Second."))).said).to.contain("Check that version 1 was your last");
      expect(await run(s.cast.sponsor, lineFor("Second."))).to.include({ said: "", code: 0 });
      expect((await versions()).map(({ prospectus }) => prospectus.documents![0]!.title)).to.deep.equal([
        "Old deed",
        "Old deed",
      ]);
    });

    it("has its amounts in the token that the chain names", async () => {
      const { signed } = await run(s.cast.sponsor, lineFor("Second."), {
        [`GET /v1/facilities/${s.facility}`]: () => ({ assetDecimalCount: 0, classes: [{ targetAssets: "400000" }] }),
      });
      expect(signed).to.contain(`"assets":"${400_000n * USD}"`);
    });

    it("shows all its parts in a dialog, and warns a contract wallet that rejects its last signature", async () => {
      const [first] = await versions();
      await s.provider.send("anvil_setCode", [s.cast.sponsor.address, "0x00"]);
      const request = () => Promise.resolve({ versions: [{ ...first, signature: "0x" }] } as never);
      const context = contextOf(s.cast.sponsor.address, { api: { request, list: request } });
      const read = (_: unknown, version: number, last?: Prospectus) =>
        Promise.resolve({ ...last!, summary: "Second.", version });
      const { warnings, effects } = await planNextVersion(context, s.facility, read);
      expect(warnings![0]!.en).to.contain("if its owners have changed");
      const shown = JSON.stringify(effects, (_, one: unknown) => (typeof one === "bigint" ? String(one) : one));
      for (const part of [s.facility, "Second.", MODEL.name, "Servers", "It may fail.", "Maker", id("Old deed")])
        expect(shown).to.contain(part);
    });
  });

  it("a first prospectus has the chain's early exit, facility and lots", async () => {
    const { operator, admin } = s.cast;
    const lease = { rent: "12000", exit: { firmMonths: 6, noticeDays: 30 } };
    const lots = [{ model: MODEL.name, gpus: 8, country: "US", cost: "200000", lease }];
    const classes = [{ principal: "50000", coupon: "8.25%" }];
    s.write("deal.json", { name: "own", ownership: "loan", start: "2026-03-01", termMonths: 24, lots, classes });
    const out = await s.done(operator, `sponsor submit --deal deal.json --lessees ${s.bob.address}`);
    const applicationId = /^applicationId: (\d+)$/m.exec(out)![1]!;
    const terms = `--lessee ${s.bob.address} --rent 12000 --months 24 --start 2026-03-01 --min-months 6 --notice-days 30`;
    await s.done(operator, `operator lease draft --lot ${FREE} ${terms}`);
    const [draft] = await s.api.list<LeaseDraft>("/v1/lease-drafts", operator);
    await s.done(s.bob, `lessee sign --draft ${draft!.draftId}`);
    await s.done(operator, `operator lease open --draft ${draft!.draftId}`);
    await s.done(operator, `sponsor draft --application ${applicationId} --lots ${FREE}`);
    // The operator stands in for the issuer, because this API shows an application only to its parties.
    for (const role of ["risk", "issuer"] as const)
      await send(s.as(admin).authority.grantRole(AUTHORITY_ROLES.indexOf(role), operator, 0));
    const path = `/v1/applications/${applicationId}`;
    const facilityOf = async () => (await s.api.get<Application>(path, operator)).facility;
    for (let count = 0; count < 3 && (await facilityOf()) === null; count++)
      await s.done(operator, `sponsor approve --application ${applicationId}`);

    const line = `sponsor prospectus --application ${applicationId}`;
    for (const other of [{ facility: s.facility }, { lotIds: [String(PLEDGED)] }]) {
      const changes = { [`GET ${path}`]: (real: Application) => ({ ...real, ...other }) };
      await expectRefused(operator, line, changes, "Application_OtherFacility");
    }
    const pool = `/v1/facilities/${await facilityOf()}/pool`;
    const { earlyExit } = await s.api.get<FacilityPool>(pool);
    const owed = (BigInt(earlyExit!.owedAssets!) / USD).toLocaleString("en-US");
    const { signed } = await run(operator, line, { [`GET ${pool}`]: () => ({}) });
    expect(signed).to.contain(`lot ${FREE} may leave on 2026-09-01 without a fee, while ${owed}.`);
  });

  describe("an auditor's statement", () => {
    const STATE = "auditor statement --opinion unqualified --findings findings.txt --subject";

    beforeEach(async () => {
      await s.report(1);
      s.write("findings.txt", "Nothing differed.");
    });

    it("covers a pledged lot that the portal omits", async () => {
      s.write("invoices.csv", "lot,invoice,amount\n1,A-1,200000\n");
      const changes = { "GET /v1/lots": () => ({ items: [], next: null }) };
      await expectRefused(
        s.cast.auditor,
        `${STATE} ${s.facility} --invoices invoices.csv`,
        changes,
        "Lot 2 is registered",
      );
    });

    it("is about the facility that has the name on the chain", async () => {
      const renamed = ({ items }: Page<Facility>) => ({ items: [{ ...items[0], name: "Other" }], next: null });
      await expectRefused(
        s.cast.auditor,
        `${STATE} Other`,
        { "GET /v1/facilities": renamed },
        "another one on the chain",
      );
      expect(await s.done(s.cast.auditor, `${STATE} "rackbond one" --dry-run`)).to.contain(s.facility);
    });

    it("shows the facility's address and its name on the chain, whatever name a page gives", async () => {
      const toEpoch = await s.contracts.telemetry.lastEpoch();
      const stating = { subject: s.facility, subjectName: "Other", fromEpoch: toEpoch, toEpoch, findings: "None." };
      const { effects } = await planStatement(contextOf(s.cast.auditor.address), { ...stating, opinion: "adverse" });
      expect(effects[0]!.after).to.include({ en: `facility Rackbond One, ${s.facility}` });
    });

    it("is refused if it begins before its subject existed", async () => {
      const { telemetry, facilities } = s.contracts;
      const [created] = await facilities.queryFilter(facilities.filters.FacilityCreated(s.facility));
      const createdEpoch = BigInt((await created!.getBlock()).timestamp) / 3600n;
      const stating = {
        subjectName: "",
        toEpoch: await telemetry.lastEpoch(),
        findings: "None.",
        opinion: "adverse",
      } as const;
      for (const [subject, firstEpoch] of [
        [s.facility, createdEpoch],
        [s.deployment.addresses.telemetry, await telemetry.startEpoch()],
      ] as const) {
        const plan = (fromEpoch: bigint) =>
          planStatement(contextOf(s.cast.auditor.address), { ...stating, subject, fromEpoch });
        expect((await plan(firstEpoch)).warnings).to.deep.equal([]);
        for (const fromEpoch of [firstEpoch - 1n, -5n])
          expect(await plan(fromEpoch).catch((error: unknown) => error)).to.include({ code: "Statement_TooEarly" });
      }
      await expectRefused(
        s.cast.auditor,
        `${STATE} ${s.facility} --from 2001-01-01T00:00`,
        {},
        "has no history before",
      );
    });

    it("names the chain's report, and not the portal's", async () => {
      const { telemetry } = s.contracts;
      const toEpoch = await telemetry.lastEpoch();
      const stating = { subject: s.facility, subjectName: "", fromEpoch: toEpoch, toEpoch, findings: "None." };
      const context = contextOf(s.cast.auditor.address);
      const { preview } = await planStatement(context, { ...stating, opinion: "unqualified", headHash: id("other") });
      expect(preview).to.include({ headHash: (await filingAt(telemetry, toEpoch)).reportHash });
    });
  });

  it("an office's file is described before it is sent", async () => {
    const { admin } = s.cast;
    await s.done(admin, `govern grant AUDITOR ${STRANGER.address} --as ${admin.address} --safe-file call.json`);
    const { code, out, said } = await run(admin, "govern send call.json --json");
    expect(code, said).to.equal(0);
    expect(said).to.contain("sending:").and.contain(STRANGER.address);
    expect(JSON.parse(out)).to.include({ isSent: true });
  });
});
