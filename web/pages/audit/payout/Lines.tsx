import { Link } from "wouter";
import { exactDigitCount } from "../../../../server/audit/exactAmounts.ts";
import { formulaText } from "../../../../server/model/formulas.ts";
import type { Line, PayoutCheck, Source, Use } from "../../../../server/model/payout/check.ts";
import type { CheckedInvoice } from "../../../../server/model/payout/invoices.ts";
import { dscrBpsOf } from "../../../../server/protocol/cover.ts";
import { invoiceNumber } from "../../../../server/protocol/leasing/invoiceNumber.ts";
import { epochOf } from "../../../../server/protocol/units.ts";
import { coverText } from "../../../../server/wording/ratios.ts";
import { AddressText } from "../../../components/AddressText.tsx";
import { Fold } from "../../../components/Fold.tsx";
import { Section } from "../../../components/Section.tsx";
import { dateText, percentText } from "../../../format.ts";
import { useWords } from "../../../language.tsx";
import { dealWords } from "../../../words/deal.ts";
import { Ledger, LedgerHeads, LedgerLine, type LineState } from "../Ledger.tsx";
import { lineId, Party, usePayout } from "./texts.tsx";

/** Further sources are in a fold, unless they differ. */
const MOST_SOURCE_COUNT = 8;
const SHARE_DIGITS = 9;

function stateOf({ differences, modelledAssets }: Line): LineState {
  return differences.length > 0 ? "differs" : modelledAssets === undefined ? "unchecked" : "agrees";
}

/** Every amount of a payout with all its digits, beside the recomputed one. */
export function Lines() {
  const texts = usePayout();
  const { facility, check, words, exact, count, perShare, tranche } = texts;
  const { sources, rent, uses, paidOut, shares, others } = check;
  const amounts = [...sources, rent, ...uses, paidOut].flatMap(({ assets, modelledAssets = 0n }) => [
    assets,
    modelledAssets,
  ]);
  const digitCount = exactDigitCount(amounts, facility.assetDecimalCount);
  const cells = (line: Line) => {
    const { key, assets, modelledAssets, differences } = line;
    // The right amount can be paid on a wrong invoice. The line then shows the figure that differs.
    const [
      left = exact(assets, digitCount),
      right = modelledAssets === undefined ? undefined : exact(modelledAssets, digitCount),
    ] = assets === modelledAssets && differences.length > 0 ? texts.sides(differences[0]!) : [];
    return { id: lineId(key), left, right, state: stateOf(line) };
  };
  const isRentOpen = check.states.rent === "unchecked" && rent.differences.length === 0;
  const sourceLine = (source: Source) => {
    const { title, about } = texts.source(source);
    const { invoice } = source;
    return (
      <LedgerLine
        key={source.key}
        {...cells(source)}
        name={invoice ? <Party account={invoice.terms.lessee} /> : title}
        about={about}
      >
        <Differences of={source.differences} />
        {invoice ? (
          <InvoiceDetails invoice={invoice} />
        ) : (
          <p>{words.sourceHint[source.kind as keyof typeof words.sourceHint]}</p>
        )}
      </LedgerLine>
    );
  };
  const paymentLine = (use: Use) => {
    const { payee, name, about } = texts.use(use);
    return (
      <LedgerLine key={use.key} {...cells(use)} name={payee ? <Party account={payee} /> : name} about={about}>
        <Differences of={use.differences} />
        <UseDetails use={use} payee={payee} />
      </LedgerLine>
    );
  };
  const rents = sources.filter(({ isRent }) => isRent);
  const folded = rents.filter((source, place) => place >= MOST_SOURCE_COUNT && stateOf(source) !== "differs");
  const [drawn, kept] = [sources.filter(({ isRent }) => !isRent), uses.filter(({ isPaidOut }) => !isPaidOut)];
  const heads = (title: string) => <LedgerHeads titles={[title, words.onChain, words.recomputed, words.equal]} />;
  return (
    <Section
      title={words.lines}
      actions={<small>{words.linesHint(facility.assetSymbol)}</small>}
      footer={<Footnote />}
      id="lines"
    >
      <Ledger length={Math.max(...amounts.map((assets) => exact(assets, digitCount).length))}>
        {heads(words.cameInHead)}
        {rents.filter((source) => !folded.includes(source)).map(sourceLine)}
        {folded.length > 0 && (
          <Fold title={<span className="payout-further">{words.further(count(folded.length))}</span>}>
            {folded.map(sourceLine)}
          </Fold>
        )}
        <LedgerLine {...cells(isRentOpen ? { ...rent, modelledAssets: undefined } : rent)} name={words.step.rent} />
        {drawn.length > 0 && heads(words.otherMoney)}
        {drawn.map(sourceLine)}
        {heads(words.wentOut)}
        {uses.filter(({ isPaidOut }) => isPaidOut).map(paymentLine)}
        <LedgerLine {...cells(paidOut)} name={words.paidOut} />
        {kept.length > 0 && heads(words.kept)}
        {kept.map(paymentLine)}
        {others.length > 0 && heads(words.otherFigures)}
        {others.map((figure) => {
          const [left, right] = texts.sides(figure);
          return (
            <LedgerLine
              key={figure.name}
              name={texts.figureName(figure.name)}
              left={left!}
              right={right}
              state="differs"
            />
          );
        })}
        {shares.length > 0 && heads(words.perShareHead)}
        {shares.map((share) => {
          const isKnown = share.modelledAssets !== undefined;
          return (
            <LedgerLine
              key={share.key}
              {...cells(share)}
              name={words.oneShareOf(tranche(share.classIndex))}
              left={isKnown ? perShare(share.perShare.onChain, SHARE_DIGITS) : words.unknown}
              right={isKnown ? perShare(share.perShare.modelled, SHARE_DIGITS) : undefined}
            >
              <Differences of={share.differences} />
              <p>
                {isKnown
                  ? words.shareFormula(exact(share.credited.modelled), exact(share.shareCount, 0))
                  : words.lacksCredits}
              </p>
              <div>
                {words.token} <AddressText value={facility.classes[share.classIndex]!.token} />
              </div>
            </LedgerLine>
          );
        })}
      </Ledger>
    </Section>
  );
}

/** Each figure of a line that differs, once. */
function Differences({ of: figures }: { of: Line["differences"] }) {
  const { words, sides, figureName } = usePayout();
  return figures
    .filter(({ name }, place) => figures.findIndex((one) => one.name === name) === place)
    .map((figure) => {
      const [onChain, modelled] = sides(figure);
      return (
        <p key={figure.name} className="bad">
          {words.difference(figureName(figure.name), onChain!, modelled!)}
        </p>
      );
    });
}

function InvoiceDetails({ invoice }: { invoice: CheckedInvoice }) {
  const { words, language, exact, hours } = usePayout();
  const { leaseId, periodIndex, terms, rent, gpuCount, dueAssets, earlierAssets, leftAssets, lateFeeAssets } = invoice;
  const number = invoiceNumber(leaseId, periodIndex);
  const given = (assets: bigint, sentence: (amount: string) => string) => assets > 0n && sentence(exact(assets));
  const ofRent = ({ fromAt, untilAt, statement }: NonNullable<typeof rent>) => {
    const { rateAssets, allocatedGpuSec, availableGpuSec, curtailedGpuSec, slaCreditAssets } = statement;
    const promisedBps = terms.sla[0]?.availabilityBps;
    return [
      words.period(dateText(fromAt, language), dateText(untilAt - 1n, language)),
      rateAssets === 0n
        ? words.fixedIs(exact(statement.baseAssets))
        : words.meteredIs(hours(allocatedGpuSec), exact(rateAssets), exact(statement.meteredAssets)),
      words.available(hours(availableGpuSec), hours(gpuCount * (untilAt - fromAt))),
      curtailedGpuSec > 0n && words.excused(hours(curtailedGpuSec)),
      promisedBps !== undefined &&
        words.uptimeIs(percentText(statement.availabilityBps, language), percentText(promisedBps, language)),
      given(slaCreditAssets, words.cutIs),
      given(statement.bonusAssets, words.bonusIs),
      given(statement.excessCreditAssets, words.excessIs),
    ];
  };
  const sentences = [
    ...(rent === undefined ? [words.earlyEnd] : ofRent(rent)),
    words.dueIs(exact(dueAssets)),
    given(earlierAssets, words.earlierIs),
    given(leftAssets, words.leftIs),
    given(lateFeeAssets, words.lateFeeIs),
  ];
  return (
    <>
      {invoice.figures.length === 0 && <p className="warn">{words.lacksMeters}</p>}
      <p>{sentences.filter(Boolean).join(words.space)}</p>
      <div className="payout-links">
        <a href={`/v1/invoices/${number}.pdf?language=${language}`} download>
          {words.invoice(number)}
        </a>
        <Link href={`/lessee?lease=${leaseId}`}>{words.lease(String(leaseId))}</Link>
        {rent && <Link href={`/audit?lot=${terms.lotId}&epoch=${epochOf(rent.untilAt) - 1n}`}>{words.lastHour}</Link>}
        <AddressText value={terms.lessee} />
      </div>
    </>
  );
}

function UseDetails({ use: { kind, formula, unpaidAssets }, payee }: { use: Use; payee: string | undefined }) {
  const { words, exact } = usePayout();
  return (
    <>
      {formula === undefined ? (
        <p>{words.useHint[kind as keyof typeof words.useHint]}</p>
      ) : (
        <p>
          {words.formulas[formula.kind]}
          <br />
          {formulaText(formula, exact).replaceAll(" %", "%")}
        </p>
      )}
      {(kind === "Reserve" || kind === "Trap") && <p>{words.onlyIncrease}</p>}
      {unpaidAssets > 0n && <p className="bad">{words.unpaid(exact(unpaidAssets))}</p>}
      {payee !== undefined && (
        <div>
          <AddressText value={payee} />
        </div>
      )}
    </>
  );
}

/** The date's other figures, as they were recomputed. */
function Footnote() {
  const { check, words, exact, language } = usePayout();
  const states: Record<string, string> = useWords(dealWords).state;
  const { date, reserveAssets }: PayoutCheck["payout"] = check.payout;
  const figure = (name: string) => date.figures.find((one) => one.name === name)?.modelled ?? 0n;
  const [reserve, trapped, service] = [figure("reserveAssets"), figure("trappedAssets"), figure("serviceAssets")];
  const sentences = [
    reserve + reserveAssets > 0n && (reserve === reserveAssets ? words.reserveStayed : words.reserveIs)(exact(reserve)),
    trapped > 0n && words.trappedIs(exact(trapped)),
    service > 0n && words.coverIs(coverText(dscrBpsOf(figure("netAssets"), service)!, language)),
    date.state.modelled !== "Performing" && words.stateIs(states[date.state.modelled]!),
  ].filter(Boolean);
  return (
    <small>
      {[...sentences, ...(sentences.length > 0 ? [words.recomputedToo] : []), words.footnote].join(words.space)}{" "}
      {words.transaction} <AddressText value={date.transactionHash} />
    </small>
  );
}
