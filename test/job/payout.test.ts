import { join } from "node:path";

import { expect } from "chai";

import { openClosing } from "../../server/base/closing.ts";
import { contractsAt, send } from "../../server/protocol/contracts.ts";
import { actorsOf } from "../../world/actors.ts";
import {
  HOUR_SEC,
  advanceTo,
  outsideReading,
  postReading,
  runHour,
  startRunning,
  startWorld,
} from "../worlds/withProgram.ts";
import { readLedger } from "./ledger.ts";

// The whole path in a few seconds: the oracles begin with the last hour of the leases' first month.

const MONTH_END_AT = Date.UTC(2026, 1, 1) / 1000;

describe("a signed reading", () => {
  const closing = openClosing();
  after(() => closing.close());

  it("is reported by the oracles, invoiced, paid through the waterfall and claimed by an investor", async () => {
    const epoch = BigInt(MONTH_END_AT / HOUR_SEC - 1);
    const world = await startWorld({ startEpoch: epoch });
    closing.add(() => world.stop());
    const { provider, deployment, cast, fleet } = world;
    const program = await startRunning(world, join(world.folder, "data"));
    closing.add(() => program.stop());
    const keepAt = async (at: number) => {
      await advanceTo(provider, at);
      await program.keep(BigInt(at));
    };

    // Two GPUs were each allocated for half an hour.
    await advanceTo(provider, MONTH_END_AT);
    await program.follow();
    expect((await postReading(program, outsideReading(world, epoch))).status).to.equal(202);
    await runHour(world, program);

    // The report is Final after a day.
    await keepAt(MONTH_END_AT + 25 * HOUR_SEC);
    const { leases } = program.contracts;
    const invoices = await leases.queryFilter(leases.filters.Invoiced());
    // One lease has a fixed rent of 2,482, and the other charges 1.70 for that GPU-hour. Both give their largest credit,
    // a quarter, for the hours without reports.
    expect(invoices.map(({ args }) => args.statement.dueAssets)).to.deep.equal([1_861_500_000n, 1_275_000n]);

    await actorsOf(world, fleet, provider).payRent();
    await keepAt(MONTH_END_AT + 26 * HOUR_SEC);
    const { received, fees, reserve, collections } = await readLedger(provider, deployment);
    expect([received, collections]).to.deep.equal([1_862_775_000n, 0n]);

    // The rent does not fill the reserve, so only the senior class is paid.
    const investor = cast.investors[0]!.connect(provider);
    const { classToken } = contractsAt(deployment.addresses, investor);
    const [senior, money] = [
      classToken(deployment.facilities[0]!.classTokens[0]!),
      classToken(deployment.addresses.asset),
    ];
    const partAssets =
      ((received - fees - reserve) * (await senior.balanceOf(investor))) / (await senior.totalSupply());
    const beforeAssets = await money.balanceOf(investor);
    await send(senior.claim(investor));
    expect(Number((await money.balanceOf(investor)) - beforeAssets))
      .to.be.closeTo(Number(partAssets), 1)
      .and.above(100e6);
  });
});
