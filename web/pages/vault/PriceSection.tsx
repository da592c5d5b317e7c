import type { CSSProperties } from "react";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import type { VaultOutlook } from "../../../server/schemas/vaultOutlook.ts";
import { Figure, Figures } from "../../components/Figure.tsx";
import { Hint } from "../../components/Hint.tsx";
import { Section } from "../../components/Section.tsx";
import { dateText, numberText, percentText, priceText } from "../../format.ts";
import { floorToDay, listGaps, type Gap } from "./priceGaps.ts";
import { placePrices, type PriceLines, type PricePoint } from "./priceLines.ts";
import type { VaultFormatter } from "./vaultFormatter.tsx";

/** Over a longer time, a day needs its year. */
const SHORT_SEC = 300 * DAY_SEC;
const NAMED_GAP_COUNT = 3;

interface PriceProps {
  formatter: VaultFormatter;
  outlook: VaultOutlook;
}

/** A share's price over time, and its gains as they were. They are not annualised, because months differ in length. */
export function PriceSection({ formatter, outlook }: PriceProps) {
  const { words, language, vault } = formatter;
  const isValued = vault.isUsable && vault.totalShares !== "0";
  const gap = vault.totalShares === "0" ? "Empty" : "NoValue";
  const prices: VaultOutlook["prices"] = [
    // Today's price may not be stored yet, and the vault's present state then speaks for today.
    ...outlook.prices.filter(({ at, exitWad }) => exitWad !== null || +at < floorToDay(outlook.asOfAt)),
    isValued ? { at: outlook.asOfAt, exitWad: vault.exitWad } : { at: outlook.asOfAt, exitWad: null, gap },
  ];
  const lines = placePrices(prices);
  const first = lines?.labelled[0];
  let title = words.priceOverTime;
  if (isValued && first !== undefined && first.exitWad !== "0") {
    const gainBps = Math.round((Number(vault.exitWad) / Number(first.exitWad) - 1) * 10_000);
    const toTitle = gainBps < 0 ? words.fell : words.gained;
    title = toTitle(percentText(Math.abs(gainBps), language), dateText(first.at, language));
  }
  const gains = (
    <Figures>
      {outlook.earnings.map(({ dayCount, earned }) => (
        <Figure
          key={dayCount}
          label={words.inDays(dayCount)}
          tone={earned !== null && earned.gainBps < 0 ? "bad" : undefined}
          isText={earned === null}
        >
          {earned === null ? (
            <span title={words.noGain}>{words.unknown}</span>
          ) : (
            <span title={words.since(dateText(earned.fromAt, language), priceText(earned.fromWad, language))}>
              {(earned.gainBps > 0 ? "+" : "") + percentText(earned.gainBps, language)}
            </span>
          )}
        </Figure>
      ))}
    </Figures>
  );
  return (
    <Section title={title} lead={words.priceLead} actions={gains} className="vault-price">
      {lines ? <PriceChart formatter={formatter} outlook={outlook} lines={lines} /> : <Hint>{words.noPrices}</Hint>}
      {outlook.prices.length > 0 && <GapNotes formatter={formatter} gaps={listGaps(prices)} />}
    </Section>
  );
}

/** One sentence for each reason why days have no price, with its newest gaps. */
function GapNotes({ formatter: { words, language }, gaps }: { formatter: VaultFormatter; gaps: readonly Gap[] }) {
  const toDays = ({ firstAt, lastAt }: Gap) =>
    firstAt === lastAt
      ? dateText(firstAt, language)
      : words.between(dateText(firstAt, language), dateText(lastAt, language));
  return [...new Set(gaps.map(({ reason }) => reason))].map((reason) => {
    const own = gaps.filter((gap) => gap.reason === reason);
    const named = own.slice(-NAMED_GAP_COUNT).map(toDays);
    const text = words.noPrice(named.join(words.dayDivider), own.length - named.length, words.gaps[reason]);
    return <Hint key={reason}>{text}</Hint>;
  });
}

const toPath = (points: readonly PricePoint[]) => `M${points.map(({ x, y }) => `${x} ${y}`).join("L")}`;
const toPlace = ({ x = 0, y }: { x?: number; y: number }) => ({ "--x": `${x}%`, "--y": `${y}%` }) as CSSProperties;

function PriceChart({ formatter: { words, language }, outlook, lines }: PriceProps & { lines: PriceLines }) {
  const { levels, digitCount, runs, falls, labelled } = lines;
  const [first, last] = [labelled[0]!, labelled.at(-1)!];
  const toPrice = ({ exitWad }: PricePoint) => priceText(exitWad, language);
  const toDay = ({ at }: PricePoint) =>
    at === outlook.asOfAt
      ? words.today
      : dateText(at, language, at === first.at || +last.at - +first.at > SHORT_SEC ? "date" : "day");
  const [from, until] = [dateText(first.at, language), dateText(last.at, language)];
  return (
    <div className="vault-chart" role="img" aria-label={words.priceCourse(toPrice(first), from, toPrice(last), until)}>
      {levels.map((level) => (
        <div key={level.price} className="vault-level" style={toPlace(level)}>
          <span>{numberText(level.price, language, digitCount)}</span>
        </div>
      ))}
      <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
        <path data-line="area" d={runs.map((run) => `${toPath(run)}V100H${run[0]!.x}z`).join("")} />
        {/* The last step has no length, so that a single price between two gaps shows as a dot. */}
        <path data-line="price" d={runs.map((run) => `${toPath(run)}h0`).join("")} />
        <path data-line="fall" d={falls.map(toPath).join("")} />
      </svg>
      {labelled.map((point) => (
        <div
          key={point.at}
          className="vault-point"
          data-end={point === first ? "first" : point === last ? "last" : undefined}
          style={toPlace(point)}
        >
          <b>{toPrice(point)}</b>
          <span>{toDay(point)}</span>
        </div>
      ))}
    </div>
  );
}
