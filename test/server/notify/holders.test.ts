import { join } from "node:path";

import { expect } from "chai";
import { id, type Wallet } from "ethers";

import type { Program } from "../../../server/local.ts";
import type { Subject } from "../../../server/notify/notice.ts";
import type { Watched } from "../../../server/notify/settings.ts";
import { startWatch } from "../../../server/notify/watch.ts";
import { answerOrRefusal, contractsAt, send } from "../../../server/protocol/contracts.ts";
import type { Refusal } from "../../../server/protocol/refusal.ts";
import { AUTHORITY_ROLES } from "../../../server/protocol/roles.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { fund, presentCredential } from "../../../world/seed.ts";
import { advanceTo, START_AT, startRunning, startWorld, type RunningWorld } from "../../worlds/withProgram.ts";

// Deals without a keeper, whose oracles never report. Lease 1 has a fixed rent, and lease 2 an hourly one,
// except in today's purchase.

describe("notify: calls that nobody sends", () => {
  let world: RunningWorld;
  let program: Program;
  let address: string;

  const start = async (given: Parameters<typeof startWorld>[0]) => {
    world = await startWorld(given);
    address = world.deployment.facilities[0]!.address;
    program = await startRunning({ ...world, cast: { ...world.cast, oracles: [] } }, join(world.folder, "program"));
  };
  const stop = async () => {
    await program.stop();
    await world.stop();
  };
  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const goTo = (day: number, fromAt = START_AT) => advanceTo(world.provider, fromAt + day * DAY_SEC);
  const prepay = async (leaseId: number, assets: bigint) => {
    const { addresses } = world.deployment;
    await fund({ provider: world.provider, addresses }, world.cast.operator, addresses.leases, assets);
    await send(as(world.cast.operator).leases.prepay(leaseId, assets));
  };
  /** By default, what a holder is told. */
  const told = async (subject: Subject, who: Partial<Watched> = { facilities: [address] }) => {
    await program.follow();
    const nothing = { account: undefined, rpc: undefined, facilities: [], agents: [], marginBps: 0 };
    const { bySource } = await startWatch({ api: new URL(program.apiUrl), ...nothing, ...who }, 1)();
    expect(bySource.get("failed/api")).to.equal(undefined);
    return bySource.get("api")!.filter((notice) => notice.subject === subject);
  };
  const severities = async (subject: Subject) => (await told(subject)).map(({ severity }) => severity);
  const runDates = async () => {
    const { distribute } = as(world.cast.admin).facility(address);
    while (!((await answerOrRefusal(distribute.staticCall())) instanceof Error)) await send(distribute());
  };
  const halt = async () => {
    const { admin } = world.cast;
    const { authority, telemetry } = as(admin);
    const roleId = AUTHORITY_ROLES.indexOf("risk");
    const selectors = [telemetry.halt, telemetry.resolve].map(({ fragment }) => fragment.selector);
    await send(authority.setTargetFunctionRole(telemetry, selectors, roleId));
    await send(authority.grantRole(roleId, admin, 0));
    await send(telemetry.halt((await telemetry.lastEpoch()) + 1n));
  };

  describe("in a loan", () => {
    before(() => start({ isListed: true }));
    after(stop);

    it("warns of lost hourly rent while a report can still come, and again a week before the silence", async () => {
      const { telemetry } = as(world.cast.admin);
      expect(await told("OracleSilence")).to.deep.equal([]);
      const { facts } = (await answerOrRefusal(telemetry.declareSilence.staticCall())) as Refusal;
      const silentAt = Number(Object.values(facts)[0]);
      await goTo(-30.25, silentAt);
      expect((await told("OracleSilence")).map(({ task }) => task?.dueAt)).to.deep.equal([String(silentAt)]);
      await goTo(-7.25, silentAt);
      expect(await severities("OracleSilence")).to.deep.equal(["warning"]);
      await goTo(-7, silentAt);
      expect(await severities("OracleSilence")).to.deep.equal(["critical"]);
    });

    it("warns of stalled rent until it is invoiced", async () => {
      await goTo(45);
      expect(await told("RentStalled")).to.deep.equal([]);
      await goTo(46);
      const dated = (await told("RentStalled")).map(({ severity, task }) => [severity, Number(task?.dueAt)]);
      expect(dated).to.deep.equal([["warning", START_AT + 46 * DAY_SEC]]);
      await send(as(world.cast.admin).leases.settle(1, 0));
      expect(await told("RentStalled")).to.deep.equal([]);
    });

    it("does not call an hourly escrow stalled, and says that a halt can end in a default", async () => {
      await goTo(330);
      await runDates();
      await goTo(360);
      await prepay(2, 10n ** 12n);
      await halt();
      expect(await told("RentStalled")).to.deep.equal([]);
      const [notice] = await told("TelemetryHalted");
      expect(`${notice!.severity} ${notice!.text}`).to.match(/^critical .*can default although the lessee has paid/);
      await send(as(world.cast.admin).telemetry.resolve(false));
    });
  });

  describe("in a callable purchase", () => {
    before(async () => {
      await start({ isPurchase: true, callableAt: START_AT + 30 * DAY_SEC });
      await goTo(360);
    });
    after(stop);

    const rate = (maxAgeSec: number) =>
      send(
        as(world.cast.admin).valuation.rate(world.cast.lessees[0]!, {
          asOfAt: START_AT + 360 * DAY_SEC,
          maxAgeSec,
          lesseeBucket: 1,
        }),
      );
    const ofRating = async () =>
      (await told("RatingExpiring")).filter(({ task }) => task?.target === world.cast.lessees[0]!.address);

    it("tells holders 30 days before a rating lapses that the payoff can get cheaper", async () => {
      await rate(100 * DAY_SEC);
      await goTo(429);
      expect(await ofRating()).to.deep.equal([]);
      await goTo(430);
      expect((await ofRating())[0]?.text).to.match(/loan-to-value.*lower the price at which the sponsor may pay off/);
    });

    it("still does so after the lessee was given a share and declared related, which values ignore", async () => {
      const { admin, equity, lessees } = world.cast;
      await presentCredential(world, as(admin), lessees[0]!.address, START_AT);
      await send(
        as(equity)
          .classToken(world.deployment.facilities[0]!.classTokens[1]!)
          .transfer(lessees[0]!, 10n ** 9n),
      );
      await send(as(equity).facility(address).declareRelated(1));
      expect(await ofRating()).to.have.length(1);
    });

    it("tells them of a rating that was withdrawn", async () => {
      await rate(0);
      expect((await ofRating())[0]?.text).to.match(/Without a rating.*pay off/);
    });
  });

  describe("in a purchase on the contracts of 0.9.0", () => {
    before(() => start({ isPurchase: true, release: "0.9.0" }));
    after(stop);

    it("says that an expiry of evidence lowers the value", async () => {
      await send(as(world.cast.auditor).registry.renew(1, 2, START_AT + DAY_SEC, id("report")));
      expect((await told("EvidenceExpiring"))[0]!.text)
        .to.match(/brought its expiry forward.*falls to a lower evidence class/)
        .and.not.contain("no price");
      await send(as(world.cast.auditor).registry.renew(1, 2, 2 ** 40, id("report")));
      expect(await told("EvidenceExpiring")).to.deep.equal([]);
    });

    it("says when only a parked escrow prevents a default", async () => {
      await goTo(46);
      await send(as(world.cast.admin).leases.settle(1, 0));
      await goTo(330);
      await runDates();
      await goTo(360);
      await prepay(2, 1n);
      await as(world.cast.admin).facility(address).declareInterestDefault.staticCall(0);
      expect(await severities("RentStalled")).to.deep.equal(["warning"]);
      await prepay(2, 10n ** 12n);
      const [notice] = await told("RentStalled");
      expect(`${notice!.severity} ${notice!.text}`).to.match(/^critical .*lease 2.*Only stalled rent now prevents/);
    });

    it("asks the risk office to end a halt, in which nobody else can clear that escrow", async () => {
      const { admin } = world.cast;
      await halt();
      for (const subject of ["RentStalled", "TelemetryHalted"] as const) {
        const commands = (await told(subject, { roles: ["risk"] })).map(({ task }) => task?.command?.join(" "));
        expect(commands).to.deep.equal(["govern call telemetry.resolve ROLL_BACK"]);
        expect(await severities(subject)).to.deep.equal(["critical"]);
      }
      expect(await told("TelemetryHalted", { account: admin.address })).to.have.length(1);
      expect((await told("TelemetryHalted"))[0]!.text).not.to.contain("can default");
      await send(as(admin).telemetry.resolve(false));
      expect(await told("TelemetryHalted")).to.deep.equal([]);
    });
  });

  describe("in a deal that is repaid", () => {
    before(() => start({}));
    after(stop);

    it("asks the operator to release a lot once its lease is over", async () => {
      const { operator } = world.cast;
      const { leases, facility, classToken } = as(operator);
      const { addresses } = world.deployment;
      const commands = async () =>
        (await told("LotRelease", { account: operator.address })).map(({ task }) => task?.command?.join(" "));
      await fund({ provider: world.provider, addresses }, operator, address, 10n ** 12n);
      await send(classToken(addresses.asset).transfer(address, 10n ** 12n));
      await send(facility(address).sync());
      await prepay(1, 10n ** 12n);
      const { endCount } = (await leases.lease(1)).status;
      await goTo(31 * Number(endCount) + 60);
      await runDates();
      expect(await commands()).to.deep.equal([]);
      for (let period = 0; period < endCount; period++) await send(leases.settle(1, period));
      expect(await commands()).to.deep.equal(["operator release --lot 1"]);
      await send(facility(address).release(1));
      expect(await commands()).to.deep.equal([]);
    });
  });
});
