import { expect } from "chai";
import { id, MaxUint256, ZeroAddress, type Wallet } from "ethers";
import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { startKeeper } from "../../../server/keeper/keeper.ts";
import { send } from "../../../server/protocol/contracts.ts";
import type { Ownership } from "../../../server/protocol/deal.ts";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { domainOf, structOf } from "../../../server/protocol/typed.ts";
import { WAD } from "../../../server/protocol/units.ts";
import { waitText } from "../../../server/protocol/waits.ts";
import { Leases__factory } from "../../../types/factories/lease/Leases__factory.ts";
import { headAt } from "../../../world/blockTime.ts";
import { facilitySettings, openFacility, PLAIN_DEBT } from "../../../world/facility.ts";
import { presentCredential } from "../../../world/seed.ts";
import { runHere } from "../../worlds/commands.ts";
import { FREE, hour, MODEL, RENT, startMarket, USD } from "../../worlds/market.ts";

// A second facility finances lot 3, none of whose GPUs report, and lists its lease 2. Alice holds the senior class and
// Bob is the lessee. His notice makes an invoice for a fee, which needs no month of reports. This file has no test.

export const [HOUR, DAY] = [3600, 86_400];
const DEPOSIT = 5_000n * USD;

export type WorkoutStage = Awaited<ReturnType<typeof startWorkout>>;

export async function startWorkout() {
  const s = await startMarket();
  const made = { address: ZeroAddress, deployment: s.deployment };
  const facility = () => s.contracts.facility(made.address);

  async function open(payee: string, baseRentAssets: bigint) {
    const terms = {
      ...NO_CLAUSES,
      lotId: FREE,
      lessee: s.bob.address,
      payee,
      asset: s.deployment.addresses.asset,
      pricing: 0,
      startAt: Math.ceil((await headAt(s.provider)) / DAY + 3) * DAY,
      periodCount: 24,
      baseRentAssets,
      gpuHourRateAssets: 0n,
      payment: { ...NO_CLAUSES.payment, dueSec: BigInt(10 * HOUR), cureSec: BigInt(DAY), depositAssets: DEPOSIT },
      exit: { ...NO_CLAUSES.exit, noticeSec: BigInt(360 * DAY), terminationFeeAssets: 1_000n * USD },
      documentHash: id("lease"),
      salt: id("salt"),
    };
    const domain = domainOf(await s.contracts.leases.eip712Domain());
    const signature = await s.bob.signTypedData(domain, structOf(Leases__factory.abi, "open", "terms").types, terms);
    await send(s.as(s.cast.operator).leases.open(terms, signature));
  }

  /** Creates the facility. The operator is a loan's borrower and its sponsor. */
  async function create(
    ownership: Ownership,
    covenants = {},
    listings = [{ lotId: FREE, leaseId: 2 }],
    monthCount?: bigint,
  ) {
    const offering = { name: "Two", symbol: "RB2", seniorAssets: 100_000n * USD, costAssets: 150_000n * USD };
    const usual = facilitySettings(s.deployment.addresses, s.cast, {
      ...offering,
      raiseUntilAt: hour(55),
      firstPaymentAt: hour(96),
    });
    if (monthCount !== undefined) usual.classes[0]!.terms.termMonthCount = monthCount;
    const isPurchase = ownership === "purchase";
    if (isPurchase) usual.classes[1]!.terms.scheduledWad = [WAD];
    const borrower = isPurchase ? ZeroAddress : s.cast.operator.address;
    const settings = {
      ...usual,
      sponsor: isPurchase ? usual.sponsor : borrower,
      callableAt: hour(56),
      covenants: { ...usual.covenants, minCoverageBps: 0n, interestCureSec: 90 * DAY, ...covenants },
    };
    const letting = { minRentBps: 0, minPurchaseBps: 0, maxMonthCount: 0, maxUnpaidSec: 0 };
    const terms = { letting, listings, datesAt: [], bonds: ZeroAddress };
    const admin = s.as(s.cast.admin);
    const creation = admin.facilities.createWithOwnership(settings, terms, PLAIN_DEBT, isPurchase, borrower);
    const { facility: address, classTokens } = await openFacility(admin, creation);
    made.address = address;
    made.deployment = { ...s.deployment, facilities: [{ address, classTokens, prices: [], markets: [] }] };
    writeFileSync(join(s.folder, "deployment.json"), JSON.stringify(made.deployment));
  }

  async function fund() {
    const { address } = made;
    const owner = (await facility().isPurchase()) ? s.cast.equity : s.cast.operator;
    for (const [index, wallet] of [s.alice, owner].entries()) {
      const { terms, raisedAssets } = await facility().classAt(index);
      await send(s.coinOf(wallet).approve(address, terms.targetAssets));
      await send(
        s
          .as(wallet)
          .facility(address)
          .subscribe(index, terms.targetAssets - raisedAssets),
      );
    }
    await send(facility().startFunding());
    await send(s.as(s.cast.operator).registry.offerLien(FREE, address));
  }

  async function perform(ownership: Ownership, covenants = {}, monthCount?: bigint) {
    await create(ownership, covenants, undefined, monthCount);
    await fund();
    const sponsored = s.as(ownership === "loan" ? s.cast.operator : s.cast.sponsor).facility(made.address);
    await send(sponsored.draw(FREE, 150_000n * USD));
    await send(sponsored.startPerforming());
  }

  /** Makes the invoice, and returns its number and its due time. */
  async function invoice() {
    await send(s.as(s.bob).leases.terminate(2));
    const period = (await s.contracts.leases.lease(2)).status.endCount;
    return { period, dueAt: Number((await s.contracts.leases.receivable(2, period)).dueAt) };
  }

  /** Runs a command with a wallet's key, and returns all that it printed. */
  async function run(wallet: Wallet, line: string, code = 0): Promise<string> {
    const variables = {
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: s.rpcUrl,
      RACKBOND_GAS_KEY: `plain:${wallet.privateKey}`,
    };
    const outcome = await runHere(s.folder, variables, [...line.split(" "), "--state", `${crypto.randomUUID()}.json`]);
    expect(outcome.code, outcome.said).to.equal(code);
    return outcome.out + outcome.said;
  }

  /** Starts a keeper. Its turn returns the verbs that it sent, and fails if a contract refuses something unexpectedly. */
  function keeper(options = {}) {
    const started = startKeeper(s.contracts, made.deployment, { isWarden: true, ...options });
    return async (at = 0) => {
      await s.reach(at);
      const { actions, waiting } = await started.run(BigInt(await headAt(s.provider)));
      const waits = waiting.map(waitText).join("\n");
      expect(waits).not.to.include("a contract refuses");
      return { verbs: actions.map(({ verb }) => verb), waits };
    };
  }

  const admin = s.as(s.cast.admin);
  await send(admin.valuation.setCurve(id(MODEL.name), hour(-60), 400 * DAY, 0, [10_000, 9_000]));
  await send(admin.valuation.rate(s.bob, { asOfAt: hour(-60), maxAgeSec: 400 * DAY, lesseeBucket: 0 }));
  await presentCredential(s, admin, s.cast.operator.address, hour(-60));
  await s.report(50, (lotId, _hour, _before, meter) => (lotId === FREE ? { ...meter, reportingCount: 0n } : meter));
  await send(s.coinOf(s.bob).approve(s.deployment.addresses.leases, MaxUint256));
  await send(s.coinOf(s.cast.sponsor).mint(s.cast.sponsor, 100_000n * USD));
  await open(s.cast.operator.address, RENT);
  return { s, made, depositAssets: DEPOSIT, facility, open, create, fund, perform, invoice, run, keeper };
}
