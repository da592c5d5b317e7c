import { Button, List, Stack, Text } from "@mantine/core";
import { commitmentSummary, paymentLines } from "../../../server/actions/lessee/commitment.ts";
import type { LeaseDraft } from "../../../server/protocol/leasing/drafts.ts";
import { useApiQuery } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered } from "../../components/States.tsx";
import { useLanguage, useWords } from "../../language.tsx";
import { useSentence } from "../../signs.tsx";
import { Commitment } from "../../parts/leases/Commitment.tsx";
import { DraftActs } from "../../parts/leases/DraftsPart.tsx";
import { useDrafts } from "../../parts/leases/useDrafts.ts";
import { useMoneyOf } from "../../parts/fleet/money.ts";
import { partsWords } from "../../words/parts.ts";
import { lesseeWords } from "./lesseeWords.ts";

/** The drafts that wait for the signed-in account's signature, or for their opening. */
export function Offers({ account }: { account: string }) {
  const drafts = useDrafts();
  const { more } = useWords(partsWords);
  const isOffer = ({ terms, state }: LeaseDraft) =>
    terms.lessee === account && (state === "Drafted" || state === "Signed");
  return (
    <Answered of={drafts} isEmpty={() => false}>
      {(list) => (
        <>
          {list.filter(isOffer).map((one) => (
            <Offer key={one.draftId} draft={one} />
          ))}
          {drafts.hasMore && (
            <Button variant="default" size="xs" loading={drafts.isLoadingMore} onClick={drafts.more}>
              {more}
            </Button>
          )}
        </>
      )}
    </Answered>
  );
}

function Offer({ draft }: { draft: LeaseDraft }) {
  const sentence = useSentence();
  const words = useWords(lesseeWords);
  const { language } = useLanguage();
  const { terms, state, operator } = draft;
  const { unit: symbol, decimalCount } = useMoneyOf()(terms);
  const lot = useApiQuery("/v1/lots/:lotId", { params: { lotId: terms.lotId } });
  const from = (
    <>
      {words.from} <AddressText value={operator} />
    </>
  );
  return (
    <Section title={words.offer(terms.lotId)} lead={from}>
      <Answered of={lot}>
        {(hardware) => {
          const { effects, warnings } = commitmentSummary(terms, hardware, { symbol, decimalCount });
          return (
            <Stack gap="md" data-testid="offer">
              <Commitment effects={[...paymentLines(terms, { symbol, decimalCount }), ...effects]} />
              <List size="sm" spacing={4}>
                {warnings.map((warning) => (
                  <List.Item key={warning.en}>{sentence(warning[language])}</List.Item>
                ))}
              </List>
              {state === "Signed" && <Text role="status">{words.signed}</Text>}
              <DraftActs draft={draft} account={terms.lessee} />
            </Stack>
          );
        }}
      </Answered>
    </Section>
  );
}
