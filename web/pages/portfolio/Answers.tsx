import type { CSSProperties, ReactNode } from "react";
import { netValueOf } from "../../../server/model/netValue.ts";
import { sum } from "../../../server/protocol/bigints.ts";
import { BPS } from "../../../server/protocol/units.ts";
import type { Wealth } from "../../../server/schemas/money.ts";
import { Fact } from "../../components/Fact.tsx";
import { Loading } from "../../components/States.tsx";
import { Split, stressed, Vital } from "../../components/Vital.tsx";
import { countText, dateText, percentText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { Bare, useBareText } from "./amounts.tsx";
import { answerWords } from "./answerWords.ts";
import { earningsOf, isNothing, keepNextYear, knownSum, ownShares, PAYMENT_PARTS, sumPayments } from "./figures.ts";
import { findMarket, listTranches, listVaults, sumRepaying, type Books } from "./holdings.ts";
import type { Coming } from "./useComing.ts";

/** The colour tokens of a payment's parts. */
export const PAYMENT_TONES = { interest: "senior", principal: "senior-soft", equity: "equity" } as const;

interface AnswerProps {
  /** The account's books in one token. */
  books: Books;
  of: Wealth;
}

/** What the account owns in one token, what it has earned, and what comes next. */
export function Answers({ coming, ...props }: AnswerProps & { coming: Coming }) {
  return (
    <section className="card section vitals answers">
      <Owned {...props} />
      <Earned {...props} />
      <Next {...props} coming={coming} />
    </section>
  );
}

/** An amount with its name. One with a tone is a part of a bar. */
export function Line({ label, assets, tone }: { label: string; assets: bigint | string | null; tone?: string }) {
  const swatch = tone && (
    <i className="swatch" data-tone={tone} style={{ "--tone": `var(--${tone})` } as CSSProperties} />
  );
  return (
    <Fact
      label={
        <>
          {swatch}
          {label}
        </>
      }
    >
      <Bare assets={assets} />
    </Fact>
  );
}

function Headline({ unit, className, children }: { unit: string; className?: string; children: ReactNode }) {
  return (
    <>
      <span className={className}>{children}</span> <span className="unit">{unit}</span>
    </>
  );
}

function Owned({ books, of }: AnswerProps) {
  const words = useWords(answerWords);
  const { loans, facilityLoans = [] } = books.portfolio;
  const ownAssets = netValueOf({ ...of, cashAssets: "0" }, of.assetDecimalCount);
  const owedAssets = knownSum([of.debtAssets, of.facilityDebtAssets], of.assetDecimalCount)!;
  const investmentCount =
    listTranches(books).filter(({ position }) => ownShares(position) > 0n).length +
    listVaults(books).filter(({ valueAssets }) => valueAssets !== "0").length +
    loans.filter(({ supplyAssets }) => supplyAssets !== "0").length;
  const loanCount = loans.filter(({ borrowAssets }) => borrowAssets !== "0").length + facilityLoans.length;
  const repayingAssets = sumRepaying(books.portfolio, of.asset);
  const readyAssets = BigInt(of.claimableAssets) - repayingAssets;
  const hasClaim = readyAssets > 0n;
  return (
    <Vital
      title={words.own}
      figure={
        <Headline unit={ownAssets === null ? words.noValue : loanCount > 0 ? words.afterDebt : words.inAll}>
          <Bare assets={ownAssets} />
        </Headline>
      }
      scope={
        <>
          {words.holds(investmentCount, hasClaim, loanCount)}
          {facilityLoans.length > 0 ? words.withoutHardware : words.withoutCash}
        </>
      }
      sketch={ownAssets !== null && <Split parts={[ownAssets, owedAssets]} tones={["senior", "owed"]} />}
    >
      <dl className="facts">
        <Line
          label={words.invested}
          assets={knownSum([of.classAssets, of.vaultAssets, of.lentAssets], of.assetDecimalCount)}
        />
        {of.heldAssets !== "0" && <Line label={words.heldMoney} assets={of.heldAssets} />}
        {hasClaim && <Line label={words.claimable} assets={readyAssets} />}
        {repayingAssets > 0n && <Line label={words.repaying} assets={repayingAssets} />}
        {loanCount > 0 && <Line label={words.debt} assets={-owedAssets} tone="owed" />}
      </dl>
    </Vital>
  );
}

function Earned({ books, of }: AnswerProps) {
  const words = useWords(answerWords);
  const { language } = useLanguage();
  const { portfolio } = books;
  const { parts, earnedAssets, xirrBps, isCostUnknown } = earningsOf(portfolio, of);
  const lines = (["interest", "realised", "unrealised", "lending"] as const)
    .map((part) => ({ part, assets: parts[part], isLoss: (parts[part] ?? 0n) < 0n }))
    .filter(({ assets }) => !isNothing(assets, of.assetDecimalCount));
  const lostAssets = -sum(lines.map(({ assets, isLoss }) => (isLoss ? assets! : 0n)));
  const isGain = earnedAssets !== null && earnedAssets > 0n;
  const holdsTranches = listTranches(books).some(({ position }) => ownShares(position) > 0n);
  return (
    <Vital
      title={words.earned}
      figure={
        <Headline unit={words.soFar} className={isGain ? "gain" : (earnedAssets ?? 0n) < 0n ? "bad" : ""}>
          {isGain && "+"}
          <Bare assets={earnedAssets} />
        </Headline>
      }
      scope={
        <>
          {isCostUnknown && words.unknownCost}
          {of.debtAssets !== "0" && words.afterInterest}
          {of.facilityDebtAssets !== "0" && words.beforeCoupon}
          {words.notIncome}
          {xirrBps === null
            ? holdsTranches && !isCostUnknown && earnedAssets !== null && words.noRateYet
            : stressed(words.xirr(percentText(xirrBps, language)), percentText(xirrBps, language))}
        </>
      }
      sketch={earnedAssets !== null && <Split parts={[earnedAssets, lostAssets]} tones={["senior", "owed"]} />}
    >
      <dl className="facts">
        {lines.map(({ part, assets, isLoss }) => (
          <Line
            key={part}
            label={(assets === null ? { ...words.gains, ...words.changes } : isLoss ? words.losses : words.gains)[part]}
            assets={assets}
            {...(isLoss && { tone: "owed" })}
          />
        ))}
      </dl>
    </Vital>
  );
}

function Next({ books, of, coming: { isLoading, payments, notes } }: AnswerProps & { coming: Coming }) {
  const words = useWords(answerWords);
  const { language } = useLanguage();
  const text = useBareText();
  const { asOfAt, loans } = books.portfolio;
  if (isLoading)
    return <Vital title={words.next} figure={<Loading lineCount={1} />} scope={<Loading lineCount={1} />} />;
  const debts = loans.filter(({ borrowAssets }) => borrowAssets !== "0");
  const costAssets = sum(debts.map((loan) => (BigInt(loan.countedDebtAssets) * BigInt(loan.borrowRateBps)) / BPS));
  const cost =
    costAssets > 0n && stressed(words.loansCost(text(costAssets, true), debts.length), text(costAssets, true));
  const [next] = payments;
  if (next === undefined) {
    const cause = (["failed", "unscheduled", "raising"] as const).find((note) => notes.has(note)) ?? "none";
    return (
      <Vital
        title={words.next}
        figure={cause === "failed" || cause === "unscheduled" ? words.unknown : words.noPayment}
        scope={
          <>
            {words.withoutPayments[cause]}
            {cost}
          </>
        }
      />
    );
  }
  const shown = sumPayments([next], of.assetDecimalCount);
  const parts = PAYMENT_PARTS.filter((part) => shown[part] > 0n);
  const year = text(sumPayments(keepNextYear(payments, BigInt(asOfAt)), of.assetDecimalCount).assets);
  const isThisYear = dateText(next.dueAt, language, "year") === dateText(asOfAt, language, "year");
  const day = dateText(next.dueAt, language, isThisYear ? "day" : "date");
  return (
    <Vital
      title={words.next}
      figure={
        <Headline unit={(BigInt(next.dueAt) < BigInt(asOfAt) ? words.dueSince : words.dueOn)(day)}>
          <Bare assets={next.assets} />
        </Headline>
      }
      scope={
        <>
          {notes.has("arrears") && <b className="bad">{words.mayNotCome}</b>}
          {(notes.has("failed") || notes.has("unscheduled")) && <b className="bad">{words.incomplete}</b>}
          {stressed(words.inAYear(year), year)}
          {debts.some((loan) => findMarket(books, loan)?.isOlder !== true) && words.toLoan}
          {cost}
        </>
      }
      sketch={<Split parts={parts.map((part) => shown[part])} tones={parts.map((part) => PAYMENT_TONES[part])} />}
    >
      <dl className="facts">
        {parts.map((part) => (
          <Line key={part} label={words.paymentParts[part]} assets={shown[part]} tone={PAYMENT_TONES[part]} />
        ))}
        <Fact label={words.paymentsLeft}>{countText(payments.length, language)}</Fact>
      </dl>
    </Vital>
  );
}
