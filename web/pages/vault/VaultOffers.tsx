import { buyClaim } from "../../../server/actions/vault/vaultClaim.ts";
import type { VaultHolding } from "../../../server/schemas/exchange.ts";
import { ActionButton } from "../../action/action.tsx";
import { plannedInClass } from "../../action/planned.tsx";
import { DataTable, type Column } from "../../components/DataTable.tsx";
import { Section } from "../../components/Section.tsx";
import { useTrancheTitle } from "../../parts/tranche/useTrancheTitle.ts";
import type { VaultFormatter } from "./vaultFormatter.tsx";

/** The claims on closed facilities that the vault offers. Without any, nothing is shown. */
export function VaultOffers({ holdings, formatter }: { holdings: readonly VaultHolding[]; formatter: VaultFormatter }) {
  const { words, cash } = formatter;
  const titleOf = useTrancheTitle();
  const offers = holdings.filter(({ offeredAssets }) => offeredAssets !== null);
  if (offers.length === 0) return null;
  const columns: Column<VaultHolding>[] = [
    { title: words.class, cell: ({ symbol, classToken }) => titleOf(classToken) ?? symbol },
    { title: words.offerClaim, isFigure: true, cell: (one) => cash(BigInt(one.entryAssets)) },
    { title: words.offerPrice, isFigure: true, cell: (one) => cash(BigInt(one.offeredAssets!)) },
    {
      title: words.buyOffer,
      cell: ({ facility, classIndex, classToken: token }) => {
        const place = { facility, classIndex: BigInt(classIndex), token };
        return (
          <ActionButton
            size="xs"
            action={plannedInClass(buyClaim.title, place, (context) => buyClaim.plan(context, { class: place }))}
          >
            {words.buyOffer}
          </ActionButton>
        );
      },
    },
  ];
  return (
    <Section title={words.offers} lead={words.offersLead}>
      <DataTable caption={words.offers} columns={columns} rows={offers} rowKey={({ classToken }) => classToken} />
    </Section>
  );
}
