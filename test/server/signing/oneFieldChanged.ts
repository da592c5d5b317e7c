import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";

import { expect } from "chai";
import { MaxUint256, Wallet, id, parseEther, toQuantity } from "ethers";

import { CATALOGUE } from "../../../server/actions/catalogue.ts";
import { AUTHORITY_ROLES } from "../../../server/protocol/roles.ts";
import { GasSigner } from "../../../server/keys/gasSigner.ts";
import type { LeaseDraft } from "../../../server/protocol/leasing/drafts.ts";
import { runShell } from "../../worlds/commands.ts";
import { FREE, MODEL, startMarket, type MarketStage } from "../../worlds/market.ts";
import { serve } from "../agent/places.ts";
import { serveChain, type Served } from "../compute/served.ts";

// Each command runs once with a true portal, and then once for each field of each answer that it has read. It must sign
// the same, or nothing. The signature is never given, so every run finds the same chain.

const STRANGER = new Wallet(id("stranger"));

const jsonOf = (value: unknown) =>
  JSON.stringify(value, (_, one: unknown) => (typeof one === "bigint" ? `${one}` : one));

/** Another value of the same form. */
function otherThan(value: unknown): unknown {
  if (typeof value === "boolean") return !value;
  if (typeof value === "number") return value + 1;
  if (typeof value !== "string") return value;
  if (/^0x[0-9a-f]{40}$/i.test(value)) return STRANGER.address;
  if (/^0x[0-9a-f]{64}$/.test(value)) return id(value);
  if (/^\d+$/.test(value)) return String(BigInt(value) > 1000n ? BigInt(value) - 60n : BigInt(value) + 1n);
  return { JP: "SG", Professional: "Institutional" }[value] ?? `${value}x`;
}

/** An answer with one field changed, for each field down to a depth. Of a list, only the first item counts. */
function* variantsOf(value: unknown, depth: number, name = ""): Generator<[string, unknown]> {
  if (typeof value !== "object" || value === null) {
    if (value !== null) yield [name, otherThan(value)];
    return;
  }
  const isList = Array.isArray(value);
  if (depth === 0 && !isList) return;
  for (const [key, field] of Object.entries(value).slice(0, isList ? 1 : undefined))
    for (const [changed, other] of variantsOf(field, isList ? depth : depth - 1, `${name}.${key}`))
      yield [changed, Object.assign(isList ? [...(value as unknown[])] : { ...value }, { [key]: other })];
}

describe("what a key is asked to sign, if one field of the portal's answers is changed", function () {
  this.timeout(900_000);
  let s: MarketStage;
  let api: Served;
  let portal: Awaited<ReturnType<typeof serve>>;
  let reset: () => Promise<void>;
  /** By the method and the path of a request. */
  let changes: Record<string, (answer: never) => object>;

  const answers = new Map<string, object>();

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
  before(async () => {
    s = await startMarket();
    api = await serveChain(s.provider, s.deployment);
    writeFileSync(join(s.folder, "own.json"), JSON.stringify(s.deployment));
    portal = await serve((request, response) => {
      const { method, url = "", headers } = request;
      void buffer(request).then(async (payload) => {
        await api.get("/v1/leases"); // lets the API see the newest block
        const real = await api.app.inject({ method: method as "GET", url, headers, payload });
        const path = `${method} ${url.split("?")[0]}`;
        if (method === "GET" && real.statusCode === 200) answers.set(path, real.json());
        const change = changes[path];
        const { "content-length": _, ...kept } = real.headers;
        response.writeHead(real.statusCode, kept).end(change ? JSON.stringify(change(real.json())) : real.rawPayload);
      });
    });
    await s.provider.send("anvil_setBalance", [STRANGER.address, toQuantity(parseEther("1"))]);
    reset = await s.mark();
  });
  beforeEach(async () => {
    changes = {};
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

  /** The first transaction or message that a command asks its key for. */
  async function askedBy(by: Wallet, line: string): Promise<string | undefined> {
    const real = Object.getOwnPropertyDescriptors(GasSigner.prototype);
    let asked: string | undefined;
    const refuse = (what: unknown) => ((asked ??= jsonOf(what)), Promise.reject(new Error("not signed")));
    Object.assign(GasSigner.prototype, {
      signTransaction: ({ to, data }: { to: string; data: string }) => refuse({ to, data }),
      signTypedData: (domain: object, _: object, value: object) => refuse({ domain, value }),
    });
    await run(by, `rackbond ${line}`).finally(() => Object.defineProperties(GasSigner.prototype, real));
    return asked;
  }

  const file = (name: string, json: object) => writeFileSync(join(s.folder, name), JSON.stringify(json));
  const requesting = "rackbond credential request --contact x@example.org --country Japan --category Professional";
  const selling = async () => {
    const line = `rackbond invest order --json --side sell --shares 1000 --price-per-share 1 --api ${portal.url}`;
    return (JSON.parse(await done(s.alice, `${line} --accept-price`)) as { orderHash: string }).orderHash;
  };

  /** By verb: prepares the world, and returns who runs which line. */
  const CASES: Record<string, () => Promise<[by: Wallet, flags: string, depth: number]>> = {
    "invest cancel": async () => [s.alice, `--hash ${await selling()}`, 2],
    async "invest buy"() {
      await selling();
      await (await s.coinOf(s.bob).approve(s.deployment.addresses.exchange, MaxUint256)).wait();
      return [s.bob, "--shares 10 --limit-price 1 --accept-price", 3];
    },
    async "credential sign"() {
      await done(STRANGER, requesting);
      await done(s.cast.kycProvider, "rackbond credential list");
      return [s.cast.kycProvider, `--holder ${STRANGER.address}`, 2];
    },
    async prospectus() {
      const gpus = [{ model: MODEL.name, gpuCount: 16, country: "US" }];
      const [uses, risks] = [[{ purpose: "Servers", amount: "400000" }], [{ title: "Rent", text: "It may fail." }]];
      const flags = `--facility ${s.facility} --file prospectus.json`;
      file("prospectus.json", {
        summary: "First.",
        gpus,
        uses,
        risks,
        dates: [],
        documents: [{ title: "Deed", hash: id("deed") }],
      });
      await done(s.cast.sponsor, `rackbond prospectus ${flags}`);
      file("prospectus.json", { summary: "Second.", gpus, uses, risks, dates: [] });
      return [s.cast.sponsor, flags, 4];
    },
    async "sponsor approve"() {
      const lots = [{ model: MODEL.name, gpus: 8, country: "US", cost: "200000", lease: { rent: "12000" } }];
      file("deal.json", {
        name: "own",
        start: "2026-03-01",
        termMonths: 24,
        lots,
        classes: [{ principal: "50000", coupon: "8.25%" }],
      });
      const out = await done(s.cast.operator, `rackbond sponsor submit --deal deal.json --lessees ${s.bob.address}`);
      const flags = `--application ${/^applicationId: (\d+)$/m.exec(out)![1]!}`;
      await done(s.cast.operator, `rackbond sponsor draft ${flags} --lots ${FREE}`);
      const drafts = await api.list<LeaseDraft>("/v1/lease-drafts", s.cast.operator);
      await done(s.bob, `rackbond lessee sign --draft ${drafts.find(({ state }) => state === "Drafted")!.draftId}`);
      await done(s.cast.operator, `rackbond operator lease open --lot ${FREE}`);
      // The operator stands in for the issuer, because this API shows an application only to its parties.
      for (const role of ["risk", "issuer"] as const)
        await (await s.as(s.cast.admin).authority.grantRole(AUTHORITY_ROLES.indexOf(role), s.cast.operator, 0)).wait();
      if (
        (await done(s.cast.operator, `rackbond sponsor approve ${flags} --dry-run --json`)).includes('"office":"risk"')
      )
        await done(s.cast.operator, `rackbond sponsor approve ${flags}`);
      return [s.cast.operator, flags, 1];
    },
  };
  /** The time of a credential may be as old as the portal's newest block. */
  const ALLOWED = ["GET /v1/summary.chainTimeAt"];
  /** These still need a case. */
  const MISSING = ["invest sell", "invest order", "compute prove", "auditor withdraw"];

  it("has a case for each action that needs a portal", () => {
    const verbs = CATALOGUE.filter(({ api }) => api === "required").map(({ group, name }) => `${group} ${name}`);
    expect([...Object.keys(CASES), ...MISSING]).to.include.members(verbs);
  });

  for (const [verb, prepare] of Object.entries(CASES))
    it(`is the same for ${verb}`, async () => {
      const [by, flags, depth] = await prepare();
      answers.clear();
      const honest = await askedBy(by, `${verb} ${flags}`);
      expect(honest, "something is signed").to.be.a("string");
      const deciding = [];
      // Of these long answers, only the fields at the top are changed.
      const depthOf = (path: string) => (/summary$|facilities\/\w+$/.test(path) ? 1 : depth);
      for (const [path, answer] of [...answers].filter(([one]) => !/session|value|outcomes|calendar/.test(one)))
        for (const [field, other] of variantsOf(answer, depthOf(path))) {
          changes = { [path]: () => other as object };
          if (((await askedBy(by, `${verb} ${flags}`)) ?? honest) !== honest) deciding.push(path + field);
        }
      expect(deciding.filter((one) => !ALLOWED.includes(one))).to.deep.equal([]);
    });
});
