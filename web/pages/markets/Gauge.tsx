import type { CSSProperties } from "react";
import { calmLimitWad, roomBpsOf, toneOf } from "../../../server/actions/lending/markets.ts";
import type { MarketPrice } from "../../../server/model/market.ts";
import { BPS, WAD } from "../../../server/protocol/units.ts";
import { percentExactText, percentUpText } from "../../../server/wording/ratios.ts";
import { bpsOfWad } from "../../format.ts";
import type { ShownLoan } from "./loanDraft.ts";
import type { MarketFormatter } from "./marketFormatter.tsx";

interface GaugeProps {
  before: ShownLoan;
  after: ShownLoan;
  price: MarketPrice;
  /** Gets the debt at the handle's new place. */
  onDrag: ((owedAssets: bigint) => void) | undefined;
  formatter: MarketFormatter;
}

/** The scale runs a fifth beyond the market's limit. */
const SCALE = 1.2;
const STEP_BPS = 10;

/** A loan's loan to value between zero, the suggested limit and liquidation, and the price at which that begins. */
export function Gauge({ before, after, price: { price, lltvWad }, onDrag, formatter }: GaugeProps) {
  const { loan: words, percent, count, money } = formatter;
  const { owedAssets, collateralAssets, loanToValueBps, liquidationPrice } = after;
  const [calmBps, limitBps] = [bpsOfWad(calmLimitWad(lltvWad)), bpsOfWad(lltvWad)];
  const endBps = Math.round((limitBps * SCALE) / STEP_BPS) * STEP_BPS;
  const at = (bps: number) => `${(100 * Math.min(bps, endBps)) / endBps}%`;
  const isUnknown = price === null && owedAssets > 0n;
  const shownBps = isUnknown ? 0 : (loanToValueBps ?? endBps);
  const wasBps = before.owedAssets > 0n && before.loanToValueBps !== loanToValueBps ? before.loanToValueBps : null;
  const tone = toneOf(after) ?? "";
  const hasLine = owedAssets > 0n && liquidationPrice !== null;
  const room = after.healthWad !== null && after.healthWad <= WAD ? words.reached : words.room;
  const places = { "--at": at(shownBps), "--was": at(wasBps ?? 0), "--calm": at(calmBps), "--limit": at(limitBps) };
  return (
    <div className="loan-gauge" data-testid="gauge">
      <div className="loan-heads" aria-live="polite">
        <div>
          <small>{words.loanToValue}</small>
          <b className={`figure ${tone}`}>
            {wasBps !== null && <span className="loan-was">{percentUpText(wasBps, 1)} → </span>}
            {isUnknown ? words.unknown : loanToValueBps === null ? "—" : percentUpText(loanToValueBps, 1)}
          </b>
          <small>
            {owedAssets + after.collateralShares === 0n
              ? words.ratioMeans
              : collateralAssets === null
                ? words.debtOnly(money(owedAssets))
                : words.partOf(count(owedAssets), money(collateralAssets))}
          </small>
        </div>
        <div>
          <small>{words.fallsTo}</small>
          <b className={`figure ${tone}`}>{hasLine ? formatter.price(liquidationPrice) : "—"}</b>
          <small>
            {!hasLine
              ? owedAssets === 0n && words.noLine
              : price === null
                ? words.noPriceToday
                : room(percent(roomBpsOf(after)), formatter.priceText(price))}
          </small>
        </div>
      </div>
      <div className="loan-scale" data-tone={tone} style={places as CSSProperties}>
        <div className="loan-track" />
        {onDrag !== undefined && (
          <input
            type="range"
            aria-label={words.loanToValue}
            aria-valuetext={percentUpText(shownBps, 1)}
            max={endBps}
            step={STEP_BPS}
            value={shownBps}
            onChange={({ currentTarget }) => onDrag((collateralAssets! * BigInt(currentTarget.value)) / BPS)}
          />
        )}
        {wasBps !== null && <i className="loan-before" title={words.now} />}
        {!isUnknown && (owedAssets > 0n || onDrag !== undefined) && (
          <>
            <i className="loan-handle" />
            <b className="loan-name">{words.yourLoan}</b>
          </>
        )}
        <span className="loan-stop">0%</span>
        <span className="loan-stop" data-stop="calm">
          <b>{words.suggested(percent(calmBps, 0))}</b>
          {Boolean(collateralAssets) && money((collateralAssets! * calmLimitWad(lltvWad)) / WAD)}
        </span>
        <span className="loan-stop" data-stop="limit">
          <b>{words.liquidation(percentExactText(limitBps))}</b>
          {Boolean(collateralAssets) && money(after.maxAssets!)}
        </span>
      </div>
    </div>
  );
}
