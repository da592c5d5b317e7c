import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";

import { expect } from "chai";
import { Transaction, type Wallet } from "ethers";

import { rightName, seriesName } from "../../../../server/protocol/compute/book.ts";
import { send } from "../../../../server/protocol/contracts.ts";
import { FREE, USD, hour, startMarket, type MarketStage } from "../../../worlds/market.ts";
import { fieldNames } from "../jsonFields.ts";
import { SSH_KEY } from "./keys.ts";
import { runHere } from "../../../worlds/commands.ts";

// What the guide does not show: refusals, dry runs and other people's input.

const LOT_RECORD = {
  isSilent: false,
  week: { hourCount: 168, availabilityBps: 0 },
  fourWeeks: { hourCount: 200, availabilityBps: 1_250 },
  complaintCount: 2,
  burnedAssets: "7500000",
};

describe("rackbond compute", function () {
  let s: MarketStage;
  let restore: () => Promise<void>;
  let seriesId: bigint;
  let series: string;
  let right: string;
  const file = (name: string) => join(s.folder, name);

  before(async () => {
    s = await startMarket();
    seriesId = await s.issue({ lotId: FREE });
    series = seriesName(seriesId);
    right = rightName(await s.buy(s.alice, seriesId, 4, 8, 6));
    for (const wallet of [s.bob, s.cast.operator]) await send(s.coinOf(wallet).approve(s.contracts.compute!, 0));
    writeFileSync(file("deployment.json"), JSON.stringify(s.deployment));
    writeFileSync(file("key.pub"), SSH_KEY);
    writeFileSync(file("key"), ["-----BEGIN OPENSSH", "PRIVATE KEY-----\n"].join(" "));
    restore = await s.mark();
  });
  afterEach(() => restore());
  after(() => s.stop());

  /** What a command prints, or "refused: " and its error. */
  async function run(line: string, by?: Wallet): Promise<string> {
    const variables = {
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: s.rpcUrl,
      RACKBOND_GAS_KEY: by && `plain:${by.privateKey}`,
    };
    const { code, out, said } = await runHere(s.folder, variables, ["compute", ...line.split(" ")]);
    return code === 0
      ? out
      : `refused: ${said
          .split(/^rackbond: /m)
          .at(-1)!
          .trimEnd()}`;
  }
  const json = async <T = Record<string, unknown>>(line: string, by?: Wallet) => {
    const out = await run(`${line} --json`, by);
    expect(out).not.to.match(/^refused/);
    return JSON.parse(out) as T;
  };
  const hours = "--from 2026-01-01T04:00Z --hours 2";

  it("states what a bid, a premium and a reclaim put at risk, and has the premium paid out", async () => {
    await send(s.coinOf(s.cast.operator).approve(s.contracts.compute!, 10_000n * USD));
    const id = await s.issue({ untilAt: hour(24), forward: { gpuCount: 2, closesAt: hour(-48) } });
    expect(await run(`bid --series ${id} --gpus 2 --price 2`, s.alice)).to.contain("lose 48.00");
    await s.reach(hour(-47));
    await send(s.marketOf(s.alice).clear(id));
    expect(await run(`resell --right ${id} --price 0.1`, s.alice)).to.include("add --accept-price");
    expect(await run(`resell --right ${id} --price 3`, s.alice)).to.match(/48\.00 \w+ is above the first price/);
    expect(await run("buy --listing 1 --gpus 2 --price 3", s.bob)).to.contain("lose 96.00");
    await json(`use --right ${id} --key key.pub`, s.bob);
    expect(await run("stop --allocation 1 --dry-run", s.bob)).to.contain("You have paid 48.00");
    await s.fix(-3, 1_900_000n);
    expect(await run(`reclaim --series ${id} --from 2026-01-01`, s.cast.operator)).to.contain("you pay 4.80");
    const before = await s.coinOf(s.bob).balanceOf(s.bob);
    await json("refund", s.bob);
    expect(await s.coinOf(s.bob).balanceOf(s.bob)).to.equal(before + 144n * USD);
  });

  it("voids a series whose attestation is withdrawn only if settle is asked to", async () => {
    await send(s.as(s.cast.auditor).registry.revokeAttestation(FREE, 2));
    expect(await run(`settle --series ${series}`, s.alice)).not.to.match(/^refused|void series/);
    expect(await run(`settle --series ${series} --void`, s.alice)).to.contain(`void series ${series}`);
  });

  it("refuses in a dry run what the run refuses, in words, and sends not even an approval", async () => {
    const { operator, saver } = s.cast;
    const offer = "offer --lot 2 --from 2026-01-01 --days 2 --price 2";
    const cases: [Wallet, string, RegExp][] = [
      [s.bob, `buy --series ${series} ${hours} --price 1.99`, /at 2 \w+ is above the limit of 1.99 /],
      [s.bob, `buy --series ${series} ${hours} --gpus 3 --price 2`, /Only 2 GPUs are free/],
      [s.bob, `buy --series ${series} --hours 1 --price 2`, /Choose a full hour from 2026-01-01 00:00 UTC/],
      [saver, `buy --series ${series} ${hours} --price 2`, /You need 4 \w+; you have 0\. Add .*\s+Compute_NoMoney/],
      [s.bob, `buy --series abcdef ${hours} --price 2`, /"abcdef": There is no such series/],
      [s.bob, `bid --series ${series} --price 2`, /no auction that is open/],
      [s.bob, `order --series ${series} --hours 2 --price 0.5 --key ${file("key.pub")}`, /must be at least 1 /],
      [s.alice, `use --right ${right} --key ${file("key")}`, /This is a private key.*Config_NoAccessKey/],
      [s.alice, `resell --right ${right} --price 2.01`, /above the limit of 2 /],
      [s.alice, `transfer --right ${right} --to ${s.facility}`, /does not accept rights/],
      [s.alice, `split --right ${right} --gpus 7 --at +70h`, /has 6 GPUs of this right, not 7/],
      [s.bob, `use --right ${right} --key ${file("key.pub")}`, /holds no right/],
      [s.bob, "refund", /No refund is due/],
      [s.bob, offer, new RegExp(`Only ${operator.address} may do this`)],
      [operator, offer.replace("lot 2", "lot 1"), /Lot 1 is leased from 2025-12-03 00:00 UTC until 2026-01-03/],
      [operator, offer.replace("lot 2", "lot 3"), /Another series has some of these GPUs/],
      [operator, `${offer} --auction-gpus 1 --bond 115`, /needs a seller's bond of 115.20 /],
      [operator, `bond --series ${series} --withdraw 10001`, /10,000 \w+ of it are free/],
    ];
    const blockNumber = await s.provider.getBlockNumber();
    for (const [by, line, words] of cases) {
      const said = await run(`${line} --dry-run`, by);
      expect(said, line)
        .to.match(/^refused: /)
        .and.match(words);
      expect(await run(line, by), line).to.equal(said);
    }
    expect(await s.provider.getBlockNumber()).to.equal(blockNumber);
  });

  it("says what a purchase will cost, allows the market its limit, and pays the price", async () => {
    const line = `buy --series ${seriesId} ${hours} --gpus 2 --price 2.5`;
    const blockNumber = await s.provider.getBlockNumber();
    expect(await json(`${line} --dry-run`, s.bob)).to.include({ dryRun: true, transactionCount: 2, decimalCount: 6 });
    expect(await s.provider.getBlockNumber()).to.equal(blockNumber);
    const out = await run(line, s.bob);
    expect(out)
      .to.match(/^Total +8\.00 \w+\nPaid at most +10\.00 \w+\n/m)
      .and.contain(`\nrights: ${series}-4-6-2000000\n`);
    expect(await s.coinOf(s.bob).allowance(s.bob, s.contracts.compute!)).to.equal(2n * USD);
    const { rights } = await json<{ rights: object[] }>(`positions --account ${s.bob.address}`);
    expect(rights).to.have.length(1);
    expect(rights[0]).to.include({ gpuCount: "2", fromAt: String(hour(4)), priceAssets: "2000000" });
  });

  it("prints the JSON fields that programs rely on, for each verb that sends", async () => {
    const { operator } = s.cast;
    const key = `--key ${file("key.pub")}`;
    const head = "model series seriesId";
    const held = "fromAt gpuCount right rightId untilAt";
    const namesIn = (text: string) => Object.fromEntries(text.match(/\w+/g)?.map((name) => [name, 0]) ?? []);
    /** Runs a verb. `preview` and `result` list its own fields, and `rows` those of the list in its preview. */
    async function check(by: Wallet, line: string, preview: string, result = "", rows: Record<string, string> = {}) {
      const lists = Object.entries(rows).map(([name, row]): [string, object] => [name, namesIn(row)]);
      const always = { dryRun: 0, decimalCount: 0, preview: { ...namesIn(preview), ...Object.fromEntries(lists) } };
      const dry = await json(`${line} --dry-run`, by);
      expect(fieldNames(dry), line).to.equal(fieldNames({ ...always, transactionCount: 0 }));
      const sent = await json(line, by);
      expect(fieldNames(sent), line).to.equal(
        fieldNames({ ...always, ...namesIn(result), transactions: 0, gasUsed: 0 }),
      );
      return sent;
    }
    const offered = await check(
      operator,
      "offer --lot 3 --from 2026-02-01 --days 2 --price 2 --auction-gpus 2",
      `lotId model country evidenceClass interconnect firstDevice gpuCount fromAt untilAt startPriceAssets floorAssets
       capAssets targetBps stepBps availabilityBps flexibilityBps refundCapBps penaltyBps noticeSec maintenanceCount
       maintenanceSec auctionGpuCount auctionClosesAt bondAssets`,
      "series seriesId",
    );
    const later = `--series ${offered["series"] as string}`;
    const priced = `${head} fromAt untilAt gpuCount priceAssets`;
    await check(s.bob, `bid ${later} --price 2`, `${priced} paidAssets closesAt`);
    await check(operator, `floor --series ${series} --price 1.5`, `${head} oldFloorAssets floorAssets powerPrices`);
    await check(operator, `bond ${later} --add 5`, `${head} lockedAssets paidAssets bondAssets`);
    await check(operator, `bond ${later} --withdraw 5`, `${head} lockedAssets gotAssets bondAssets`);
    const cooling = `maintenance ${later} --from 2026-02-01 --hours 1 --reason cooling`;
    await check(operator, cooling, `${head} fromAt untilAt reason leftWindowCount`);
    await check(s.bob, `buy --series ${series} ${hours} --price 2`, "paidAssets mostPaidAssets", "rights rightIds", {
      purchases: `${priced} freeGpuCount totalAssets`,
    });
    const ordering = `order --series ${series} --hours 2 --price 3 ${key}`;
    const terms = `${head} gpuCount hourCount maxPriceAssets expiresAt isAllOrNone accessKey paidAssets`;
    await check(s.bob, ordering, terms, "orderId");
    await check(s.bob, "cancel --order 1", "orderId returnedAssets to");
    await json(ordering, s.bob);
    await check(s.alice, `resell --right ${right} --gpus 2 --price 2`, `${held} priceAssets totalAssets`, "listingId");
    await check(s.bob, "buy --listing 1 --price 2", `${priced} firstPriceAssets paidAssets`, "rights rightIds");
    await check(s.alice, "cancel --listing 1", "listingId right gpuCount");
    const one = `--right ${right} --gpus 1`;
    await check(s.alice, `transfer ${one} --to ${s.bob.address}`, `${held} to`);
    await check(s.alice, `split ${one} --at 2026-01-01T06:00Z`, `${held} splitAt`, "rights rightIds");
    await check(s.alice, `use ${one} ${key}`, `${held} accessKey`, "allocationId devices");
    await s.reach(hour(3));
    await check(s.alice, "assign --allocation 1", "allocationId", "devices");
    const filled = "allocationId leftGpuCount returnedAssets";
    await check(s.bob, "fill --order 2", `${head} orderId openGpuCount hourCount`, filled);
    await restore();
    const takingBack = `reclaim --series ${series} --from 2026-01-01`;
    await check(operator, takingBack, `${head} endAt soldGpuHourCount refundAssets mostFromBondAssets`);
    await check(s.alice, "refund", "totalAssets", "", { refunds: "right rightId holder gpuCount refundAssets" });
  });

  it("fills an order and names the devices of an allocation without a keeper", async () => {
    await json(`order --series ${series} --hours 2 --price 3 --key ${file("key.pub")}`, s.bob);
    await json(`use --right ${right} --gpus 2 --key ${file("key.pub")}`, s.alice);
    expect(await run("assign --allocation 1", s.alice)).to.contain("possible from 2026-01-01 03:00 UTC on");
    await s.reach(hour(3));
    expect((await json("assign --allocation 1", s.alice))["devices"]).to.deep.equal(["0", "1"]);
    expect(await json("fill --order 1", s.bob)).to.include({ allocationId: "2", returnedAssets: "2000000" });
    const { allocations } = await json<{ allocations: object[] }>("allocations --lot 3 --device 2");
    expect(allocations[0]).to.include({ user: s.bob.address, accessKey: SSH_KEY });
  });

  it("lets a seller have its buyers' refunds paid, and then withdraw all its bond", async () => {
    const { operator } = s.cast;
    const before = await s.coinOf(s.alice).balanceOf(s.alice);
    await json(`reclaim --series ${series} --from 2026-01-01`, operator);
    await json(`refund --series ${series}`, operator);
    expect((await s.coinOf(s.alice).balanceOf(s.alice)) - before).to.equal(48n * USD);
    await json(`bond --series ${series} --withdraw all`, operator);
    expect(await s.coinOf(s.alice).balanceOf(s.contracts.compute!)).to.equal(0n);
  });

  it("goes on with refunds after an interruption, and pays none twice", async () => {
    const { operator } = s.cast;
    const { transactions } = await json<{ transactions: string[] }>(
      `reclaim --series ${series} --from 2026-01-01`,
      operator,
    );
    // The state of a command that was killed before it saw its transaction in a block.
    const signed = [Transaction.from((await s.provider.getTransaction(transactions[0]!))!).serialized];
    const state = { version: 1, chainId: s.deployment.chainId, sender: operator.address, signed };
    const again = (line: string) => {
      writeFileSync(file("killed.json"), JSON.stringify(state));
      return run(`${line} --series ${series} --state killed.json`, operator);
    };
    const before = await s.coinOf(s.alice).balanceOf(s.alice);
    expect(await again("refund")).to.contain("sent in 0x");
    expect(await again("refund")).to.contain("No refund is due");
    expect(await again("settle")).not.to.match(/^refused/);
    expect(await again("bond --add 1")).to.contain("Nothing else was sent");
    expect((await s.coinOf(s.alice).balanceOf(s.alice)) - before).to.equal(48n * USD);
  });

  it("gives sshd and the terminal nothing of a key that is not a plain one, and no key before its hour", async () => {
    const market = s.marketOf(s.alice);
    const rightId = (await market.queryFilter(market.filters.HoursBought()))[0]!.args.rightId;
    await s.reach(hour(3));
    for (const key of [`${SSH_KEY}\ncommand="id" ${SSH_KEY}\u001b[2J`, `${SSH_KEY} \u001b[2J`])
      await send(market.allocate(rightId, 1, key));
    const keysOf = (device: number) => run(`allocations --series ${series} --device ${device} --authorized-keys`);
    expect(await keysOf(1)).to.equal("");
    await s.reach(hour(4));
    expect(await keysOf(0)).to.equal("");
    expect(await keysOf(1)).to.equal(`expiry-time="202601010800Z" ${SSH_KEY} allocation-2\n`);
    expect(await run("allocations --lot 3"))
      .to.contain('command="id"')
      .and.not.contain("\u001b");
  });

  it("buys nothing of a match that does not meet the request", async () => {
    const span = { fromAt: String(hour(4)), untilAt: String(hour(6)) };
    const place = { lotId: "3", siteId: "1", country: "US", assets: "1", maxPriceAssets: "1" };
    const purchase = { seriesId: String(seriesId), ...span, gpuCount: 1, ...place, lotRecord: LOT_RECORD };
    const figures = { isMatched: true, totalAssets: "1", method: "solver", isOptimal: true, seriesCount: 1 };
    let purchases = [purchase];
    const api = createServer((_, response) =>
      response.end(
        JSON.stringify({ ...span, ...figures, mostGpuCount: 2, silentSeriesCount: 0, hostGpuCounts: [], purchases }),
      ),
    );
    await once(api.listen(0, "127.0.0.1"), "listening");
    const line = `buy --api http://127.0.0.1:${(api.address() as AddressInfo).port} --model h100 ${hours} --price 2`;
    try {
      expect(await run(`${line} --dry-run`, s.bob), "at the chain's price").to.match(/^Total +4\.00 /m);
      expect(await run(`${line} --countries JP`, s.bob)).to.contain("has GPUs in another country");
      expect(await run(`${line} --interconnect NVLink`, s.bob)).to.contain("has GPUs of another grade");
      expect(await run(`${line} --hosted`, s.bob)).to.contain("has GPUs without a bastion");
      purchases = [purchase, purchase];
      expect(await run(line, s.bob)).to.contain("has another number of GPUs");
      purchases = [{ ...purchase, untilAt: String(hour(40)) }];
      expect(await run(line, s.bob)).to.contain("has other hours");
    } finally {
      api.close();
    }
  });

  it("says that a match left silent lots out, and shows their record when they are asked for", async () => {
    const lotRecord = { ...LOT_RECORD, isSilent: true };
    const purchase = { seriesId: String(seriesId), fromAt: String(hour(4)), untilAt: String(hour(6)), gpuCount: 1 };
    const api = createServer(({ url }, response) => {
      const isMatched = url!.includes("allowsSilent=true");
      const counts = { seriesCount: 0, mostGpuCount: 0, silentSeriesCount: isMatched ? 0 : 1, hostGpuCounts: [] };
      response.end(JSON.stringify({ isMatched, ...counts, purchases: isMatched ? [{ ...purchase, lotRecord }] : [] }));
    });
    await once(api.listen(0, "127.0.0.1"), "listening");
    const line = `match --api http://127.0.0.1:${(api.address() as AddressInfo).port} --model h100 ${hours}`;
    try {
      expect(await run(line)).to.contain("--silent adds 1 series of lots that send no readings");
      expect(await run(`${line} --silent`)).to.match(/28 days .*\n +\d +yes +0 % +12\.50 % +200 +2 +7\.50?\n/);
    } finally {
      api.close();
    }
  });

  it("says that an older deployment has no market", async () => {
    const { compute: _, ...addresses } = s.deployment.addresses;
    writeFileSync(file("older.json"), JSON.stringify({ ...s.deployment, addresses }));
    expect(await run(`list --deployment ${file("older.json")}`)).to.contain("an older version made this deployment");
  });
});
