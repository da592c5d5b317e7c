import { execFile } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";

import { expect } from "chai";
import type { Wallet } from "ethers";

import { gpuModel } from "../../world/catalogue.ts";
import { generateHost } from "../../world/exporter.ts";
import { facilitySettings } from "../../world/facility.ts";
import { fixDay } from "../../world/quotes.ts";
import { fund } from "../../world/seed.ts";
import { createLoan } from "../worlds/loans.ts";
import type { Closing } from "../../server/base/closing.ts";
import { askOwn } from "../../server/localChain/rpc.ts";
import { contractsAt, send, sendAppraisal } from "../../server/protocol/contracts.ts";
import { at, DAY, USD } from "../contracts/facilityWorld.ts";
import { idle, later, Pen } from "../contracts/reports.ts";
import { installedNodes } from "../packages/firstReading.ts";
import { runHere } from "../worlds/commands.ts";
import { payHeldLoan } from "../worlds/heldLoans.ts";
import { startLeased } from "../worlds/leased.ts";
import type { Release } from "../worlds/older.ts";
import { installedPackage } from "../worlds/packages.ts";

// A chain without any server of the platform. The oracles' last report is that of the last hour of January. An investor
// has a loan. All that is left is the deployment file, a free provider, and the installed package rackbond-exit.

const [START_AT, GONE_AT] = [at("2026-01-01"), at("2026-02-01")];
export const PAYMENT_AT = at("2026-02-02") + 3600;

/** The blocks that the provider searches at a time, unless a test allows fewer. The chain has more. */
const RANGE_COUNT = 40;

export type Deserted = Awaited<ReturnType<typeof desertedWorld>>;

/** The chain alone, with the contracts of a release or of today. */
export async function desertedChain(closing: Closing, release?: Release) {
  const model = gpuModel("H100");
  const host = { seed: "exit", hostIndex: 0, gpuCount: 1, modelName: model.name, tdpW: model.tdpW, startAt: START_AT };
  const fleet = [0, 1].map((hostIndex) => ({ model, hosts: [generateHost({ ...host, hostIndex })], gpuCount: 1 }));
  const startEpoch = BigInt(GONE_AT / 3600 - 1);
  const { world, folder, chain, provider, stop } = await startLeased({
    seed: "exit",
    fleet,
    genesisAt: START_AT - 2 * DAY,
    startAt: START_AT,
    firstPaymentAt: PAYMENT_AT,
    callableAt: GONE_AT,
    startEpoch,
    release,
  });
  closing.add(stop);
  const { cast, deployment } = world;
  const { addresses } = deployment;
  const { identities: _, ...published } = deployment;
  writeFileSync(join(folder, "deployment.json"), JSON.stringify(published));

  const as = (wallet: Wallet) => contractsAt(addresses, wallet.connect(provider));
  const contracts = as(cast.admin);
  const reach = async (timeAt: number) => {
    await provider.send("evm_setNextBlockTimestamp", [timeAt]);
    await provider.send("evm_mine", []);
  };
  await reach(GONE_AT);
  await provider.send("anvil_mine", [12]); // the report is not in the first range that the provider allows
  const oracles = cast.oracles.toSorted((a, b) => (BigInt(a.address) < BigInt(b.address) ? -1 : 1));
  const pen = new Pen(contracts.telemetry, oracles, undefined as never); // it does not move this chain's clock
  pen.epoch = startEpoch;
  /** Files the next hour, in which all GPUs were available. */
  const fileHour = async () => {
    const report = await pen.report([1n, 2n].map((lotId) => later(idle(lotId, 1n), pen.epoch - startEpoch + 1n)));
    const { timestamp } = await (await send(pen.send(report))).getBlock();
    pen.prior = { reportHash: Pen.hash(report), submittedAt: BigInt(timestamp), meters: report.meters };
    pen.epoch++;
  };
  await fileHour();
  const lastFiled = { epoch: pen.epoch, prior: pen.prior };
  await fixDay(contracts.computeIndex, cast.publishers, fleet, GONE_AT - DAY);

  const place = deployment.facilities[0]!;
  const { id: marketId, ...params } = place.markets[0]!;
  const [borrower, holder] = cast.investors as [Wallet, Wallet];
  await sendAppraisal(contracts.valuation, place.address, [1n, 2n]);
  await send(
    as(borrower)
      .classToken(params.collateralToken)
      .approve(addresses.markets, 1000n * USD),
  );
  await send(as(borrower).markets.supplyCollateral(params, 1000n * USD, borrower, "0x"));
  await send(as(borrower).markets.borrow(params, 100n * USD, 0, borrower, borrower));
  if (release === undefined) await payHeldLoan(contracts, params, borrower.address);
  await reach(PAYMENT_AT);
  let snapshot: unknown = await provider.send("evm_snapshot", []);

  return {
    ...world,
    folder,
    rpcUrl: chain.url,
    provider,
    contracts,
    place,
    marketId,
    params,
    /** The oracles come back, and report every hour up to this time. */
    async reportUntil(timeAt: number) {
      while (pen.epoch < BigInt(Math.floor(timeAt / 3600))) await fileHour();
    },
    fleet,
    borrower,
    holder,
    as,
    reach,
    cashOf: (wallet: Wallet) => contracts.classToken(addresses.asset).balanceOf(wallet),
    /** Gives money, and allows it to `spender`; by default to no contract. */
    give: (wallet: Wallet, assets: bigint, spender = wallet.address) =>
      fund({ provider, addresses }, wallet, spender, assets),
    /** Creates a facility that is not in the deployment file. */
    async create(name: string, borrower = cast.equity) {
      const { seniorAssets, costAssets } = world;
      const offering = {
        name,
        symbol: "RB2",
        seniorAssets,
        costAssets,
        raiseUntilAt: PAYMENT_AT + DAY,
        firstPaymentAt: at("2026-03-03"),
      };
      return await createLoan(contracts, facilitySettings(addresses, cast, offering), borrower);
    },
    async reset() {
      Object.assign(pen, lastFiled);
      await provider.send("evm_revert", [snapshot]);
      snapshot = await provider.send("evm_snapshot", []);
    },
  };
}

export async function desertedWorld(closing: Closing) {
  const made = await installedPackage("exit");
  const installed = join(made.modules, "rackbond-exit", "rackbond-exit");

  const w = await desertedChain(closing);
  const { folder } = w;
  const free = await freeProvider(w.rpcUrl, closing);
  const oldestNode = [...installedNodes()].sort()[0]?.[1] ?? process.execPath;
  const variablesOf = (by: Wallet) => ({
    RACKBOND_DEPLOYMENT: "deployment.json",
    RACKBOND_RPC_URL: free.url,
    RACKBOND_GAS_KEY: `plain:${by.privateKey}`,
  });
  const runInstalled = (args: string[], by: Wallet) =>
    new Promise<{ code: unknown; out: string; said: string }>((resolve) => {
      execFile(oldestNode, [`${installed}.cjs`, ...args], { cwd: folder, env: variablesOf(by) }, (error, out, said) =>
        resolve({ code: error?.code ?? 0, out, said }),
      );
    });
  return {
    ...w,
    made,
    free,
    page: `${installed}.html`,
    /** Runs the installed program, and returns all that it printed. */
    async exit(by: Wallet, line: string, expectedCode = 0) {
      const { code, out, said } = await runInstalled(line.split(" "), by);
      expect(code, out + said).to.equal(expectedCode);
      return out + said;
    },
    /** Runs a command of the whole program, and returns its result. */
    async rackbond(by: Wallet, line: string) {
      const { code, out, said } = await runHere(folder, variablesOf(by), [...line.split(" "), "--json"]);
      expect(code, said).to.equal(0);
      return JSON.parse(out) as Record<string, string>;
    },
    async reset() {
      free.limit.blockCount = RANGE_COUNT;
      await w.reset();
    },
  };
}

/** A provider in front of the chain that searches few blocks at a time, and refuses some calls as too many. */
async function freeProvider(chainUrl: string, closing: Closing) {
  const counts = { calls: 0, ranges: 0 };
  const limit = { blockCount: RANGE_COUNT };
  /** The contracts whose events were asked for, in lower case. */
  const searched = new Set<string>();
  type Filter = { address?: string | string[]; fromBlock?: string; toBlock?: string };
  const answer = async (call: { id: number; method: string; params: Filter[] }) => {
    const refuse = (code: number, message: string) => ({ jsonrpc: "2.0", id: call.id, error: { code, message } });
    if (call.method === "eth_call" && ++counts.calls % 80 === 0) return refuse(-32_007, "request limit reached");
    const [filter] = call.method === "eth_getLogs" ? call.params : [];
    for (const address of [filter?.address ?? []].flat()) searched.add(address.toLowerCase());
    if (Number(filter?.toBlock) - Number(filter?.fromBlock) >= limit.blockCount) {
      counts.ranges++;
      return refuse(-32_615, `eth_getLogs is limited to a ${limit.blockCount} range`);
    }
    return JSON.parse(String(await askOwn(chainUrl, JSON.stringify(call)))) as unknown;
  };
  const server = createServer((request, response) => {
    text(request)
      .then((body) => JSON.parse(body) as Parameters<typeof answer> | Parameters<typeof answer>[0])
      .then((calls) => (Array.isArray(calls) ? Promise.all(calls.map(answer)) : answer(calls)))
      .then(
        (answers) => response.end(JSON.stringify(answers)),
        () => response.destroy(),
      );
  });
  server.keepAliveTimeout = 0;
  await once(server.listen(0, "127.0.0.1"), "listening");
  closing.add(() => server.close().closeAllConnections());
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, counts, limit, searched };
}
