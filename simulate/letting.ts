import { leaseTermsOf } from "../server/model/deal/leases.ts";
import { calendarOf, later } from "../server/model/dealTerms.ts";
import type { Deal, DealLease } from "../server/model/dealFile.ts";
import type { LeaseTermsJson } from "../server/protocol/leasing/drafts.ts";
import { openingData, signTerms } from "../server/protocol/leaseTerms.ts";
import { domainOf } from "../server/protocol/typed.ts";
import { BPS } from "../server/protocol/units.ts";
import { averageRentAssets, hourlyAssets, todaysAssets } from "./prices.ts";
import type { Scene } from "./stage.ts";

/** How a run lets a lot. */
export interface Letting {
  payee: string;
  /** The index that the rent follows; undefined if the rent is as agreed. */
  rateIndex: string | undefined;
  /** After a default: the deal's month from which the lot is let again, and the part of the agreed rent. */
  again?: { month: number; rentBps: number };
}

/** Opens a lease of the deal with its lessee's signature and returns its id. */
export async function openLease(
  scene: Scene,
  leaseIndex: number,
  { payee, rateIndex, again }: Letting,
): Promise<bigint> {
  const { deal, chain, addresses, asset, lotIds, parties, as } = scene;
  const [lease, lessee] = [deal.leases[leaseIndex]!, parties.lessees[leaseIndex]!];
  let terms = leaseTermsOf(deal, lease, { lotId: lotIds[lease.lot]!, lessee: lessee.address, payee, asset });
  if (again !== undefined) terms = remainderOf(deal, lease, terms, again);
  if (rateIndex !== undefined) terms = linkedTo(deal, lease, terms, rateIndex);
  const { leases } = as(parties.operator);
  const signature = await signTerms(lessee, domainOf(await leases.eip712Domain()), terms);
  await chain.send(() =>
    parties.operator.sendTransaction({ to: addresses.leases, data: openingData(terms, signature) }),
  );
  return await leases.leaseCount();
}

/** The rest of a lease. A pledged lot cannot be let in steps, so the rent is the average of the months that are left. */
function remainderOf(
  deal: Deal,
  lease: DealLease,
  { rentSteps: _steps, ...terms }: LeaseTermsJson,
  { month, rentBps }: NonNullable<Letting["again"]>,
): LeaseTermsJson {
  const pastCount = month - lease.startMonth;
  const scaled = (assets: bigint) => String((assets * BigInt(rentBps)) / BPS);
  return {
    ...terms,
    startAt: String(later(calendarOf(deal).startAt, month)),
    periodCount: lease.months - pastCount,
    baseRentAssets: scaled(averageRentAssets(deal, lease, pastCount)),
    gpuHourRateAssets: scaled(BigInt(terms.gpuHourRateAssets)),
    exit: { ...terms.exit, minPeriodCount: terms.exit.minPeriodCount - pastCount },
  };
}

function linkedTo(
  deal: Deal,
  lease: DealLease,
  { rentSteps: _steps, ...terms }: LeaseTermsJson,
  source: string,
): LeaseTermsJson {
  const hourly = hourlyAssets(deal, lease);
  const participationBps = Number((hourly * BPS) / todaysAssets(deal, deal.lots[lease.lot]!.model));
  return {
    ...terms,
    pricing: "IndexLinked",
    baseRentAssets: "0",
    gpuHourRateAssets: "0",
    index: { source, participationBps, floorAssets: "0", capAssets: String(10n * hourly) },
    tripleNet: false,
  };
}
