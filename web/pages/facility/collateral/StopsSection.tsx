import { resultsOf } from "../../../../server/model/buying.ts";
import { PREMISES } from "../../../../server/model/premises.ts";
import type { Stop } from "../../../../server/schemas/outcomes.ts";
import { percentExactText } from "../../../../server/wording/ratios.ts";
import { Glyph } from "../../../components/Glyph.tsx";
import { Grid, noted } from "../../../components/Grid.tsx";
import { Caution } from "../../../components/Hint.tsx";
import { Section } from "../../../components/Section.tsx";
import { percentText } from "../../../format.ts";
import { createTokenFormatter } from "../../../parts/tranche/explained.ts";
import { offerWords } from "../offer/offerWords.ts";
import { chanceOf } from "../offer/stack.ts";
import { lossText, trancheName } from "../../../parts/tranche/trancheTexts.ts";
import { textsOf, type Losses, type Shown } from "./shown.ts";

/** The scenarios in which rent stops: what is still paid, what the GPUs bring, and who loses what. */
export function StopsSection({ facts, of, leases, outcomes, results, equity, stake, heldShares }: Shown & Losses) {
  const { facility, language } = facts;
  const { words, unknown, whole, month, day, shares } = textsOf(facts);
  const offer = offerWords[language];
  const { stops = [], defaulter } = outcomes ?? {};
  const others = leases.filter(({ lease }) => lease.lessee !== defaulter?.lessee).map(({ lease }) => lease.lotId);
  const otherRent = others.length > 0 && words.otherRent(words.lots(others));
  const chance =
    defaulter && (defaulter.isOverdue ? offer.overdue : offer.chance(percentText(chanceOf(defaulter).bps, language)));
  const lossOf = (bps: number | undefined) =>
    bps === undefined ? unknown : bps === 0 ? words.none : lossText(bps, language);
  const late = outcomes?.lateStops ? resultsOf(facility, of, { ...outcomes, stops: outcomes.lateStops }) : {};

  const rowOf = ({ scenario, stopAt, feeAssets, sale, classOwedAssets, seniorLossAssets }: Stop) => {
    const isLeaving = scenario === "Leaving";
    const { resale, bid } = PREMISES[isLeaving ? "Base" : scenario];
    const result = results[scenario];
    const start = isLeaving ? words.atExit(day(stopAt)) : words.today;
    const when = [start, scenario === "Default" && chance].filter(Boolean);
    const thenAssets = result?.lossBps ? classOwedAssets[of.classIndex] : undefined;
    const ownAssets = thenAssets === undefined ? undefined : stake?.partOf(BigInt(thenAssets));
    const ofThen = ownAssets !== undefined && words.ofThen(whole(ownAssets, stake?.digitCount));
    const lateBps = isLeaving ? 0 : (late[scenario]?.lossBps ?? 0);
    const ifLate = result !== undefined && lateBps > result.lossBps && words.ifLate(lossText(lateBps, language));
    const later = sale && words.soldLater(whole(BigInt(sale.assets)), month(sale.soldAt));
    return [
      noted(<b>{defaulter || scenario !== "Default" ? words.stops[scenario] : words.noMoreRent}</b>, when.join(" · ")),
      isLeaving
        ? noted(
            feeAssets === "0" ? words.noFee : words.fee(whole(BigInt(feeAssets))),
            others.length > 0 ? words.andRent(words.lots(others)) : words.noNewLessee,
          )
        : noted((scenario === "Default" && otherRent) || words.nothing, words.noDamages),
      sale?.isForced
        ? noted(
            words.ofBook(percentExactText(Math.round(resale * bid * 10_000))),
            words.soldFor(whole(BigInt(sale.assets)), month(sale.soldAt)),
          )
        : noted(offer.noSale, later ?? (seniorLossAssets === "0" && words.isRepaid)),
      noted(
        <b className={`figure small ${result?.lossBps === 0 ? "" : "loss"}`}>{lossOf(result?.lossBps)}</b>,
        thenAssets ? words.thenOwed : ifLate,
      ),
      result && stake ? noted(whole(-stake.shownLossIn(result, ownAssets), stake.digitCount), ofThen) : unknown,
      lossOf(equity?.[scenario]?.lossBps),
    ];
  };
  return (
    <Section
      title={words.ifStops}
      lead={words.stopsLead}
      className="stops"
      actions={
        <a className="link" href="#assumptions">
          {words.assumptions} <Glyph name="arrow" />
        </a>
      }
      footer={<Caution lead={offer.canBeWorse}>{words.caution}</Caution>}
    >
      <Grid
        caption={words.ifStops}
        titles={[
          ...Object.values(words.stopTitles),
          words.lossTitle(trancheName(facility, of, language), of.kind === "Senior"),
          heldShares > 0n
            ? words.onShares(shares(heldShares))
            : words.onExample(stake ? createTokenFormatter(facts)(stake.assets) : unknown),
          ...(equity ? [words.lossTitle(trancheName(facility, facility.classes.at(-1)!, language), false)] : []),
        ]}
        textCount={3}
        rows={stops.map(rowOf)}
      />
    </Section>
  );
}
