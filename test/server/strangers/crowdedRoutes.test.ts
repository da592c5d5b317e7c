import { join } from "node:path";

import { expect } from "chai";

import { allowances } from "../../../server/base/allowance.ts";
import { codeOf } from "../../../server/base/failure.ts";
import { RetryLater } from "../../../server/base/retryLater.ts";
import type { Program } from "../../../server/local.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { openStoreIn } from "../../worlds/database.ts";
import { runHour, startRunning, startWorld, type RunningWorld } from "../../worlds/withProgram.ts";
import { askRoutes, honestSubjects } from "./routes.ts";
import { openSmallOperator } from "./smallOperator.ts";

// A stranger makes one site, host, lot, lease and name on the chain. The test copies their events in the database,
// because thousands of transactions would take minutes.

/** What $100 buys on an L2. */
const COPY_COUNT = 1_500;
const SETTINGS = { RACKBOND_REQUESTS_PER_MINUTE: "100000", RACKBOND_MAX_DELAY_MS: "60000" };

describe(`${COPY_COUNT} sites, hosts, lots, leases and names of a stranger`, function () {
  this.timeout(900_000);
  let world: RunningWorld;
  let program: Program;

  before(async () => {
    Object.assign(process.env, SETTINGS);
    world = await startWorld();
    program = await startRunning(world, join(world.folder, "program"));
    await runHour(world, program);
  });
  after(async () => {
    for (const name of Object.keys(SETTINGS)) Reflect.deleteProperty(process.env, name);
    await program.stop();
    await world.stop();
  });

  it("leave every route answering about the honest deal, and about the stranger", async () => {
    const fromBlock = (await world.provider.getBlockNumber()) + 1;
    const stranger = await openSmallOperator(world, program, 1);
    await stranger.openLongLease(0);
    await send(contractsAt(world.deployment.addresses, stranger.wallet).profiles!.setProfile("Stranger", ""));
    await program.follow();
    const account = [stranger.wallet.address];
    const others = { account, operator: account, payee: account, lessee: account };
    const asking = { honest: await honestSubjects(world, program), others, withPapers: false };
    const demand = () => {
      throw new RetryLater("Chain_BudgetSpent", "", true, 1);
    };
    const spent = { demand, count: () => undefined };
    const readReserves = () =>
      allowances.run(spent, () => program.sources.reserves({ limit: 200 })).then(() => "read", codeOf);
    expect(await readReserves()).to.equal("read");
    const alone = await askRoutes(world, program, asking);

    // A new block ends the cached answers.
    const store = await openStoreIn(join(world.folder, "program"));
    const shift = (name: string) =>
      `case when args ? '${name}' then jsonb_build_object('${name}', ((args ->> '${name}')::int + 10 * n)::text) else '{}' end`;
    const named = `case when args ? 'account' then jsonb_build_object('account', '0x' || lpad(n::text, 40, '0')) else '{}' end`;
    const copy = `${["siteId", "nodeId", "lotId", "leaseId"].map(shift).join(" || ")} || ${named}`;
    await world.provider.send("evm_mine", []);
    await program.follow();
    const { rowCount } = await store.db.query(
      `insert into events (block, log_index, tx_hash, address, contract, name, args)
       select block, log_index + 100 * n, tx_hash, address, contract, name, args || ${copy}
       from events, generate_series(1, $2::int) n where block >= $1 and contract in ('registry', 'leases', 'profiles')`,
      [fromBlock, COPY_COUNT],
    );
    await store.db.query("analyze");
    await store.close();
    expect(rowCount).to.be.at.least(6 * COPY_COUNT);

    // The chain lacks the copies, so the reserves can only show that they would count their requests to the node.
    expect(await readReserves()).to.equal("Chain_BudgetSpent");
    const crowded = await askRoutes(world, program, asking);
    crowded.delete("GET /v1/reserves?limit=200 as auditor");
    const worse = [...crowded].filter(([request, { status }]) => status !== alone.get(request)?.status);
    expect(worse.map(([request, { status, body }]) => `${request}: ${status} ${body}`)).to.deep.equal([]);
    expect([...crowded.values()].filter(({ status }) => status === 200).length).to.be.above(150);
  });
});
