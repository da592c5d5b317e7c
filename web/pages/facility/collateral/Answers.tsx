import type { CSSProperties, ReactNode } from "react";
import { findCommittedTerm, sumThrough, type BackingLot } from "../../../../server/model/backing.ts";
import { BPS } from "../../../../server/protocol/units.ts";
import { roundedParts } from "../../../../server/wording/shownAmounts.ts";
import { describeSaving } from "../../../../server/wording/earlyExit.ts";
import { Split, stressed, Vital } from "../../../components/Vital.tsx";
import { offerWords } from "../offer/offerWords.ts";
import { lossText, trancheName } from "../../../parts/tranche/trancheTexts.ts";
import { textsOf, type Losses, type Shown } from "./shown.ts";

/** A line below an answer. One with a tone is a part of the bar. */
type Line = readonly [label: string, assets: bigint | null, tone?: string];

interface AnswerProps extends Pick<Shown, "facts"> {
  title: string;
  figure: string;
  unit: string;
  isBad?: boolean;
  lines: (Line | false)[];
  digitCount?: number;
  children: ReactNode;
}

function Answer({ facts, title, figure, unit, isBad = false, lines, digitCount = 0, children }: AnswerProps) {
  const { whole } = textsOf(facts);
  const shown = lines.filter((line) => line !== false);
  const parts = shown.filter(([, , tone]) => tone !== undefined);
  const amounts = parts.map(([, assets]) => assets ?? 0n);
  const rounded = roundedParts(amounts, facts.facility.assetDecimalCount, 0n, digitCount);
  const isKnown = parts.every(([, assets]) => assets !== null);
  return (
    <Vital
      title={title}
      figure={
        <>
          <span className={isBad ? "bad" : ""}>{figure}</span> <span className="unit">{unit}</span>
        </>
      }
      scope={children}
      sketch={<Split parts={isKnown ? amounts : []} tones={parts.map(([, , tone]) => tone!)} />}
    >
      <dl className="facts">
        {shown.flatMap(([label, assets, tone], place) => [
          <dt key={label}>
            {tone && <i className="swatch" data-tone={tone} style={{ "--tone": `var(--${tone})` } as CSSProperties} />}
            {label}
          </dt>,
          <dd key={`${label} value`}>{whole(assets === null ? null : (rounded[place] ?? assets), digitCount)}</dd>,
        ])}
      </dl>
    </Vital>
  );
}

/** The collateral value and its parts. While lots are only listed, it is their depreciated cost. */
export function Behind({ facts, of, debtName, backing, cover }: Shown) {
  const { facility } = facts;
  const { words, token, heading, short, whole, percent } = textsOf(facts);
  const { lots, isPlanned, rentAssets, hardwareAssets, bookAssets, saleAssets, saleReserveAssets } = backing;
  const totalAssets = isPlanned ? bookAssets && bookAssets + saleReserveAssets : backing.totalAssets;
  const seniors = facility.classes.filter(({ kind }) => kind === "Senior");
  const owed = seniors.map((one) => (facility.state === "Raising" ? one.targetAssets : one.owedAssets));
  const named = (some: BackingLot[]) => words.lots((some.length > 0 ? some : lots).map(({ lot }) => lot.lotId));
  const rented = lots.filter((one) => one.rentAssets > 0n);
  const isKnown = totalAssets !== null;
  const restAssets = isKnown ? totalAssets - rentAssets - hardwareAssets : backing.reserveAssets;
  const lines: (Line | false)[] = isPlanned
    ? [
        [words.bookOf(named(lots)), bookAssets, "ink"],
        [words.reserve, saleReserveAssets, "control"],
      ]
    : [
        rentAssets > 0n && [words.rentOf(named(rented)), rentAssets, "senior"],
        (rentAssets > 0n ? hardwareAssets > 0n : lots.length > 0) && [
          words.gpusOf(named(lots.filter((one) => one.exitAssets !== one.rentAssets))),
          isKnown || !facility.isOlder ? hardwareAssets : null,
          "ink",
        ],
        [whole(restAssets - backing.reserveAssets) === whole(0n) ? words.reserve : words.rest, restAssets, "control"],
      ];
  const lesseeCount = new Set(rented.map(({ lease }) => lease?.lessee)).size;
  const lead = () => {
    if (isPlanned) return words.planned;
    if (!totalAssets) return lots.length > 0 ? words.notAppraised : words.noLots;
    if (lots.length === 0) return words.noLots;
    return rentAssets > 0n ? words.isRent(percent((rentAssets * BPS) / totalAssets), lesseeCount) : words.noRent;
  };
  return (
    <Answer
      facts={facts}
      title={words.behind}
      figure={heading(totalAssets)}
      unit={words.forDebt(token, short(cover[0]?.debtAssets ?? sumThrough(of, owed)), debtName)}
      lines={lines}
    >
      <b>{lead()}</b>{" "}
      {lots.length > 0 && (saleAssets === null ? words.saleUnknown : words.withoutRent(short(saleAssets)))}
    </Answer>
  );
}

/** For how long the lease with the most rent binds its lessee. */
export function Committed({ facts, of, debtName, leases, cover, outcomes }: Shown) {
  const { words, short, month, day, percent } = textsOf(facts);
  const { largest, untilAt, partBps, fixedAssets, usedAssets, isShort } = findCommittedTerm(leases, cover);
  const next = facts.calendar.find(({ state }) => state !== "Paid");
  const dues = next?.classes
    .slice(0, -1)
    .map((one) => BigInt(one.interestDueAssets ?? 0) + BigInt(one.principalDueAssets ?? 0));
  const isScheduled = next !== undefined && facts.facility.state !== "Enforcement";
  const part = partBps === null || untilAt === null ? words.forLargest : words.forPart(percent(partBps));
  const saving = describeSaving(largest?.hopedAssets ?? null, short)[facts.language];
  const isRestByUse = partBps !== null && leases.every(({ committedUntilAt: at }) => at === null || at === untilAt);
  return (
    <Answer
      facts={facts}
      title={words.committed}
      figure={untilAt === null ? words.notCommitted : words.until(month(untilAt))}
      unit={largest ? part : ""}
      isBad={isShort}
      lines={[
        [words.fixedRent, fixedAssets, "senior"],
        usedAssets !== undefined && [words.usedRent, usedAssets, "free"],
        isScheduled && [words.due(debtName, day(next.dueAt)), sumThrough(of, dues!.map(String))],
      ]}
    >
      {outcomes?.defaulter?.isOverdue && <b className="bad">{words.isOverdue} </b>}
      {largest === undefined && words.noLease}
      {largest && untilAt === null && words.byUse}
      {largest &&
        untilAt !== null &&
        stressed(
          words.way(largest.way.kind, month(largest.way.at), short(largest.way.assets), saving),
          month(largest.way.at),
        )}{" "}
      {untilAt !== null &&
        usedAssets !== undefined &&
        words.canStop(isRestByUse ? percent(BPS - BigInt(partBps)) : undefined)}
    </Answer>
  );
}

/** A tranche's loss if the largest lessee defaults today, and what that means for the visitor's shares. */
export function Lost({ facts, of, outcomes, results, equity, stake, heldShares }: Shown & Losses) {
  const { facility, language } = facts;
  const { words, unknown, shares } = textsOf(facts);
  const name = trancheName(facility, of, language);
  const { Default: result, Downturn: downturn, Leaving: leaving } = results;
  const loss = (bps: number) => lossText(bps, language);
  if (result === undefined || stake === undefined)
    return (
      <Answer facts={facts} title={words.lose} figure={unknown} unit="" isBad lines={[]}>
        {offerWords[language].noOutcomes}
      </Answer>
    );
  const lostAssets = stake.shownLossIn(result);
  const isSenior = of.kind === "Senior";
  return (
    <Answer
      facts={facts}
      title={words.lose}
      figure={result.lossBps === 0 ? words.none : loss(result.lossBps)}
      unit={isSenior ? words.ofOwed(name) : words.ofPrice}
      isBad={result.lossBps > 0}
      digitCount={stake.digitCount}
      lines={[
        [words.back, stake.assets - lostAssets, "senior"],
        [words.lost, lostAssets, "lost"],
        [heldShares > 0n ? words.stake(shares(heldShares), name, isSenior) : words.example(name), stake.assets],
      ]}
    >
      {outcomes?.defaulter ? words.ifDefault : words.ifNoRent}{" "}
      {downturn && downturn.lossBps > 0
        ? stressed(words.ifDownturn(loss(downturn.lossBps)), loss(downturn.lossBps))
        : words.canLose}{" "}
      {leaving && leaving.lossBps > 0 && isSenior && `${words.ifLeaving(loss(leaving.lossBps))} `}
      {equity?.Default?.lossBps === Number(BPS) && words.equityLoses}
    </Answer>
  );
}
