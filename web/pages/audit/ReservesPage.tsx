import type { ReactNode } from "react";
import { ledgerOf } from "../../../server/model/replay.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import type { Reserve } from "../../../server/schemas/history.ts";
import { shownName } from "../../../server/wording/givenNames.ts";
import { hrefOf, useAnswer } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { Amount } from "../../components/Amount.tsx";
import { DataTable } from "../../components/DataTable.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty } from "../../components/States.tsx";
import { amountText, countText, withSigns } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useSigns } from "../../signs.tsx";
import { booksWords } from "./auditBooksWords.ts";
import { Notice } from "./Notice.tsx";
import { useReplay } from "./replayed.ts";

const LISTED = { query: { limit: 200 } };
/** The parts of a facility's ledger, with the keys of their labels. */
const PARTS = {
  escrow: "escrow",
  collections: "collections",
  reserve: "reservePart",
  trapped: "trapped",
  payees: "payees",
  holders: "holders",
} as const;
const KINDS = {
  facility: "kindFacility",
  leases: "kindLeases",
  markets: "kindMarkets",
  vault: "kindVault",
  bonds: "kindBonds",
  disputes: "kindDisputes",
  compute: "kindCompute",
} as const satisfies Record<Reserve["kind"], string>;

export default function ReservesPage() {
  const words = useWords(booksWords);
  const facilities = useAnswer("/v1/facilities", LISTED);
  const reserves = useAnswer("/v1/reserves", LISTED);
  return (
    <>
      <PageHead title={words.reserves} lead={words.reservesLead} />
      <Answered of={reserves} isEmpty={({ items }) => items.length === 0}>
        {({ items }) => (
          <>
            <Section title={words.contractsTitle} lead={words.contractsLead}>
              <Contracts reserves={items} facilities={facilities.data?.items ?? []} />
            </Section>
            <Answered
              of={facilities}
              isEmpty={(listed) => listed.items.length === 0}
              empty={<Empty title={words.noFacility}>{words.noFacilityHint}</Empty>}
            >
              {(listed) =>
                listed.items.map((facility) => (
                  <OneFacility
                    key={facility.address}
                    facility={facility}
                    reserve={items.find(({ address }) => address === facility.address)}
                  />
                ))
              }
            </Answered>
          </>
        )}
      </Answered>
    </>
  );
}

/** The debts and tokens of each contract. */
function Contracts({ reserves, facilities }: { reserves: readonly Reserve[]; facilities: readonly Facility[] }) {
  const { language } = useLanguage();
  const names = new Map(facilities.map(({ address, name }) => [address, ` · ${shownName(name, language)}`]));
  const words = useWords(booksWords);
  const money = ({ assetDecimalCount, assetSymbol }: Reserve) => ({
    decimalCount: assetDecimalCount,
    digitCount: assetDecimalCount,
    unit: assetSymbol,
  });
  return (
    <DataTable
      caption={words.contractsTitle}
      rows={[...reserves]}
      rowKey={({ address, asset }) => `${address} ${asset}`}
      listHref={hrefOf("/v1/reserves", LISTED)}
      columns={[
        {
          title: words.contract,
          wraps: true,
          cell: ({ kind, address }) => words[KINDS[kind]] + (names.get(address) ?? ""),
        },
        { title: words.address, cell: ({ address }) => <AddressText value={address} /> },
        {
          title: words.booked,
          isFigure: true,
          cell: (reserve) => <Amount assets={reserve.bookedAssets} {...money(reserve)} />,
        },
        {
          title: words.held,
          isFigure: true,
          cell: (reserve) => <Amount assets={reserve.balanceAssets} {...money(reserve)} />,
        },
        {
          title: words.over,
          isFigure: true,
          cell: (reserve) => {
            const over = BigInt(reserve.balanceAssets) - BigInt(reserve.bookedAssets);
            return (
              <span className={over < 0n ? "bad" : ""}>
                <Amount assets={over} {...money(reserve)} />
              </span>
            );
          },
        },
        {
          title: words.check,
          cell: ({ balanceAssets, bookedAssets }) => (
            <Mark isGood={BigInt(balanceAssets) >= BigInt(bookedAssets)} good={words.covered} bad={words.notCovered} />
          ),
        },
      ]}
    />
  );
}

interface OneFacilityProps {
  facility: Facility;
  reserve: Reserve | undefined;
}

/** Compares a facility's claims, computed from its events, with its ledger and its tokens. */
function OneFacility({ facility, reserve }: OneFacilityProps) {
  const words = useWords(booksWords);
  const { language } = useLanguage();
  const replayed = useReplay(facility);
  // Every digit is shown, because parts that are cut off would not add up to their sum.
  const { assetDecimalCount: decimalCount, assetSymbol: unit } = facility;
  const signs = useSigns();
  const money = { decimalCount, digitCount: decimalCount, unit };
  return (
    <Section title={shownName(facility.name, language)} actions={<AddressText value={facility.address} />}>
      <Answered of={replayed}>
        {(data) => {
          const claims = ledgerOf(data.facility);
          const onChain = (name: string) => BigInt(reserve?.parts.find(({ part }) => part === name)?.assets ?? "0");
          const parts = Object.entries(PARTS).map(([name, word]) => ({
            name: words[word],
            claimed: claims[name as keyof typeof PARTS],
            booked: onChain(name),
          }));
          const sum = parts.reduce((total, { claimed }) => total + claimed, 0n);
          const booked = BigInt(reserve?.bookedAssets ?? "0");
          const balance = BigInt(reserve?.balanceAssets ?? "0");
          const isWhole = parts.every((part) => part.claimed === part.booked) && balance >= booked;
          const surplus = amountText(balance - booked, decimalCount, language, decimalCount);
          return (
            <>
              <Notice tone={isWhole ? "good" : "bad"} title={isWhole ? words.whole : words.short}>
                {isWhole ? words.wholeHint : words.shortHint} {words.replayed(countText(data.eventCount, language))}.
              </Notice>
              <div style={{ marginTop: 20 }}>
                <DataTable
                  caption={facility.name}
                  rows={[...parts, { name: words.sum, claimed: sum, booked, balance }]}
                  rowKey={({ name }) => name}
                  columns={[
                    { title: words.part, cell: (row) => <Bold is={"balance" in row}>{row.name}</Bold> },
                    {
                      title: words.owed,
                      isFigure: true,
                      cell: (row) => (
                        <Bold is={"balance" in row}>
                          <Amount assets={row.claimed} {...money} />
                        </Bold>
                      ),
                    },
                    {
                      title: words.ledger,
                      isFigure: true,
                      cell: (row) => (
                        <Bold is={"balance" in row}>
                          <span className={row.claimed === row.booked ? "" : "bad"}>
                            <Amount assets={row.booked} {...money} />
                          </span>
                        </Bold>
                      ),
                    },
                    {
                      title: words.tokens,
                      isFigure: true,
                      cell: (row) =>
                        "balance" in row && (
                          <Bold is>
                            <Amount assets={row.balance} {...money} />
                          </Bold>
                        ),
                    },
                    {
                      title: words.check,
                      cell: (row) => (
                        <Mark isGood={row.claimed === row.booked} good={words.equalMark} bad={words.differsMark} />
                      ),
                    },
                  ]}
                />
                <p style={{ margin: "8px 0 0", fontSize: "0.85rem", color: "var(--mantine-color-dimmed)" }}>
                  {words.owedNote}; {words.ledgerNote}; {words.tokensNote}:{" "}
                  {words.surplus(withSigns(`${surplus} ${money.unit}`, signs))}
                </p>
              </div>
            </>
          );
        }}
      </Answered>
    </Section>
  );
}

function Bold({ is, children }: { is: boolean; children: ReactNode }) {
  return is ? <strong>{children}</strong> : children;
}

function Mark({ isGood, good, bad }: { isGood: boolean; good: string; bad: string }) {
  return <span className={isGood ? "good" : "bad"}>{isGood ? good : bad}</span>;
}
