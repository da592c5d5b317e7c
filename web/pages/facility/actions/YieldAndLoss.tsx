import { findLoss } from "../../../../server/model/buying.ts";
import { sum } from "../../../../server/protocol/bigints.ts";
import type { Tranche, TrancheProps } from "../../../parts/tranche/useTranche.ts";
import { textsOf } from "./figureTexts.ts";

type Figures = Pick<Tranche, "yield" | "loss" | "results" | "shares" | "paidAssets" | "payments">;

/** The yield beside the loss, equally large, each with what it comes to for the shares. */
export function YieldAndLoss({ facts, of, figures }: TrancheProps & { figures: Figures }) {
  const { words, roughly, date } = textsOf(facts);
  const { results, shares, paidAssets, payments } = figures;
  const [isSenior, last] = [of.kind === "Senior", payments.at(-1)];
  const gainAssets = sum(payments.map(({ assets }) => assets)) - paidAssets;
  const lostAssets =
    shares > 0n && results.Default ? findLoss(facts.facility, of, results.Default, figures).lostAssets : 0n;
  // The equity is promised no gain, so none is stated.
  const gain =
    isSenior &&
    shares > 0n &&
    last &&
    words.gain(`${gainAssets > 0n ? "+" : ""}${roughly(gainAssets)}`, date(last.dueAt, "year"));
  const sums = [gain, lostAssets > 0n && (isSenior ? words.neverPaid : words.lost)(roughly(lostAssets))];
  return (
    <div className="pair">
      {[figures.yield, figures.loss].map(({ label, text, note, className }, place) => (
        <div key={label}>
          <small>{label}</small>
          <b className={className}>{text}</b>
          <div>
            <small>{note}</small>
            {sums[place] && (
              <small>
                <b>{sums[place]}</b>
              </small>
            )}
          </div>
        </div>
      ))}
    </div>
  );
}
