import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";

import { expect } from "chai";
import { Interface, MaxUint256, toBeHex } from "ethers";

import { cashOf } from "../../world/statement.ts";
import type { RpcLog } from "../../server/chain/logs.ts";
import { audit } from "../../server/cli/audit/command.ts";
import { INTERFACES, send } from "../../server/protocol/contracts.ts";
import {
  FREE,
  LEASED,
  PAYMENT_AT,
  PLEDGED,
  RENT,
  USD,
  hour,
  outage,
  startMarket,
  type Doing,
  type MarketStage,
} from "../worlds/market.ts";
import { runHere } from "../worlds/commands.ts";

// Two days in which one facility earns in every way there is. People only sell, buy and commit; the keeper does the rest.

const CENT = USD / 100n;

/** By the rules, for the pledged lot. An ordinary GPU-hour takes 840 Wh at the wall, and is idle for a quarter. */
const EXPECTED = {
  leaseAssets: RENT,
  // 2 GPUs for hour 30 at 2.00. It has five GPUs sold and four available, and the auction has three of them.
  spotAssets: 200n * CENT,
  // 3 GPUs for 48 hours at 2.50. The curtailments leave enough GPUs for them.
  forwardAssets: 3n * 48n * 250n * CENT,
  // 4 GPUs × 840 Wh × 2 hours at 5,000 a MWh.
  demandResponseAssets: 3_360n * CENT,
  // The same for one hour, at 1,000. The hours before it have the other event, which lowers the baseline by a tenth.
  energySaleAssets: 2_688_000n,
  // 8 GPUs × (1.5 × 700 − 840) Wh × 2 hours at 100.
  miningAssets: 336_000n,
};

/** The free lot loses an odd number of seconds in every fifth hour, and curtails some in every seventh. */
const flaky: Doing = (lotId, index, _, after) => {
  if (lotId !== FREE) return after;
  const [downSec, curtailedSec] = [index % 5 === 0 ? 131 * (index % 50) + 7 : 0, index % 7 === 0 ? 997 + index : 0];
  const availableGpuSec = after.availableGpuSec - BigInt(downSec) - BigInt(index % 5 === 0 ? 0 : curtailedSec);
  const curtailedGpuSec = after.curtailedGpuSec + BigInt(index % 5 === 0 ? 0 : curtailedSec);
  return { ...after, availableGpuSec, curtailedGpuSec };
};

describe("the income of a facility", function () {
  this.timeout(600_000);
  let s: MarketStage;
  let verbs: string[];
  let paidAssets: bigint;

  const audited = (rpcUrl = s.rpcUrl) =>
    audit({
      deployment: s.deployment,
      rpcUrl,
      sources: [],
      isPrivateAllowed: true,
      maxDifferences: 100,
      onProgress: () => undefined,
    });

  before(async () => {
    s = await startMarket();
    const { alice, bob } = s;
    const { operator, equity: payer, lessees } = s.cast;
    const turn = s.keeper();
    verbs = [];
    const keep = async (at = 0) => void verbs.push(...(await turn(at)).did.map((line) => line.split(" ")[0]!));
    const moneyOf = async () => {
      let assets = 0n;
      for (const wallet of [alice, bob, operator, payer]) assets += await s.coinOf(wallet).balanceOf(wallet);
      return assets;
    };
    const before = await moneyOf();

    const seriesId = await s.issue({ forward: { gpuCount: 3, closesAt: hour(-24) } });
    await send(s.marketOf(alice).bid(seriesId, 3, 250n * CENT));
    await send(s.as(lessees[0]!).maintenance!.agree(1, 10));
    await send(s.as(operator).maintenance!.announce(1, 0, hour(10), hour(11), 0));

    // A second seller's life, on a lot that the facility does not hold: odd prices, maintenance, a split, a notice.
    const pricing = { ...s.terms.pricing, startAssets: 1_777_777n, stepBps: 300 };
    const service = { ...s.terms.service, flexibilityBps: 40, availabilityBps: 9_700 };
    const otherId = await s.issue({ lotId: FREE, untilAt: hour(96), pricing, service });
    await send(s.marketOf(operator).announce(otherId, hour(14), hour(17), 1));
    const longId = await s.buy(bob, otherId, 1, 90, 3);
    await send(s.marketOf(bob).split(longId, 1, hour(19)));
    await s.buy(alice, otherId, 13, 36, 3);

    const [power, own] = [s.as(payer).power!, s.as(operator).power!];
    await send(s.coinOf(payer).approve(power, MaxUint256));
    const commit = async (kind: number, from: number, until: number, price: bigint) => {
      const id = (await power.programmeCount()) + 1n;
      const limits = { minEvidenceClass: 3, toleranceBps: 500, utcOffsetSec: 0, capAssetsPerMWh: 9_000n * USD };
      await send(power.open({ siteId: 1, kind, ...limits }, ""));
      await send(own.join(id));
      const hours = { fromAt: hour(from), untilAt: hour(until) };
      await send(power.announce({ programmeId: id, ...hours, wantedWh: 10_000, assetsPerMWh: price * USD }, ""));
      await send(own.commit(id, PLEDGED, 10_000));
    };
    await commit(2, 4, 6, 100n);

    await keep(hour(-24));
    await s.buy(bob, seriesId, 30, 31, 2);
    const doings = [outage(PLEDGED, { 30: 4n }), outage(PLEDGED, { 38: 4n, 39: 4n, 43: 4n }, true), flaky];
    doings.push(outage(LEASED, { 10: 0n }));
    await s.report(24, ...doings);
    // A curtailment needs a like day before its announcement.
    await commit(0, 38, 40, 5_000n);
    await commit(1, 43, 44, 1_000n);
    await s.fix(0, 2_111_111n);
    const order = { seriesId: otherId, gpuCount: 2, hourCount: 7, maxPriceAssets: 4n * USD, expiresAt: hour(30) };
    await send(s.marketOf(bob).placeOrder({ ...order, isAllOrNone: true }, "key"));
    await send(s.marketOf(bob).allocate(longId, 1, "key"));
    await keep();
    await send(s.marketOf(operator).reclaim(otherId, hour(60)));
    await s.report(52, ...doings);
    await s.fix(1, 230n * CENT);
    await s.skip();
    await keep();
    await s.report(72, ...doings);
    for (const at of [hour(73), hour(97), hour(145), PAYMENT_AT]) await keep(at);

    // What people put in and can take out again.
    for (const id of [seriesId, otherId]) {
      const { funds, lockedAssets } = await s.contracts.compute!.statusOf(id);
      expect([funds.escrowAssets, funds.refundAssets, lockedAssets]).to.deep.equal([0n, 0n, 0n]);
      await send(s.marketOf(operator).withdrawBond(id, funds.bondAssets, operator));
    }
    for (const id of [1, 2, 3]) await send(power.reclaim(id, payer));
    await send(s.as(operator).leases.collect(s.deployment.addresses.asset));
    paidAssets = before - (await moneyOf());
    writeFileSync(join(s.folder, "deployment.json"), JSON.stringify(s.deployment));
  });
  after(() => s.stop());

  const sumAssets = Object.values(EXPECTED).reduce((sum, assets) => sum + assets);

  it("comes from a lease, spot and forward sales, demand response, an energy sale and mining, by the keeper alone", async () => {
    expect(verbs).to.include.members(["clear", "fill", "record", "settle", "refund", "collect", "distribute"]);
    const { fees, claimable, claimed, reserve, collections } = await cashOf(s.contracts, s.deployment.facilities[0]!);
    expect(fees + claimable + claimed + reserve + collections).to.equal(sumAssets);
    expect(collections, "all of it went through the waterfall").to.equal(0n);
    expect(await s.contracts.facility(s.facility).paymentCount()).to.equal(1n);
    expect(
      await s.contracts.classToken(s.deployment.facilities[0]!.classTokens[0]!).claimableAssets(s.alice),
    ).to.be.above(0n);
  });

  it("is what buyers, payer and seller lost, to the unit, and nothing stays in the contracts", async () => {
    expect(paidAssets + RENT).to.equal(sumAssets);
    const { compute, power, leases } = s.deployment.addresses;
    for (const address of [compute!, power!, leases]) expect(await s.coinOf(s.alice).balanceOf(address)).to.equal(0n);
  });

  it("is an outsider's plain sum over two events", async () => {
    const abi = new Interface([
      "event Remitted(uint64 indexed lotId, address indexed payee, address indexed asset, uint8 category, uint256 assets, uint256 dayAt)",
      INTERFACES.leases.getEvent("Invoiced"),
    ]);
    const sums = [0n, 0n, 0n, 0n, 0n, 0n];
    for (const log of await s.provider.getLogs({ address: s.deployment.addresses.leases, fromBlock: 0 })) {
      const event = abi.parseLog(log);
      if (event?.args["payee"] !== s.facility) continue;
      if (event.name === "Invoiced") sums[0]! += (event.args["statement"] as { dueAssets: bigint }).dueAssets;
      else sums[Number(event.args["category"]) + 1]! += event.args["assets"] as bigint;
    }
    expect(sums).to.deep.equal(Object.values(EXPECTED));
  });

  it("is recomputed from the meters by the audit, as are all days and refunds of the other lot", async () => {
    const { differences, income } = await audited();
    expect(differences).to.deep.equal([]);
    expect(income!.payees).to.deep.include({ payee: s.facility, ...EXPECTED });
    expect(income!.lots[1]).to.deep.equal({ lotId: PLEDGED, ...EXPECTED, leaseAssets: 0n });
    expect(income).to.include({ invoiceCount: 1, dayCount: 5, refundCount: 6, commitmentCount: 3 });
  });

  it("is printed by `rackbond audit`", async () => {
    const args = ["audit", "--deployment", "deployment.json", "--rpc", s.rpcUrl, "--income-only"];
    const { code, out } = await runHere(s.folder, {}, args);
    expect(code).to.equal(0);
    expect(out).to.contain(
      `income for ${s.facility}: lease 12000, spot 2, forward 360, demand response 33.6, energy sale 2.688, mining 0.336\n`,
    );
  });

  describe("differs in the audit if a node falsifies", () => {
    /** The differences if the first such event has one word of its data raised by one. */
    async function differencesOf(contract: "compute" | "power" | "leases", name: string, wordIndex: number) {
      const { topicHash } = (INTERFACES[contract] as Interface).getEvent(name)!;
      const falsify = (logs: RpcLog[]) => {
        const log = logs.find(({ topics }) => topics[0] === topicHash)!;
        const words = log.data.slice(2).match(/.{64}/g)!;
        words[wordIndex] = toBeHex(BigInt(`0x${words[wordIndex]}`) + 1n, 32).slice(2);
        log.data = `0x${words.join("")}`;
      };
      const answerTo = async (body: string) => {
        const headers = { "content-type": "application/json" };
        const answer: unknown = await (await fetch(s.rpcUrl, { method: "POST", headers, body })).json();
        // A search comes first in its batch.
        if (body.includes("fromBlock")) falsify(([answer].flat()[0] as { result: RpcLog[] }).result);
        return JSON.stringify(answer);
      };
      const node = createServer((request, response) => {
        void text(request).then(async (body) => response.end(await answerTo(body)));
      });
      await once(node.listen(0, "127.0.0.1"), "listening");
      try {
        const { differences } = await audited(`http://127.0.0.1:${(node.address() as AddressInfo).port}`);
        return differences.map(({ subject }) => subject.replace(/\b[0-9a-f]{12}\b\S*|0x\w+/g, "…"));
      } finally {
        node.close();
      }
    }

    const cases = [
      ["a day's income", "compute", "DaySettled", 3, "series … day 2026-01-01: forwardAssets"],
      ["a refund", "compute", "RightRefunded", 5, "refund of right … to …: penaltyAssets"],
      ["a baseline", "power", "CommitmentSettled", 0, "commitment 1 of lot 2: sameDayWh"],
      ["an invoice", "leases", "Invoiced", 18, "lease 1, period 0: dueAssets"],
      ["the category of a payment", "leases", "Remitted", 0, "demandResponse income of lot 2: category"],
    ] as const;
    for (const [what, contract, name, wordIndex, subject] of cases)
      it(what, async () => {
        const found = await differencesOf(contract, name, wordIndex);
        expect(found).to.deep.equal([subject]);
      });
  });
});
