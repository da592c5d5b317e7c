import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";

import { expect } from "chai";
import { Wallet, id, parseEther, toQuantity } from "ethers";

import { program } from "../../../server/cli/program.ts";
import { send } from "../../../server/protocol/contracts.ts";
import type { LeaseDraft } from "../../../server/protocol/leasing/drafts.ts";
import { AUTHORITY_ROLES } from "../../../server/protocol/roles.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { runHere, type Variables } from "../../worlds/commands.ts";
import { FREE, MODEL, PAYMENT_AT, PLEDGED, USD, hour, startMarket, type MarketStage } from "../../worlds/market.ts";
import { serve } from "../agent/places.ts";
import { serveChain, type Served } from "../compute/served.ts";

// The verbs of the guides that compare content with what they have seen, or judge a price, must not ask more than the
// guides say, wherever they run.

const NEWCOMER = new Wallet(id("newcomer"));
const LOT = FREE + 1n;

interface Setting {
  /** The home folder of the next line. */
  readonly home: () => string;
  readonly isAtTerminal?: boolean;
}

describe("the guides' commands", function () {
  this.timeout(300_000);
  let s: MarketStage;
  let api: Served;
  let portal: Awaited<ReturnType<typeof serve>>;
  let reset: () => Promise<void>;
  let setting: Setting;
  /** The verbs that have asked a question, in their order. */
  let asked: string[];

  before(async () => {
    s = await startMarket();
    const { admin, operator, auditor } = s.cast;
    const { bonds, registry } = s.as(operator);
    await s.report(1);
    await send(s.coinOf(operator).approve(bonds, 10_000n * USD));
    await send(bonds.post(await bonds.lotBondId(FREE), 10_000n * USD));
    await send(registry.registerLot(1, id(MODEL.name), 8, 200_000n * USD, hour(-100), id("lot 4")));
    await send(s.as(auditor).registry.attest(LOT, 3, hour(24 * 365), id("inventory")));
    // The operator stands in for the staff, because this API shows an application only to its parties.
    for (const role of ["risk", "issuer"] as const)
      await send(s.as(admin).authority.grantRole(AUTHORITY_ROLES.indexOf(role), operator, 0));
    await s.provider.send("anvil_setBalance", [NEWCOMER.address, toQuantity(parseEther("1"))]);
    portal = await serve((request, response) => {
      const { method, url = "", headers } = request;
      void buffer(request).then(async (payload) => {
        await api.get("/v1/gate"); // lets the API see the newest block
        const answer = await api.app.inject({ method: method as "GET", url, headers, payload });
        response.writeHead(answer.statusCode, answer.headers).end(answer.rawPayload);
      });
    });
    reset = await s.mark();
  });
  after(async () => {
    await portal.close();
    await s.stop();
  });

  const newFolder = () => mkdtempSync(join(s.folder, "folder-"));
  let folder: string;
  const write = (name: string, json: object) => writeFileSync(join(folder, name), JSON.stringify(json));

  async function begin() {
    await reset();
    api = await serveChain(s.provider, s.deployment);
    [folder, asked] = [newFolder(), []];
    write("deployment.json", s.deployment);
  }

  /** At a terminal, a question is answered with yes. */
  async function run(by: Wallet, line: string, more: Variables = {}) {
    const variables = {
      HOME: setting.home(),
      TMPDIR: folder,
      RACKBOND_API: portal.url,
      RACKBOND_RPC_URL: s.rpcUrl,
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_GAS_KEY: `plain:${by.privateKey}`,
      ...more,
    };
    const isTTY = setting.isAtTerminal === true;
    const input = Object.getOwnPropertyDescriptor(process, "stdin")!;
    const outcome = await runHere(folder, variables, line.split(" "), (name) => {
      Object.defineProperty(process, "stdin", { value: Object.assign(Readable.from(["y\n"]), { isTTY }) });
      process.stderr.isTTY = isTTY;
      return program(name);
    }).finally(() => Object.defineProperty(process, "stdin", input));
    if (outcome.said.includes("[y/N]")) asked.push(line.split(" --")[0]!);
    return outcome;
  }

  async function done(by: Wallet, line: string, more?: Variables) {
    const outcome = await run(by, line, more);
    expect(outcome.code, `${line}\n${outcome.said}`).to.equal(0);
    return outcome;
  }

  async function signDraft() {
    const drafts = await api.list<LeaseDraft>("/v1/lease-drafts", s.bob);
    const { draftId } = drafts.find(({ state }) => state === "Drafted")!;
    await done(s.bob, `lessee sign --draft ${draftId}`);
    return draftId;
  }

  async function draft(rent: number) {
    const line = `operator lease draft --lot ${LOT} --lessee ${s.bob.address} --months 36 --rent ${rent}`;
    return /^draftId: (\w+)$/m.exec((await done(s.cast.operator, line)).out)![1]!;
  }

  async function lease() {
    const { operator } = s.cast;
    await done(operator, `operator lease withdraw --draft ${await draft(8000)}`);
    await draft(8200);
    await done(s.bob, `lessee withdraw --draft ${await signDraft()}`);
    await draft(8400);
    await done(s.bob, "lessee drafts");
    await done(operator, `operator lease open --draft ${await signDraft()}`);
    const { leases } = s.contracts;
    expect((await leases.lease(await leases.leaseOf(LOT))).terms.baseRentAssets).to.equal(8400n * USD);
  }

  async function admit() {
    await done(NEWCOMER, "credential request --contact investor@example.org --country Japan --category Professional");
    await done(NEWCOMER, "credential status");
    await done(s.cast.kycProvider, "credential list");
    await done(s.cast.kycProvider, `credential sign --holder ${NEWCOMER.address} --months 12`);
    await done(NEWCOMER, "credential present");
    expect(await s.contracts.gate.isVerified(NEWCOMER)).to.equal(true);
  }

  async function publish() {
    const gpus = [{ model: MODEL.name, gpuCount: 16, country: "US" }];
    const [uses, risks] = [[{ purpose: "Servers", amount: "400000" }], [{ title: "Rent", text: "It may fail." }]];
    for (const summary of ["First.", "Second."]) {
      write("prospectus.json", { summary, gpus, uses, risks, dates: [] });
      await done(s.cast.sponsor, `prospectus --facility ${s.facility} --file prospectus.json`);
    }
  }

  async function trade() {
    const inBook = (by: Wallet, verb: string, flags: string) =>
      done(by, `invest ${verb} --class RB1A ${flags} --api ${portal.url}`);
    await inBook(s.alice, "order", "--side sell --shares 100 --price-per-share 1.02 --with-accrued --days 7");
    await done(s.bob, "invest fill --order order.json --side buy --class RB1A --shares 10 --limit-price 1.02");
    await inBook(s.bob, "buy", "--shares 50 --limit-price 1.02");
    await done(s.alice, "invest cancel --order order.json");
    await inBook(s.bob, "order", "--side buy --shares 100 --price-per-share 1 --days 7");
    await inBook(s.alice, "sell", "--shares 100 --limit-price 0.90");
    const shares = s.contracts.classToken(s.deployment.facilities[0]!.classTokens[0]!);
    expect(await shares.balanceOf(s.bob)).to.equal(160n * USD);
  }

  async function purchase() {
    const { operator, sponsor, equity } = s.cast;
    const lots = [{ model: MODEL.name, gpus: 8, country: "US", cost: "200000", lease: { rent: "12000" } }];
    const classes = [{ name: "A", principal: "100000", coupon: "9.5%" }];
    write("deal.json", { name: "own", ownership: "purchase", start: "2026-01-12", termMonths: 24, lots, classes });
    const parties = `--operator ${operator.address} --lessees ${s.bob.address}`;
    const { out } = await done(sponsor, `sponsor submit --deal deal.json ${parties}`);
    const application = `--application ${/^applicationHash: (\w+)$/m.exec(out)![1]!}`;
    await done(operator, `sponsor show ${application}`);
    await done(operator, `sponsor approve ${application}`); // the model's curve
    await done(operator, `sponsor draft ${application} --lots ${FREE}`);
    await done(operator, `operator lease open --draft ${await signDraft()}`);
    await done(operator, `sponsor approve ${application}`);
    await done(sponsor, `sponsor prospectus ${application}`);
    const address = /^facility: (\w+)$/m.exec((await done(sponsor, `sponsor show ${application}`)).out)![1]!;
    for (const [index, holder] of [s.alice, equity].entries()) {
      const { targetAssets } = (await s.contracts.facility(address).classAt(index)).terms;
      await send(s.coinOf(holder).approve(address, targetAssets));
      await send(s.as(holder).facility(address).subscribe(index, targetAssets));
    }
    await done(operator, `operator pledge --lot ${FREE} --facility ${address} --accept-others-deal`);
    await done(sponsor, `sponsor start-funding --facility ${address}`);
    const before = await s.coinOf(operator).balanceOf(operator);
    await done(sponsor, `sponsor draw --lot ${FREE} --pay operator`);
    await done(sponsor, `sponsor start-performing --facility ${address}`);
    expect(await s.coinOf(operator).balanceOf(operator)).to.equal(before + 200_000n * USD);
  }

  /** The first facility runs out of money, and sells a lot. The bid stands on a timer. */
  async function bid() {
    const facility = s.contracts.facility(s.facility);
    // The prepaid rent of its only lease pays the interest of the first dates.
    const paidAt = PAYMENT_AT + 230 * DAY_SEC;
    await s.reach(paidAt);
    for (let dateCount = 0; dateCount < 8; dateCount++) await send(facility.distribute());
    await s.reach(paidAt + 6 * DAY_SEC);
    await send(facility.declareInterestDefault(0));
    await send(facility.startAuction(PLEDGED));
    const line = `operator buy --lot ${PLEDGED} --max-price 195000`;
    expect((await run(s.bob, line)).said).to.contain("Operator_PriceAbove");
    await s.reach(paidAt + 11 * DAY_SEC);
    await done(s.bob, line);
    expect((await s.contracts.registry.lot(PLEDGED)).operator).to.equal(s.bob.address);
  }

  async function playAll() {
    for (const play of [lease, admit, publish, trade, purchase, bid]) await play();
  }

  /** A local chain needs no deployment file. */
  const usePortal = () => run(s.alice, "invest mint --amount 500000", { RACKBOND_DEPLOYMENT: undefined });

  describe("run", () => {
    beforeEach(begin);
    afterEach(() => api.stop());

    const playInOneHome = async (isAtTerminal: boolean) => {
      const home = newFolder();
      setting = { home: () => home, isAtTerminal };
      expect(await usePortal()).to.include({ code: 0 });
      await playAll();
    };
    /** This pledge sells its lot. */
    const ASKING_VERBS = ["lessee sign", "lessee sign", "lessee sign", "operator pledge"];

    it("without a terminal", async () => {
      await playInOneHome(false);
      expect(asked).to.deep.equal([]);
    });

    it("at a terminal, and ask only before a lease or a sale", async () => {
      await playInOneHome(true);
      expect(asked).to.deep.equal(ASKING_VERBS);
    });

    it("in a fresh home folder for each line, and ask no more there", async () => {
      setting = { home: newFolder, isAtTerminal: true };
      expect(await usePortal()).to.include({ code: 0 });
      await playAll();
      expect(asked).to.deep.equal(ASKING_VERBS);
    });

    it("in a read-only home folder, and ask no more there; the portal's deployment needs another", async () => {
      // File modes do not bind root. Below a link to nothing, no file is found and none can be made.
      const home = join(folder, "home");
      symlinkSync(join(folder, "nothing"), home);
      setting = { home: () => home, isAtTerminal: true };
      const { code, said } = await usePortal();
      expect([code, said.includes("set HOME to a folder that can be written")]).to.deep.equal([2, true]);
      await playAll();
      expect(asked).to.deep.equal(ASKING_VERBS);
    });
  });

  describe("with a damaged ~/.rackbond/seen, say which file it is and what to do, and go on", () => {
    before(begin);
    after(() => api.stop());

    const replace = (path: string, make: (path: string) => void) => {
      rmSync(path, { recursive: true });
      make(path);
    };
    const DAMAGES: Record<string, (file: string, root: string) => void> = {
      "a file that is cut short": (file) => writeFileSync(file, readFileSync(file).subarray(0, 20)),
      "an empty file": (file) => writeFileSync(file, ""),
      "other JSON": (file) => writeFileSync(file, '[{"facts":null}]'),
      "a folder in place of a file": (file) => replace(file, mkdirSync),
      "a file in place of the folder": (_, root) => replace(root, (path) => writeFileSync(path, "")),
    };

    for (const [index, [name, damage]] of Object.entries(DAMAGES).entries())
      it(name, async () => {
        const home = newFolder();
        setting = { home: () => home };
        const root = join(home, ".rackbond", "seen");
        await draft(8000 + index);
        const draftId = await signDraft();
        const files = globSync(join(root, "*", "*signed%20terms*"));
        expect(files).to.have.length(1);
        damage(files[0]!, root);
        const { said } = await done(s.bob, `lessee withdraw --draft ${draftId}`);
        expect(said)
          .to.contain(`Warning: ${files[0]!} is damaged`)
          .and.contain(`delete ${root}`)
          .and.not.match(/^\s+at /m);
      });
  });
});
