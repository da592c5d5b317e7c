import { id } from "ethers";
import { dayOf } from "../../../server/model/deal/dates.ts";
import { FACILITY_STATES } from "../../../server/protocol/deal.ts";
import { countryBytes } from "../../../server/protocol/leaseTerms.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { withWorld, type CommandWorld, type commandWorld } from "./commandWorld.ts";

// A lot moves to a country that its loan forbids. Alice, the only lender, allows that by refinancing her own loan.
// No oracle runs, so the reporting covenant is off. This file has no test.

export const LOT = {
  model: "NVIDIA H200",
  gpus: 256,
  country: "US",
  cost: "10,000,000",
  lease: { rentPerGpuHour: "2.40" },
};
export const TRANCHE = { principal: "6,500,000", coupon: "9.5%" };
export const LOAN = {
  name: "loan",
  ownership: "loan",
  start: "2027-02-01",
  termMonths: 36,
  callableMonth: 1,
  lots: [LOT],
  operatingCosts: {},
  classes: [TRANCHE],
  covenants: { minCoverageBps: 0 },
};

export type Made = Awaited<ReturnType<CommandWorld["raise"]>>;

/** One world for a group of tests, with the loan's lot. `take` gets both before the first test. */
export function withAmendmentStage(
  take: (w: CommandWorld, lotIds: bigint[]) => void,
  ...given: Parameters<typeof commandWorld>
) {
  let w: CommandWorld;
  let lotIds: bigint[];
  withWorld(
    async (world) => {
      w = world;
      lotIds = await w.addLots(LOAN);
      take(w, lotIds);
    },
    ...given,
  );

  const stateOf = async ({ facility }: Made) => FACILITY_STATES[Number(await facility.state())];
  const debtOf = async ({ facility }: Made) => w.whole((await facility.classAt(0)).outstandingAssets);
  const move = (old: Made, next: Pick<Made, "address">, flags = "") =>
    w.run(w.operator, `exit move --from ${old.address} --to ${next.address} --yes${flags}`);

  async function claim({ facility, tokens }: Made) {
    for (const [index, holder] of [w.alice, w.operator].entries())
      if ((await tokens[index]!.claimableAssets(holder)) > 0n) await tokens[index]!.connect(holder).claim(holder);
    if ((await facility.claimableAssets(w.operator)) > 0n) await facility.connect(w.operator).withdraw(w.operator);
  }

  /** The lot goes abroad after three months. All rent is paid. */
  async function breach(file: object, untilMonth: number, ids = lotIds) {
    const old = await w.raise(file, ids);
    await old.perform();
    await w.months(ids, 0, 3);
    await w.registry.connect(w.operator).registerSite(countryBytes("GB"), id("GB"));
    await w.done(w.operator, `operator move --lot ${ids[0]} --site ${await w.registry.siteCount()} --accept-breach`);
    await w.pass(1);
    await w.months(ids, 3, untilMonth);
    await claim(old);
    return old;
  }

  /** The same loan from tomorrow on, for the months that are left, with both countries. */
  const successorOf = async (paidMonths: number, principal: number, more = {}) => ({
    ...LOAN,
    name: "successor",
    start: dayOf((await w.time.latest()) + DAY),
    termMonths: 36 - paidMonths,
    lots: [{ ...LOT, country: "GB", operatingCosts: { powerPerKWh: "0.081", colocationPerKWMonth: "184" } }],
    classes: [{ ...TRANCHE, principal: String(principal) }],
    covenants: { minCoverageBps: 0, countries: ["US", "GB"] },
    ...more,
  });

  return { stateOf, debtOf, move, claim, breach, successorOf };
}
