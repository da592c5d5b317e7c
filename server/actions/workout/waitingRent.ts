import { readDrawn } from "../../model/call/priceNow.ts";
import { computeTableAssets } from "../../model/call/table.ts";
import { readCallTable } from "../../protocol/financing/callTable.ts";
import { chainTimeAt, type ActionContext } from "../action.ts";
import { sentence, time } from "../figures.ts";
import { inCents, namedUnitOf } from "../operator/amounts.ts";
import { lotsOf } from "../pledged.ts";
import { stopping } from "../risks.ts";

// An entry of a table of call prices includes the rent of its period, and the facility keeps what it has collected of
// that. So a call between the collection and the payment date pays for the same rent twice.

/** Stops a call at the table's price while collected rent waits for a payment date that lowers this price. */
export async function findWaitingRent(context: ActionContext, address: string, priceAssets: bigint) {
  const { contracts } = context;
  const pricesWad = await readCallTable(contracts, address);
  if (pricesWad.length === 0) return [];
  const facility = contracts.facility(address);
  const [count, dateAt, asset] = await Promise.all([
    facility.paymentCount(),
    facility.nextPaymentAt(),
    facility.asset(),
  ]);
  // A date that has come is run before the call.
  if (dateAt <= (await chainTimeAt(context))) return [];
  const drawnAssets = await readDrawn(contracts, address, await lotsOf(context, address));
  const nextAssets = computeTableAssets(pricesWad, Number(count) + 1, drawnAssets);
  if (priceAssets !== computeTableAssets(pricesWad, Number(count), drawnAssets) || nextAssets >= priceAssets) return [];
  const rentAssets =
    (await facility.periodRentAssets()) + (await contracts.leases.collectableOf(address, asset)).rentAssets;
  if (rentAssets === 0n) return [];
  const unit = await namedUnitOf(context, asset);
  const text = sentence(
    "The table of call prices sets the price of {0}, and the investors also keep {1} of rent that is collected already. After the payment date {2}, the table's price is {3}. Wait until then.",
    "価格{0}は償還価格表によるもので、投資家は回収済みの賃料{1}も受け取ります。分配日{2}の後は、表の価格は{3}になります。それまでお待ちください。",
    inCents(priceAssets, unit),
    inCents(rentAssets, unit),
    time(dateAt),
    inCents(nextAssets, unit),
  );
  return [stopping("waitingRent", text)];
}
