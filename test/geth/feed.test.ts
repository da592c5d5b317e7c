import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { Wallet, WeiPerEther, id } from "ethers";

import type { Fork } from "../../scripts/rehearse/geth.ts";
import { startProvider } from "../../scripts/rehearse/provider.ts";
import { openClosing, type Closing } from "../../server/base/closing.ts";
import { pagesOf } from "../../server/base/pages.ts";
import { connectChain } from "../../server/chain/provider.ts";
import { readDeployment } from "../../server/cli/commandContext.ts";
import { contractsAt } from "../../server/protocol/contracts.ts";
import { filingCall, reportCall } from "../../server/protocol/telemetry/report.ts";
import { until } from "../../world/until.ts";
import { endOf, lastEpochOf } from "../contracts/feedWorld.ts";
import { HOUR_SEC, Pen, START_EPOCH, idle, later, oracleWallets, type Reading } from "../contracts/reports.ts";
import { runHere, startService } from "../worlds/commands.ts";
import { lotsOf, registryCalls } from "../worlds/crowded.ts";
import { watchLot } from "../worlds/feedDays.ts";
import { FORKS, expectStated, startMeasuring } from "./measuring.ts";
import { writeKeystore } from "../worlds/keystores.ts";

const LOT_GPUS = 10_000n;
const [ADMIN, AUDITOR, KEEPER] = ["admin", "auditor", "keeper"].map((name) => new Wallet(id(name))) as [
  Wallet,
  Wallet,
  Wallet,
];

/** A deployment on Geth with attested lots. The test writes the reports, and the real commands do the rest. */
async function deployed(fork: Fork, lotCount: number, closing: Closing) {
  const genesisAt = Number((START_EPOCH - 12n) * HOUR_SEC);
  const { geth, provider, signed, gasOf, blockOf } = await startMeasuring({ fork, genesisAt }, closing);
  await geth.fund([ADMIN.address, AUDITOR.address, KEEPER.address], 100n * WeiPerEther);
  const front = await startProvider(geth);
  closing.add(() => front.close());
  const folder = mkdtempSync(join(tmpdir(), "rackbond-feed-"));
  closing.add(() => rmSync(folder, { recursive: true, force: true }));
  const place = { RACKBOND_DEPLOYMENT: join(folder, "deployment.json"), RACKBOND_RPC_URL: front.url };
  const run = async (wallet: Wallet, command: string) => {
    const outcome = await runHere(
      folder,
      { ...place, RACKBOND_GAS_KEY: writeKeystore(folder, wallet) },
      command.split(" "),
    );
    expect(outcome.code, outcome.said).to.equal(0);
    return outcome.out;
  };
  const signers = oracleWallets(1);
  const parties = `--oracles ${signers.map(({ address }) => address).join()} --auditor ${AUDITOR.address}`;
  await run(
    ADMIN,
    `deploy --chain-id ${geth.chainId} --asset test --min-category Retail --start-epoch ${START_EPOCH} ${parties}`,
  );
  const deployment = readDeployment(place.RACKBOND_DEPLOYMENT);
  const { telemetry, lotFeed } = contractsAt(deployment.addresses, provider);
  const calls = registryCalls(deployment);
  const ids = lotsOf(1, lotCount);
  for (const [wallet, all] of [
    [ADMIN, [...calls.opening, ...ids.map((lot) => calls.register(lot, LOT_GPUS))]],
    [AUDITOR, ids.map(calls.attest)],
  ] as const) {
    const nonce = await provider.getTransactionCount(wallet.address);
    const raws = all.map((call, index) => signed(wallet, call, nonce + index));
    for (const page of pagesOf(raws, 100)) await blockOf(page);
  }

  const pen = new Pen(telemetry, signers, undefined as never);
  let readings = ids.map((lot) => idle(BigInt(lot), LOT_GPUS));
  const passHour = async (hour: ((lot: Reading) => Reading) | "skipped") => {
    const report = hour === "skipped" ? undefined : await pen.report((readings = readings.map((lot) => hour(lot))));
    const statement = report ?? (await pen.notice());
    const rest = [filingCall(pen.prior), ...(await pen.sign(statement))] as const;
    const call = await (report === undefined
      ? telemetry.skip.populateTransaction(await pen.notice(), ...rest)
      : telemetry.submit.populateTransaction(reportCall(report), ...rest));
    const submittedAt = (pen.epoch + 1n) * HOUR_SEC + 600n;
    await blockOf([signed(ADMIN, call, await provider.getTransactionCount(ADMIN.address))], Number(submittedAt));
    pen.prior = { reportHash: Pen.hash(statement), submittedAt, meters: report?.meters ?? pen.prior.meters };
    pen.epoch++;
  };
  /** Runs the keeper, and returns the gas of each of its updates. */
  const keep = async () => {
    const fromBlock = (await provider.getBlockNumber()) + 1;
    await run(KEEPER, "keeper --once");
    await geth.mine();
    const events = await lotFeed!.queryFilter(lotFeed!.filters.Updated(), fromBlock);
    expect(events).to.have.length(lotCount);
    const hashes = [...new Set(events.map(({ transactionHash }) => transactionHash))];
    return await Promise.all(hashes.map(async (hash) => Number((await provider.getTransactionReceipt(hash))!.gasUsed)));
  };
  return { folder, place, geth, front, lotFeed: lotFeed!, gasOf, passHour, keep };
}

describe("The telemetry feed on Geth", () => {
  const closing = openClosing();
  afterEach(() => closing.close());

  it("gives a covenant the API's figures on each day of a week, with an outage and a skipped hour", async () => {
    const w = await deployed("osaka", 1, closing);
    const lender = await connectChain(w.front.url, w.geth.chainId);
    closing.add(() => lender.destroy());
    const checkDay = await watchLot(w.lotFeed, 1n, AUDITOR.connect(lender));
    const variables = { ...w.place, RACKBOND_PORT: "0", RACKBOND_DATA: "data", RACKBOND_POLL_SEC: "1" };
    const api = await startService(w.folder, variables, "api");
    closing.add(async () => {
      await api.stop();
    });
    const dark = (lot: Reading) => ({ ...lot, reportingCount: 0n });
    const lit = (lot: Reading) => later({ ...lot, reportingCount: lot.gpuCount });
    const hourOf = (day: number, hour: number) => {
      if (day === 3 && hour >= 6 && hour < 12) return dark;
      return (day === 5 && hour === 9) || (day === 6 && hour >= 21) ? "skipped" : lit;
    };
    const days: string[] = [];
    for (let day = 1; day <= 8; day++) {
      for (let hour = 0; hour < 24; hour++) await w.passHour(hourOf(day, hour));
      if (day === 1) continue;
      await w.keep();
      const isFollowed = async () => (await fetch(`${api.url}/v1/epochs/${lastEpochOf(day - 1) + 1n}`)).ok;
      await until(isFollowed, "the API has the day");
      days.push(await checkDay(api.url, Number(endOf(day - 1))));
    }
    const whole = "24 h, 10000 bps, met";
    const [outage, skipped, longSkipped] = [
      "24 h, 7500 bps, breached",
      "23 h, 10000 bps, met",
      "21 h, 10000 bps, unknown",
    ];
    expect(days).to.deep.equal([whole, whole, outage, whole, skipped, longSkipped, whole]);
  });

  for (const fork of FORKS)
    for (const lotCount of [1, 100, 350])
      it(`under ${fork} costs the keeper what is stated for ${lotCount} lots`, async () => {
        const w = await deployed(fork, lotCount, closing);
        const days: number[] = [];
        for (let day = 1; day <= 3; day++) {
          for (let hour = 0; hour < 24; hour++) await w.passHour(later);
          if (day > 1) days.push((await w.keep()).reduce((sum, gas) => sum + gas));
        }
        const measured = { "first update of the feed": days[0], "daily update of the feed": days[1] };
        const reading = await w.gasOf(ADMIN, await w.lotFeed.latest.populateTransaction(1));
        for (const [row, gas] of Object.entries(measured)) expectStated(fork, `${row} | ${lotCount}`, gas);
        expectStated(fork, "transaction that reads the feed | 1", reading);
      });
});
