import { Button, Group, Modal, Text } from "@mantine/core";
import { useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import type { LeaseDraft } from "../../../../server/protocol/api/drafts.ts";
import { contractTerms, openingAssets, signTerms, termsDigest } from "../../../../server/protocol/leaseTerms.ts";
import { domainOf } from "../../../../server/protocol/typed.ts";
import type { Hex } from "../../../../server/protocol/bytes.ts";
import { ActionButton, type Plan } from "../../../action/action.tsx";
import { approvalOf } from "../../../action/approval.ts";
import { API_KEY, tell, useList } from "../../../api/api.tsx";
import type { Chain } from "../../../wallet/chain.ts";
import { AddressText } from "../../../components/AddressText.tsx";
import { DataTable } from "../../../components/DataTable.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered, Empty } from "../../../components/States.tsx";
import { When } from "../../../components/When.tsx";
import { countText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { leasesWords } from "./leasesWords.ts";
import { Mark } from "../Mark.tsx";
import type { Money } from "../money.ts";
import { useFormatter } from "../useFormatter.ts";
import { RentText } from "./RentText.tsx";
import { TermsList, moneyOfTerms, useTermLines } from "./TermsList.tsx";

interface DraftsPartProps {
  account: string;
  money: Money;
}

/** Drafts in which the account is a party. The lessee signs them, and the operator opens the leases. */
export function DraftsPart({ account, money }: DraftsPartProps) {
  const words = useWords(leasesWords);
  const { language } = useLanguage();
  const drafts = useList("/v1/lease-drafts", "before", {});
  return (
    <Section title={words.draftsTitle} lead={words.draftsLead}>
      <Answered of={drafts} empty={<Empty title={words.noDrafts}>{words.noDraftsHint}</Empty>}>
        {(list) => (
          <DataTable<LeaseDraft>
            caption={words.draftsTitle}
            rows={list}
            rowKey={({ draftId }) => draftId}
            more={drafts}
            columns={[
              { key: "lot", title: words.lot, cell: ({ terms }) => terms.lotId },
              { key: "lessee", title: words.lessee, cell: ({ terms }) => <AddressText value={terms.lessee} /> },
              { key: "start", title: words.start, cell: ({ terms }) => <When at={terms.startAt} isDateOnly /> },
              {
                key: "months",
                title: words.months,
                isFigure: true,
                cell: ({ terms }) => countText(terms.periodCount, language),
              },
              {
                key: "rent",
                title: words.rent,
                isFigure: true,
                cell: ({ terms }) => <RentText terms={terms} money={moneyOfTerms(terms, money)} />,
              },
              { key: "state", title: words.state, cell: (draft) => <DraftState draft={draft} /> },
              {
                key: "act",
                title: "",
                cell: (draft) => <DraftActs draft={draft} account={account} money={money} />,
              },
            ]}
          />
        )}
      </Answered>
    </Section>
  );
}

function DraftState({ draft: { state, leaseId } }: { draft: LeaseDraft }) {
  const words = useWords(leasesWords);
  if (state === "Drafted") return <Mark tone="warn">{words.Drafted}</Mark>;
  if (state === "Withdrawn") return <Mark tone="plain">{words.Withdrawn}</Mark>;
  if (state === "Signed") return <Mark tone="news">{words.Signed}</Mark>;
  return (
    <Mark tone="good">
      {words.OpenedDraft} · {words.lease} {leaseId}
    </Mark>
  );
}

interface DraftActsProps extends DraftsPartProps {
  draft: LeaseDraft;
}

function DraftActs({ draft, account, money }: DraftActsProps) {
  const words = useWords(leasesWords);
  const { terms, state, signature } = draft;
  const isSame = (address: string) => address.toLowerCase() === account.toLowerCase();
  const format = useFormatter(moneyOfTerms(terms, money));
  const lines = useTermLines(terms, money);
  const [isShown, setShown] = useState(false);

  const planSigning = async (chain: Chain): Promise<Plan> => {
    const { leases, classToken } = chain.contracts;
    const domain = domainOf(await leases.eip712Domain());
    const digest = termsDigest(domain, terms);
    if (digest !== draft.draftId)
      throw new Error(`do not sign: these terms are not those of the draft ${draft.draftId}`);
    const assets = openingAssets(terms);
    const balance = await classToken(terms.asset).balanceOf(chain.account); // `classToken` fits any ERC-20
    const allow = await approvalOf(chain, {
      token: terms.asset,
      spender: chain.addresses.leases,
      units: assets,
      label: words.stepAllow,
    });
    const sign = async () => {
      const signed = await signTerms(chain.signer, domain, terms);
      await tell("POST", `/v1/lease-drafts/${draft.draftId}/signature`, { signature: signed });
      return undefined;
    };
    return {
      effects: [
        format.final(words.willPay, assets),
        ...(terms.baseRentAssets === "0" ? [] : [format.final(words.rent, terms.baseRentAssets)]),
        ...lines.map(({ label, text }) => ({ label, after: <Wrapped text={text} /> })),
        { label: words.digest, after: <Wrapped text={digest} /> },
      ],
      steps: [...allow, { label: words.stepSign, run: sign }],
      ...(balance < assets ? { warnings: [words.lacksBalance] } : {}),
    };
  };

  const planOpening = async ({ contracts }: Chain): Promise<Plan> => {
    const given = contractTerms(terms);
    const leaseId = await contracts.leases.open.staticCall(given, signature as Hex);
    return {
      effects: [
        { label: words.lease, after: String(leaseId) },
        { label: words.lessee, after: <AddressText value={terms.lessee} /> },
        format.final(words.willPay, openingAssets(terms)),
        ...(terms.baseRentAssets === "0" ? [] : [format.final(words.rent, terms.baseRentAssets)]),
        { label: words.payee, after: <AddressText value={terms.payee} /> },
      ],
      steps: [{ label: words.open, run: () => contracts.leases.open(given, signature as Hex) }],
    };
  };

  return (
    <Group gap={4} wrap="nowrap">
      <Button size="xs" variant="default" onClick={() => setShown(true)}>
        {words.termsTitle}
      </Button>
      <Modal
        opened={isShown}
        onClose={() => setShown(false)}
        title={words.termsOf(terms.lotId)}
        size="xl"
        closeButtonProps={{ "aria-label": words.close }}
      >
        <TermsList terms={terms} money={money} />
      </Modal>
      {state === "Drafted" && isSame(terms.lessee) && (
        <ActionButton size="xs" action={{ title: words.signTitle(terms.lotId), plan: planSigning }}>
          {words.sign}
        </ActionButton>
      )}
      {state === "Signed" && isSame(draft.operator) && (
        <ActionButton size="xs" action={{ title: words.openTitle(terms.lotId), plan: planOpening }}>
          {words.open}
        </ActionButton>
      )}
      <Withdrawal draft={draft} isLessee={isSame(terms.lessee)} isOperator={isSame(draft.operator)} />
    </Group>
  );
}

/** A text that may break anywhere, for hashes in a narrow table. */
function Wrapped({ text }: { text: string }) {
  return <span style={{ whiteSpace: "normal", overflowWrap: "anywhere" }}>{text}</span>;
}

/** Either party withdraws a draft. A signature stays valid until its lessee voids it on the chain. */
function Withdrawal({ draft, isLessee, isOperator }: { draft: LeaseDraft; isLessee: boolean; isOperator: boolean }) {
  const words = useWords(leasesWords);
  const client = useQueryClient();
  const [failure, setFailure] = useState<string>();
  const { draftId, state, terms, signedAt } = draft;
  const withdraw = async () => {
    await tell("DELETE", `/v1/lease-drafts/${draftId}`);
    await client.invalidateQueries({ queryKey: [API_KEY] });
    return undefined;
  };
  const plan = async ({ contracts: { leases } }: Chain): Promise<Plan> => {
    await leases.withdrawTerms.staticCall(contractTerms(terms));
    return {
      effects: [{ label: words.state, before: words.Signed, after: words.Withdrawn }],
      steps: [
        { label: words.voidSignature, run: () => leases.withdrawTerms(contractTerms(terms)) },
        { label: words.withdraw, run: withdraw },
      ],
    };
  };
  if (isLessee && signedAt !== null)
    return (
      state !== "Opened" && (
        <ActionButton size="xs" variant="default" action={{ title: words.voidSignature, plan }}>
          {words.voidSignature}
        </ActionButton>
      )
    );
  if (state === "Opened" || state === "Withdrawn" || !(isLessee || isOperator)) return null;
  return (
    <>
      <Button
        size="xs"
        variant="default"
        onClick={() =>
          void withdraw().catch((error: unknown) => setFailure(error instanceof Error ? error.message : String(error)))
        }
      >
        {words.withdraw}
      </Button>
      {failure !== undefined && (
        <Text size="xs" className="bad" role="alert">
          {failure}
        </Text>
      )}
    </>
  );
}
