import { AbiCoder, MaxUint256, type TransactionRequest } from "ethers";
import { callsOf, type ActionContext } from "../../../server/actions/action.ts";
import { payOff } from "../../../server/actions/workout/payoff.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import type { Addresses } from "../../../server/protocol/deployment.ts";
import { Refusal } from "../../../server/protocol/refusal.ts";
import { ENFORCEMENT } from "../../contracts/facilityWorld.ts";
import { placeOf } from "../chain/contracts.ts";
import { refused } from "../refusal.ts";
import { hold } from "../violation.ts";
import { accepted, type Life } from "./life.ts";
import { takeBack } from "./recourse.ts";

export const COVER = "enforced loan is covered";

/** The borrower of a loan in enforcement sends what `workout pay-off` plans. That must end the sale of its lots. */
export async function cover(life: Life): Promise<void> {
  const { facility, stage, funded, lots, pledged, stops, coverPlan } = life;
  const isTime = coverPlan === "at once" || (coverPlan === "after a sale" && pledged.length < lots.length);
  if (!isTime || pledged.length === 0 || stops.size > 0 || (await facility.state()) !== ENFORCEMENT) return;
  life.coverPlan = undefined;
  // It would rather have its leases back at once, whatever that costs its partner.
  await takeBack(life, () => facility.connect(stage.people.operator).payOff(MaxUint256)).catch(refused);
  const [address, account, { provider }] = [placeOf(facility), stage.people.operator.address, stage.ethers];
  const addresses: Addresses = { ...funded.addresses, facilities: placeOf(stage.facilities) };
  // The game's chain returns a revert as data, which has a selector before its words. The command expects an error.
  const call = async (request: TransactionRequest) => {
    const answer = await provider.call(request);
    if (answer.length % 64 !== 2) throw AbiCoder.getBuiltinCallException("call", {}, answer);
    return answer;
  };
  const context = {
    contracts: contractsAt(addresses, { provider, call }),
    provider,
    account,
    deployment: { startBlock: 1, addresses, facilities: [{ address, name: "loan" }] },
    asset: { symbol: "USD", decimalCount: 6 },
  } as unknown as ActionContext;
  const plan = await payOff.plan(context, { facility: address, maxPrice: undefined }).catch((error: unknown) => {
    if (!(error instanceof Refusal) || error.code !== "Workout_PaidOff") throw error;
    return undefined;
  });
  if (plan === undefined) return;
  for (const { to, data, label } of callsOf(plan))
    hold((await stage.clock.send(account, to, data)).status === "0x1", `a payoff failed at "${label.en}"`);
  for (const { lotId } of pledged)
    hold(!(await accepted(facility.auctionPriceAssets(lotId))), "a lot is still offered after its loan was covered");
  life.isCovered = true;
  life.happenings.add(COVER);
}
