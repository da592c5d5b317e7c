import type { CSSProperties, MouseEvent, ReactNode } from "react";
import type { Line, Source, Use } from "../../../../server/model/payout/check.ts";
import { shownName } from "../../../../server/wording/givenNames.ts";
import { termText } from "../../../../server/wording/shownAmounts.ts";
import { amountText, percentText } from "../../../format.ts";
import { layOut, type Place, type Ribbon } from "./layout.ts";
import { classOf, lineId, Party, usePayout } from "./texts.tsx";

// Steps 3 to 6 of a payout as a picture. Each box and label opens its line below.

/** Further sources share the last card. */
const MOST_CARD_COUNT = 4;
/** With more cards than these, none shows how its amount comes about. */
const MOST_DETAILED_COUNT = 3;
const [CARD_PX, FACT_PX, ARROW_PX] = [98, 19, 80];
/** The width of the picture, and where its ribbons start, bend and end. payout.css has the same columns. */
const WIDTH = 1198;
const X = { card: 596, pool: 652, leave: 756, band: 812, end: 1018, box: 1040 };

type Texts = ReturnType<typeof usePayout>;
type Fact = readonly [label: string, value: string];

export function useMoneyPicture(lotCount: number) {
  const texts = usePayout();
  const { facility, check, words, language, unit, money, rounded, tranche } = texts;
  const { sources, uses, shares } = check;
  const ownCount = sources.length > MOST_CARD_COUNT ? MOST_CARD_COUNT - 1 : sources.length;
  const groups = [...sources.slice(0, ownCount).map((one) => [one]), sources.slice(ownCount)].filter(
    (group) => group.length > 0,
  );
  const facts = groups.map((group) => (groups.length > MOST_DETAILED_COUNT ? [] : factsOf(group[0]!, texts)));
  const layout = layOut({
    cards: groups.map((group, place) => ({ assets: sumOf(group), height: CARD_PX + FACT_PX * facts[place]!.length })),
    bands: uses.map((use) => {
      const classIndex = use.assets > 0n ? classOf(use) : undefined;
      return { assets: use.assets, hasNote: use.unpaidAssets > 0n, ...(classIndex !== undefined && { classIndex }) };
    }),
    classIndexes: shares.map(({ classIndex }) => classIndex),
  });
  const toneOf = (classIndex: number | undefined) => {
    if (classIndex === undefined) return "";
    return facility.classes[classIndex]!.kind === "Residual" ? "equity" : classIndex % 2 === 0 ? "senior" : "junior";
  };
  const lotTops = lotCount === 2 ? [ARROW_PX, layout.height - ARROW_PX] : lotCount > 0 ? [layout.height / 2] : [];
  const arrows = [
    ...lotTops.map((top) => `M183 ${top}h31`),
    ...layout.cards
      .filter((_, place) => groups[place]!.some(({ invoice }) => invoice?.rent !== undefined))
      .map(({ top, height }) => `M383 ${top + Math.min(ARROW_PX, 0.4 * height)}h42`),
  ];
  const isAllRent = sources.every(({ isRent }) => isRent);

  return {
    height: layout.height,
    ribbons: (
      <svg className="payout-ribbons" viewBox={`0 0 ${WIDTH} ${layout.height}`} preserveAspectRatio="none" aria-hidden>
        <path className="arrow" d={arrows.map((shaft) => `${shaft}m-4 -4l4 4-4 4`).join("")} />
        {layout.inward.map((ribbon, place) => (
          <path key={`in ${place}`} d={pathOf(ribbon, [X.card, X.pool])} />
        ))}
        {layout.outward.map((ribbon, place) => (
          <path
            key={`out ${place}`}
            className={`${toneOf(classOf(uses[place]!))} ${ribbon.height < 6 ? "thin" : ""} ${wrongOf([uses[place]!])}`}
            d={pathOf(ribbon, [X.leave, X.band, X.end, X.box])}
          />
        ))}
      </svg>
    ),
    invoices: groups.map((group, place) => (
      <Card key={group[0]!.key} sources={group} facts={facts[place]!} place={layout.cards[place]!} />
    )),
    rent: (
      <div className={`payout-pool ${check.states.rent === "differs" ? "wrong" : ""}`} style={placed(layout.pool)}>
        <span>
          <bdi>{shownName(facility.name, language)}</bdi>
          <br />
          {isAllRent ? words.received : words.had}
        </span>
        <Sum text={isAllRent ? money(check.rent.assets) : rounded(...sources)} room={92} />
        {unit}
      </div>
    ),
    payments: uses.map((use, place) => (
      <Band key={use.key} use={use} tone={toneOf(classOf(use))} place={layout.labels[place]!} />
    )),
    shares: shares.map((share, place) => {
      const paid = uses.filter((use) => classOf(use) === share.classIndex);
      const isKnown = share.modelledAssets !== undefined;
      const total = !isKnown || sumOf(paid) === share.assets ? rounded(...paid) : money(share.assets);
      const shareCount = amountText(share.shareCount, facility.assetDecimalCount, language, 0);
      return (
        <Opener
          key={share.key}
          lines={[share]}
          className={`payout-share ${toneOf(share.classIndex)}`}
          place={layout.boxes[place]!}
        >
          <span>{words.perShareOf(tranche(share.classIndex))}</span>
          <Sum text={isKnown ? texts.perShare(share.perShare.onChain) : words.unknown} room={108} />
          <small>{words.among(total, shareCount)}</small>
        </Opener>
      );
    }),
  };
}

function sumOf(lines: readonly Line[]): bigint {
  return lines.reduce((sum, { assets }) => sum + assets, 0n);
}

function wrongOf(lines: readonly Line[]): string {
  return lines.some(({ differences }) => differences.length > 0) ? "wrong" : "";
}

function placed({ top, height }: Place): CSSProperties {
  return { "--top": `${top}px`, "--size": `${height}px` } as CSSProperties;
}

/** A ribbon bends between the first two places, runs level to the third, and bends again if it has a third top. */
function pathOf(
  { tops: [from = 0, top = 0, end], height }: Ribbon,
  [x0 = 0, x1 = 0, x2 = x1, x3 = x2]: number[],
): string {
  const bend = (xa: number, ya: number, xb: number, yb: number) =>
    `C${(xa + xb) / 2} ${ya} ${(xa + xb) / 2} ${yb} ${xb} ${yb}`;
  const thickness = height === 0 ? 0 : Math.max(1, height);
  const tail =
    end === undefined
      ? `v${thickness}`
      : `${bend(x2, top, x3, end)}h8v${thickness}h-8${bend(x3, end + thickness, x2, top + thickness)}`;
  return `M${x0} ${from}${bend(x0, from, x1, top)}H${x2}${tail}H${x1}${bend(x1, top + thickness, x0, from + thickness)}z`;
}

/** How an invoice comes to what it brought. */
function factsOf({ invoice }: Source, { words, money, hours, language, facility }: Texts): Fact[] {
  if (invoice === undefined) return [];
  const { terms, rent, dueAssets, earlierAssets, leftAssets, lateFeeAssets } = invoice;
  const facts: Fact[] = [];
  const add = (label: string, assets: bigint, sign: string) => assets > 0n && facts.push([label, sign + money(assets)]);
  if (rent !== undefined) {
    const { statement } = rent;
    const isFixed = statement.rateAssets === 0n;
    if (isFixed) facts.push([words.fixedRent, money(statement.baseAssets)]);
    else
      facts.push(
        [words.hoursUsed, hours(statement.allocatedGpuSec)],
        [words.hourPrice, `× ${termText(statement.rateAssets, facility.assetDecimalCount)}`],
      );
    const promisedBps = terms.sla[0]?.availabilityBps;
    if (promisedBps !== undefined && (isFixed || statement.slaCreditAssets > 0n))
      facts.push(
        [words.uptime, percentText(statement.availabilityBps, language)],
        [words.promised, percentText(promisedBps, language)],
        [words.cut, statement.slaCreditAssets === 0n ? words.none : `−${money(statement.slaCreditAssets)}`],
      );
    add(words.bonus, statement.bonusAssets, "+");
    add(words.excess, statement.excessCreditAssets, "−");
  }
  if (earlierAssets + leftAssets + lateFeeAssets > 0n) facts.push([words.due, money(dueAssets)]);
  add(words.paidEarlier, earlierAssets, "−");
  add(words.stillOwed, leftAssets, "−");
  add(words.lateFee, lateFeeAssets, "+");
  return facts;
}

function Card({ sources, facts, place }: { sources: readonly Source[]; facts: readonly Fact[]; place: Place }) {
  const texts = usePayout();
  const { words, rounded, count } = texts;
  const [first] = sources as [Source];
  const { invoice } = first;
  const { title, about } = texts.source(first);
  const isGroup = sources.length > 1;
  const uncheckedCount = sources.filter(({ modelledAssets }) => modelledAssets === undefined).length;
  const isAllDue = !isGroup && invoice?.dueAssets === first.assets;
  const label = uncheckedCount === sources.length ? words.state.unchecked : isAllDue ? words.due : words.cameIn;
  return (
    <Opener lines={sources} className={`payout-card ${uncheckedCount > 0 ? "unchecked" : ""}`} place={place}>
      <div>
        <b>{isGroup ? words.further(count(sources.length)) : title}</b>
        <small>
          {isGroup ? (
            uncheckedCount > 0 ? (
              words.uncheckedCount(count(uncheckedCount))
            ) : (
              words.seeLines
            )
          ) : invoice === undefined ? (
            about
          ) : (
            <Party account={invoice.terms.lessee} />
          )}
        </small>
      </div>
      {facts.length > 0 && (
        <dl>
          {facts.map(([name, value]) => (
            <div key={name}>
              <dt>{name}</dt>
              <dd>{value}</dd>
            </div>
          ))}
        </dl>
      )}
      <div className="payout-total">
        <small>{uncheckedCount === sources.length ? "" : label}</small>
        <Sum text={rounded(...sources)} room={108} />
      </div>
      {uncheckedCount === sources.length && <em>{label}</em>}
    </Opener>
  );
}

function Band({ use, tone, place }: { use: Use; tone: string; place: Place & { isAbove: boolean } }) {
  const texts = usePayout();
  const { words, rounded, money } = texts;
  const { payee, name, about } = texts.use(use);
  return (
    <Opener lines={[use]} className={`payout-band ${tone} ${place.isAbove ? "above" : ""}`} place={place}>
      <span>
        <b>{payee === undefined ? name : <Party account={payee} />}</b>
        <span>{about}</span>
      </span>
      <b>{rounded(use)}</b>
      {use.unpaidAssets > 0n && <small className="bad">{words.unpaid(money(use.unpaidAssets))}</small>}
    </Opener>
  );
}

/** A large amount, which shrinks to fit so many pixels. */
function Sum({ text, room }: { text: string; room: number }) {
  return (
    <b className="payout-sum" style={{ "--fit": `${(1.85 * room) / text.length}px` } as CSSProperties}>
      {text}
    </b>
  );
}

interface OpenerProps {
  lines: readonly Line[];
  className: string;
  place: Place;
  children: ReactNode;
}

/** A link to the first of some lines, or to the first that differs. */
function Opener({ lines, className, place, children }: OpenerProps) {
  const id = lineId((lines.find(({ differences }) => differences.length > 0) ?? lines[0]!).key);
  const open = (event: MouseEvent) => {
    event.preventDefault();
    const fold = document.getElementById(id) as HTMLDetailsElement;
    fold.open = true;
    fold.querySelector("summary")!.focus({ preventScroll: true });
    fold.scrollIntoView({ block: "nearest" });
  };
  return (
    <a href={`#${id}`} className={`${className} ${wrongOf(lines)}`} style={placed(place)} onClick={open}>
      {children}
    </a>
  );
}
