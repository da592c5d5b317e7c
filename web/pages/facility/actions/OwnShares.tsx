import { refundPlan } from "../../../../server/actions/shares/shares.ts";
import type { Facility } from "../../../../server/schemas/api.ts";
import { ActionButton } from "../../../action/action.tsx";
import { planned } from "../../../action/planned.tsx";
import { useLanguage, useWords } from "../../../language.tsx";
import { useOwn } from "../../../own.ts";
import { useSigns } from "../../../signs.tsx";
import { trancheName } from "../../../parts/tranche/trancheTexts.ts";
import { sharesWords } from "../sharesWords.ts";
import { textsOf } from "./figureTexts.ts";
import { HoldingActions } from "./HoldingActions.tsx";

/** The connected account's shares of a facility with their actions, and the refund of a failed raise. */
export function OwnShares({ facility }: { facility: Facility }) {
  const { address, classes } = facility;
  const words = useWords(sharesWords);
  const { language } = useLanguage();
  const { coin, count, money } = textsOf({ facility, language, signs: useSigns() });
  const own = useOwn(["holdings", address], ({ contracts, account }) =>
    Promise.all(
      classes.map(async ({ token, symbol, classIndex }) => {
        const held = contracts.classToken(token);
        const [shares, claimableAssets] = await Promise.all([held.balanceOf(account), held.claimableAssets(account)]);
        return { shares, claimableAssets, place: { facility: address, token, symbol, classIndex } };
      }),
    ),
  );
  const rows = (own ?? []).filter(({ shares, claimableAssets }) => shares + claimableAssets > 0n);
  const cards = rows.map(({ shares, claimableAssets, place }) => (
    <div key={place.token} className="card spread" style={{ paddingBlock: 16 }}>
      <div>
        <b>{words.toClaim(money(claimableAssets))}</b>
        <small>{words.held(count(shares), trancheName(facility, classes[place.classIndex]!, language))}</small>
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
