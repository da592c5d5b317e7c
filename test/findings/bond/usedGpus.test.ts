import { rejects } from "node:assert/strict";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { Readable } from "node:stream";

import { expect } from "chai";
import { concat, id, makeError, type Filter, type Provider, type Wallet } from "ethers";

import type { ActionContext } from "../../../server/actions/action.ts";
import { planInventory } from "../../../server/actions/auditor/inventory.ts";
import { demandFreeGpus, demandNoDuplicate } from "../../../server/actions/duplicates/check.ts";
import { blockTimesOf, readListings } from "../../../server/actions/duplicates/lists.ts";
import type { Text } from "../../../server/actions/figures.ts";
import { stayOf, verdictOn } from "../../../server/audit/duplicateProof.ts";
import { FORMER_ROOT_SEC, stillCounting } from "../../../server/audit/listings.ts";
import { rootsOfLot } from "../../../server/audit/lotRecord.ts";
import { formerDoubles } from "../../../server/audit/servedLots.ts";
import { requireRegistered } from "../../../server/cli/attest/registered.ts";
import { program } from "../../../server/cli/program.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { utcText } from "../../../server/protocol/calendar.ts";
import { answerOrRefusal, contractsAt, send } from "../../../server/protocol/contracts.ts";
import { Refusal } from "../../../server/protocol/refusal.ts";
import { identityAnchor, nodeKeyHash } from "../../../server/protocol/telemetry/identity.ts";
import {
  identified,
  identifiedLeaf,
  identityLines,
  namedIdentityRoot,
  type NamedDevice,
} from "../../../server/protocol/telemetry/identityTree.ts";
import type { LotDetail } from "../../../server/schemas/api.ts";
import { openFiles } from "../../../server/store/files.ts";
import { headAt } from "../../../world/blockTime.ts";
import { nodeKeyOf } from "../../../world/cast.ts";
import { fund } from "../../../world/seed.ts";
import { runHere } from "../../worlds/commands.ts";
import { startDeployed } from "../../worlds/deployed.ts";

// One used GPU cost an honest operator its bond, because each tool had a narrower rule than the registry. Lot 1 is the
// seller's and has the GPU. Lot 2 is the buyer's. Each history is judged by the check, and by the registry itself.

const [DAY, MODEL, USED] = [86_400, "H100", "USED-0001"];
const POINT = nodeKeyOf("operator", "used");
const KEY_HASH = nodeKeyHash(POINT.x, POINT.y);

describe("A GPU that another lot lists", function () {
  this.timeout(300_000);
  let w: Awaited<ReturnType<typeof startDeployed>>;
  let snapshot: unknown;
  let context: ActionContext;
  const lists = new Map<string, NamedDevice[]>();
  const as = (wallet: Wallet) => contractsAt(w.deployment.addresses, wallet.connect(w.provider)).registry;
  const ownerOf = (lot: number) => as(lot === 1 ? w.cast.sponsor : w.cast.operator);
  const rootOf = async (lot: number) => (await context.contracts.registry.lot(lot)).identityRoot;
  const fresh = () => `FRESH-${lists.size}`;

  async function publish(...names: string[]) {
    const boards = names.map((name) => ({ name, nodeId: 1n }));
    const root = namedIdentityRoot(boards, () => KEY_HASH);
    lists.set(root, boards);
    await (await openFiles(join(w.folder, "published"))).put("identities", root, identityLines(boards));
    return root;
  }
  async function swap(lot: number, index: number, name: string) {
    const names = lists.get(await rootOf(lot))!.map((board) => board.name);
    await send(ownerOf(lot).swapDevices(lot, await publish(...names.with(index, name))));
  }
  async function attest(lot: number, level: number, dayCount: number) {
    const registry = as(w.cast.auditor);
    const { identityRoot, siteId } = await registry.lot(lot);
    const seen = { identityRoot, siteId, changeCount: await registry.changeCount(lot) };
    await send(registry.attestSeen(lot, level, (await headAt(w.provider)) + dayCount * DAY, id("seen"), seen));
  }
  const MOVES: Record<string, (n: number) => Promise<unknown>> = {
    attest: (lot) => attest(lot, 2, 365),
    brief: (lot) => attest(lot, 2, 1),
    inventory: (lot) => attest(lot, 1, 365),
    revoke: async (lot) => {
      for (const level of [1, 2]) await send(as(w.cast.auditor).revokeAttestation(lot, level));
    },
    take: (lot) => swap(lot, 0, USED),
    drop: (lot) => swap(lot, 0, fresh()),
    repair: (lot) => swap(lot, 1, fresh()),
    retire: (lot) => send(ownerOf(lot).retireLot(lot)),
    pledge: async (lot) => {
      await send(ownerOf(lot).offerLien(lot, w.cast.equity));
      await send(as(w.cast.equity).takeLien(lot));
    },
    release: (lot) => send(as(w.cast.equity).releaseLien(lot)),
    strike: async (lot) => send(as(w.cast.admin).strikeRoot(lot, (await rootsOfLot(context, BigInt(lot)))[0]!)),
    wait: async (dayCount) => {
      await w.provider.send("evm_mine", [(await headAt(w.provider)) + dayCount * DAY]);
    },
  };
  async function play(history: string) {
    for (const [move, n] of history.split(", ").map((one) => one.split(" "))) await MOVES[move!]!(Number(n));
  }

  /** Whether any pair of roots, however old, gives a proof against the buyer's lot. */
  async function isProvable(): Promise<boolean> {
    const devicesOf = (root: Hex) => Promise.resolve(identified(lists.get(root)!, new Map([[1n, KEY_HASH]]))!);
    const staysIn = async (lotId: bigint) => {
      const roots = await rootsOfLot(context, lotId);
      return await Promise.all(
        roots.map(async (root, at) =>
          stayOf(identifiedLeaf(lotId, await devicesOf(root), 0), roots.slice(0, at), devicesOf),
        ),
      ).then((all) => all.filter((stay) => stay.at(-1)!.anchor === identityAnchor(USED)));
    };
    for (const a of await staysIn(1n))
      for (const b of await staysIn(2n)) {
        const verdict = await verdictOn(context.contracts, [a, b]);
        if (!(verdict instanceof Refusal) && verdict.lotId === 2n) return true;
      }
    return false;
  }
  const answerOf = async (check: Promise<Text[]>) => {
    const answer = await answerOrRefusal(check);
    return answer instanceof Refusal ? "refuses" : answer.length > 0 ? "warns" : "passes";
  };
  const checked = (purpose: "bond" | "attest", chain = context) =>
    answerOf(demandNoDuplicate(chain, { lotId: 2n, purpose }));
  const intake = (chain = context) => answerOf(demandFreeGpus(chain, { gpus: [[USED]], lotId: 2n }));
  const run = (line: string, by = w.cast.operator, variables = {}, commands = program) =>
    runHere(
      w.folder,
      {
        RACKBOND_DEPLOYMENT: "deployment.json",
        RACKBOND_RPC_URL: w.chain.url,
        RACKBOND_GAS_KEY: `plain:${by.privateKey}`,
        ...variables,
      },
      line.split(" "),
      commands,
    );
  const register = () => {
    writeFileSync(
      join(w.folder, "used.csv"),
      `serial,hostname,node_point\n${USED},host,${concat([POINT.x, POINT.y])}\n`,
    );
    return run(`operator register --devices used.csv --site 2 --model ${MODEL} --cost 30000 --commissioned 2026-01-01`);
  };
  const audit = async (folder = join(w.folder, "published"), api?: string) =>
    await requireRegistered(
      { lot: "2", files: [folder], out: w.folder, api } as never,
      { ...context, pointOf: () => POINT } as never,
      lists.get(await rootOf(2))!,
      [],
    );

  before(async () => {
    w = await startDeployed();
    const { deployment, provider, cast } = w;
    const { addresses } = deployment;
    context = {
      deployment,
      provider,
      contracts: contractsAt(addresses, provider),
      account: cast.operator.address,
      asset: { symbol: "USD", decimalCount: 6 },
      boardsOf: (root) => Promise.resolve(lists.get(root)),
    };
    await send(as(cast.admin).addModel(MODEL, 700));
    for (const [lot, name] of [
      [1, USED],
      [2, "BROKEN-1"],
    ] as const) {
      await send(ownerOf(lot).registerSite("0x5553", id("Texas")));
      await send(ownerOf(lot).registerLot(lot, id(MODEL), 2, 60_000_000_000n, 1, await publish(name, fresh())));
    }
    await send(ownerOf(2).registerNodes(2, [{ x: POINT.x, y: POINT.y }]));
    await fund({ provider, addresses }, cast.operator, addresses.bonds, 10n ** 12n);
  });
  beforeEach(async () => void (snapshot = await w.provider.send("evm_snapshot", [])));
  afterEach(() => w.provider.send("evm_revert", [snapshot]));
  after(() => w.stop());

  describe("is refused as a spare exactly if the registry would blame the buyer", () => {
    // The third column is what the seller can still do afterwards.
    for (const [history, answer, later] of [
      ["attest 1", "refuses"],
      ["attest 1, repair 1, wait 31", "refuses"],
      ["attest 1, revoke 1", "refuses"],
      ["brief 1, wait 2", "refuses", "attest 1"],
      ["brief 1, pledge 1, wait 2", "refuses"],
      ["pledge 1, attest 1, drop 1, wait 31", "refuses"],
      ["pledge 1", "passes"],
      ["drop 1, attest 1, pledge 1, take 1", "passes"],
      ["attest 1, drop 1", "passes", "attest 1"],
      ["attest 1, retire 1", "passes"],
      ["attest 1, pledge 1, drop 1, release 1", "passes", "pledge 1"],
      ["attest 1, pledge 1, drop 1, strike 1", "passes"],
      ["brief 1, wait 2, pledge 1, drop 1", "passes"],
    ] as const)
      it(`${history}: ${answer}`, async () => {
        await play(history);
        expect(await intake()).to.equal(answer);
        await play(later === undefined ? "take 2" : `take 2, ${later}`);
        expect(await isProvable()).to.equal(answer === "refuses");
        expect(await checked("bond")).to.equal(answer === "passes" && history.endsWith("take 1") ? "warns" : answer);
      });
  });

  describe("stops a deposit exactly while the registry would take it", () => {
    for (const [history, bonding, attesting] of [
      ["attest 1, take 2, attest 2", "refuses", "refuses"],
      ["attest 1, take 2, retire 1, wait 29", "refuses", "refuses"],
      ["attest 1, take 2, retire 1, wait 31", "passes", "passes"],
      ["attest 1, take 2, drop 1, repair 2, wait 29", "refuses", "refuses"],
      ["attest 1, take 2, drop 1, wait 31", "passes", "passes"],
      ["attest 1, take 2, drop 2, wait 29", "refuses", "warns"],
      ["attest 1, take 2, drop 2, wait 31", "passes", "passes"],
      ["attest 1, pledge 2, take 2, drop 1", "refuses", "warns"],
      ["attest 1, pledge 1, drop 1, pledge 2, take 2", "refuses", "refuses"],
      ["attest 1, pledge 1, drop 1, take 2, wait 40, release 1, wait 29", "refuses", "refuses"],
      ["attest 1, pledge 1, drop 1, take 2, release 1, wait 31", "passes", "passes"],
      ["inventory 1, take 2, attest 2, retire 1", "warns", "warns"],
      ["brief 1, wait 2, take 2, retire 1", "warns", "warns"],
      // Lot 1 has copied the GPU.
      ["drop 1, take 2, attest 2, take 1, pledge 1, repair 2", "passes", "passes"],
      ["drop 1, take 2, attest 2, take 1, attest 1, retire 1, repair 2", "warns", "warns"],
      ["drop 1, take 2, brief 2, take 1, attest 1, wait 2, revoke 1", "refuses", "warns"],
    ] as const)
      it(`${history}: ${bonding}, and an attestation ${attesting}`, async () => {
        await play(history);
        expect([await checked("bond"), await checked("attest"), await isProvable()]).to.deep.equal([
          bonding,
          attesting,
          bonding === "refuses",
        ]);
      });
  });

  it("blocks no repair if it stays", async () => {
    await play("take 2, attest 1");
    expect(await intake()).to.equal("passes");
  });

  it("is found without isBound and proveCopy, which the oldest contracts lack", async () => {
    const lacking = () => Promise.reject(Object.assign(makeError("reverted", "CALL_EXCEPTION"), { data: "0x" }));
    const contracts = contractsAt(w.deployment.addresses, w.provider);
    Object.defineProperty(contracts.registry, "isBound", { value: lacking });
    Object.defineProperty(contracts.bonds, "proveCopy", { value: { staticCall: lacking } });
    const older = { ...context, contracts };
    await play("attest 1, pledge 1, repair 1, attest 1");
    expect(await intake(older)).to.equal("refuses");
    await play("take 2, drop 1");
    expect(await checked("bond", older)).to.equal("refuses");
  });

  it("is never passed as clean without the lists or the events", async () => {
    await play("attest 1");
    const withheld = await rootOf(1);
    const provider = {
      getBlockNumber: () => w.provider.getBlockNumber(),
      getBlock: (tag: number) => w.provider.getBlock(tag),
      getLogs: () => Promise.resolve([]),
    };
    for (const chain of [
      { ...context, boardsOf: undefined },
      { ...context, boardsOf: (root: Hex) => Promise.resolve(root === withheld ? undefined : lists.get(root)) },
      { ...context, provider: provider as unknown as Provider },
    ])
      expect([await intake(chain), await checked("bond", chain)]).to.deep.equal(["warns", "warns"]);
  });

  it("is refused by the commands that replace, register and correct, until the seller has given it up", async () => {
    await play("attest 1");
    const refused = [await run(`operator replace --lot 2 --old BROKEN-1 --serial ${USED}`), await register()];
    await play("take 2");
    refused.push(await run("operator correct --lot 2 --cost 50000"));
    for (const { code, said } of refused) expect(`${code} ${said}`).to.match(/^1 .*Lot 1 was attested with USED-0001/s);
    await play("retire 1");
    expect((await register()).said).to.contain("already in lot 2");
    await play("retire 2");
    expect((await register()).code).to.equal(0);
    expect((await run("operator bond --lot 3")).code).to.equal(0);
    expect((await run("prove --files published --dry-run")).out).not.to.contain("lot 3");
  });

  it("is seen by bond, the attestations, prove and the portal for 30 days after the seller's lot was retired", async () => {
    await play("attest 1, take 2, retire 1");
    expect(await context.contracts.registry.formerRootSec()).to.equal(BigInt(FORMER_ROOT_SEC));
    const until = utcText(BigInt(Math.ceil(((await headAt(w.provider)) + 30 * DAY) / 60) * 60));
    const identityRoot = await rootOf(2);
    const inventory = { lotId: 2n, listed: [], boards: lists.get(identityRoot)!, identityRoot, dayCount: 1n };
    const onPage = async () => {
      const counting = await stillCounting(await readListings(context), blockTimesOf(w.provider));
      const lotOf = (lotId: bigint) => Promise.resolve({ lotId: String(lotId) } as LotDetail);
      const { doubled } = await formerDoubles(counting, { served: [], present: [] }, context.boardsOf!, lotOf);
      return doubled.map(({ places }) => places[0].formerRoot);
    };
    await play("wait 29");
    expect((await run("operator bond --lot 2")).said)
      .to.contain("Operator_Duplicate")
      .and.contain(until);
    await rejects(audit(), new RegExp(until));
    await rejects(planInventory({ ...context, account: w.cast.auditor.address }, inventory), new RegExp(until));
    expect((await run("prove --files published --dry-run")).out).to.contain("freezes lot 2");
    expect(await onPage()).to.deep.equal([await rootOf(1)]);
    await play("wait 1");
    expect(await isProvable()).to.equal(false);
    await audit();
    expect((await run("operator bond --lot 2")).code).to.equal(0);
    expect((await run("prove --files published --dry-run")).out).to.contain(" 0 faults");
    expect(await onPage()).to.deep.equal([]);
  });

  it("is refused in an attestation by govern call", async () => {
    await play("attest 1");
    await send(ownerOf(2).registerLot(2, id(MODEL), 1, 1, 1, await publish(USED)));
    const { said } = await run(`govern call registry.attest 3 2 2027-01-01 ${id("seen")} --dry-run`, w.cast.auditor);
    expect(said).to.contain("Lots 3 and 1 both hold");
  });

  it("is refused by rebond, which gives up the withdrawal", async () => {
    for (const verb of ["bond", "unbond"]) expect((await run(`operator ${verb} --lot 2`)).code).to.equal(0);
    await play("attest 1, take 2");
    expect((await run("operator rebond --lot 2")).said).to.contain("Operator_Duplicate");
  });

  it("is not passed as clean at a node that refuses every search", async () => {
    await play("attest 1");
    const error = { code: -32_601, message: "the method eth_getLogs does not exist" };
    const provider = {
      getBlockNumber: () => w.provider.getBlockNumber(),
      getBlock: (tag: number) => w.provider.getBlock(tag),
      getLogs: () => Promise.reject(Object.assign(new Error("could not coalesce error"), { error })),
    } as unknown as Provider;
    const chain = { ...context, provider };
    expect([await intake(chain), await checked("bond", chain)]).to.deep.equal(["warns", "warns"]);
  });

  it("is not passed as clean by a list that omits it, or that cannot be verified", async () => {
    await play("attest 1");
    const short = { ...context, boardsOf: (root: Hex) => Promise.resolve(lists.get(root)!.slice(1)) };
    const { topicHash } = context.contracts.registry.interface.getEvent("NodeRegistered");
    const provider = {
      getBlockNumber: () => w.provider.getBlockNumber(),
      getBlock: (tag: number) => w.provider.getBlock(tag),
      getLogs: async (filter: Filter) =>
        (await w.provider.getLogs(filter)).filter(({ topics }) => topics[0] !== topicHash),
    } as unknown as Provider;
    for (const chain of [short, { ...short, provider }])
      expect([await intake(chain), await checked("bond", chain)]).to.deep.equal(["warns", "warns"]);
    expect(await intake({ ...context, provider })).to.equal("refuses");
  });

  describe("in a list that only a server has", () => {
    const SOLD = "SOLD-0001";
    const boards = [SOLD, "SOLD-0002"].map((name) => ({ name, nodeId: 1n }));
    const root = namedIdentityRoot(boards, () => KEY_HASH);
    const REPLACE = `operator replace --lot 2 --old BROKEN-1 --serial ${SOLD}`;
    const INTAKES = [
      REPLACE,
      "operator swap --lot 2 --devices sold.csv",
      `operator register --devices sold.csv --site 2 --model ${MODEL} --cost 30000 --commissioned 2026-01-01`,
    ];
    const server = createServer(({ url: path = "" }, response) => {
      response.statusCode = path.endsWith(root) ? 200 : 404;
      response.end([...identityLines(boards.slice(path.startsWith("/short") ? 1 : 0)), ""].join("\n"));
    });
    let url: string;
    before(async () => {
      await once(server.listen(0, "127.0.0.1"), "listening");
      url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
      const rows = [SOLD, "NEW-0001"].map((name) => `${name},host,${concat([POINT.x, POINT.y])}\n`);
      writeFileSync(join(w.folder, "sold.csv"), `serial,hostname,node_point\n${rows.join("")}`);
    });
    beforeEach(async () => {
      await send(ownerOf(1).swapDevices(1, root));
      await play("attest 1");
    });
    after(() => void server.close());

    // This server refuses a sign-in, so these commands also show that the variable sends no host names.
    for (const line of INTAKES)
      it(`is found through RACKBOND_API by ${line.split(" ")[1]}`, async () => {
        expect((await run(line, undefined, { RACKBOND_API: url })).said).to.contain(`attested with ${SOLD}`);
      });

    it("is found through --api after an oracle has omitted it", async () => {
      const { said } = await run(`${REPLACE} --oracles ${url}/short/ --allow-private --api ${url}`);
      expect(said).to.contain("another root").and.contain(`attested with ${SOLD}`);
    });

    it("is found through --api by attest", async () => {
      await swap(2, 0, SOLD);
      await rejects(audit(w.folder, url), /Attestation_OtherLot/);
    });

    it("can be named in the same way to every command that compares", async () => {
      const verbs = ["register", "swap", "replace", "correct", "bond", "rebond", "borrow"].map(
        (verb) => `operator ${verb}`,
      );
      for (const verb of [
        ...verbs,
        "auditor inventory",
        "attest",
        "govern call",
        "govern propose",
        "govern execute",
        "govern send",
      ])
        expect((await run(`${verb} --help`)).out, verb)
          .to.contain("--api <")
          .and.contain("--oracles <");
    });

    for (const line of [...INTAKES, "operator bond --lot 2", "operator correct --lot 2 --cost 50000"])
      it(`makes ${line.split(" ")[1]} ask a person who names no server on a local chain, but not a script`, async () => {
        const by = w.cast.operator;
        const sentCount = await w.provider.getTransactionCount(by);
        const real = Object.getOwnPropertyDescriptor(process, "stdin")!;
        const { said } = await run(line, by, {}, (name) => {
          Object.defineProperty(process, "stdin", { value: Object.assign(Readable.from(["n\n"]), { isTTY: true }) });
          process.stderr.isTTY = true;
          return program(name);
        }).finally(() => Object.defineProperty(process, "stdin", real));
        expect(said).to.contain("you did not agree");
        expect(await w.provider.getTransactionCount(by)).to.equal(sentCount);
        expect((await run(line, by)).code).to.equal(0);
      });
  });

  it("may hide in a withheld list, which delays a first attestation and a repair, but no renewal", async () => {
    await play("attest 1");
    await rejects(audit(w.folder), /Attestation_ListWithheld/);
    await play("attest 2");
    await audit(w.folder);
    await play("repair 2");
    await rejects(audit(w.folder), /Attestation_ListWithheld/);
  });
});
