import { sum } from "../../protocol/bigints.ts";
import { answerOr, type Contracts } from "../../protocol/contracts.ts";
import { FACILITY_STATES } from "../../protocol/deal.ts";
import type { PublicDeployment } from "../../protocol/deployment.ts";
import { BPS } from "../../protocol/units.ts";
import type { ActionContext } from "../action.ts";
import { percent, sentence, type Text } from "../figures.ts";
import { listedLots, pledgedLots } from "../pledgedLots.ts";
import type { MarketPlace } from "./marketNow.ts";

// Who stands behind the deal of a market's collateral.

type FacilityPlace = PublicDeployment["facilities"][number];

/** Above this part of a tranche, the deal's own parties hold most of it. */
export const INSIDER_LIMIT_BPS = 5_000;

/** Warns a depositor in a market of the deployment file if the deal's own parties have come to hold most of its tranche. */
export async function lendingWarnings(
  { contracts, deployment }: Pick<ActionContext, "contracts" | "deployment">,
  { id, params }: MarketPlace,
): Promise<Text[]> {
  const place = deployment.facilities.find(({ markets }) => markets.some((one) => one.id === id))!;
  const heldBps = await insiderBps(contracts, place, place.classTokens.indexOf(params.collateralToken));
  if (heldBps <= INSIDER_LIMIT_BPS) return [];
  return [
    sentence(
      "The deal's sponsor, operators and lessees hold {0} of this tranche. They can borrow against it and then stop the rent or remove the hardware, at the lenders' cost. Ask the guardian to pause borrowing in this market.",
      "この案件のスポンサー、GPU事業者、リース先が、このトランシェの{0}を保有しています。持分を担保に借り入れた後で賃料を止めたりハードウェアを持ち出したりすると、損失は貸し手が負います。ガーディアンにこの市場の借入停止を依頼してください。",
      percent(BigInt(heldBps), 1),
    ),
  ];
}

/** The leases whose lessee is related or has no current rating. An id of 0 is no lease. */
export async function unratedLeaseIds(
  { leases, valuation }: Contracts,
  leaseIds: readonly bigint[],
  nowAt: bigint,
): Promise<bigint[]> {
  const areUnrated = await Promise.all(
    leaseIds.map(async (leaseId) => {
      if (leaseId === 0n) return false;
      const { lessee, isRelated } = await leases.standing(leaseId);
      const { asOfAt, maxAgeSec } = await valuation.ratingOf(lessee);
      return isRelated || asOfAt + maxAgeSec < nowAt;
    }),
  );
  return leaseIds.filter((_, index) => areUnrated[index]);
}

/** The part of a tranche that the deal's sponsor, operators and lessees hold or have posted as collateral. */
export async function insiderBps(
  contracts: Contracts,
  { address, classTokens, markets }: Pick<FacilityPlace, "address" | "classTokens" | "markets">,
  classIndex: number,
  known?: { readonly lots: readonly { leaseId: bigint; lot: { operator: string } }[] },
): Promise<number> {
  const [facility, token] = [contracts.facility(address), contracts.classToken(classTokens[classIndex]!)];
  const { lots } = known ?? (await lotsOf(contracts, address));
  const lessees = lots
    .filter(({ leaseId }) => leaseId !== 0n)
    .map(async ({ leaseId }) => (await contracts.leases.standing(leaseId)).lessee);
  const [totalShares, ...parties] = await Promise.all([
    token.totalSupply(),
    facility.sponsor(),
    answerOr(facility.borrower(), undefined),
    ...lessees,
  ]);
  const own = markets.filter(({ collateralToken }) => collateralToken === classTokens[classIndex]);
  const accounts = new Set([...parties, ...lots.map(({ lot }) => lot.operator)].filter((one) => one !== undefined));
  const held = [...accounts].flatMap((account) => [
    token.balanceOf(account),
    ...own.map(async ({ id }) => (await contracts.markets.position(id, account)).collateralShares),
  ]);
  const heldShares = sum(await Promise.all(held));
  return totalShares === 0n ? 0 : Number((heldShares * BPS) / totalShares);
}

/** A facility's pledged lots with their leases. Until its draws are over, those that it lists. */
async function lotsOf(contracts: Contracts, address: string) {
  const state = FACILITY_STATES[Number(await contracts.facility(address).state())];
  const isDrawn = state !== "Raising" && state !== "Funding";
  const lotIds = await (isDrawn ? pledgedLots : listedLots)(contracts)(address);
  const read = async (lotId: bigint) => {
    const [lot, leaseId] = await Promise.all([contracts.registry.lot(lotId), contracts.leases.leaseOf(lotId)]);
    return { lot, leaseId };
  };
  return { lots: await Promise.all(lotIds.map(read)) };
}
