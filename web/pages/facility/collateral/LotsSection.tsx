import { ActionIcon, Badge } from "@mantine/core";
import { useState, type ReactNode } from "react";
import { backingOf, type Backing, type BackingLot } from "../../../../server/model/backing.ts";
import { sum } from "../../../../server/protocol/bigints.ts";
import { reserveMonthsOf } from "../../../../server/protocol/cover.ts";
import { BPS } from "../../../../server/protocol/units.ts";
import type { Lease } from "../../../../server/schemas/leases.ts";
import { gradeName } from "../../../../server/wording/ratingScale.ts";
import { percentDownText } from "../../../../server/wording/ratios.ts";
import { roundedParts } from "../../../../server/wording/shownAmounts.ts";
import { hrefOf, useApiQuery, useWholeList } from "../../../api/api.tsx";
import { useProfile } from "../../../api/profiles.ts";
import { Fold } from "../../../components/Fold.tsx";
import { Glyph } from "../../../components/Glyph.tsx";
import { Grid, noted } from "../../../components/Grid.tsx";
import { Dollars } from "../../../components/Money.tsx";
import { Opened } from "../../../components/Opened.tsx";
import { Section } from "../../../components/Section.tsx";
import { Empty, Loading, Problem } from "../../../components/States.tsx";
import { TableLink } from "../../../components/TableLink.tsx";
import { countText, numberText, shortHex } from "../../../format.ts";
import { SealedMark } from "../../../sealed/SealedNote.tsx";
import { dealWords } from "../../../words/deal.ts";
import { collateralWords } from "../collateralWords.ts";
import { rentText } from "../hardware/HardwareSection.tsx";
import { RecordLink } from "../../../parts/fleet/RecordLink.tsx";
import { facilityWords } from "../../../parts/servicing/facilityWords.ts";
import type { Facts } from "../../../parts/tranche/explained.ts";
import "./collateral.css";
import { LeaseDetails, LotDetails } from "./LotDetails.tsx";
import { textsOf } from "./shown.ts";

const WHOLE = { limit: 200 };

/** Shows its content once all lots and leases of a facility are read. The slower scenarios may come later. */
export function WithBacking({ facts, children }: { facts: Facts; children: (backing: Backing) => ReactNode }) {
  const { address, isOlder } = facts.facility;
  const asked = { params: { address } };
  const lots = useWholeList("/v1/lots", "after", { query: { facility: address, ...WHOLE } });
  const leases = useWholeList("/v1/leases", "after", { query: { payee: address, ...WHOLE } });
  const values = useWholeList("/v1/facilities/:address/lot-values", "after", isOlder ? null : asked);
  const listing = useApiQuery("/v1/facilities/:address/listing", asked);
  const outcomes = useApiQuery("/v1/facilities/:address/outcomes", asked).data;
  const lotValues = isOlder ? [] : values.data;
  if (lots.data && leases.data && lotValues && listing.data && ![lots, leases, values].some(({ hasMore }) => hasMore))
    return children(
      backingOf({ ...facts, lots: lots.data, leases: leases.data, lotValues, listing: listing.data, outcomes }),
    );
  const failed = [lots, leases, values, listing].find(({ problem }) => problem);
  return failed ? <Problem problem={failed.problem!} onRetry={failed.retry} /> : <Loading />;
}

/** The lots and the cash in one table, whose last total is the collateral value. */
export function LotsSection({ facts, backing }: { facts: Facts; backing: Backing }) {
  const { facility, language } = facts;
  const { address, assetSymbol, assetDecimalCount } = facility;
  const { words, whole } = textsOf(facts);
  const named = collateralWords[language];
  const { lots, formerLeases, reserveAssets, escrowAssets, otherAssets, totalAssets } = backing;
  const [openId, open] = useState<string>();
  const opened = lots.find(({ lot }) => lot.lotId === openId);
  const asked = { params: { address } };
  const bonds = useWholeList("/v1/bonds", "after", { query: { facility: address, ...WHOLE } });
  const late = useWholeList("/v1/facilities/:address/receivables", "after", { ...asked, query: { state: "Overdue" } });
  const isInDollars = useApiQuery("/v1/currencies").data?.items[0]?.asset === facility.asset;
  const dollars = (assets: bigint) => (isInDollars ? whole(assets) : <Dollars assets={assets} digitCount={0} />);
  /** A column in whole tokens, rounded so that it adds up to its total. */
  const column = (amounts: (bigint | null)[]) =>
    roundedParts(
      amounts.map((assets) => assets ?? 0n),
      assetDecimalCount,
      0n,
      0,
    ).map((assets, place) => whole(amounts[place] === null ? null : assets));
  const books = column(lots.map(({ bookAssets }) => bookAssets));
  const sales = column([backing.saleReserveAssets, ...lots.map(({ saleAssets }) => saleAssets)]);
  const [reserve, escrow, other, ...exits] = column([
    reserveAssets,
    escrowAssets,
    otherAssets,
    ...lots.map((one) => one.exitAssets),
  ]);
  const isRaising = facility.state === "Raising";
  const monthCount = backing.isPlanned ? null : reserveMonthsOf(facility);
  const costAssets = sum(lots.map(({ lot }) => BigInt(lot.costAssets)));

  const rows = lots.map((one, place) => {
    const { lot, lease } = one;
    const isOpen = one === opened;
    const isLate =
      late.data && (late.data.some(({ lotId }) => lotId === lot.lotId) || (late.hasMore ? undefined : false));
    const marks = [
      lot.isFrozen && named.frozen,
      lot.isRetired && named.retired,
      bonds.data?.some(({ lotId, isMet }) => lotId === lot.lotId && !isMet) && words.bondShort,
    ];
    const { evidenceClass, valuedEvidenceClass = evidenceClass } = lot;
    return [
      noted(
        <b>{words.lot(lot.lotId, countText(lot.gpuCount, language))}</b>,
        <>
          {lot.modelName} <Marks marks={marks} />
          <SealedMark lot={lot} />
          <div>
            <RecordLink lotId={lot.lotId} />
          </div>
        </>,
      ),
      lease ? (
        <LeaseCell
          facts={facts}
          lease={lease}
          isSubordinate={one.isSubordinate}
          isLate={one.isPledged ? isLate : undefined}
        />
      ) : (
        <Marks marks={[named.idle]} />
      ),
      noted(
        words.level(evidenceClass),
        <>
          {Object.values(dealWords[language].evidence)[evidenceClass]}{" "}
          <Marks marks={[valuedEvidenceClass > evidenceClass && named.grace(valuedEvidenceClass)]} />
        </>,
      ),
      dollars(BigInt(lot.costAssets)),
      books[place],
      sales[place + 1],
      noted(<b>{one.isPledged ? exits[place] : "—"}</b>, basisOf(facts, one)),
      <ActionIcon
        key="open"
        variant="subtle"
        aria-label={words.open(lot.lotId)}
        aria-expanded={isOpen}
        onClick={() => open(isOpen ? undefined : lot.lotId)}
      >
        <Glyph name={isOpen ? "up" : "down"} />
      </ActionIcon>,
    ];
  });
  const cash = (title: string, note: ReactNode, exit: ReactNode, sale?: string) => [
    <b key="title">{title}</b>,
    note && <small key="note">{note}</small>,
    null,
    null,
    null,
    sale,
    <b key="exit">{exit}</b>,
  ];
  const downloads = [
    [named.lot, hrefOf("/v1/lots", { query: { facility: address } })],
    [named.leases, hrefOf("/v1/leases", { query: { payee: address } })],
    [named.invoices, hrefOf("/v1/facilities/:address/invoices", asked)],
    [named.bonds, hrefOf("/v1/bonds", { query: { facility: address } })],
  ] as const;
  const bondAssets = bonds.data && !bonds.hasMore ? sum(bonds.data.map(({ assets }) => BigInt(assets))) : 0n;
  return (
    <Section
      title={words.theLots}
      lead={lots.length > 0 && words.lotsLead(assetSymbol)}
      className="totalled"
      actions={!facility.isOlder && <TableLink href={hrefOf("/v1/facilities/:address/lot-values", asked)} />}
      footer={
        <>
          <small>
            {lots.some(({ isSubordinate }) => isSubordinate) && `${words.subordinateNote} `}
            {bondAssets > 0n && (
              <>
                {words.bondsNote.before}
                {dollars(bondAssets)}
                {words.bondsNote.after}{" "}
              </>
            )}
            {words.notTracked}
          </small>
          <Fold title={words.downloads}>
            <div className="legend">
              {downloads.map(([label, href]) => (
                <TableLink key={href} href={href} label={label} />
              ))}
            </div>
          </Fold>
        </>
      }
    >
      {lots.length === 0 && !totalAssets ? (
        <Empty title={named.noLots} />
      ) : (
        <Grid
          caption={words.theLots}
          titles={[named.lot, named.lease, named.evidence, named.cost, ...Object.values(words.valueTitles)]}
          textCount={3}
          rows={[
            ...rows,
            cash(
              words.reserve,
              monthCount !== null && words.reservePays(numberText(monthCount, language, 1)),
              backing.isPlanned && reserveAssets === 0n ? "—" : reserve,
              sales[0],
            ),
            ...(escrowAssets > 0n && !isRaising ? [cash(facilityWords[language].escrow, null, escrow)] : []),
            ...(otherAssets && other !== whole(0n) ? [cash(words.other, words.otherNote, other)] : []),
            [
              words.total,
              null,
              null,
              dollars(costAssets),
              ...[backing.bookAssets, backing.saleAssets].map((assets) => whole(assets)),
              isRaising ? "—" : whole(totalAssets),
            ],
          ]}
        />
      )}
      {opened && (
        <Opened key={openId}>
          <LotDetails
            facts={facts}
            {...opened}
            bond={bonds.data?.find(({ lotId }) => lotId === openId)}
            onClose={() => open(undefined)}
          />
        </Opened>
      )}
      {formerLeases.map((lease) => (
        <Fold key={lease.leaseId} title={words.former(lease.leaseId, lease.lotId)}>
          <LeaseDetails facts={facts} lease={lease} />
        </Fold>
      ))}
    </Section>
  );
}

function Marks({ marks }: { marks: (string | false | undefined)[] }) {
  return <span className="bad">{marks.filter(Boolean).join(" · ")}</span>;
}

interface LeaseCellProps {
  facts: Facts;
  lease: Lease;
  isSubordinate: boolean;
  /** Undefined while that is not known. */
  isLate: boolean | undefined;
}

function LeaseCell({ facts, lease, isSubordinate, isLate }: LeaseCellProps) {
  const { words, day } = textsOf(facts);
  const named = collateralWords[facts.language];
  const name = useProfile(lease.lessee)?.name ?? shortHex(lease.lessee);
  const marks = [
    isLate && words.overdue,
    lease.relatedParty && named.relatedParty,
    lease.state === "Running" ? lease.endAt !== null && words.endsEarly(day(lease.endAt)) : words.states[lease.state],
  ];
  return noted(
    <>
      <bdi>{name}</bdi> · {words.grade(gradeName(lease.lesseeBucket)[facts.language])}{" "}
      {isSubordinate && <Badge color="yellow">{words.subordinate}</Badge>}
    </>,
    <>
      {rentText(facts, lease)}
      {isLate === false && ` · ${words.notOverdue}`} <Marks marks={marks} />
    </>,
  );
}

/** What a lot's value as collateral rests on, or what is wrong with it. */
function basisOf(facts: Facts, { worth, isPledged, rentAssets }: BackingLot): ReactNode {
  const { words, percent } = textsOf(facts);
  if (worth === undefined) return !isPledged && words.notPledged;
  const marks = [
    !worth.isKnown && (worth.rentDoubt === null ? words.noPrice : words.inDoubt),
    worth.auctionPriceAssets === worth.exitAssets && words.auction,
    worth.workingShareBps < BPS && `${words.workingShare} ${percentDownText(worth.workingShareBps, 1)}`,
  ];
  if (marks.some(Boolean)) return <Marks marks={marks} />;
  return rentAssets > 0n ? words.byRent : words.byBook(percent(worth.evidenceHaircutBps));
}
