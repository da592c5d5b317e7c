import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";

import { expect } from "chai";
import { ZeroHash } from "ethers";

import { followBook } from "../../../server/chain/computeBook.ts";
import { utcText } from "../../../server/protocol/calendar.ts";
import { send } from "../../../server/protocol/contracts.ts";
import { bookingsOf, tenantOf } from "../../../server/provider/tenants.ts";
import { runHere, startProcess, type Running } from "../../worlds/commands.ts";
import { FREE, hour, startMarket, USD, type MarketStage } from "../../worlds/market.ts";
import { SSH_KEY } from "../cli/compute/keys.ts";
import { until } from "./stage.ts";

// A chain without sshd, and a portal that has measured nothing. Alice has allocation 1, from hour 1 on.

const HOST = { name: "gpu-1", lot: 3, firstDevice: 0, gpus: 8 };

describe("a rental that does not go as it was paid", function () {
  this.timeout(300_000);
  let s: MarketStage;
  let restore: () => Promise<void>;
  let seriesId: bigint;
  let portal: Server;
  let watching: Running | undefined;
  const variablesOf = (by = s.alice) => ({
    HOME: s.folder,
    RACKBOND_DEPLOYMENT: "deployment.json",
    RACKBOND_RPC_URL: s.rpcUrl,
    RACKBOND_GAS_KEY: `plain:${by.privateKey}`,
  });
  const run = (line: string, by = s.alice) => runHere(s.folder, variablesOf(by), ["compute", ...line.split(" ")]);
  const watchLine = () =>
    `watch --allocation 1 --every 1 --api http://127.0.0.1:${(portal.address() as AddressInfo).port}`;
  const textOf = (index: number) => utcText(BigInt(hour(index)));
  const reclaim = (index: number) => send(s.marketOf(s.cast.operator).reclaim(seriesId, hour(index)));

  /** Returns a function that waits until the watch has said a text. */
  function startWatch(variables = {}, ...flags: string[]) {
    watching = startProcess(s.folder, { ...variablesOf(), ...variables }, [
      "compute",
      ...watchLine().split(" "),
      ...flags,
    ]);
    const { printed } = watching;
    return (text: string) =>
      until(
        text,
        () => printed.said.includes(text),
        () => printed.said,
      );
  }

  async function rent(untilIndex: number, extendedIndex?: number, notice = "8h") {
    const offer =
      "offer --lot 3 --from 2026-01-01 --days 9 --price 2 --step 0 --bastion 127.0.0.1:1 --host-key key.pub";
    const { out } = await run(`${offer} --notice ${notice} --json`, s.cast.operator);
    seriesId = BigInt((JSON.parse(out) as { seriesId: string }).seriesId);
    await s.reach(hour(0));
    const market = s.marketOf(s.alice);
    await send(market.allocate(await s.buy(s.alice, seriesId, 1, untilIndex, 8), 8, SSH_KEY));
    if (extendedIndex === undefined) return;
    const { code, said } = await run(`extend --allocation 1 --hours ${extendedIndex - untilIndex}`);
    expect(code, said).to.equal(0);
  }

  /** A stranger voids the series in the last minute before an hour. */
  async function voidBefore(index: number) {
    await s.reach(hour(index) - 60);
    const { registry } = s.as(s.cast.operator);
    await send(registry.registerSite("0x4e5a", ZeroHash));
    await send(registry.moveLot(FREE, 2));
    await send(s.marketOf(s.bob).declareVoid(seriesId));
  }

  /** The bookings at the start of an hour, for a provider that has just started. */
  async function bookingsAt(index: number) {
    const market = (await followBook(s.provider, s.deployment, 1)())!;
    return bookingsOf({ ...market, nowAt: BigInt(hour(index)) }, new Set([HOST.lot]));
  }
  const tenantAt = async (index: number) => tenantOf(HOST, await bookingsAt(index), BigInt(hour(index)), true);

  before(async () => {
    s = await startMarket();
    writeFileSync(join(s.folder, "deployment.json"), JSON.stringify(s.deployment));
    writeFileSync(join(s.folder, "key.pub"), SSH_KEY);
    portal = createServer((_, answer) =>
      answer.setHeader("content-type", "application/json").end('{"items":[],"next":null}'),
    );
    await once(portal.listen(0, "127.0.0.1"), "listening");
    restore = await s.mark();
  });
  afterEach(async () => {
    await watching?.stop();
    watching = undefined;
    await restore();
  });
  after(async () => {
    portal.close();
    await s.stop();
  });

  describe("the grace", () => {
    it("keeps the tenancy for six hours after a void, though all its allocations are refunded", async () => {
      await rent(2, 20);
      const { tenancy } = (await tenantAt(1))!;
      await voidBefore(2);
      await send(s.marketOf(s.bob).refundAllocation(2));
      await s.reach(hour(2));
      expect((await run("ssh --allocation 2")).said)
        .to.contain(`deleted at ${textOf(8)}`)
        .and.contain("the key of allocation 1");
      await s.report(24);
      await s.reach(hour(120));
      await run(`settle --series ${seriesId}`);
      await send(s.marketOf(s.bob).refundAllocation(1));
      for (const index of [1, 2, 7]) expect(await tenantAt(index)).to.include({ tenancy, untilAt: BigInt(hour(8)) });
      expect(await tenantAt(8)).to.equal(undefined);
    });

    for (const [limit, paidIndex, notice] of [
      ["the paid end", 4, "8h"],
      ["the time of the notice", 20, "2h"],
    ] as const)
      it(`does not go past ${limit}`, async () => {
        await rent(paidIndex, undefined, notice);
        await voidBefore(2);
        expect((await tenantAt(2))?.untilAt).to.equal(BigInt(hour(4)));
      });

    it("yields to another buyer's paid hours, but not to its early opening", async () => {
      await rent(20);
      await voidBefore(2);
      const [graced] = await bookingsAt(2);
      const next = { ...graced!, buyer: "bob", fromAt: BigInt(hour(3)), isInGrace: false };
      const firstAt = (index: number) => tenantOf(HOST, [graced!, next], BigInt(hour(index)), true)?.bookings[0]?.buyer;
      expect([firstAt(2), firstAt(3)]).to.deep.equal([graced!.buyer, "bob"]);
    });

    const refusals = {
      "after a notice": [9, () => reclaim(9)],
      "before the first paid hour": [1, () => voidBefore(1)],
      "after a stop": [2, () => voidBefore(2).then(() => send(s.marketOf(s.alice).stop(1, false)))],
    } as const;
    for (const [when, [index, end]] of Object.entries(refusals))
      it(`is not given ${when}`, async () => {
        await rent(20);
        await end();
        expect(await tenantAt(index)).to.equal(undefined);
      });
  });

  describe("watch", () => {
    it("ends with 1 if all hours were voided and refunded before its start", async () => {
      await rent(20);
      await voidBefore(1);
      await send(s.marketOf(s.bob).refundAllocation(1));
      const { code, said } = await run(watchLine());
      expect(said).to.contain("ALERT: its series ends early");
      expect(code).to.equal(1);
    });

    it("alerts of a notice that takes only an extension, and of a portal and a node that stand still", async () => {
      await rent(9, 20);
      await reclaim(9);
      await send(s.marketOf(s.bob).refundAllocation(2));
      const clock = join(s.folder, "clock.cjs");
      writeFileSync(clock, 'const { now } = Date; process.on("SIGUSR2", () => (Date.now = () => now() + 601_000));');
      const said = startWatch({ NODE_OPTIONS: `--require ${JSON.stringify(clock)}` });
      await said(`ALERT: its series ends early, at ${textOf(9)}`);
      await s.reach(hour(4));
      await said(`ALERT: the portal has not measured the hour from ${textOf(1)}`);
      expect(watching!.printed.said).not.to.contain("the node");
      watching!.child.kill("SIGUSR2");
      await said("ALERT: the node has no block");
    });

    it("follows an extension from a first allocation that is refunded, as ssh, extend and stop do", async () => {
      await rent(2, 150);
      await s.report(50); // nothing is sold three days after the last report
      await s.reach(hour(120));
      await run(`settle --series ${seriesId}`);
      await send(s.marketOf(s.bob).refundAllocation(1));
      expect((await run("ssh --allocation 1")).said).to.contain("the key of allocation 2");
      await startWatch()("allocation 2: ");
      for (const line of ["extend --allocation 1 --hours 1", "stop --allocation 1"]) {
        const { code, said } = await run(line);
        expect(code, said).to.equal(0);
      }
    });

    it("extends within its budget, also after a restart, and warns an hour before the files are deleted", async () => {
      await rent(3);
      const before = await s.coinOf(s.alice).balanceOf(s.alice);
      // An interrupted extension has left this hour.
      await s.buy(s.alice, seriesId, 3, 4, 8);
      let said = startWatch({}, "--extend-budget", "40");
      await said(`1: your files are deleted at ${textOf(3)}`);
      await s.reach(hour(1));
      await said(`1: your files are deleted at ${textOf(4)}`);
      await watching!.stop();
      await s.reach(hour(2));
      said = startWatch({}, "--extend-budget", "40");
      await said(`ALERT: it cannot be extended past ${textOf(5)}: the budget does not cover another hour`);
      expect(watching!.printed.said).not.to.contain("within an hour");
      await s.reach(hour(4));
      await said(`ALERT: your files are deleted at ${textOf(5)}, within an hour`);
      expect(before - (await s.coinOf(s.alice).balanceOf(s.alice))).to.equal(32n * USD);
    });

    it("says days ahead that another buyer's hour will end its extensions", async () => {
      await rent(50);
      await s.buy(s.bob, seriesId, 57, 58, 8);
      await startWatch(
        {},
        "--extend-budget",
        "1000",
      )(`ALERT: it cannot be extended past ${textOf(57)}: the next hour is sold out`);
    });

    it("goes on extending it while a later hour is committed to a power event", async () => {
      await rent(3);
      const [payer, operator] = [s.as(s.bob).power!, s.as(s.cast.operator).power!];
      const terms = { siteId: 1, kind: 0, minEvidenceClass: 2, toleranceBps: 2_000, utcOffsetSec: 0 };
      await send(s.coinOf(s.bob).approve(payer, USD));
      await send(payer.open({ ...terms, capAssetsPerMWh: USD }, ""));
      await send(operator.join(1));
      const event = { programmeId: 1, fromAt: hour(20), untilAt: hour(21), wantedWh: 100, assetsPerMWh: USD };
      await send(payer.announce(event, ""));
      await send(operator.commit(1, FREE, 100));
      const said = startWatch({}, "--extend-budget", "1000");
      await said(`ALERT: it cannot be extended past ${textOf(20)}`);
      await s.reach(hour(1));
      await said(`1: your files are deleted at ${textOf(4)}`);
    });

    it("passes on a void and its own failed start, although each first try fails", async () => {
      await rent(20);
      await voidBefore(1);
      const tell = join(s.folder, "tell");
      writeFileSync(tell, '#!/bin/sh\nmkdir "$0.tried" && exit 1\nrmdir "$0.tried"\ncat >>"$0.told"\n', {
        mode: 0o755,
      });
      await run(`${watchLine()} --alert ${tell}`);
      await run(`${watchLine()} --alert ${tell} --deployment missing.json`);
      expect(readFileSync(`${tell}.told`, "utf8")).to.match(/^.*ends early.*\nALERT: the watch has ended.*\n$/);
    });
  });
});
