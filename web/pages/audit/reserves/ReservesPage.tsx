import { useQueries } from "@tanstack/react-query";
import { exactDigitCount, exactText } from "../../../../server/audit/exactAmounts.ts";
import { allItems } from "../../../../server/audit/servedLots.ts";
import { ledgerOf } from "../../../../server/model/replay.ts";
import { replayFor } from "../../../../server/older/replay.ts";
import { sum } from "../../../../server/protocol/bigints.ts";
import type { Facility } from "../../../../server/schemas/api.ts";
import type { HistoryEvent, Reserve } from "../../../../server/schemas/history.ts";
import { shownName } from "../../../../server/wording/givenNames.ts";
import { hrefOf, useWholeList } from "../../../api/api.tsx";
import { AddressText } from "../../../components/AddressText.tsx";
import { PageHead } from "../../../components/PageHead.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered } from "../../../components/States.tsx";
import { TableLink } from "../../../components/TableLink.tsx";
import { amountText, signedText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { useSigns, useUnitText } from "../../../signs.tsx";
import { readPath } from "../evidence.ts";
import { Ledger, LedgerHeads, LedgerLine, type LineState } from "../Ledger.tsx";
import { Equation, Verdict } from "../Verdict.tsx";
import { reservesWords } from "./reservesWords.ts";

const LISTED = { query: { limit: 200 } };
/** A server can give events that are a little older than its balances, so a difference is looked at again. */
const AGAIN_MS = 15_000;

/** A contract's money. A facility's debts are also recomputed from its events. */
interface Holding {
  readonly reserve: Reserve;
  readonly name: string;
  readonly isShort: boolean;
  /** By part; undefined if they are not recomputed. */
  readonly claims: Readonly<Record<string, bigint>> | undefined;
  readonly isPending: boolean;
  readonly state: LineState;
}

export default function ReservesPage() {
  const words = useWords(reservesWords);
  const facilities = useWholeList("/v1/facilities", "after", LISTED);
  const listed = useWholeList("/v1/reserves", "after", LISTED);
  const isWhole = !listed.hasMore && !facilities.isLoading;
  return (
    <>
      <PageHead title={words.title} lead={words.lead} />
      <Answered of={isWhole ? listed : { ...listed, data: undefined }}>
        {(reserves) => (
          <Reserves reserves={reserves} facilities={facilities.data ?? []} blockNumber={listed.blockNumber} />
        )}
      </Answered>
    </>
  );
}

interface ReservesProps {
  reserves: readonly Reserve[];
  facilities: readonly Facility[];
  blockNumber: string | undefined;
}

function differs({ parts }: Reserve, claims: Holding["claims"]): boolean {
  return claims !== undefined && parts.some(({ part, assets }) => claims[part] !== BigInt(assets));
}

function useHoldings({ reserves, facilities, blockNumber }: ReservesProps): Holding[] {
  const words = useWords(reservesWords);
  const { language } = useLanguage();
  const facilityOf = ({ address }: Reserve) => facilities.find((one) => one.address === address);
  const replays = useQueries({
    queries: reserves.map((reserve) => ({
      queryKey: ["claims", reserve.address, reserve.asset, reserve.parts],
      queryFn: async (): Promise<Holding["claims"]> => {
        const events = await allItems<HistoryEvent>(readPath, `/v1/facilities/${reserve.address}/events`);
        const until = events.filter(({ block }) => BigInt(block) <= BigInt(blockNumber ?? block));
        return ledgerOf(replayFor(facilityOf(reserve)!)(until).facility);
      },
      enabled: facilityOf(reserve) !== undefined,
      staleTime: Infinity,
      structuralSharing: false,
      retry: 1,
      refetchInterval: ({ state }: { state: { data: Holding["claims"] } }) =>
        (state.data === undefined || differs(reserve, state.data)) && AGAIN_MS,
    })),
  });
  return reserves.map((reserve, place) => {
    const { data: claims, isLoading, errorUpdateCount } = replays[place]!;
    const isShort = BigInt(reserve.balanceAssets) < BigInt(reserve.bookedAssets);
    const isOpen = reserve.kind === "facility" && claims === undefined;
    const state = isShort || differs(reserve, claims) ? "differs" : isOpen ? "unchecked" : "agrees";
    const facility = facilityOf(reserve);
    const name = facility === undefined ? words.kind[reserve.kind] : shownName(facility.name, language);
    return { reserve, name, isShort, claims, isPending: isLoading && errorUpdateCount === 0, state };
  });
}

function totalOf(holdings: readonly Holding[], name: "bookedAssets" | "balanceAssets"): bigint {
  return sum(holdings.map(({ reserve }) => BigInt(reserve[name])));
}

function Reserves(props: ReservesProps) {
  const words = useWords(reservesWords);
  const holdings = useHoldings(props);
  const tokens = [...Map.groupBy(holdings, ({ reserve }) => reserve.asset).values()].sort(
    (a, b) => b.length - a.length,
  );
  const wrong = holdings.find(({ isShort }) => isShort) ?? holdings.find(({ state }) => state === "differs");
  const openCount = holdings.filter(({ state }) => state === "unchecked").length;
  const finding = (): Parameters<typeof Verdict>[0] => {
    if (wrong?.isShort) return { tone: "bad", title: words.short, detail: words.shortHint(wrong.name) };
    if (wrong !== undefined) return { tone: "bad", title: words.differs, detail: words.differsHint(wrong.name) };
    if (holdings.some(({ isPending }) => isPending))
      return { tone: "open", title: words.pending, detail: words.covered };
    if (openCount > 0) return { tone: "warn", title: words.partly, detail: words.partlyHint(openCount) };
    return { tone: "good", title: words.whole, detail: words.wholeHint };
  };
  return (
    <div aria-busy={holdings.some(({ isPending }) => isPending)}>
      <Verdict {...finding()}>
        <div className="equations">
          {(wrong?.isShort ? [[wrong]] : tokens).map((own) => (
            <Totals key={own[0]!.reserve.asset} holdings={own} isShort={wrong?.isShort === true} />
          ))}
        </div>
      </Verdict>
      {tokens.map((own) => (
        <OneToken key={own[0]!.reserve.asset} holdings={own} />
      ))}
    </div>
  );
}

/** One contract's surplus covers no other's debts, so a contract that is short stands alone. */
function Totals({ holdings, isShort }: { holdings: readonly Holding[]; isShort: boolean }) {
  const words = useWords(reservesWords);
  const { language } = useLanguage();
  const { assetDecimalCount: decimalCount, assetSymbol } = holdings[0]!.reserve;
  const currency = useSigns().get(assetSymbol);
  const [owed, held] = [totalOf(holdings, "bookedAssets"), totalOf(holdings, "balanceAssets")];
  const cents = (assets: bigint) => amountText(assets, decimalCount, language);
  const isExact = owed !== held && cents(owed) === cents(held);
  const text = (assets: bigint) =>
    signedText(isExact ? exactText(assets, decimalCount) : cents(assets), currency?.sign ?? "");
  return (
    <Equation
      left={{ label: isShort ? words.owedBy(holdings[0]!.name) : words.allOwed, figure: text(owed) }}
      sign={owed === held ? "=" : owed < held ? "<" : ">"}
      right={{ label: words.held, figure: text(held) }}
      unit={currency?.isShared === false ? undefined : assetSymbol}
      isWrong={isShort}
    />
  );
}

function OneToken({ holdings }: { holdings: readonly Holding[] }) {
  const words = useWords(reservesWords);
  const unitText = useUnitText();
  const { assetDecimalCount: decimalCount, assetSymbol } = holdings[0]!.reserve;
  const isEmpty = ({ reserve, state }: Holding) =>
    reserve.bookedAssets === "0" && reserve.balanceAssets === "0" && state === "agrees";
  const shown = holdings
    .filter((one) => !isEmpty(one))
    .sort((a, b) => Number(BigInt(b.reserve.bookedAssets) - BigInt(a.reserve.bookedAssets)));
  const amounts = holdings.flatMap(({ reserve }) => [
    ...reserve.parts.map(({ assets }) => assets),
    reserve.balanceAssets,
  ]);
  const digitCount = exactDigitCount(amounts.map(BigInt), decimalCount);
  const exact = (assets: bigint | string) => exactText(BigInt(assets), decimalCount, digitCount);
  const [owed, held] = [totalOf(holdings, "bookedAssets"), totalOf(holdings, "balanceAssets")];
  const empty = holdings.filter(isEmpty).map(({ name }) => name);
  const states = holdings.map(({ state }) => state);
  const footer = (
    <div className="spread">
      <small>
        {empty.length > 0 && words.empty(empty)}
        {words.source}
      </small>
      <TableLink href={hrefOf("/v1/reserves", LISTED)} />
    </div>
  );
  return (
    <Section title={words.where(unitText(assetSymbol))} actions={<small>{words.whereHint}</small>} footer={footer}>
      <Ledger length={Math.max(exact(owed).length, exact(held).length)}>
        <LedgerHeads titles={[words.contract, words.owed, words.held, words.check]} />
        {shown.map(({ reserve, name, claims, state }) => (
          <LedgerLine
            key={reserve.address}
            name={<bdi>{name}</bdi>}
            about={words.about[reserve.kind]}
            left={exact(reserve.bookedAssets)}
            right={exact(reserve.balanceAssets)}
            state={state}
          >
            <dl className="facts reserve-parts">
              {reserve.parts
                .filter(({ part, assets }) => assets !== "0" || (claims?.[part] ?? 0n) !== 0n)
                .flatMap(({ part, assets }) => {
                  const claimed = claims?.[part] ?? BigInt(assets);
                  return [
                    <dt key={part}>{words.part[part]}</dt>,
                    <dd key={`${part} amount`} className={claimed === BigInt(assets) ? "" : "bad"}>
                      {exact(assets)}
                      {claimed !== BigInt(assets) && words.recomputed(exact(claimed))}
                    </dd>,
                  ];
                })}
            </dl>
            <div>
              {reserve.kind !== "facility"
                ? words.ownBooks
                : claims === undefined
                  ? words.notRecomputed
                  : words.fromEvents}{" "}
              <AddressText value={reserve.address} />
            </div>
          </LedgerLine>
        ))}
        <LedgerLine
          name={words.total}
          left={exact(owed)}
          right={exact(held)}
          state={(["differs", "unchecked"] as const).find((state) => states.includes(state)) ?? "agrees"}
        />
      </Ledger>
    </Section>
  );
}
