import { expect } from "chai";
import { ZeroAddress, type Wallet } from "ethers";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import type { Program } from "../../../server/local.ts";
import type { Summary } from "../../../server/schemas/api.ts";
import type { Payment } from "../../../server/schemas/facilities.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { FACILITY_STATES } from "../../../server/protocol/deal.ts";
import { DAY_SEC, HOUR_SEC } from "../../../server/protocol/seconds.ts";
import { headAt } from "../../../world/blockTime.ts";
import { createdIn, facilitySettings } from "../../../world/facility.ts";
import { writeDay } from "../../../world/history.ts";
import { fund } from "../../../world/seed.ts";
import { runHere } from "../../worlds/commands.ts";
import { createLoan } from "../../worlds/loans.ts";
import {
  advanceTo,
  getJson,
  START_AT,
  startRunning,
  startWorld,
  type Page,
  type RunningWorld,
} from "../../worlds/withProgram.ts";

const USD = 10n ** 6n;
/** More than the facility owes. */
const DEBTS = 5_000_000n * USD;

/** Runs a command with a wallet's key, and returns all that it printed. */
async function runIn(world: RunningWorld, wallet: Wallet, line: string, code = 0): Promise<string> {
  const variables = {
    RACKBOND_DEPLOYMENT: "deployment.json",
    RACKBOND_RPC_URL: world.rpcUrl,
    RACKBOND_GAS_KEY: `plain:${wallet.privateKey}`,
  };
  const outcome = await runHere(world.folder, variables, line.split(" "));
  expect(outcome.code, outcome.said).to.equal(code);
  return outcome.out + outcome.said;
}

function makeSuccessorSettings(world: RunningWorld) {
  return facilitySettings(world.deployment.addresses, world.cast, {
    name: "Rackbond Two",
    symbol: "RB2",
    seniorAssets: 1_000n * USD,
    costAssets: 2_000n * USD,
    raiseUntilAt: START_AT + 10 * DAY_SEC,
    firstPaymentAt: START_AT + 40 * DAY_SEC,
  });
}

describe("the end of a facility", () => {
  let world: RunningWorld;
  let program: Program;

  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const place = () => world.deployment.facilities[0]!;
  const facility = () => program.contracts.facility(place().address);

  const run = (wallet: Wallet, line: string, code = 0) => runIn(world, wallet, line, code);

  before(async () => {
    world = await startWorld({ isListed: true });
    writeFileSync(join(world.folder, "deployment.json"), JSON.stringify(world.deployment));
    const dataDir = join(world.folder, "data");
    mkdirSync(dataDir);
    program = await startRunning(world, dataDir);
    // After an hour in bulk the oracles rest. Live ones would file skipped hours in the middle of the keeper's turns.
    const { provider, deployment, cast, fleet } = world;
    const history = { program, provider, telemetry: deployment.addresses.telemetry, transmitter: cast.transmitter };
    await writeDay(history, fleet[0]!.hosts, (Number(program.nextEpoch()) + 1) * HOUR_SEC);
  });
  after(async () => {
    await program.stop();
    await world.stop();
  });

  describe("operator allow-move", () => {
    let next: string;
    const allow = (flags: string, code = 0) => run(world.cast.operator, `operator allow-move ${flags}`, code);

    before(async () => {
      next = (await createLoan(as(world.cast.admin), makeSuccessorSettings(world), world.cast.equity)).facility;
    });

    it("says what the operator gives up, names the successor, and withdraws that", async () => {
      const said = await allow(`--from ${place().address} --to ${next} --accept-others-deal`);
      expect(said).to.include("you get nothing").and.not.include("keep the whole price");
      await allow(`--from ${place().address} --withdraw`);
      const events = await facility().queryFilter(facility().filters.SuccessorAllowed(world.cast.operator.address));
      expect(events.map(({ args }) => args.successor)).to.deep.equal([next, ZeroAddress]);
    });

    it("refuses without another facility", async () => {
      const { address } = place();
      expect(await allow(`--from ${address}`, 1)).to.include("Name another facility");
      expect(await allow(`--from ${address} --to ${address}`, 1)).to.include("Name another facility");
    });
  });

  // One story, in order: no rent comes, and the lots are sold at a loss.
  describe("a facility whose lessees never pay", () => {
    const buyer = () => world.cast.investors[0]!;
    const coin = () => as(buyer()).classToken(world.deployment.addresses.asset);
    const state = async () => FACILITY_STATES[Number(await facility().state())];
    const keepAfter = async (dayCount: number) => {
      const at = (await headAt(world.provider)) + dayCount * DAY_SEC;
      await advanceTo(world.provider, at);
      await program.keep(BigInt(at));
    };

    it("follows a default and auctions by the local program's keeper", async () => {
      for (let turn = 0; turn < 8 && (await state()) !== "Enforcement"; turn++) await keepAfter(90);
      expect(await state()).to.equal("Enforcement");
      await keepAfter(60);
      const { provider, deployment } = world;
      await fund({ provider, addresses: deployment.addresses }, buyer(), place().address, 1_000_000n * USD);
      for (const lotId of [1, 2]) await run(buyer(), `operator buy --lot ${lotId}`);
      expect(await facility().lotCount()).to.equal(0n);
    });

    it("would give the operator its prices back, if the debts were paid now", async () => {
      const { operator } = world.cast;
      const snapshot: unknown = await world.provider.send("evm_snapshot", []);
      const priceAssets = await facility().recourseAssets();
      expect(priceAssets).to.be.above(1_000n * USD);
      await fund({ provider: world.provider, addresses: world.deployment.addresses }, buyer(), place().address, DEBTS);
      await send(coin().transfer(place().address, DEBTS));
      await send(facility().sync());
      await advanceTo(world.provider, Number(await facility().nextPaymentAt()) + 16 * DAY_SEC);
      await send(facility().distribute());
      await program.follow();
      const { items } = await getJson<Page<Payment>>(program, `/v1/facilities/${place().address}/payments?limit=2`);
      expect(items.map(({ recourseAssets }) => BigInt(recourseAssets))).to.deep.equal([priceAssets, 0n]);
      const { received, ...parts } = (await getJson<Summary>(program, "/v1/summary")).cash;
      expect(Object.values(parts).reduce((sum, part) => sum + BigInt(part), 0n)).to.equal(BigInt(received));
      // The operator also holds the residual class, whose income the command would claim too.
      await send(as(operator).classToken(place().classTokens[1]!).claim(operator.address));
      const hadAssets = await coin().balanceOf(operator.address);
      await run(operator, `operator withdraw --facility ${place().address}`);
      expect((await coin().balanceOf(operator.address)) - hadAssets).to.equal(priceAssets);
      await world.provider.send("evm_revert", [snapshot]);
    });

    it("is closed by the keeper a year later", async () => {
      await keepAfter(366);
      expect(await state()).to.equal("Closed");
    });
  });
});

describe("operator allow-move on a deployment of 0.10.0", () => {
  let world: RunningWorld;

  before(async () => {
    world = await startWorld({ isListed: true, release: "0.10.0" });
    writeFileSync(join(world.folder, "deployment.json"), JSON.stringify(world.deployment));
  });
  after(() => world.stop());

  it("warns of a successor without terms, and refuses where a consent would decide nothing", async () => {
    const { deployment, cast, provider } = world;
    const { released } = contractsAt(deployment.addresses, cast.admin.connect(provider));
    const next = createdIn(await send(released!.facilities.create(makeSuccessorSettings(world)))).facility;
    const allow = (flags: string, code = 0) => runIn(world, cast.operator, `operator allow-move ${flags}`, code);
    expect(await allow(`--from ${deployment.facilities[0]!.address} --to ${next} --accept-others-deal`)).to.include(
      "keep the whole price",
    );
    expect(await allow(`--from ${next} --withdraw`, 1)).to.include("without its operators' consent");
  });
});
