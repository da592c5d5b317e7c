import { expect } from "chai";
import { encodeBytes32String, id, type Wallet } from "ethers";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { openReadModel, type Sources } from "../../../server/readmodel/readmodel.ts";
import { openFiles } from "../../../server/store/files.ts";
import { startFollower, type Follower } from "../../../server/chain/follow.ts";
import { draftsBefore, insertDraft } from "../../../server/readmodel/lease/drafts.ts";
import { rebuild } from "../../../server/chain/rebuild.ts";
import { openStore, type Store } from "../../../server/store/store.ts";
import type { LeaseTermsJson } from "../../../server/protocol/leasing/drafts.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { PRICINGS } from "../../../server/protocol/lease.ts";
import { termsDigest } from "../../../server/protocol/leaseTerms.ts";
import { domainOf } from "../../../server/protocol/typed.ts";
import { START_AT, advanceTo, startWorld, type RunningWorld } from "../../worlds/withProgram.ts";
import { openStoreIn, storeIn } from "../../worlds/database.ts";
import { runHere } from "../../worlds/commands.ts";

/** Terms as an event has them: every integer a decimal string. */
type StoredTerms = Omit<LeaseTermsJson, "pricing" | "periodCount" | "lesseeBucket"> &
  Record<"pricing" | "periodCount" | "lesseeBucket", string> &
  Record<"payment" | "exit", Record<string, string>>;

describe("rebuild", () => {
  let world: RunningWorld;
  let store: Store;
  let follower: Follower;
  let open: () => Sources;

  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const market = () => world.deployment.facilities[0]!.markets[0]!;
  const params = () => ({ ...market(), lltv: BigInt(market().lltv) });

  before(async () => {
    world = await startWorld();
    const { provider, deployment, folder } = world;
    mkdirSync(join(folder, "database"));
    store = await openStoreIn(join(folder, "database"));
    follower = startFollower({ store, provider, deployment });
    const files = await openFiles(join(folder, "files"));
    open = () => openReadModel({ store, follower, provider, files }, deployment);
    await follower.catchUp();
  });

  after(async () => {
    await store.close();
    await world.stop();
  });

  const rebuilt = (isDry = false) =>
    rebuild({ store, provider: world.provider, deployment: world.deployment, isDry, rangeCount: 50 });

  /** What the read model says of everything; opened anew, since it keeps its answers for a second. */
  const answers = async () => {
    const model = open();
    const page = { limit: 100 };
    const facility = world.deployment.facilities[0]!.address;
    const id = market().id as Hex;
    return [
      await model.summary(),
      await model.facilities(page),
      await model.payments(facility, page),
      await model.lots(page),
      await model.leases(page),
      await model.epochs(page),
      await model.markets(page),
      await model.positions(id, page),
      await model.marketHistory(id, page),
      await model.prices(page, {}),
      await model.sites(page),
      await model.nodes(page, {}),
      await model.models(page),
      await model.bonds(page, {}),
      await model.disputes(page, {}),
      await model.alerts({}),
      await model.access({}),
      await model.roles(),
      await model.operations(page),
      await model.fills(page, {}),
      await model.statements(page, {}),
    ];
  };

  it("reads the same out of the chain alone, and says so", async () => {
    const live = await answers();
    const done = await rebuilt();
    expect(done).to.include({ missingCount: 0, strayCount: 0, isReplaced: true });
    expect(done.eventCount > 100).to.equal(true);
    expect(await answers()).to.deep.equal(live);
    await follower.catchUp();
    expect(follower.isCurrent()).to.equal(true);
  });

  it("works on tables in another schema than public", async () => {
    const { dataDir, databaseUrl } = await storeIn(join(world.folder, "other"));
    const first = await openStore({ dataDir, databaseUrl });
    await first.db.query("alter schema public rename to firm").finally(() => first.close());
    const other = await openStore({ dataDir, databaseUrl: `${databaseUrl}?options=-csearch_path%3Dfirm` });
    const done = rebuild({ store: other, provider: world.provider, deployment: world.deployment });
    expect(await done.finally(() => other.close())).to.include({ isReplaced: true });
  });

  it("reports and repairs lost events and events that were never on the chain; a dry run changes nothing", async () => {
    const live = await answers();
    await store.db.query(
      `update events set args = args || '{"assets": "1"}' where (block, log_index) =
         (select block, log_index from events where contract = 'markets' and name = 'Supply' limit 1)`,
    );
    await store.db.query(
      `delete from events where (block, log_index) =
         (select block, log_index from events where contract = 'bonds' and name = 'Posted' limit 1)`,
    );
    await store.db.query(
      "update class_balances set shares = shares + 1 where (token, account) = (select token, account from class_balances limit 1)",
    );
    await store.db.query("update class_incomes set claimed = claimed + 1");
    const { rows: incomes } = await store.db.query("select from class_incomes");
    const damaged = await answers();
    expect(damaged).to.not.deep.equal(live);
    const found = { missingCount: 2, strayCount: 1, wrongSumCount: 1 + incomes.length };
    expect(await rebuilt(true)).to.include({ ...found, isReplaced: false });
    expect(await answers()).to.deep.equal(damaged);
    expect(await rebuilt()).to.include({ ...found, isReplaced: true });
    expect(await answers()).to.deep.equal(live);
    expect(await rebuilt()).to.include({ missingCount: 0, strayCount: 0, wrongSumCount: 0 });
  });

  it("after a re-org, the live read model equals one built from the new branch alone", async () => {
    const { investors, operator, admin } = world.cast;
    const [borrower] = investors;
    const { markets } = world.deployment.addresses;
    await send(
      as(borrower!)
        .classToken(market().collateralToken)
        .approve(markets, 10n ** 30n),
    );
    await follower.catchUp();
    const snapshot = (await world.provider.send("evm_snapshot", [])) as string;
    const branch = async (name: string, shares: bigint, delaySec: number) => {
      await send(as(borrower!).markets.supplyCollateral(params(), shares, borrower!.address, "0x"));
      await send(as(operator).registry.registerSite("0x5553", encodeBytes32String(name)));
      await send(as(admin).authority.grantRole(9n, operator.address, delaySec));
      await advanceTo(world.provider, START_AT + delaySec);
      await send(as(admin).markets.accrueInterest(params()));
      await follower.catchUp();
      return await answers();
    };
    const left = await branch("left", 1_000_000n, 60);
    await world.provider.send("evm_revert", [snapshot]);
    const live = await branch("taken", 2_000_000n, 7_200);
    expect(live).to.not.deep.equal(left);
    expect(await rebuilt()).to.include({ missingCount: 0, strayCount: 0, wrongSumCount: 0 });
    expect(await answers()).to.deep.equal(live);
    const { rows } = await store.db.query<{ schema: string | null }>(
      "select to_regnamespace('rebuilding')::text schema",
    );
    expect(rows[0]!.schema, "nothing is left aside").to.equal(null);
  });

  it("is a command, which fills an empty database too", async () => {
    const deploymentFile = join(world.folder, "deployment.json");
    writeFileSync(deploymentFile, JSON.stringify(world.deployment));
    const dataDir = join(world.folder, "command");
    mkdirSync(dataDir);
    const settings = { RACKBOND_DATA: dataDir, RACKBOND_RPC_URL: world.rpcUrl, RACKBOND_DEPLOYMENT: deploymentFile };
    const { eventCount } = await rebuilt(true);
    const { code, out, said } = await runHere(world.folder, settings, ["api", "rebuild", "--json"]);
    expect(code, said).to.equal(0);
    const found = { eventCount, missingCount: 0, strayCount: 0, wrongSumCount: 0, isSame: true, isReplaced: true };
    expect(JSON.parse(out)).to.include(found);
  });

  it("keeps what users submitted: a draft is still opened by the lease with the same terms", async () => {
    const { rows } = await store.db.query<{ terms: Record<string, unknown> }>(
      "select args -> 'terms' terms from events where contract = 'leases' and name = 'Opened' order by block limit 1",
    );
    const opened = rows[0]!.terms as unknown as StoredTerms;
    const numbers = (clause: Record<string, string>) =>
      Object.fromEntries(
        Object.entries(clause).map(([name, value]) => [name, name.endsWith("Assets") ? value : Number(value)]),
      );
    const terms = {
      ...opened,
      pricing: PRICINGS[Number(opened.pricing)]!,
      periodCount: Number(opened.periodCount),
      countries: ["US"],
      payment: numbers(opened.payment),
      exit: numbers(opened.exit),
      lesseeBucket: Number(opened.lesseeBucket),
      index: { ...opened.index, participationBps: 0 },
      efficiency: { ...opened.efficiency, metric: "None", targetUnits: 0, sharedBps: 0, maxBps: 0 },
      sla: opened.sla.map((step) => numbers(step as unknown as Record<string, string>)),
    } as LeaseTermsJson;
    const domain = domainOf(await as(world.cast.keeper).leases.eip712Domain());
    const { operator } = world.cast;
    for (const one of [terms, { ...terms, documentHash: id("another") }]) {
      await insertDraft(store.db, termsDigest(domain, one), one, operator.address, 1n);
    }
    const states = async () => {
      const drafts = await draftsBefore(store.db, domain, { limit: 5 }, { party: operator.address });
      return drafts.map(({ state, leaseId }) => [state, leaseId]);
    };
    const expected = [
      ["Drafted", null],
      ["Opened", "1"],
    ];
    expect(await states()).to.deep.equal(expected);
    await rebuilt();
    expect(await states()).to.deep.equal(expected);
    const [last] = await draftsBefore(store.db, domain, { limit: 1 }, {});
    const before = last!.draftId as Hex;
    expect(await draftsBefore(store.db, domain, { limit: 5, before }, { state: "Opened" })).to.have.length(1);
  });
});
