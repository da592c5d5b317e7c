import { Stack, Table, Text } from "@mantine/core";
import { useEffect } from "react";
import { Link } from "wouter";
import { bookOf, mayTake, priceWad } from "../../../../server/model/book.ts";
import { maxAccruedWadOf, offerOf, type SignedOffer } from "../../../../server/model/offers.ts";
import { classPlanOf, quoteOfClean } from "../../../../server/model/quote.ts";
import { useList } from "../../../api/api.tsx";
import { useProfile } from "../../../api/profiles.ts";
import { Answered } from "../../../components/States.tsx";
import { TableFrame } from "../../../components/TableFrame.tsx";
import { useDemo } from "../../../demo/useDemo.ts";
import { percentText } from "../../../format.ts";
import { useWords } from "../../../language.tsx";
import { useWallet } from "../../../wallet/wallet.tsx";
import { partsWords } from "../../../words/parts.ts";
import { tradeHref } from "../../../parts/tranche/tradeHref.ts";
import { useTranche, type TrancheProps } from "../../../parts/tranche/useTranche.ts";
import { useTradeFormatter } from "../../../parts/tranche/trade/tradeFormatter.tsx";

/** How many orders each side of the book shows, and how many are read. */
const DEPTH = 12;
const BOOK_COUNT = 200;

/** Both sides of the order book, the best orders first, with the loss that goes with their yields. */
export function BookTables({ facts, of }: TrancheProps) {
  const { words, price } = useTradeFormatter({ facility: facts.facility, of });
  const { loss } = useTranche(facts, of);
  const isDemo = useDemo() !== undefined;
  const orders = useList("/v1/orders", "before", { query: { shareToken: of.token, limit: BOOK_COUNT } });
  // A page of the list may be short or empty if many of its orders cannot be filled. So more pages are read until the
  // book is full.
  const { hasMore, isLoadingMore, more, problem } = orders;
  const isShort = (orders.data?.length ?? 0) < BOOK_COUNT;
  useEffect(() => {
    if (isShort && hasMore && !isLoadingMore && problem === undefined) more();
  }, [isShort, hasMore, isLoadingMore, more, problem]);
  const { bids, asks } = bookOf((orders.data ?? []).toReversed().map(offerOf));
  const worth = facts.value.classes[of.classIndex]!;
  const showValue = (wad: string | null) =>
    facts.value.computedAt === null || wad === null ? "—" : price(BigInt(wad));
  return (
    <Answered of={orders} isEmpty={() => false}>
      {() => (
        <Stack>
          <Side title={words.bids} empty={words.emptyBids} offers={bids} tone="good" facts={facts} of={of} />
          <Side title={words.asks} empty={words.emptyAsks} offers={asks} tone="bad" facts={facts} of={of} />
          <dl className="facts">
            <dt>{loss.label}</dt>
            <dd className="bad">{loss.text}</dd>
            <dt>{words.value}</dt>
            <dd>{showValue(worth.exitPriceWad)}</dd>
            <dt>{words.undiscounted}</dt>
            <dd>{showValue(worth.entryPriceWad)}</dd>
          </dl>
          {of.kind === "Senior" && <small>{words.valuesAccrued}</small>}
          {isDemo && <small>{words.dealer}</small>}
        </Stack>
      )}
    </Answered>
  );
}

/** The name that the maker of an order gave itself, if any. */
function MakerName({ maker }: { maker: string }) {
  const words = useWords(partsWords);
  const profile = useProfile(maker);
  if (profile === undefined) return null;
  return (
    <Text size="xs" c="var(--mantine-color-text)" title={maker} maw={220} style={{ whiteSpace: "normal" }}>
      <bdi>{profile.name}</bdi> {words.selfDeclared}
    </Text>
  );
}

interface SideProps extends TrancheProps {
  title: string;
  empty: string;
  offers: readonly SignedOffer[];
  tone: "good" | "bad";
}

function Side({ title, empty, offers, tone, facts, of }: SideProps) {
  const { facility, value, calendar, language } = facts;
  const { words, price, shares } = useTradeFormatter({ facility, of });
  // During a raise the calendar is that of the whole target.
  const plan =
    facility.state === "Raising"
      ? undefined
      : classPlanOf(value.classes[of.classIndex]!, calendar, BigInt(value.asOfAt));
  // The equity has no schedule, and in enforcement the schedule no longer says what will be paid.
  const hasYield = facility.state !== "Enforcement" && of.kind === "Senior";
  const { account } = useWallet();
  const isDemo = useDemo() !== undefined;
  const shown = offers.slice(0, DEPTH);
  const sums = shown.reduce<bigint[]>((all, { fillableShares }) => [...all, (all.at(-1) ?? 0n) + fillableShares], []);
  const deepest = sums.at(-1) ?? 1n;
  return (
    <div>
      <Text fw={600} size="sm" mb={4}>
        {title}
      </Text>
      {shown.length === 0 ? (
        <Text size="sm" c="dimmed" py="sm">
          {empty}
        </Text>
      ) : (
        <TableFrame label={title}>
          <Table className="table figures" verticalSpacing={5} horizontalSpacing={6}>
            <Table.Thead>
              <Table.Tr>
                <Table.Th scope="col" ps="xs">
                  {words.price}
                </Table.Th>
                <Table.Th scope="col" className="end">
                  {words.accrued}
                </Table.Th>
                <Table.Th scope="col" className="end">
                  {words.yield}
                </Table.Th>
                <Table.Th scope="col" className="end">
                  {words.shares}
                </Table.Th>
                <Table.Th scope="col" className="end" pe="xs">
                  {words.sum}
                </Table.Th>
              </Table.Tr>
            </Table.Thead>
            <Table.Tbody>
              {shown.map(({ order, orderHash, fillableShares }, place) => {
                const depth = Number((sums[place]! * 100n) / deepest);
                const quote = plan && quoteOfClean(plan, priceWad(order), maxAccruedWadOf(order));
                const yieldBps = hasYield ? (quote?.yieldBps ?? null) : null;
                return (
                  <Table.Tr
                    key={orderHash}
                    className={`depth ${tone}-depth`}
                    style={{ "--depth": `${String(depth)}%` }}
                  >
                    <Table.Td className={tone} ps="xs" w="34%">
                      {price(priceWad(order))}
                      {order.maker.toLowerCase() === account?.toLowerCase() && (
                        <Text span size="xs" c="dimmed" ms={6}>
                          {words.yours}
                        </Text>
                      )}
                      {isDemo && mayTake(order, account ?? "") && (
                        <>
                          {" "}
                          <Link
                            href={tradeHref(facility.address, of.classIndex, {
                              side: order.isSell ? "buy" : "sell",
                              order: orderHash,
                            })}
                          >
                            {words.choose}
                          </Link>
                        </>
                      )}
                      <MakerName maker={order.maker} />
                    </Table.Td>
                    <Table.Td className="end">{quote === undefined ? "—" : price(quote.dirtyWad)}</Table.Td>
                    <Table.Td className="end">{yieldBps === null ? "—" : percentText(yieldBps, language)}</Table.Td>
                    <Table.Td className="end">{shares(fillableShares)}</Table.Td>
                    <Table.Td className="end" pe="xs">
                      {shares(sums[place]!)}
                    </Table.Td>
                  </Table.Tr>
                );
              })}
            </Table.Tbody>
          </Table>
        </TableFrame>
      )}
    </div>
  );
}
