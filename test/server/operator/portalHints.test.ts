import { expect } from "chai";
import { id, toQuantity, type JsonRpcProvider, type Wallet } from "ethers";

import type { ActionContext } from "../../../server/actions/action.ts";
import { demandFreeGpus, demandNoDuplicate } from "../../../server/actions/duplicates/check.ts";
import { readListings } from "../../../server/actions/duplicates/lists.ts";
import type { Text } from "../../../server/actions/figures.ts";
import { revokeHost } from "../../../server/actions/operator/hosts.ts";
import { lenderAt, lendersOf } from "../../../server/actions/operator/lenders.ts";
import { recordOf } from "../../../server/actions/operator/price.ts";
import { liveLotWith, siteAt } from "../../../server/actions/operator/registered.ts";
import type { RpcLog } from "../../../server/chain/logs.ts";
import { connectChain } from "../../../server/chain/provider.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { INTERFACES, answerOrRefusal, contractsAt, send } from "../../../server/protocol/contracts.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import type { EventFilter } from "../../../server/protocol/hints.ts";
import { Refusal } from "../../../server/protocol/refusal.ts";
import { giveShortcuts } from "../../../server/protocol/searches.ts";
import { nodeKeyHash } from "../../../server/protocol/telemetry/identity.ts";
import { namedIdentityRoot, type NamedDevice } from "../../../server/protocol/telemetry/identityTree.ts";
import { headAt } from "../../../world/blockTime.ts";
import { nodeKeyOf } from "../../../world/cast.ts";
import { startDeployed } from "../../worlds/deployed.ts";
import { startFiveDeals } from "../../worlds/fiveDeals.ts";

// An operator's commands ask a portal where to look for events. Whatever it answers, the result is that of a search.

const [DAY, MODEL, USED] = [86_400, "H100", "USED-0001"];

/** Turns the events that an honest portal has into the blocks that it names. */
type Portal = (logs: RpcLog[]) => Pick<RpcLog, "blockNumber">[];

const honest: Portal = (logs) => logs;
const hiding =
  (...names: string[]): Portal =>
  (logs) =>
    logs.filter(({ topics }) => !names.includes(INTERFACES.registry.getEventName(topics[0]!)));
const LIARS: Record<string, Portal> = {
  "hides all": () => [],
  "hides the first": (logs) => logs.slice(1),
  "hides the last": (logs) => logs.slice(0, -1),
  invents: (logs) => [{ blockNumber: "0x1" }, ...logs],
};

/** Makes all events so old that the portal is asked about them. */
const age = (provider: JsonRpcProvider) => provider.send("anvil_mine", [toQuantity(310), "0x0"]);

/** Reads with a portal's hints. Also returns the events that these led to, and why any were not used. */
async function withPortal<Result>(
  { rpcUrl, provider: node }: { readonly rpcUrl: string; readonly provider: JsonRpcProvider },
  given: Pick<ActionContext, "account" | "boardsOf"> & { readonly deployment: Deployment },
  portal: Portal,
  read: (context: ActionContext) => Promise<Result>,
) {
  const provider = await connectChain(rpcUrl, given.deployment.chainId);
  const [hinted, reasons] = [[] as RpcLog[], [] as string[]];
  const logsOf = (search: object) => node.send("eth_getLogs", [search]) as Promise<RpcLog[]>;
  // Each block is read by itself, as it is when the events lie far apart.
  const readAt = async (filter: EventFilter, blocks: readonly number[]) => {
    const found = await Promise.all(
      blocks.map(toQuantity).map((block) => logsOf({ ...filter, fromBlock: block, toBlock: block })),
    );
    hinted.push(...found.flat());
    return found.some((logs) => logs.length === 0) ? undefined : found.flat();
  };
  const onUnused = (reason: string) => void reasons.push(reason);
  giveShortcuts(provider, { hints: { portal: async (search) => portal(await logsOf(search)), readAt, onUnused } });
  const contracts = contractsAt(given.deployment.addresses, provider);
  try {
    const result = await read({ ...given, provider, contracts, asset: { symbol: "USD", decimalCount: 6 } });
    return { result, hinted, reasons };
  } finally {
    provider.destroy();
  }
}

describe("A portal's hints about lots and hosts", function () {
  this.timeout(120_000);
  let w: Awaited<ReturnType<typeof startDeployed>>;
  let snapshot: unknown;
  const lists = new Map<string, NamedDevice[]>();
  const pointOf = (host: number) => nodeKeyOf("hints", String(host));
  const keyHashOf = (nodeId: bigint) => nodeKeyHash(pointOf(Number(nodeId)).x, pointOf(Number(nodeId)).y);
  const as = (wallet: Wallet) => contractsAt(w.deployment.addresses, wallet.connect(w.provider)).registry;
  /** Lot 1 is a seller's and has the used GPU, lot 2 is the operator's, and lot 3 a stranger's. Each has a host. */
  const ownerOf = (lot: number) => as([w.cast.sponsor, w.cast.operator, w.cast.saver][lot - 1]!);
  const rootOf = async (lot: number) => (await ownerOf(lot).lot(lot)).identityRoot;

  function publish(lot: number, first: string) {
    const boards = [first, `FRESH-00${lists.size}`].map((name) => ({ name, nodeId: BigInt(lot) }));
    const root = namedIdentityRoot(boards, keyHashOf);
    lists.set(root, boards);
    return root;
  }
  const swap = (lot: number, first: string) => send(ownerOf(lot).swapDevices(lot, publish(lot, first)));
  const MOVES: Record<string, (n: number) => Promise<unknown>> = {
    async attest(lot) {
      const registry = as(w.cast.auditor);
      const { identityRoot, siteId } = await registry.lot(lot);
      const seen = { identityRoot, siteId, changeCount: await registry.changeCount(lot) };
      await send(registry.attestSeen(lot, 1, (await headAt(w.provider)) + 365 * DAY, id("seen"), seen));
    },
    revoke: (lot) => send(as(w.cast.auditor).revokeAttestation(lot, 1)),
    take: (lot) => swap(lot, USED),
    drop: (lot) => swap(lot, `SPARE-00${lists.size}`),
    retire: (lot) => send(ownerOf(lot).retireLot(lot)),
    sell: (lot) => send(ownerOf(lot).passLot(lot, w.cast.equity)),
    async pledge(lot) {
      await send(ownerOf(lot).offerLien(lot, w.cast.equity));
      await send(as(w.cast.equity).takeLien(lot));
    },
    release: (lot) => send(as(w.cast.equity).releaseLien(lot)),
    age: () => age(w.provider),
  };
  async function play(history: string) {
    for (const [move, n] of history.split(", ").map((one) => one.split(" "))) await MOVES[move!]!(Number(n));
  }

  const boardsOf = (root: Hex) => Promise.resolve(lists.get(root));
  const asking = <Result>(portal: Portal, read: (context: ActionContext) => Promise<Result>) =>
    withPortal(
      { rpcUrl: w.chain.url, provider: w.provider },
      { deployment: w.deployment, account: w.cast.operator.address, boardsOf },
      portal,
      read,
    );
  const answerOf = async (check: Promise<Text[]>) => {
    const answer = await answerOrRefusal(check);
    return answer instanceof Refusal ? `${answer.code}: ${answer.facts["en"]}` : `passes: ${JSON.stringify(answer)}`;
  };
  const CHECKS = {
    intake: (context: ActionContext) => answerOf(demandFreeGpus(context, { gpus: [[USED]] })),
    bond: (context: ActionContext) => answerOf(demandNoDuplicate(context, { lotId: 2n, purpose: "bond" })),
  };
  const namesOf = (logs: readonly RpcLog[]) =>
    logs.map(({ topics }) => `${INTERFACES.registry.getEventName(topics[0]!)} ${Number(topics[1])}`);

  before(async () => {
    w = await startDeployed();
    await send(as(w.cast.admin).addModel(MODEL, 700));
    for (const lot of [1, 2, 3]) {
      const { x, y } = pointOf(lot);
      await send(ownerOf(lot).registerSite("0x5553", id("Texas")));
      await send(ownerOf(lot).registerNodes(lot, [{ x, y }]));
      await send(ownerOf(lot).registerLot(lot, id(MODEL), 2, 1, 1, publish(lot, lot === 1 ? USED : `OWN-000${lot}`)));
    }
  });
  beforeEach(async () => void (snapshot = await w.provider.send("evm_snapshot", [])));
  afterEach(() => w.provider.send("evm_revert", [snapshot]));
  after(() => w.stop());

  it("lead to no history of a lot that shares no GPU, and to no host of a stranger", async () => {
    await play("attest 1, pledge 1, attest 1, attest 1, age");
    const intake = await asking(honest, (context) => demandFreeGpus(context, { gpus: [["NEW-0001"]] }));
    const hosts = ["NodeRegistered 1", "NodeRegistered 2"];
    expect([intake.result, namesOf(intake.hinted), intake.reasons]).to.deep.equal([[], hosts, []]);
    const { result, hinted, reasons } = await asking(honest, CHECKS.bond);
    expect([result, namesOf(hinted), reasons]).to.deep.equal(["passes: []", ["LotRegistered 2", ...hosts], []]);
  });

  for (const [history, check, expected, hidden] of [
    ["attest 1", "intake", "Operator_BoardBound", "Attested"],
    ["attest 1, pledge 1", "intake", "Operator_BoardBound", "LienTaken"],
    ["attest 1, take 1", "intake", "Operator_BoardBound", "Attested"],
    ["attest 1, revoke 1", "intake", "Operator_BoardBound", "Attested"],
    ["attest 1, pledge 1, drop 1", "intake", "Operator_BoardBound", "DevicesSwapped"],
    ["attest 1, pledge 1, drop 1, release 1", "intake", "passes", "LienReleased"],
    ["drop 1, take 2", "intake", "DeviceList_InOtherLot", "DevicesSwapped"],
    ["drop 1, take 2, sell 2", "intake", "passes", "LotPassed"],
    ["attest 1, take 2, drop 1", "bond", "Operator_Duplicate", "Attested"],
    ["attest 1, take 2, retire 1", "bond", "Operator_Duplicate", "LotRetired"],
    ["attest 1, pledge 1, drop 1, take 2, release 1", "bond", "Operator_Duplicate", "LotRegistered"],
  ] as const)
    it(`change nothing of the ${check} after ${history}`, async () => {
      await play(`${history}, age`);
      const { result, hinted, reasons } = await asking(honest, CHECKS[check]);
      expect([result.split(":")[0], hinted.length > 0, reasons]).to.deep.equal([expected, true, []]);
      // Nothing counts revocations, so a portal that hides one together with its attestation is not noticed.
      const liars = history.includes("revoke") ? [] : Object.values(LIARS);
      for (const portal of [hiding(hidden), hiding("NodeRegistered"), ...liars])
        expect((await asking(portal, CHECKS[check])).result).to.equal(result);
    });

  it("cannot hide revoked evidence by which a lien binds a former list", async () => {
    await play("attest 1, pledge 1, revoke 1, drop 1, age");
    const portal = hiding("Attested", "AttestationVoided");
    expect((await asking(portal, CHECKS.intake)).result).to.match(/^Operator_BoardBound/);
  });

  it("cannot hide the revoked evidence of a lot on which a facility has lent", async () => {
    await play("attest 1, pledge 1, revoke 1, age");
    const facilities = { isFacility: (holder: string) => Promise.resolve(holder === w.cast.equity.address) };
    const intake = ({ contracts, ...context }: ActionContext) =>
      CHECKS.intake({ ...context, contracts: { ...contracts, facilities: facilities as never } });
    expect((await asking(hiding("Attested", "AttestationVoided"), intake)).result).to.match(/^Operator_BoardBound/);
  });

  for (const [history, expected] of [
    ["age, attest 1", "Operator_BoardBound"],
    ["attest 1, age, revoke 1", "Operator_BoardBound"],
    ["age, attest 1, revoke 1", "Operator_BoardBound"],
    ["age, attest 1, take 1", "Operator_BoardBound"],
    ["attest 1, age, pledge 1, drop 1", "Operator_BoardBound"],
    ["attest 1, age, drop 1", "passes"],
    ["attest 1, pledge 1, drop 1, age, release 1", "passes"],
  ] as const)
    it(`are completed from the newest blocks after ${history}`, async () => {
      await play(history);
      const { result, reasons } = await asking(honest, CHECKS.intake);
      expect([result.split(":")[0], reasons]).to.deep.equal([expected, []]);
    });

  it("find the host of a lot that has moved away from it", async () => {
    await send(ownerOf(1).registerSite("0x5553", id("Ohio")));
    await send(ownerOf(1).moveLot(1, 4));
    await play("attest 1, age");
    const { result, reasons } = await asking(honest, CHECKS.intake);
    expect([result.split(":")[0], reasons]).to.deep.equal(["Operator_BoardBound", []]);
  });

  it("are not taken for an auditor's comparison", async () => {
    await play("attest 1, revoke 1, age");
    const { result, hinted } = await asking(honest, readListings);
    expect([result.map(({ wasAttested }) => wasAttested), hinted]).to.deep.equal([[true, false, false], []]);
  });

  it("find a lot by the list and the site with which it was registered", async () => {
    const [operator, first] = [w.cast.operator.address, await rootOf(2)];
    const finding = (portal: Portal, siteId: bigint, root: string) =>
      asking(portal, (context) => liveLotWith(context, operator, siteId, root));
    await play("age");
    expect(await finding(honest, 2n, first)).to.deep.equal({ result: 2n, hinted: [], reasons: [] });
    await send(ownerOf(2).registerSite("0x5553", id("Texas")));
    await send(ownerOf(2).moveLot(2, 4));
    await play("drop 2, age");
    expect(namesOf((await finding(honest, 2n, first)).hinted)).to.deep.equal(["LotRegistered 2"]);
    for (const portal of [honest, ...Object.values(LIARS)])
      expect((await finding(portal, 2n, first)).result).to.equal(2n);
    expect((await finding(honest, 4n, await rootOf(2))).result).to.equal(undefined);
    expect((await asking(honest, (context) => siteAt(context, operator, ["0x5553", id("Texas")]))).result).to.equal(4n);
    await play("retire 2");
    expect((await finding(honest, 2n, first)).result).to.equal(undefined);
  });

  it("give the key of a host that is revoked, and of no other operator's", async () => {
    const { x, y } = pointOf(1);
    await send(ownerOf(2).registerNodes(2, [{ x, y }]));
    await play("age");
    const revoking = (portal: Portal, node: bigint) =>
      asking(portal, (context) => answerOrRefusal(revokeHost.plan(context, { node })));
    expect(namesOf((await revoking(honest, 2n)).hinted)).to.deep.equal(["NodeRegistered 2"]);
    for (const portal of [honest, ...Object.values(LIARS)])
      expect((await revoking(portal, 2n)).result).to.have.nested.property("preview.keyHash", keyHashOf(2n));
    for (const node of [1n, 3n, 9n])
      expect((await revoking(honest, node)).result).to.have.property("code", "Operator_UnknownNode");
  });
});

describe("A portal's hints about facilities", function () {
  this.timeout(180_000);
  let w: Awaited<ReturnType<typeof startFiveDeals>>;

  before(async () => {
    w = await startFiveDeals(0);
    await w.program.stop();
    await age(w.world.provider);
  });
  after(() => w.world.stop());

  it("change neither their list, nor their settings and lots", async () => {
    const { deployment } = w.world;
    const read = async (context: ActionContext) => {
      const lenders = await lendersOf(context);
      const records = await Promise.all(lenders.map(({ address }) => recordOf(context, address)));
      const known = await Promise.all([lenders[0]!.address, context.account].map((one) => lenderAt(context, one)));
      return { lenders, records, known };
    };
    const given = { deployment, account: deployment.addresses.registry };
    const { result, hinted, reasons } = await withPortal(w.world, given, honest, read);
    expect([result.lenders.length, hinted.length > 0, reasons]).to.deep.equal([5, true, []]);
    expect(result.known).to.deep.equal([result.lenders[0], undefined]);
    expect(result.records.map(({ lotIds }) => lotIds)).to.deep.equal(
      Object.values(w.deals).map(({ lotIds }) => lotIds),
    );
    for (const portal of Object.values(LIARS))
      expect((await withPortal(w.world, given, portal, read)).result).to.deep.equal(result);
  });
});
