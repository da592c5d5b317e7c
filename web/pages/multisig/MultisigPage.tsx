import { Alert, Badge, Button, Group, Stack, Text, TextInput } from "@mantine/core";
import { lazy, Suspense, useState } from "react";
import { useLabels } from "../../action/labels.ts";
import { useApiQuery } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { Hint } from "../../components/Hint.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty, Loading } from "../../components/States.tsx";
import { WalletFailure } from "../../components/WalletFailure.tsx";
import { When } from "../../components/When.tsx";
import { useLanguage, useWords } from "../../language.tsx";
import { useOwn } from "../../own.ts";
import { isOpen, type SavedAction } from "../../saved/savedActions.ts";
import { savedWords } from "../../saved/savedWords.ts";
import { useSaved } from "../../saved/useSaved.ts";
import { useOwnViewer } from "../../wallet/ownViewer.ts";
import { useWallet } from "../../wallet/wallet.tsx";
import { shellWords } from "../../words/shell.ts";
import { useAttempt } from "../../action/useAttempt.ts";

const SavedSteps = lazy(() => import("../../saved/SavedSteps.tsx"));
const TONES = { open: "yellow", done: "green", failed: "red" };

/** Where a visitor names its Safe or custody account, and follows what it has saved for the signers. */
export default function MultisigPage() {
  const words = useWords(savedWords);
  const shell = useWords(shellWords);
  const { isNamed } = useWallet();
  const { store, actions } = useSaved();
  const deployment = useApiQuery("/v1/deployment");
  return (
    <>
      <PageHead title={shell.multisig} lead={words.lead} />
      <Section title={words.account}>
        <Answered of={deployment}>{({ chainId }) => (isNamed ? <Named /> : <NameForm chainId={chainId} />)}</Answered>
      </Section>
      {(isNamed || actions.length > 0) && deployment.data !== undefined && (
        <Section title={words.saved} lead={words.savedLead} isBare={actions.length > 0}>
          {actions.length === 0 && <Empty title={words.nothingSaved}>{words.nothingSavedHint}</Empty>}
          <Suspense fallback={<Loading />}>
            {actions.map((action) => (
              <Saved key={action.key} action={action} onRemove={() => store.remove(action)} />
            ))}
          </Suspense>
        </Section>
      )}
    </>
  );
}

function NameForm({ chainId }: { chainId: number }) {
  const words = useWords(savedWords);
  const { language } = useLanguage();
  const { nameAccount } = useWallet();
  const chain = useApiQuery("/v1/chain").data;
  const { attempt, busyWith, failure } = useAttempt();
  const [text, setText] = useState("");
  const name = async () => {
    const { typedAccountOn } = await import("../../../server/wording/typedAddress.ts");
    const typed = typedAccountOn(text, chainId);
    if (typed.value === undefined) throw new Error(typed.fault[language]);
    await nameAccount(typed.value);
  };
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        attempt("name", name);
      }}
    >
      <Stack gap="sm" maw={560}>
        <TextInput
          label={words.address}
          description={chain && words.addressHint(chain.name)}
          classNames={{ input: "mono" }}
          autoComplete="off"
          spellCheck={false}
          value={text}
          onChange={(event) => setText(event.currentTarget.value)}
        />
        {failure !== undefined && <WalletFailure error={failure.error} />}
        <Group>
          <Button type="submit" loading={busyWith !== undefined}>
            {words.use}
          </Button>
        </Group>
      </Stack>
    </form>
  );
}

function Named() {
  const words = useWords(savedWords);
  const shell = useWords(shellWords);
  const { account, signIn, signOut, disconnect } = useWallet();
  const viewer = useOwnViewer();
  const isContract = useOwn(["isContract"], ({ signer }) => signer.isContract());
  const { attempt, busyWith, failure } = useAttempt();
  return (
    <Stack gap="xs">
      <AddressText value={account!} isWhole />
      {isContract !== undefined && <Text size="sm">{isContract ? words.isContract : words.isKey}</Text>}
      <Text size="sm" role="status">
        {viewer === undefined ? words.notSignedIn : words.signedIn} {viewer && <When at={viewer.expiresAt} isLocal />}
      </Text>
      <Group gap="xs">
        <Button
          size="xs"
          variant={viewer ? "default" : "filled"}
          loading={busyWith !== undefined}
          onClick={() => attempt("session", viewer ? signOut : signIn)}
        >
          {viewer ? shell.signOut : shell.signIn}
        </Button>
        <Button size="xs" variant="default" onClick={() => attempt("session", disconnect)}>
          {shell.disconnect}
        </Button>
      </Group>
      {failure !== undefined && <WalletFailure error={failure.error} />}
    </Stack>
  );
}

function Saved({ action, onRemove }: { action: SavedAction; onRemove: () => void }) {
  const words = useWords(savedWords);
  const say = useLabels();
  const [isRemoving, setRemoving] = useState(false);
  const state = isOpen(action) ? "open" : action.hasFailed ? "failed" : "done";
  const remove = () => (state === "open" && !isRemoving ? setRemoving(true) : onRemove());
  return (
    <Stack className="card" gap="sm" data-testid="saved">
      <Group justify="space-between" gap="xs">
        <h3>{say(action.title)}</h3>
        <Badge color={TONES[state]} role="status">
          {words.states[state]}
        </Badge>
      </Group>
      <Hint>
        {words.savedAt} <When at={action.savedAt} isLocal />
      </Hint>
      {action.expiresAt !== undefined && state === "open" && (
        <Text size="sm">
          {words.expiresAt} <When at={action.expiresAt} isLocal />
        </Text>
      )}
      {action.summary.length > 0 && (
        <details open={state === "open"}>
          <summary>{words.summary}</summary>
          <Text size="sm" className="figures" style={{ whiteSpace: "pre-line", overflowWrap: "anywhere" }}>
            {action.summary.map(say).join("\n")}
          </Text>
        </details>
      )}
      <SavedSteps action={action} />
      {isRemoving && <Alert color="yellow">{words.removeWarning}</Alert>}
      <Group justify="flex-end">
        <Button size="compact-xs" variant="subtle" onClick={remove}>
          {isRemoving ? words.removeAnyway : words.remove}
        </Button>
      </Group>
    </Stack>
  );
}
