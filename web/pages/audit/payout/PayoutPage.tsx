import { Select } from "@mantine/core";
import { useMemo } from "react";
import { Link, useSearchParams } from "wouter";
import { allItems } from "../../../../server/audit/servedLots.ts";
import { checkPayout } from "../../../../server/model/payout/check.ts";
import { checkInvoices } from "../../../../server/model/payout/invoices.ts";
import { isDiffering, replayPayouts, type Payout, type Payouts } from "../../../../server/model/payout/payouts.ts";
import { OLDER_RENT_RULES } from "../../../../server/older/rent.ts";
import { rulesFor } from "../../../../server/older/replay.ts";
import type { Facility } from "../../../../server/schemas/api.ts";
import type { HistoryEvent } from "../../../../server/schemas/history.ts";
import { shownName } from "../../../../server/wording/givenNames.ts";
import { fetchAnswer, useWholeList, type Answer } from "../../../api/api.tsx";
import { Glyph } from "../../../components/Glyph.tsx";
import { PageHead } from "../../../components/PageHead.tsx";
import { Answered, Empty, Loading, Problem } from "../../../components/States.tsx";
import { countText, dateText, shortHex } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { useSettled } from "../computed.ts";
import { readPath } from "../evidence.ts";
import { Notice } from "../Notice.tsx";
import { Verdict } from "../Verdict.tsx";
import { Headline } from "./Headline.tsx";
import { Lines } from "./Lines.tsx";
import "./payout.css";
import { payoutWords } from "./payoutWords.ts";
import { Rest } from "./Rest.tsx";
import { Steps } from "./Steps.tsx";
import { centsOfCheck, PayoutContext } from "./texts.tsx";
import { spansOf, useSample } from "./useSample.ts";

type Replayed = Payouts & { readonly eventCount: number };

const hrefOf = ({ address }: Facility, index: number) => `/audit/waterfall?facility=${address}&date=${index}`;

/** One payout, checked from its signed hours to one share. The address names the facility and the payment date. */
export default function PayoutPage() {
  const words = useWords(payoutWords);
  const { language } = useLanguage();
  const listed = useWholeList("/v1/facilities", "after", { query: { limit: 200 } });
  const facilities = listed.hasMore && listed.problem === undefined ? { ...listed, data: undefined } : listed;
  const [asked, setAsked] = useSearchParams();
  const [address, date] = [asked.get("facility")?.toLowerCase(), asked.get("date")];
  const all = facilities.data ?? [];
  const facility =
    address === undefined
      ? (all.find(({ paymentCount }) => paymentCount > 0) ?? all[0])
      : all.find((one) => one.address.toLowerCase() === address);
  const replayed = useReplayed(facility);
  const payouts = replayed.data?.payouts ?? [];
  const index = date ?? String((facility?.paymentCount ?? 0) - 1);
  const payout = payouts.find((one) => String(one.date.index) === index);
  const names = all.map(({ name }) => shownName(name, language));
  const labelOf = (one: Payout) => {
    const { index: place, kind, dueAt } = one.date;
    const label = (kind === "close" ? words.closeOf : words.dateOf)(
      countText(place + 1, language),
      dateText(dueAt, language),
    );
    return isDiffering(one) ? `${label} ≠` : label;
  };
  const choice = {
    allowDeselect: false,
    rightSection: <Glyph name="down" />,
    rightSectionPointerEvents: "none",
  } as const;
  const choices = all.length > 0 && (
    <div className="payout-choices">
      <Select
        {...choice}
        aria-label={words.facility}
        placeholder={words.facility}
        data={all.map((one, place) => {
          const isShared = names.some((name, other) => name === names[place] && other !== place);
          return { value: one.address, label: names[place]! + (isShared ? ` · ${shortHex(one.address)}` : "") };
        })}
        value={facility?.address ?? null}
        onChange={(chosen) => setAsked({ facility: chosen! })}
      />
      {payouts.length > 0 && (
        <Select
          {...choice}
          aria-label={words.date}
          placeholder={words.date}
          data={payouts.toReversed().map((one) => ({ value: String(one.date.index), label: labelOf(one) }))}
          value={payout === undefined ? null : index}
          onChange={(chosen) => setAsked({ facility: facility!.address, date: chosen! })}
        />
      )}
    </div>
  );

  const empty = (title: string, hint: string) => (
    <div className="card">
      <Empty title={title}>{hint}</Empty>
    </div>
  );
  const body = () => {
    if (facility === undefined) return empty(words.unknownFacility, words.chooseAbove);
    if (facility.paymentCount === 0) {
      const isOver = facility.state === "Refunding" || facility.state === "Closed";
      const dueAt = facility.nextPaymentAt ?? facility.firstPaymentAt;
      return empty(words.noPayout, isOver ? words.neverPaid : words.firstDue(dateText(dueAt, language)));
    }
    if (!/^(0|[1-9]\d*)$/.test(index) || Number(index) >= facility.paymentCount)
      return empty(words.unknownPayout, words.chooseAbove);
    if (replayed.data === undefined && replayed.problem === undefined) return <Loading lineCount={10} />;
    if (payout?.isWhole !== true)
      return (
        <>
          <Verdict tone="warn" title={words.unchecked} detail={words.lacksEvents} />
          {replayed.problem && <Problem problem={replayed.problem} onRetry={replayed.retry} />}
        </>
      );
    return (
      <OnePayout key={`${facility.address} ${index}`} facility={facility} replayed={replayed.data!} payout={payout} />
    );
  };

  return (
    <div className="payout">
      <PageHead title={words.title} badge={choices} />
      <Answered of={facilities} empty={empty(words.noFacility, words.noFacilityHint)}>
        {body}
      </Answered>
    </div>
  );
}

/** A facility's payouts. A payout never changes, so the events are read again only after a further one. */
function useReplayed(facility: Facility | undefined): Answer<Replayed> {
  return useSettled(
    ["payouts", facility?.address, facility?.paymentCount],
    async () => {
      const events = await allItems<HistoryEvent>(readPath, `/v1/facilities/${facility!.address}/events`);
      return { ...replayPayouts(events, rulesFor(facility!)), eventCount: events.length };
    },
    facility !== undefined && facility.paymentCount > 0,
  );
}

interface OnePayoutProps {
  facility: Facility;
  replayed: Replayed;
  payout: Payout;
}

function OnePayout({ facility, replayed, payout }: OnePayoutProps) {
  const words = useWords(payoutWords);
  const { address, asset, assetDecimalCount, isOlder } = facility;
  const params = { address, paymentIndex: String(payout.date.index) };
  const earnings = useSettled(["payout earnings", params], async () => {
    const basis = await fetchAnswer("/v1/facilities/:address/payments/:paymentIndex/basis", { params });
    const money = { asset, oneAssets: 10n ** BigInt(assetDecimalCount) };
    return { invoices: checkInvoices(basis, money, isOlder ? OLDER_RENT_RULES : undefined), incomes: basis.incomes };
  });
  const checked = useMemo(() => {
    const check = checkPayout(payout, earnings.data, isOlder);
    return { check, cents: centsOfCheck(check, assetDecimalCount) };
  }, [payout, earnings.data, isOlder, assetDecimalCount]);
  const spans = spansOf(checked.check.sources);
  const sample = useSample(spans);
  if (earnings.data === undefined && earnings.problem === undefined) return <Loading lineCount={10} />;

  const elsewhere = replayed.payouts.find((one) => one !== payout && isDiffering(one));
  const outsideCount = replayed.dates.reduce((left, date) => left - date.differenceCount, replayed.differenceCount);
  return (
    <PayoutContext value={{ facility, settings: replayed.settings, ...checked }}>
      <Headline sample={sample} />
      <div className="payout-notices">
        {earnings.problem && (
          <Notice tone="warn" title={words.lacksInvoices}>
            <Problem problem={earnings.problem} onRetry={earnings.retry} />
          </Notice>
        )}
        {elsewhere && (
          <Notice tone="bad" title={words.otherDiffers}>
            <Link href={hrefOf(facility, elsewhere.date.index)}>
              {words.toPayout(String(elsewhere.date.index + 1))}
            </Link>
          </Notice>
        )}
        {outsideCount > 0 && <Notice tone="bad" title={words.outsideDiffers} />}
      </div>
      <Steps spans={spans} sample={sample} eventCount={replayed.eventCount} />
      <div className="payout-details">
        <Lines />
        <Rest spans={spans} sample={sample} />
      </div>
    </PayoutContext>
  );
}
