import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { STEPPED_TERMS } from "../../../server/protocol/leaseTerms.ts";
import { START_AT } from "../../worlds/withProgram.ts";
import { firstAccepted, idsUpTo, type Case } from "./case.ts";
import { DAY_SEC, HOUR_SEC, MAX_U32, MAX_U128, USD, type Holdings } from "./holdings.ts";
import { STRANGER } from "./stranger.ts";

/** Leases that the stranger gives to itself, and their maintenance. */
export function leaseCases(own: Holdings): Case[] {
  const { prepare, newLot, newLease, leaseTerms, contracts, world } = own;
  const { asset, computeIndex } = world.deployment.addresses;
  const me = STRANGER.address;
  const operator = world.cast.operator.address;
  const signSteps = own.signerOf("leases", STEPPED_TERMS.types);
  const idOf = async (change?: object) => (await newLease(change)).leaseId;
  const exit = {
    ...NO_CLAUSES.exit,
    renewalPeriodCount: 228,
    renewalRentBps: 65_535,
    purchaseAssets: 10n ** 11n * USD,
  };
  const clauses = {
    exit,
    efficiency: { metric: 1, targetUnits: 1, sharedBps: 1, maxBps: 1, kWhRateAssets: 1 },
    sla: [{ availabilityBps: 9_000, creditBps: 1_000 }],
  };
  const metered = { pricing: 1, baseRentAssets: 0n, gpuHourRateAssets: MAX_U128 };
  const index = { source: computeIndex, participationBps: 1, floorAssets: 1, capAssets: MAX_U128 };
  const opening = (change: object, lot: () => Promise<bigint> = newLot): Case => ({
    name: "leases.open",
    args: async () => [leaseTerms(await lot(), change), "0x"],
    sign: ({ terms }) => ({ lesseeSignature: own.signTerms(terms!).serialized }),
  });
  const bought = async () => {
    const one = await newLease({ exit });
    await prepare("leases.purchase", [one.leaseId]);
    return one;
  };
  /** The receiver of a lot is not asked, and then the lease can be assigned to it. */
  const passed = async (change: object) => {
    const { lotId, leaseId } = await newLease(change);
    await prepare("registry.passLot", [lotId, operator]);
    return [leaseId, operator];
  };
  /** The stranger's leases. The first two are those of the deal. */
  const ofEach =
    (...rest: unknown[]) =>
    async () =>
      idsUpTo(await contracts.leases.leaseCount())
        .slice(0, -2)
        .map((leaseId) => [leaseId, ...rest]);
  const invoiced = async (...rest: unknown[]) => {
    const args = await firstAccepted(own, "leases.settle", "due", ofEach(0)).args();
    if (args !== undefined) await prepare("leases.settle", args);
    return await ofEach(...rest)();
  };

  return [
    opening({}),
    opening({ ...clauses, payment: { ...NO_CLAUSES.payment, depositAssets: USD }, baseRentAssets: USD }),
    opening(metered, () => own.newAttestedLot(2n ** 20n)),
    opening({ ...clauses, pricing: 2, baseRentAssets: 0n, index }),
    {
      name: "leases.openWithSteps",
      args: async () => [leaseTerms(await newLot()), [{ fromPeriodIndex: 6, rentBps: 10_000 }], "0x"],
      sign: ({ terms, steps }) => ({ lesseeSignature: signSteps({ terms, steps }).serialized }),
    },
    { name: "leases.withdrawTerms", args: () => [leaseTerms(1n)] },
    { name: "leases.prepay", args: async () => [await idOf({ periodCount: 1, baseRentAssets: 1n }), USD] },
    { name: "leases.terminate", args: async () => [await idOf()] },
    { name: "leases.renew", args: async () => [await idOf({ exit })] },
    { name: "leases.purchase", args: async () => [await idOf({ exit })] },
    {
      name: "leases.handOver",
      args: async () => [(await bought()).leaseId],
    },
    firstAccepted(own, "leases.endPurchase", "due", ofEach()),
    { name: "leases.assign", args: () => passed({ exit: { ...exit, minPeriodCount: MAX_U32, noticeSec: MAX_U32 } }) },
    ...own.oddTokens.map((token): Case => ({
      name: "leases.assign",
      args: () => passed({ asset: token, periodCount: 240 }),
    })),
    {
      name: "leases.takeRent",
      async args() {
        const { lotId, leaseId } = await newLease();
        await prepare("registry.offerLien", [lotId, me]);
        await prepare("registry.takeLien", [lotId]);
        return [leaseId];
      },
    },
    { name: "leases.markRelated", args: async () => [await idOf()] },
    { name: "leases.collect", args: () => [asset] },

    firstAccepted(own, "leases.settle", "due", ofEach(0)),
    firstAccepted(own, "leases.pay", "due", () => invoiced(0, USD)),
    firstAccepted(own, "leases.declareDefault", "due", () => invoiced(0)),
    firstAccepted(own, "leases.payFromEscrow", "due", async () => {
      const args = await firstAccepted(own, "leases.declareDefault", "due", () => invoiced(0)).args();
      if (args !== undefined) await prepare("leases.prepay", [args[0], USD]);
      return args === undefined ? [] : [args];
    }),
    firstAccepted(own, "leases.refund", "due", async () => {
      for (const [leaseId] of await ofEach()()) {
        const { terms, status } = await contracts.leases.lease(leaseId as bigint);
        if (terms.baseRentAssets !== 1n || status.prepaidAssets < USD) continue;
        if (status.settledCount === 0n) await prepare("leases.settle", [leaseId, 0]);
        return [[leaseId]];
      }
      return [];
    }),

    { name: "maintenance.agree", args: async () => [await idOf(), 1] },
    { name: "maintenance.agreeCurtailment", args: async () => [await idOf(), 1] },
    {
      name: "maintenance.announce",
      async args() {
        const leaseId = await idOf();
        await prepare("maintenance.agree", [leaseId, 720]);
        return [leaseId, 0, START_AT + 9 * DAY_SEC + HOUR_SEC, START_AT + 9 * DAY_SEC + 2 * HOUR_SEC, 0];
      },
    },
    { name: "power.allow", args: async () => [await idOf(), 1] },
  ];
}
