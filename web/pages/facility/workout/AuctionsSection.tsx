import type { Facility } from "../../../../server/schemas/api.ts";
import { useWholeList } from "../../../api/api.tsx";
import { EvidenceText } from "../../../components/Badges.tsx";
import { DataTable } from "../../../components/DataTable.tsx";
import { Money } from "../../../components/Money.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered, Empty } from "../../../components/States.tsx";
import { When } from "../../../components/When.tsx";
import { useWords } from "../../../language.tsx";
import { ActionLink } from "../../../action/ActionLink.tsx";
import { RecordLink } from "../../../parts/fleet/RecordLink.tsx";
import { workoutWords } from "../../../parts/servicing/workoutWords.ts";

/** The lots that are for sale. In enforcement their prices decide what holders get. */
export function AuctionsSection({ facility: { address, isOlder } }: { facility: Facility }) {
  const words = useWords(workoutWords);
  const auctions = useWholeList("/v1/facilities/:address/auctions", "after", { params: { address } });
  const lots = useWholeList("/v1/lots", "after", { query: { facility: address, limit: 200 } });
  const values = useWholeList("/v1/facilities/:address/lot-values", "after", isOlder ? null : { params: { address } });
  const evidenceCell = (lotId: string) => {
    const lot = lots.data?.find((one) => one.lotId === lotId);
    return lot?.isFrozen === true ? words.frozen : <EvidenceText evidenceClass={lot?.evidenceClass ?? null} />;
  };
  const bookCell = (lotId: string) => {
    // A lot whose model has no curve is listed with a book value of 0.
    const assets = values.data?.find((one) => one.lotId === lotId)?.bookAssets ?? "0";
    return <Money assets={assets === "0" ? null : assets} />;
  };
  return (
    <Section title={words.auctions} lead={words.auctionsLead}>
      <Answered of={auctions} empty={<Empty title={words.noAuction} />}>
        {(rows) => (
          <DataTable
            caption={words.auctions}
            rows={rows}
            rowKey={({ lotId }) => lotId}
            columns={[
              {
                title: words.lot,
                cell: ({ lotId }) => (
                  <ActionLink action="operator buy" fields={{ lot: lotId }}>
                    {words.buy(lotId)}
                  </ActionLink>
                ),
              },
              { title: words.history, cell: ({ lotId }) => <RecordLink lotId={lotId} /> },
              { title: words.evidence, cell: ({ lotId }) => evidenceCell(lotId) },
              { title: words.book, isFigure: true, cell: ({ lotId }) => bookCell(lotId) },
              { title: words.price, isFigure: true, cell: (one) => <Money assets={one.priceAssets} /> },
              { title: words.floor, isFigure: true, cell: (one) => <Money assets={one.floorAssets} /> },
              { title: words.until, cell: ({ endsAt }) => <When at={endsAt} isLocal /> },
            ]}
          />
        )}
      </Answered>
    </Section>
  );
}
