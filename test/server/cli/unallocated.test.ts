import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { mock } from "node:test";

import { expect } from "chai";
import { toBeHex, type TransactionRequest } from "ethers";

import { planOpening } from "../../../server/actions/operator/drafts.ts";
import { verdictOf } from "../../../server/actions/risks.ts";
import { listCreationStops } from "../../../server/actions/sponsor/creationChecks.ts";
import type { Program } from "../../../server/local.ts";
import { creationOf } from "../../../server/model/deal/creation.ts";
import { calendarOf, facilityTermsOf } from "../../../server/model/dealTerms.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import { openingData } from "../../../server/protocol/leaseTerms.ts";
import type { LeaseDraft } from "../../../server/protocol/leasing/drafts.ts";
import { readDeal } from "../../../simulate/deal.ts";
import { runHere } from "../../worlds/commands.ts";
import {
  outsideReading,
  postReading,
  runHour,
  startRunning,
  startWorld,
  advanceTo,
  HOUR_SEC,
  type RunningWorld,
} from "../../worlds/withProgram.ts";

// Lot 2 has a metered lease. Its host has worked for an hour, and written no label.

describe("a lot whose report has activity and no allocated time", function () {
  this.timeout(300_000);
  let world: RunningWorld;
  let program: Program;

  const openChain = () => {
    const { deployment, provider } = world;
    return { deployment, provider, contracts: contractsAt(deployment.addresses, provider) };
  };
  const draft = (flags: string) => {
    const { operator, lessees } = world.cast;
    const variables = {
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: world.rpcUrl,
      RACKBOND_GAS_KEY: `plain:${operator.privateKey}`,
    };
    const line = `operator lease draft --lot 2 --lessee ${lessees[1]!.address} --api ${program.apiUrl} --json ${flags}`;
    return runHere(world.folder, variables, line.split(" "));
  };

  before(async () => {
    world = await startWorld();
    writeFileSync(join(world.folder, "deployment.json"), JSON.stringify(world.deployment));
    program = await startRunning(world, join(world.folder, "data"));
    const epoch = program.nextEpoch();
    const devices = outsideReading(world, epoch).reading.devices.map((one) => ({ ...one, allocatedSec: "0" }));
    await advanceTo(world.provider, (Number(epoch) + 1) * HOUR_SEC);
    await program.follow();
    expect((await postReading(program, outsideReading(world, epoch, { devices }))).status).to.be.below(300);
    await runHour(world, program);
  });
  after(async () => {
    mock.restoreAll();
    await program.stop();
    await world.stop();
  });

  it("gets a draft with a fixed rent, but none with an hourly rent", async () => {
    const [hourly, fixed] = [await draft("--pricing Metered --rate 2"), await draft("--rent 3000")];
    expect([hourly.code, fixed.code], hourly.said + fixed.said).to.deep.equal([1, 0]);
    expect(hourly.out + hourly.said)
      .to.contain("--allocation dedicated")
      .and.contain("add --accept-unallocated");
  });

  it("gets an hourly draft by its flag, and stops again at the opening", async () => {
    const { code, out, said } = await draft("--pricing Metered --rate 2 --accept-unallocated");
    expect(code, said).to.equal(0);
    const made = { ...(JSON.parse(out) as LeaseDraft), signature: null };
    // The lot is still let, so the contract's answer is replaced.
    const [{ provider }, data] = [world, openingData(made.terms, "0x")];
    const call = provider.call.bind(provider);
    mock.method(provider, "call", (asked: TransactionRequest) =>
      asked.data === data ? Promise.resolve(toBeHex(3, 32)) : call(asked),
    );
    const api = { list: () => Promise.resolve([]) } as never;
    const context = {
      ...openChain(),
      api,
      account: world.cast.operator.address,
      asset: { symbol: "USD", decimalCount: 6 },
    };
    expect(verdictOf(await planOpening(context, made)).stops.map(({ loss }) => loss)).to.deep.equal(["unallocated"]);
  });

  it("stops a facility that lists it, and none that lists another lot", async () => {
    const deal = { ...readDeal("xai-2026").content, fees: [], ownership: "loan" as const };
    const { sponsor, operator } = world.cast;
    const listLosses = async (lotId: bigint) => {
      const data = creationOf({
        deal,
        terms: facilityTermsOf(deal, []),
        addresses: world.deployment.addresses,
        raiseUntilAt: calendarOf(deal).fundedAt,
        listings: [{ lotId, leaseId: 0n }],
        sponsor: sponsor.address,
        borrower: operator.address,
      });
      return (await listCreationStops(openChain(), data)).map(({ loss }) => loss);
    };
    expect([await listLosses(1n), await listLosses(2n)]).to.deep.equal([[], ["unallocated"]]);
  });
});
