import { rejects } from "node:assert/strict";

import { expect } from "chai";
import { Wallet, WeiPerEther, dataLength, getCreateAddress, id } from "ethers";

import type { Fork } from "../../scripts/rehearse/geth.ts";
import { callsOf, type ActionContext, type Call } from "../../server/actions/action.ts";
import { planInventory } from "../../server/actions/auditor/inventory.ts";
import { MAX_REPORTED_LOTS } from "../../server/actions/auditor/reportRoom.ts";
import { unitOf } from "../../server/actions/stablecoin/wallet.ts";
import { openClosing, type Closing } from "../../server/base/closing.ts";
import { pagesOf } from "../../server/base/pages.ts";
import type { Builder } from "../../server/deploy/builder.ts";
import { buildSystem } from "../../server/deploy/deploy.ts";
import { contractsAt, explainRevert } from "../../server/protocol/contracts.ts";
import { CALL_DATA_BYTES } from "../../server/protocol/gasLimit.ts";
import { filingCall, reportCall } from "../../server/protocol/telemetry/report.ts";
import { TestStable__factory } from "../../types/factories/mocks/TestStable__factory.ts";
import { HOUR_SEC, Pen, START_EPOCH, hashOf, idle, later, oracleWallets } from "../contracts/reports.ts";
import type { Reading, Report } from "../contracts/reports.ts";
import { inventoryOf, lotsOf, registryCalls } from "../worlds/crowded.ts";
import { FORKS, expectStated, startMeasuring, type Sent } from "./measuring.ts";

const LOT_GPUS = 10_000n;
/** Only on a local chain does the contract take reports that are too long for the node. */
const [PUBLIC_ID, LOCAL_ID] = [11_155_111, 1337];
const [ADMIN, AUDITOR] = [new Wallet(id("admin")), new Wallet(id("auditor"))];

/** A deployment with 3f+1 oracles, whose reports the test writes itself. */
async function deployed(fork: Fork, faultyCount: number, closing: Closing, chainId = PUBLIC_ID) {
  const genesisAt = Number((START_EPOCH - 12n) * HOUR_SEC);
  const { geth, provider, signed, gasOf, blockOf } = await startMeasuring({ fork, genesisAt, chainId }, closing);
  await geth.fund([ADMIN.address, AUDITOR.address], 100n * WeiPerEther);
  const mined = async (call: Sent, wallet = ADMIN) =>
    (await gasOf(wallet, call)) ?? expect.fail(`the call ${call.data.slice(0, 10)} failed`);
  const mineAll = async (all: readonly Call[], wallet = ADMIN) => {
    const nonce = await provider.getTransactionCount(wallet.address);
    const raws = all.map((call, index) => signed(wallet, call, nonce + index));
    for (const page of pagesOf(raws, 100)) await blockOf(page);
  };
  const stepsGas: number[] = [];
  const builder: Builder = {
    deployer: ADMIN.address,
    async place(_, creation) {
      stepsGas.push(await mined({ to: null, data: (await creation).data }));
      return getCreateAddress({ from: ADMIN.address, nonce: stepsGas.length - 1 });
    },
    call: async (_, to, data) => void stepsGas.push(await mined({ to, data })),
  };
  const signers = oracleWallets(faultyCount);
  const oracles = signers.map(({ address }) => address);
  const addresses = await buildSystem(builder, { auditor: AUDITOR.address, oracles, startEpoch: START_EPOCH });
  const deployment = { id: "", chainId: geth.chainId, startBlock: 0, addresses, facilities: [], indexFeeds: [] };
  const contracts = contractsAt(addresses, provider);
  const asset = await unitOf({ contracts }, addresses.asset);
  const auditing: ActionContext = { deployment, provider, contracts, asset, account: AUDITOR.address };
  const calls = registryCalls(deployment);
  await mineAll(calls.opening);

  const nowAt = async () => BigInt((await provider.getBlock("latest"))!.timestamp);
  const pen = new Pen(contracts.telemetry, signers, undefined as never);
  let readings: Reading[] = [];
  const register = async (lotCount: number) => {
    const lots = lotsOf(Number(await contracts.registry.lotCount()) + 1, lotCount);
    await mineAll(lots.map((lot) => calls.register(lot, LOT_GPUS)));
  };
  /** Files the next hour's report. Like an oracle, it first needs the node's estimate. */
  const file = async (lotCount: number) => {
    await register(lotCount);
    readings = lotsOf(1, lotCount).map((lot) => later(readings[lot - 1] ?? idle(BigInt(lot), LOT_GPUS)));
    const report = await pen.report(readings);
    if ((await nowAt()) < report.periodEndAt) await geth.mine(Number(report.periodEndAt));
    const args = [reportCall(report), filingCall(pen.prior), ...(await pen.sign(report))] as const;
    const call = await contracts.telemetry.submit.populateTransaction(...args);
    await provider.estimateGas(call);
    const gas = await mined(call);
    pen.prior = { reportHash: Pen.hash(report), submittedAt: await nowAt(), meters: report.meters };
    pen.epoch++;
    return { report, gas, bytes: dataLength(call.data) };
  };
  /** The proof that the signers of the newest report have signed another one too. */
  const proofOf = async (filed: Report): Promise<Call> => {
    const statementOf = async (report: Report, submittedAt: bigint) => {
      const [signerBitmap, signatures] = await pen.sign(report);
      return { report: reportCall(report), submittedAt, signerBitmap, signatures };
    };
    return await contracts.faults.proveTwoReports.populateTransaction(
      { configCount: 1, faultyCount, oracles },
      await statementOf(filed, pen.prior.submittedAt),
      await statementOf({ ...filed, dataHash: hashOf("other data") }, 0n),
      AUDITOR.address,
    );
  };
  const postBonds = async () => {
    const [{ bonds }, token] = [contracts, TestStable__factory.connect(addresses.asset)];
    const assets = await bonds.requiredOracleAssets();
    for (const oracle of oracles) {
      await mined(await token.mint.populateTransaction(ADMIN.address, assets));
      await mined(await token.approve.populateTransaction(addresses.bonds, assets));
      await mined(await bonds.post.populateTransaction(await bonds.oracleBondId(oracle), assets));
    }
  };
  return {
    telemetry: contracts.telemetry,
    valuation: contracts.valuation,
    geth,
    auditing,
    calls,
    pen,
    stepsGas,
    mined,
    mineAll,
    register,
    file,
    proofOf,
    postBonds,
  };
}

describe("Reports on Geth", () => {
  const closing = openClosing();
  afterEach(() => closing.close());

  for (const fork of FORKS) {
    it(`under ${fork} can be filed and proven false with the most lots, and the next lot is refused`, async () => {
      const w = await deployed(fork, 1, closing);
      const most = MAX_REPORTED_LOTS;
      const [last, next] = [inventoryOf(most, Number(LOT_GPUS)), inventoryOf(most + 1, Number(LOT_GPUS))];
      await w.register(most - 1);
      await w.mineAll([w.calls.register(most, LOT_GPUS, last), w.calls.register(most + 1, LOT_GPUS, next)]);
      await w.mineAll(lotsOf(1, most - 1).map(w.calls.attest), AUDITOR);
      await w.mined(callsOf(await planInventory(w.auditing, last))[0]!, AUDITOR);
      await rejects(planInventory(w.auditing, next), /Attest_ReportFull/);

      expectStated(fork, `report whose lots are all new | ${most}`, (await w.file(most)).gas);
      const { report, gas } = await w.file(most);
      expectStated(fork, `report | ${most}`, gas);
      await rejects(w.file(most + 1), (error) => explainRevert(error)?.code === "Telemetry_TooManyLots");
      await w.postBonds();
      expectStated(fork, `proof of two reports | ${most}`, await w.mined(await w.proofOf(report)));
      expect(await w.telemetry.haltedFromEpoch()).to.equal(report.epoch);
    });

    it(`under ${fork} cost what is stated, and end at 508 lots, or 504 for a proof`, async () => {
      const w = await deployed(fork, 1, closing, LOCAL_ID);
      const totalGas = w.stepsGas.reduce((sum, gas) => sum + gas);
      expectStated(fork, "deployment |", totalGas);
      expectStated(fork, "its largest step |", Math.max(...w.stepsGas));
      // The last of the measured reports then ends a day, which can be observed.
      for (let hour = 0; hour < 18; hour++) await w.file(1);
      const records = new Map<number, Call>();
      for (const lotCount of [1, 10, 100]) {
        await w.file(lotCount);
        expectStated(fork, `report | ${lotCount}`, (await w.file(lotCount)).gas);
        const { prior, epoch } = w.pen;
        const call = await w.telemetry.record.populateTransaction(
          epoch - 1n,
          filingCall(prior),
          lotsOf(0, lotCount - 1),
        );
        records.set(lotCount, call);
      }
      await w.geth.mine(Number(w.pen.prior.submittedAt + (await w.telemetry.challengeSec())));
      for (const [lotCount, call] of records) expectStated(fork, `recording meters | ${lotCount}`, await w.mined(call));
      const observing = await w.valuation.observe.populateTransaction(1, w.pen.epoch * HOUR_SEC);
      expectStated(fork, "observation | 1", await w.mined(observing));
      await w.file(300);
      const provable = await w.proofOf((await w.file(504)).report);
      await rejects(w.mined(await w.proofOf((await w.file(505)).report)), /oversized data/);
      await w.file(508);
      expect((await w.file(508)).bytes).to.be.within(CALL_DATA_BYTES - 255, CALL_DATA_BYTES);
      await rejects(w.file(509), /oversized data/);
      await w.mined(provable);
    });

    it(`under ${fork} can be filed with the most lots and the most oracles, and their proof is small enough`, async () => {
      const w = await deployed(fork, 85, closing);
      expectStated(fork, `the same with 256 oracles | ${MAX_REPORTED_LOTS}`, (await w.file(MAX_REPORTED_LOTS)).gas);
      const { report } = await w.file(MAX_REPORTED_LOTS);
      expect(dataLength((await w.proofOf(report)).data)).to.be.at.most(CALL_DATA_BYTES);
    });
  }
});
