import { Button, Group, Modal } from "@mantine/core";
import { useEffect, useState } from "react";
import {
  DRAFT_STATES,
  planDraftWithdrawal,
  planOpening,
  planSigning,
} from "../../../server/actions/operator/drafts.ts";
import { committedMonthCount } from "../../../server/model/committedRent.ts";
import type { LeaseDraft } from "../../../server/protocol/leasing/drafts.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { useAttempt } from "../../action/useAttempt.ts";
import { sendApiRequest } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { DataTable } from "../../components/DataTable.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered } from "../../components/States.tsx";
import { Fault } from "../../components/Warning.tsx";
import { When } from "../../components/When.tsx";
import { useLanguage, useWords } from "../../language.tsx";
import { leasesWords } from "./leasesWords.ts";
import { Mark } from "../fleet/Mark.tsx";
import { useMoneyOf } from "../fleet/money.ts";
import { RentText } from "./RentText.tsx";
import { TermsList } from "./TermsList.tsx";
import { useDrafts } from "./useDrafts.ts";
import { useErrorText } from "../../components/useErrorText.ts";

/** A signature arrives without a block. */
const LOOK_MS = 5_000;
/** An operator signs nothing before it opens a lease, and a browser keeps no copy of what it drafted. */
const NOT_COMPARED = {
  en: "The server has supplied these terms, and they could not be compared with your draft. Read them before you open the lease.",
  ja: "この条件はサーバーから取得したもので、ご自身の契約案と照合できていません。リースを開始する前に確認してください。",
};

interface DraftsPartProps {
  account: string;
}

/** Drafts in which the account is a party. The lessee signs them, and the operator opens the leases. */
export function DraftsPart({ account }: DraftsPartProps) {
  const moneyOf = useMoneyOf();
  const words = useWords(leasesWords);
  const all = useDrafts();
  // A lessee can still void its signature of a withdrawn draft.
  const isLive = ({ state, signedAt, terms }: LeaseDraft) =>
    state === "Withdrawn"
      ? signedAt !== null && terms.lessee.toLowerCase() === account.toLowerCase()
      : state !== "Opened";
  const drafts = { ...all, data: all.data?.filter(isLive) };
  const [isAwaited, retry] = [drafts.data?.some(({ state }) => state === "Drafted") === true, all.retry];
  useEffect(() => {
    const timer = isAwaited ? setInterval(retry, LOOK_MS) : undefined;
    return () => clearInterval(timer);
  }, [isAwaited, retry]);
  if (drafts.data?.length === 0 && !all.hasMore) return null;
  return (
    <Section title={words.draftsTitle} lead={words.draftsLead}>
      <Answered of={drafts}>
        {(list) => (
          <DataTable<LeaseDraft>
            caption={words.draftsTitle}
            rows={list}
            rowKey={({ draftId }) => draftId}
            more={all}
            columns={[
              { title: words.lot, cell: ({ terms }) => terms.lotId },
              { title: words.lessee, cell: ({ terms }) => <AddressText value={terms.lessee} /> },
              { title: words.start, cell: ({ terms }) => <When at={terms.startAt} isDateOnly /> },
              { title: words.months, cell: ({ terms }) => words.firm(terms.periodCount, committedMonthCount(terms)) },
              {
                title: words.rent,
                isFigure: true,
                cell: ({ terms }) => <RentText terms={terms} money={moneyOf(terms)} />,
              },
              { title: words.state, cell: (draft) => <DraftState draft={draft} /> },
              { title: "", cell: (draft) => <DraftActs draft={draft} account={account} /> },
            ]}
          />
        )}
      </Answered>
    </Section>
  );
}

const TONES = { Drafted: "warn", Signed: "news", Opened: "good", Withdrawn: "plain" } as const;

function DraftState({ draft: { state } }: { draft: LeaseDraft }) {
  const { language } = useLanguage();
  return <Mark tone={TONES[state]}>{DRAFT_STATES[state][language]}</Mark>;
}

interface DraftActsProps extends DraftsPartProps {
  draft: LeaseDraft;
}

export function DraftActs({ draft, account }: DraftActsProps) {
  const words = useWords(leasesWords);
  const { terms, state } = draft;
  const isSame = (address: string) => address.toLowerCase() === account.toLowerCase();
  const [isShown, setShown] = useState(false);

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
        <TermsList terms={terms} />
      </Modal>
      {state === "Drafted" && isSame(terms.lessee) && (
        <ActionButton
          size="xs"
          action={planned(words.signTitle(terms.lotId), (context) => planSigning(context, draft))}
        >
          {words.sign}
        </ActionButton>
      )}
      {state === "Signed" && isSame(draft.operator) && (
        <ActionButton
          size="xs"
          action={{
            ...planned(words.openTitle(terms.lotId), async (context) => {
              const plan = await planOpening(context, draft);
              return { ...plan, warnings: [NOT_COMPARED, ...(plan.warnings ?? [])] };
            }),
            closesWhenDone: true,
          }}
        >
          {words.open}
        </ActionButton>
      )}
      <Withdrawal draft={draft} isLessee={isSame(terms.lessee)} isOperator={isSame(draft.operator)} />
    </Group>
  );
}

/** Either party withdraws a draft. A signature stays valid until its lessee voids it on the chain. */
function Withdrawal({ draft, isLessee, isOperator }: { draft: LeaseDraft; isLessee: boolean; isOperator: boolean }) {
  const errorText = useErrorText();
  const words = useWords(leasesWords);
  const { attempt, failure } = useAttempt();
  const { draftId, state, signedAt } = draft;
  const withdraw = () => attempt("withdraw", () => sendApiRequest("DELETE", `/v1/lease-drafts/${draftId}`));
  // The plan tells a lessee if it voids nothing, which the API may be wrong about.
  if (isLessee && (signedAt !== null || state !== "Withdrawn"))
    return (
      state !== "Opened" && (
        <ActionButton
          size="xs"
          variant="default"
          action={planned(signedAt === null ? words.withdraw : words.voidSignature, (context) =>
            planDraftWithdrawal(context, draft),
          )}
        />
      )
    );
  if (state === "Opened" || state === "Withdrawn" || !isOperator) return null;
  return (
    <>
      <Button size="xs" variant="default" onClick={withdraw}>
        {words.withdraw}
      </Button>
      {failure !== undefined && <Fault size="xs">{errorText(failure.error)}</Fault>}
    </>
  );
}
