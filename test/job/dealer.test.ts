import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { id, Wallet } from "ethers";

import { verdictOf } from "../../server/actions/risks.ts";
import { priceCheck } from "../../server/actions/trading/farPrice.ts";
import { apiAt } from "../../server/base/apiClient.ts";
import type { OrderRecord } from "../../server/schemas/exchange.ts";
import type { FacilityValue } from "../../server/schemas/values.ts";
import { WAD } from "../../server/protocol/units.ts";
import { startJob, type Job } from "../../world/job.ts";
import { runShell } from "../worlds/commands.ts";
import { optionsIn } from "../worlds/month.ts";

// The demo's dealer and borrowers in the first days of a world, and a visitor who trades on the command line.

describe("trading in the demo", function () {
  this.timeout(600_000);
  const folder = mkdtempSync(join(tmpdir(), "rackbond-dealer-"));
  const visitor = new Wallet(id("a visitor who trades"));
  const said: string[] = [];
  let job: Job;

  const start = async () => (job = await startJob(optionsIn(join(folder, "data")), (text) => said.push(text)));
  const passDays = async (count: number) => {
    for (let day = 0; day < count; day++) await job.passInBulk(Infinity);
    await job.demo!.answer();
  };
  const get = <T>(path: string) => apiAt(job.program.apiUrl).request<T>("GET", path);
  const ordersOf = async ({ address }: Wallet) =>
    (await get<{ items: OrderRecord[] }>(`v1/orders?maker=${address}`)).items;
  const place = () => job.world.deployment.facilities[0]!;
  const heldShares = () => job.program.contracts.classToken(place().classTokens[0]!).balanceOf(visitor);
  const invest = async (line: string) => {
    const env = {
      RACKBOND_DEPLOYMENT: job.deploymentFile,
      RACKBOND_RPC_URL: job.chainUrl,
      RACKBOND_GAS_KEY: `plain:${visitor.privateKey}`,
    };
    const following = setInterval(() => void job.program.follow(), 500);
    const command = `npm run rackbond -- invest ${line} --class RB1A --api ${job.program.apiUrl}`;
    return await runShell(folder, env, command).finally(() => clearInterval(following));
  };
  const done = async (line: string) => {
    const result = await invest(line);
    expect(result.code, result.said).to.equal(0);
  };
  const expectQuotes = async () => {
    const orders = (await ordersOf(job.world.cast.dealer)).map(({ order }) => order);
    expect(orders, said.join("\n")).to.have.length(2);
    for (const one of (await get<FacilityValue>(`v1/facilities/${place().address}/value`)).classes.slice(0, -1)) {
      const cleanAssets = (Number(one.exitAssets) + Number(one.entryAssets)) / 2 - Number(one.accruedAssets);
      for (const isSell of [true, false]) {
        const { assets, shares } = orders.find((order) => order.shareToken === one.token && order.isSell === isSell)!;
        const ratio = Number(assets) / Number(shares) / (cleanAssets / Number(one.totalShares));
        expect(ratio).to.be.closeTo(isSell ? 1.0025 : 0.9975, 0.0011);
      }
    }
  };

  before(async () => {
    await start();
    await passDays(2);
    await job.demo!.admit(visitor.address, "buyer");
  });
  afterEach(() => expect(said.filter((text) => text.includes("left out"))).to.deep.equal([]));
  after(async () => {
    await job.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  it("quotes both sides of the senior class, leaves the borrower its equity, and sends nothing in a second turn", async () => {
    await expectQuotes();
    const block = await job.provider.getBlockNumber();
    await job.demo!.answer();
    expect(await job.provider.getBlockNumber()).to.equal(block);
    await done("buy --shares 100 --limit-price 1.01");
    expect(await heldShares()).to.equal(100_000_000n);
  });

  it("signs a sale at a tenth of the value only with --accept-price", async () => {
    const line = "order --side sell --shares 50 --price-per-share 0.099";
    const nonce = await job.provider.getTransactionCount(visitor);
    const refused = await invest(line);
    expect(refused.said).to.match(/You would get 0\.0990 .* below its value, 1\.00\d\d\..*--accept-price/);
    expect([refused.code, await job.provider.getTransactionCount(visitor)]).to.deep.equal([1, nonce]);
    await done(`${line} --accept-price`);
  });

  it("fills a fair order once other visitors have had an hour for it, and leaves a mistaken one and a dear one", async () => {
    await done("order --side sell --shares 10 --price-per-share 1");
    await done("order --side sell --shares 20 --price-per-share 1.02");
    await job.demo!.answer();
    expect(await heldShares()).to.equal(100_000_000n);
    for (let hour = 0; hour < 2; hour++) await job.passHour();
    await job.demo!.answer();
    expect(await heldShares()).to.equal(90_000_000n);
    expect(await ordersOf(visitor)).to.have.length(2);
  });

  it("judges the worst price of a trade, by the principal where no value is known", async () => {
    const { facilities, addresses } = job.world.deployment;
    const check = (shareToken: string, isBuying: boolean, ...cents: bigint[]) =>
      priceCheck(job.program, {
        shareToken,
        asset: addresses.asset,
        isBuying,
        pricesWad: cents.map((one) => (one * WAD) / 100n),
      });
    for (const { classTokens } of facilities.slice(1)) {
      const token = classTokens[0]!;
      expect(verdictOf(await check(token, false, 100n, 89n)).stops[0]?.en).to.include("0.8900");
      expect(verdictOf(await check(token, true, 100n, 111n)).stops[0]?.en).to.include("1.1100");
      for (const near of [
        await check(token, false, 90n),
        await check(token, true, 110n),
        await check(token, true, 9n),
      ]) {
        expect(verdictOf(near).stops[0]).to.equal(undefined);
        expect(near.warnings[0]!.en).to.include("No value is known");
      }
    }
    expect(verdictOf(await check(addresses.asset, true, 100n)).stops[0]?.en).to.include("was not checked");
  });

  it("quotes again after a restart and after its orders have expired, and the market's rates hold", async () => {
    await job.stop();
    await start();
    await expectQuotes();
    await passDays(3);
    await expectQuotes();
    const [market] = (await get<{ items: Record<string, number>[] }>("v1/markets")).items;
    expect(market!["borrowerCount"]).to.equal(2);
    for (const rate of ["borrowRateBps", "supplyRateBps"]) expect(market![rate], rate).to.be.within(600, 750);
  });
});
