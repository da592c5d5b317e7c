import { inTurn, type View } from "../../chain/events.ts";
import { min, sum } from "../../protocol/bigints.ts";
import { LIVE_STATES } from "../../protocol/deal.ts";
import type { Facility } from "../../schemas/api.ts";
import type { FacilityLoan } from "../../schemas/money.ts";
import { averageRateBpsOf } from "../../wording/debtTerms.ts";
import { CREATED, type Created } from "../facility/deals.ts";
import { facilityAt } from "../facility/facilities.ts";
import type { Tokens } from "../tokens.ts";

// What an account owes as the borrower of facilities that are loans on its hardware.

/** The loans that an account owes at a view. `nowHead` is the newest block, if the view is of the past. */
export async function facilityLoansOf(
  view: View,
  tokens: Tokens,
  account: string,
  nowHead = view.head,
): Promise<FacilityLoan[]> {
  const { rows } = await view.db.query<Created>(
    `select * from (${CREATED} and e.block <= $2) f where borrower = $1 order by block, "logIndex"`,
    [account, view.head.number],
  );
  const loans = await inTurn(rows, async ({ address, settings }) => {
    // These never change. They are read at the newest block first, because the node may not have an earlier state.
    await Promise.all([
      tokens.factsOf(settings.asset, nowHead),
      tokens.accruesByDays(address, nowHead),
      tokens.isOlder(address, nowHead),
      tokens.hasWorkout(address, nowHead),
    ]);
    return facilityLoanOf((await facilityAt(view, tokens, address, false))!);
  });
  return loans.filter(({ owedAssets }) => owedAssets !== "0");
}

/**
 * The borrower owes what the senior tranches are owed. Money that is still in escrow has not been borrowed, and a
 * closed facility has no claim left.
 */
export function facilityLoanOf(facility: Facility): FacilityLoan {
  const { address, name, asset, state, classes, marginBps, drawnAssets } = facility;
  const seniors = classes.filter(({ kind }) => kind === "Senior");
  const claimAssets = LIVE_STATES.includes(state) ? sum(seniors.map((one) => BigInt(one.owedAssets))) : 0n;
  const owedAssets = state === "Funding" ? min(claimAssets, BigInt(drawnAssets)) : claimAssets;
  const rateBps = averageRateBpsOf(seniors, marginBps) ?? 0;
  return { facility: address, facilityName: name, asset, owedAssets: String(owedAssets), rateBps };
}
