import { Anchor, TextInput, UnstyledButton } from "@mantine/core";
import { Link } from "wouter";
import type { LotDetail } from "../../../server/schemas/api.ts";
import { countryName } from "../../../server/wording/countries.ts";
import { wholeIn } from "../../../server/wording/typedAmount.ts";
import { hrefOf, type ListAnswer } from "../../api/api.tsx";
import { Amount } from "../../components/Amount.tsx";
import { DataTable } from "../../components/DataTable.tsx";
import { Section } from "../../components/Section.tsx";
import { When } from "../../components/When.tsx";
import { useLanguage, useWords } from "../../language.tsx";
import { SealedMark, SealedNote } from "../../sealed/SealedNote.tsx";
import { fleetWords } from "./fleetWords.ts";
import { useMoney } from "./money.ts";
import { useLotStatus } from "./useLotStatus.ts";

interface LotsPartProps {
  lots: ListAnswer<LotDetail>;
  query: { operator: string | undefined };
  chosenLotId: string | undefined;
  onChoose: (lotId: string | undefined) => void;
}

/** The lots. The chosen one is shown in detail below. */
export function LotsPart({ lots, query, chosenLotId, onChoose }: LotsPartProps) {
  const words = useWords(fleetWords);
  const { language } = useLanguage();
  const money = useMoney();
  const other = lots.hasMore && (
    <TextInput
      aria-label={words.lotNumber}
      placeholder={words.lotNumber}
      inputMode="numeric"
      w={140}
      onChange={({ currentTarget }) => onChoose(wholeIn(currentTarget.value)?.toString())}
    />
  );
  return (
    <Section title={words.lotsTitle} actions={other}>
      <DataTable<LotDetail>
        caption={words.lotsTitle}
        rows={lots.data ?? []}
        rowKey={({ lotId }) => lotId}
        listHref={hrefOf("/v1/lots", { query })}
        more={lots}
        columns={[
          {
            key: "lot",
            title: words.lot,
            sortBy: ({ lotId }) => BigInt(lotId),
            cell: ({ lotId }) => (
              <UnstyledButton
                onClick={() => onChoose(lotId)}
                aria-label={words.showLot(lotId)}
                aria-pressed={lotId === chosenLotId}
                fz="inherit"
                miw={24}
                mih={24}
                fw={lotId === chosenLotId ? 600 : 400}
                c="var(--mantine-color-anchor)"
                td={lotId === chosenLotId ? undefined : "underline"}
              >
                {lotId}
              </UnstyledButton>
            ),
          },
          {
            key: "state",
            title: words.state,
            wraps: true,
            sortBy: (lot) => lot.evidenceClass,
            cell: (lot) => <Status lot={lot} />,
          },
          { key: "model", title: words.model, sortBy: (lot) => lot.modelName, cell: (lot) => lot.modelName },
          {
            key: "site",
            title: words.site,
            cell: ({ siteId, country }) => words.place(siteId, countryName(country, language)),
          },
          {
            key: "cost",
            title: words.cost,
            isFigure: true,
            sortBy: ({ costAssets }) => BigInt(costAssets),
            cell: ({ costAssets }) =>
              money === undefined ? "…" : <Amount assets={costAssets} {...money} digitCount={0} />,
          },
          { key: "service", title: words.inService, cell: (lot) => <When at={lot.commissionedAt} isDateOnly /> },
          {
            key: "lien",
            title: words.lien,
            cell: ({ lotId, lienHolder, isRetired }) =>
              isRetired && lienHolder === null ? (
                words.unpledged
              ) : (
                <Anchor component={Link} href={`/operator/financing?lot=${lotId}`} fz="inherit">
                  {lienHolder === null ? words.finance : words.pledged}
                </Anchor>
              ),
          },
          {
            key: "lease",
            title: words.lease,
            cell: ({ leaseId }) =>
              leaseId === null ? (
                <span className="warn">{words.vacant}</span>
              ) : (
                <Anchor component={Link} href={`/operator/leases?lease=${leaseId}`} fz="inherit">
                  {leaseId}
                </Anchor>
              ),
          },
        ]}
      />
      <SealedNote lots={lots.data ?? []} mt="sm" />
    </Section>
  );
}

function Status({ lot }: { lot: LotDetail }) {
  const status = useLotStatus(lot);
  const tone = lot.isRetired || status?.isWell !== false ? "" : "warn";
  return (
    <>
      <span className={lot.isFrozen ? "bad" : tone}>{status?.text ?? "…"}</span>
      <SealedMark lot={lot} />
    </>
  );
}
