import { SimpleGrid, Table, Text } from "@mantine/core";
import { priceWad, type Book } from "../../../server/model/book.ts";
import { useProfile } from "../../api/profiles.ts";
import { useWords } from "../../language.tsx";
import { partsWords } from "../../words/parts.ts";
import { useWallet } from "../../wallet/wallet.tsx";
import { maxAccruedWadOf, type SignedOffer } from "../../../server/model/offers.ts";
import type { TradeFormatter } from "./tradeFormatter.tsx";
import { TableFrame } from "../../components/TableFrame.tsx";

/** How many orders each side of the book shows. */
const DEPTH = 12;

/** Both sides of the order book, the best orders first, with their depth. */
export function BookTables({ book, formatter }: { book: Book<SignedOffer>; formatter: TradeFormatter }) {
  const { words } = formatter;
  return (
    <SimpleGrid cols={1}>
      <Side title={words.bids} empty={words.emptyBids} offers={book.bids} tone="good" formatter={formatter} />
      <Side title={words.asks} empty={words.emptyAsks} offers={book.asks} tone="bad" formatter={formatter} />
    </SimpleGrid>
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

interface SideProps {
  title: string;
  empty: string;
  offers: readonly SignedOffer[];
  tone: "good" | "bad";
  formatter: TradeFormatter;
}

function Side({ title, empty, offers, tone, formatter }: SideProps) {
  const { words, price, shares } = formatter;
  const { account } = useWallet();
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
                const quote = formatter.quote(priceWad(order), maxAccruedWadOf(order));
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
                      <MakerName maker={order.maker} />
                    </Table.Td>
                    <Table.Td className="end">{quote === undefined ? "—" : price(quote.dirtyWad)}</Table.Td>
                    <Table.Td className="end">{formatter.yieldOf(quote)}</Table.Td>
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
