import { useQueries } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { Link } from "wouter";
import { minus, sum } from "../../../../server/protocol/bigints.ts";
import type { Facility } from "../../../../server/schemas/api.ts";
import type { CalendarDate } from "../../../../server/schemas/facilities.ts";
import type { Fleet, FleetRent } from "../../../../server/schemas/fleet.ts";
import { shownName } from "../../../../server/wording/givenNames.ts";
import { roundedParts } from "../../../../server/wording/shownAmounts.ts";
import { API_KEY, fetchAnswer } from "../../../api/api.tsx";
import { useCoins } from "../../../api/coins.ts";
import { useIsOlderSystem } from "../../../api/olderSystem.ts";
import { Amount } from "../../../components/Amount.tsx";
import { Glyph } from "../../../components/Glyph.tsx";
import { amountText, dateText, percentText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { debtsOf, scheduledAssetsOf, type Debt } from "./debt.ts";
import { Split, Vital } from "../../../components/Vital.tsx";
import { vitalWords } from "./vitalWords.ts";

/** Each calendar is a request. If more facilities pay on the next date, the page gives only that date. */
const MOST_CALENDARS = 4;

type Calendars = ReadonlyMap<string, readonly CalendarDate[] | undefined>;

interface MoneyProps {
  fleet: Fleet;
  /** The lots are the connected account's. */
  isOwn: boolean;
}

/** The rent and the debt of a fleet. Amounts in further tokens are named beside the first, and never added to it. */
export function MoneyVitals({ fleet, isOwn }: MoneyProps) {
  const { facilities } = useCoins();
  const debts = facilities && debtsOf(fleet.liens, facilities);
  const dueFirst = debts?.[0]?.dueFirst ?? [];
  const asked = dueFirst.length > MOST_CALENDARS ? [] : dueFirst;
  const answers = useQueries({
    queries: asked.map(({ address }) => ({
      queryKey: [API_KEY, "calendar", address],
      queryFn: () => fetchAnswer("/v1/facilities/:address/calendar", { params: { address } }),
    })),
  });
  const calendars = new Map(asked.map(({ address }, place) => [address, answers[place]!.data?.items]));
  return (
    <>
      <Rent fleet={fleet} isOwn={isOwn} calendars={calendars} />
      <Owed fleet={fleet} isOwn={isOwn} calendars={calendars} debts={debts} />
    </>
  );
}

function Others({ amounts }: { amounts: readonly (readonly [asset: string, assets: bigint])[] }) {
  const words = useWords(vitalWords);
  const { coinOf } = useCoins();
  return amounts.map(([asset, assets]) => (
    <span key={asset} className="fleet-line">
      {words.also}
      <Amount assets={assets} {...coinOf(asset)} digitCount={0} />
    </span>
  ));
}

const wholeOf = ({ fixedAssets, usedAssets }: FleetRent) => BigInt(fixedAssets) + BigInt(usedAssets);

function Rent({ fleet, isOwn, calendars }: MoneyProps & { calendars: Calendars }) {
  const words = useWords(vitalWords);
  const { language } = useLanguage();
  const { coinOf, facilities } = useCoins();
  const [rent, ...others] = fleet.rents;
  if (rent === undefined) return <Vital title={words.rent} figure={words.none} scope={words.noLease} />;
  const coin = coinOf(rent.asset);
  // With their cents the parts add up, and agree with the whole tokens of the figure and of the table of lots.
  const partsOf = (first: bigint) =>
    roundedParts([first, wholeOf(rent) - first], coin.decimalCount).map((assets) =>
      amountText(assets, coin.decimalCount, language),
    );
  const [fixed = "", used = ""] = partsOf(BigInt(rent.fixedAssets));
  const rows = (ownAssets: bigint, ownLabel: string, otherLabel: string) => {
    const [own, other] = partsOf(ownAssets);
    return [[ownLabel, own] as const, [otherLabel, other] as const];
  };
  const factsOf = () => {
    const { payees, directAssets } = rent;
    const feeAssets = sum(payees.map(({ ownFeeAssets }) => BigInt(ownFeeAssets)));
    const ownAssets = BigInt(directAssets) + feeAssets;
    const paid = payees.length === 1 ? payees[0] : undefined;
    const facility = paid && facilities?.find(({ address }) => address === paid.payee);
    const direct = feeAssets === 0n ? words.direct(isOwn) : words.withFees(isOwn);
    if (paid === undefined || facility === undefined) return rows(ownAssets, direct, words.toLenders);
    const name = shownName(facility.name, language);
    const calendar = calendars.get(facility.address);
    const isMonthlyLoan =
      facility.borrower === fleet.operator && facility.borrower !== null && facility.datesAt.length === 0;
    const dueAssets = isMonthlyLoan && calendar ? scheduledAssetsOf(facility, calendar) : undefined;
    if (dueAssets !== undefined) {
      const leftAssets = minus(BigInt(paid.rentAssets), feeAssets + BigInt(paid.otherFeeAssets) + dueAssets);
      return rows(ownAssets + leftAssets, words.left(isOwn), words.toLoan).toReversed();
    }
    // The fees were rounded down, so the nearest basis point is their rate.
    const rateBps = Math.round(Number((feeAssets * 1_000_000n) / (BigInt(paid.rentAssets) || 1n)) / 100);
    const own = directAssets === "0" && feeAssets > 0n ? words.fee(isOwn, percentText(rateBps, language)) : direct;
    return rows(ownAssets, own, facility.ownership === "purchase" ? words.toOwner(name) : words.to(name));
  };
  const day = (at: string, lessSec = 0) => dateText(Number(at) - lessSec, language, "day");
  return (
    <Vital
      title={words.rent}
      figure={<Amount assets={wholeOf(rent)} {...coin} digitCount={0} />}
      scope={
        <>
          {rent.period === null ? words.ownPeriods : words.period(day(rent.period.fromAt), day(rent.period.untilAt, 1))}
          {rent.hasIndex && <span className="fleet-line">{words.atFloor}</span>}
          <Others amounts={others.map((other) => [other.asset, wholeOf(other)])} />
        </>
      }
      sketch={<Split parts={[BigInt(rent.fixedAssets), BigInt(rent.usedAssets)]} tones={["senior", "series"]} />}
      axis={[rent.fixedAssets !== "0" && words.fixed(fixed), rent.usedAssets !== "0" && words.used(used)]}
      facts={factsOf()}
    />
  );
}

function Owed({ fleet, isOwn, calendars, debts }: MoneyProps & { calendars: Calendars; debts: Debt[] | undefined }) {
  const words = useWords(vitalWords);
  const { language } = useLanguage();
  const { coinOf } = useCoins();
  const isOlderSystem = useIsOlderSystem();
  if (fleet.liens.length === 0)
    return (
      <Vital title={words.debt(isOwn)} figure={words.none} scope={words.noPledge}>
        {isOwn && !isOlderSystem && fleet.rents.length > 0 && (
          <Link className="link" href="/operator/financing">
            {words.borrow}
            <Glyph name="arrow" />
          </Link>
        )}
      </Vital>
    );
  const [debt, ...others] = debts ?? [];
  if (debt === undefined)
    return <Vital title={words.debt(isOwn)} figure={debts ? words.unknown : "…"} scope={debts && words.outside} />;
  const { facilities, dueFirst, overdueAssets } = debt;
  const all = [debt, ...others].flatMap((one) => one.facilities);
  const coin = coinOf(facilities[0]!.asset);
  const whole = (assets: bigint) => amountText(assets, coin.decimalCount, language, 0);
  const only = facilities.length === 1 ? facilities[0] : undefined;
  const dues = dueFirst.map((one) => scheduledAssetsOf(one, calendars.get(one.address) ?? []));
  const dueDay = dueFirst[0] && dateText(dueFirst[0].nextPaymentAt!, language, "day");
  const isKnown = dues.every((assets) => assets !== undefined);
  const isOwnLoan = isOwn && all.every(({ borrower }) => borrower === fleet.operator);
  const overdue = [debt, ...others].filter((one) => one.overdueAssets > 0n);
  return (
    <Vital
      title={isOwnLoan ? words.youOwe : words.debt(isOwn)}
      figure={<Amount assets={debt.outstandingAssets} {...coin} digitCount={0} />}
      scope={
        <>
          {dueDay === undefined ? (
            words.noDate
          ) : (
            <>
              {words.next}
              <b>{isKnown ? words.amountOn(whole(sum(dues)), dueDay) : dueDay}</b>
            </>
          )}
          <Others amounts={others.map((one) => [one.facilities[0]!.asset, one.outstandingAssets])} />
          {debt.isShared && <span className="fleet-line">{words.shared}</span>}
          {all.length < fleet.liens.length && <span className="fleet-line">{words.outside}</span>}
        </>
      }
      sketch={<Split parts={[debt.repaidAssets, debt.outstandingAssets]} tones={["senior", "line"]} />}
      axis={only ? termOf(only, calendars.get(only.address)) : [words.repaid(whole(debt.repaidAssets)), ""]}
      facts={[
        [
          isOwnLoan ? words.owedTo : words.owedBy,
          only && all.length === 1 ? linkTo(only) : words.facilities(all.length),
        ],
        [
          words.overdue,
          overdue.length === 0 ? (
            words.nothing
          ) : (
            <span className="bad">
              {overdueAssets > 0n && whole(overdueAssets)}
              <Others
                amounts={others.flatMap((one) =>
                  one.overdueAssets > 0n ? [[one.facilities[0]!.asset, one.overdueAssets]] : [],
                )}
              />
            </span>
          ),
        ],
      ]}
    />
  );

  function linkTo({ address, name }: Facility): ReactNode {
    return <Link href={`/facilities/${address}`}>{shownName(name, language)}</Link>;
  }

  function termOf(
    { classes, paymentCount }: Facility,
    calendar: readonly CalendarDate[] | undefined,
  ): [string, string] {
    const count = Math.max(0, ...classes.map((one) => (one.kind === "Senior" ? one.termMonthCount : 0)));
    const last = calendar?.find(({ paymentIndex }) => Number(paymentIndex) === count - 1);
    return [
      words.made(paymentCount, Math.max(count, paymentCount)),
      last ? dateText(last.dueAt, language, "month") : "",
    ];
  }
}
