import { Link } from "wouter";
import { refundPlan } from "../../../../server/actions/shares/shares.ts";
import { sum } from "../../../../server/protocol/bigints.ts";
import type { Facility } from "../../../../server/schemas/api.ts";
import { ActionButton } from "../../../action/action.tsx";
import { planned } from "../../../action/planned.tsx";
import { useLanguage, useWords } from "../../../language.tsx";
import { useOwn } from "../../../own.ts";
import { useSigns } from "../../../signs.tsx";
import { trancheName } from "../../../parts/tranche/trancheTexts.ts";
import type { Chain } from "../../../wallet/chain.ts";
import { sharesWords } from "../sharesWords.ts";
import { textsOf } from "./figureTexts.ts";
import { HoldingActions } from "./HoldingActions.tsx";

/** The account's shares of a token in the platform's markets, and their payments that wait there. */
async function readPledges({ contracts: { markets }, deployment, account }: Chain, token: string) {
  const pledges = deployment.facilities
    .flatMap((facility) => facility.markets)
    .filter(({ collateralToken }) => collateralToken === token)
    .map(async ({ id, ...params }) => {
      const [{ collateralShares, borrowShares }, incomeAssets] = await Promise.all([
        markets.position(id, account),
        markets.claimableIncome(params, account),
      ]);
      // Beside a debt the payments are not to claim, because they repay it.
      return { id, collateralShares, incomeAssets: borrowShares === 0n ? incomeAssets : 0n };
    });
  return (await Promise.all(pledges)).filter((one) => one.collateralShares + one.incomeAssets > 0n);
}

/** The connected account's shares of a facility, also pledged ones, with their actions, and the refund of a failed raise. */
export function OwnShares({ facility }: { facility: Facility }) {
  const { address, classes } = facility;
  const words = useWords(sharesWords);
  const { language } = useLanguage();
  const { coin, count, money } = textsOf({ facility, language, signs: useSigns() });
  const own = useOwn(["holdings", address], (chain) =>
    Promise.all(
      classes.map(async ({ token, symbol, classIndex }) => {
        const held = chain.contracts.classToken(token);
        const [shares, claimableAssets, pledges] = await Promise.all([
          held.balanceOf(chain.account),
          held.claimableAssets(chain.account),
          readPledges(chain, token),
        ]);
        return { shares, claimableAssets, pledges, place: { facility: address, token, symbol, classIndex } };
      }),
    ),
  );
  const rows = (own ?? []).filter((one) => one.shares + one.claimableAssets > 0n || one.pledges.length > 0);
  const cards = rows.map(({ shares, claimableAssets, pledges, place }) => (
    <div key={place.token} className="card spread" style={{ paddingBlock: 16 }}>
      <div>
        <b>{words.toClaim(money(claimableAssets + sum(pledges.map(({ incomeAssets }) => incomeAssets))))}</b>
        <small>{words.held(count(shares), trancheName(facility, classes[place.classIndex]!, language))}</small>
        {pledges.map(({ id, collateralShares, incomeAssets }) => (
          <small key={id}>
            <Link href={`/markets/${id}?tab=repay`}>{words.pledged(count(collateralShares))}</Link>
            {incomeAssets > 0n && words.waitsThere(money(incomeAssets))}
          </small>
        ))}
      </div>
      <HoldingActions place={place} coin={coin} claimableAssets={claimableAssets} />
    </div>
  ));
  const refund = planned(words.refund, (context) => refundPlan(context, address));
  return (
    <>
      {facility.state === "Refunding" && <ActionButton size="md" action={refund} />}
      {cards}
    </>
  );
}
