import { Alert, Anchor, Badge, Box, Button, Code, Group, Stack, Text, TextInput } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { Link } from "wouter";
import { APPLYING, planDrafting } from "../../../server/actions/sponsor/applying.ts";
import { dossierOf } from "../../../server/actions/sponsor/dossier.ts";
import { AGENT_PAGE, type Preparation } from "../../../server/actions/sponsor/preparations.ts";
import {
  currentStageOf,
  progressOf,
  STAGE_TITLES,
  type Move,
  type Stage,
} from "../../../server/actions/sponsor/progress.ts";
import type { Application } from "../../../server/schemas/applications.ts";
import { Refusal } from "../../../server/protocol/refusal.ts";
import { ActionButton } from "../../action/action.tsx";
import { useChainReader } from "../../wallet/useChain.ts";
import { contextOf, planned } from "../../action/planned.tsx";
import { API_KEY } from "../../api/api.tsx";
import { READS_CHAIN, pacedInterval } from "../../api/pace.ts";
import { Fold } from "../../components/Fold.tsx";
import { Section } from "../../components/Section.tsx";
import { Empty, Loading } from "../../components/States.tsx";
import { Step } from "../../components/Step.tsx";
import { WalletFailure } from "../../components/WalletFailure.tsx";
import { useDemo } from "../../demo/useDemo.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useSentence } from "../../signs.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { SkipToReport } from "../../parts/fleet/SkipToReport.tsx";
import { sponsorWords } from "./sponsorWords.ts";

/** Some stages end without a block. */
const ASK_MS = 15_000;

/** The stages of an application, read through the visitor's wallet. */
export function ProgressPart({ application }: { application: Application }) {
  const sentence = useSentence();
  const words = useWords(sponsorWords);
  const { language } = useLanguage();
  const readChain = useChainReader();
  const { data, error, isPending } = useQuery({
    queryKey: [API_KEY, "progress", application.applicationId],
    meta: READS_CHAIN,
    enabled: readChain !== undefined,
    refetchInterval: pacedInterval(ASK_MS),
    retry: false,
    queryFn: () =>
      readChain!(async (chain) => {
        const context = await contextOf(chain);
        return await progressOf(context, await dossierOf(context, application.applicationId));
      }),
  });
  const stepsIn = (...states: Stage["state"][]) =>
    (data?.stages ?? []).flatMap((stage, index) =>
      states.includes(stage.state) ? (
        <StageStep
          key={stage.name}
          application={application}
          stage={stage}
          place={index + 1}
          isNow={stage === currentStageOf(data!.stages)}
        />
      ) : (
        []
      ),
    );
  const done = stepsIn("done");
  // The set-up can still be open after the draw, but that is the platform's work.
  if (data?.stages.at(-1)?.state === "done")
    return (
      <div data-testid="drawn">
        <Fold title={words.progress} isSection>
          <Stack style={{ overflowWrap: "anywhere" }}>{stepsIn("done", "open")}</Stack>
        </Fold>
      </div>
    );
  return (
    <Section title={words.progress}>
      <Stack style={{ overflowWrap: "anywhere" }}>
        {readChain === undefined ? <Empty title={words.signInFirst} /> : isPending && <Loading />}
        {error !== null && (
          <WalletFailure error={error instanceof Refusal ? (error.facts[language] ?? error) : error} />
        )}
        {data?.warnings.map((warning) => (
          <Alert key={warning.en} color="yellow">
            {sentence(warning[language])}
          </Alert>
        ))}
        {done.length > 0 && (
          <Fold title={words.doneSteps(done.length)}>
            <Stack>{done}</Stack>
          </Fold>
        )}
        {stepsIn("open", "waiting")}
      </Stack>
    </Section>
  );
}

interface StageProps {
  application: Application;
  stage: Stage;
  place: number;
  isNow: boolean;
}

function StageStep({ application, stage, place, isNow }: StageProps) {
  const sentence = useSentence();
  const words = useWords(sponsorWords);
  const { language } = useLanguage();
  const { viewer } = useWallet();
  const { name, state, lines = [], clauses = [], moves = [], preparations = [] } = stage;
  const isOwn = ({ by }: Move | Preparation) =>
    by === "sponsor" || by === "operator" ? application[by] === viewer?.address : viewer?.roles.includes(by);
  const isSimulated = useDemo()?.operator === application.operator;
  const skippable = preparations.filter(({ page }) => isSimulated && page === AGENT_PAGE);
  const ofStaff = preparations.filter((one) => one.by === "admin" && !isOwn(one));
  const lineOf = (one: Preparation) => (
    <Text key={one.text.en} size="sm" mt={4} maw={860}>
      {sentence(one.text[language])} {isOwn(one) && one.hint?.[language]} {isOwn(one) && <PreparationWay {...one} />}
    </Text>
  );
  const title = (
    <>
      {STAGE_TITLES[name][language]}{" "}
      <Badge color={isNow ? "blue" : state === "done" ? "green" : "gray"} ml={4}>
        {words.stages[isNow ? "now" : state]}
      </Badge>
    </>
  );
  return (
    <div data-testid={`${name}-${state}`} aria-current={isNow ? "step" : undefined}>
      <Step place={place} title={title} state={state === "done" ? "done" : "waiting"}>
        {lines.map((line, index) => (
          <Text key={index} size="sm">
            {sentence(line[language])}
          </Text>
        ))}
        {preparations.filter((one) => !skippable.includes(one) && !ofStaff.includes(one)).map(lineOf)}
        {skippable.length > 0 && (
          <Box mb="xs">
            {words.simulatedLot}
            <SkipToReport />
          </Box>
        )}
        {ofStaff.length > 0 && <Fold title={words.platformTasks(ofStaff.length)}>{ofStaff.map(lineOf)}</Fold>}
        {clauses.length > 0 && (
          <Fold title={words.asked} isOpen={moves.some(isOwn)}>
            {clauses.map(({ label, text }, index) => (
              <Text key={index} size="sm" mt={4} maw={860}>
                <b>{label[language]}:</b> {sentence(text[language])}
              </Text>
            ))}
          </Fold>
        )}
        {moves.filter(isOwn).map(({ title: label, plan }) => (
          <Group key={label.en} mt={6} gap="sm" align="flex-end">
            {plan !== undefined ? (
              <ActionButton action={planned(label, plan)} variant={isNow ? "filled" : "default"} />
            ) : name === "lots" ? (
              <LotsForm application={application} />
            ) : (
              <Button variant="default" component={Link} href="/operator/leases">
                {label[language]}
              </Button>
            )}
          </Group>
        ))}
      </Step>
    </div>
  );
}

/** The page for a step, or its commands if the portal has none. */
function PreparationWay({ page, commands }: Preparation) {
  const words = useWords(sponsorWords);
  if (page !== undefined)
    return (
      <Anchor component={Link} href={page} inherit>
        {words.prepare}
      </Anchor>
    );
  return commands.map((command) => (
    <Code key={command} display="block" mt={4}>
      {`rackbond ${command.replace("$API", location.origin)}`}
    </Code>
  ));
}

function LotsForm({ application: { applicationId, lotIds } }: { application: Application }) {
  const words = useWords(sponsorWords);
  const [text, setText] = useState(lotIds.join(", "));
  const typedIds = text.normalize("NFKC").match(/[^\s,、]+/g) ?? [];
  const action = planned(APPLYING.draft, async (context) =>
    planDrafting(context, await dossierOf(context, applicationId), typedIds),
  );
  return (
    <>
      <TextInput label={words.lotIds} value={text} onChange={(event) => setText(event.currentTarget.value)} />
      <ActionButton action={action} disabled={typedIds.length === 0} />
      <Button variant="default" component={Link} href="/operator/register">
        {words.register}
      </Button>
    </>
  );
}
