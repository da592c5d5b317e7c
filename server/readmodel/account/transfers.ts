import type { Flow as Payment } from "../../model/yields.ts";
import type { Flow } from "../../schemas/money.ts";
import { eventSql } from "../../chain/eventFields.ts";
import { inTurn, type BlockRow, type View } from "../../chain/events.ts";
import type { PastPrices } from "../facility/appraisals.ts";
import type { Ledger } from "./flows.ts";

// Shares that came or went without a price. For the yearly return they count as a payment of what they were worth then,
// so a gift is neither a gain nor a loss.

/** The newest transfers of a class that are valued by an appraisal. Older ones count with their principal. */
const APPRAISED_COUNT = 100;

/** A transfer, and the last appraisal before it, unless the class paid something between the two. */
export interface Transfer {
  readonly flow: Flow;
  readonly appraised: Pick<BlockRow, "hash"> | undefined;
}

/** The transfers of a ledger. */
export async function transfersOf({ db }: View, { held, flows }: Ledger): Promise<Transfer[]> {
  const appraised = eventSql("valuation", "Appraised", "e");
  const accrued = eventSql("classToken", ["Accrued", "LossAccrued"], "a");
  const moved = flows.filter(({ kind }) => kind === "Received" || kind === "Sent");
  const newest = new Set(moved.slice(-APPRAISED_COUNT));
  return await inTurn(moved, async (flow): Promise<Transfer> => {
    if (!newest.has(flow)) return { flow, appraised: undefined };
    const { rows } = await db.query<Pick<BlockRow, "hash">>(
      `select b.hash from events e join blocks b on b.number = e.block
       where ${appraised.is} and ${appraised.text("facility")} = $1 and e.block <= $3 and e.block > (
         select coalesce(max(a.block), -1) from events a where a.address = $2 and ${accrued.is} and a.block <= $3)
       order by e.block desc limit 1`,
      [held.deal.address, held.token, flow.blockNumber],
    );
    return { flow, appraised: rows[0] };
  });
}

/** Transfers as payments: at the exit price of their appraisal, or else with their outstanding principal. */
export async function paymentsOf(
  { held, principals }: Ledger,
  transfers: readonly Transfer[],
  pastPrices: Pick<PastPrices, "at">,
): Promise<Payment[]> {
  return await inTurn(transfers, async ({ flow, appraised }) => {
    const prices = appraised && (await pastPrices.at(held.deal.address, held.deal.tokens, appraised));
    const worth = prices?.computedAt === 0n ? undefined : prices?.classes[held.classIndex];
    const assets =
      worth === undefined || worth.shares === 0n
        ? principals.get(flow.key)!
        : (worth.exitAssets * BigInt(flow.shares)) / worth.shares;
    return { at: Number(flow.at), assets: -assets };
  });
}
