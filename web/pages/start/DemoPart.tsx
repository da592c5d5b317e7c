import { Button, Group, SimpleGrid, Stack, Text, Title } from "@mantine/core";
import { useState, type ReactNode } from "react";
import { DEMO_ROLES, type DemoRole } from "../../../server/schemas/demo.ts";
import { useAnswer } from "../../api/api.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered } from "../../components/States.tsx";
import { WalletFailure } from "../../components/WalletFailure.tsx";
import { useWords } from "../../language.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { shellWords } from "../../words/shell.ts";
import { CommandLine } from "./CommandLine.tsx";
import { RoleSteps } from "./RoleSteps.tsx";
import { startWords } from "./startWords.ts";
import { TimePart } from "./TimePart.tsx";
import { useAttempt } from "./useAttempt.ts";

/** The choice of a role, and what there is to do in it. */
export function DemoPart() {
  const words = useWords(startWords);
  const demo = useAnswer("/v1/demo");
  const { account, demoRole, chosenRole: role, isOnChain, tryDemo, tryOwn, switchChain } = useWallet();
  const { attempt, busyWith, failure } = useAttempt();
  const [isChosenHere, setChosenHere] = useState(false);
  const hasOwnWallet = account !== undefined && demoRole === undefined;

  const withDemoWallet = (chosen: DemoRole) =>
    attempt(`demo ${chosen}`, async () => {
      await tryDemo(chosen);
      setChosenHere(true);
    });
  const withOwnWallet = (chosen: DemoRole) =>
    attempt(`own ${chosen}`, async () => {
      if (isOnChain === false) await switchChain();
      await tryOwn(chosen);
      setChosenHere(true);
    });

  return (
    <Answered of={demo}>
      {(state) => (
        <>
          {role !== undefined && account !== undefined && busyWith === undefined && (
            <RoleSteps key={role} demo={state} role={role} account={account} takesFocus={isChosenHere} />
          )}
          <Section title={role === undefined ? words.choose : words.chooseOther} lead={words.chooseLead} isBare>
            <SimpleGrid cols={{ base: 1, sm: 2, lg: 3 }}>
              {DEMO_ROLES.map((one) => (
                <RoleCard key={one} role={one}>
                  <Button
                    variant={role === undefined && !hasOwnWallet ? "filled" : "default"}
                    data-testid={`try-${one}`}
                    loading={busyWith === `demo ${one}`}
                    onClick={() => withDemoWallet(one)}
                  >
                    {words.tryAs[one]}
                  </Button>
                  {hasOwnWallet && (
                    <Button loading={busyWith === `own ${one}`} onClick={() => withOwnWallet(one)}>
                      {words.ownAs[one]}
                    </Button>
                  )}
                </RoleCard>
              ))}
            </SimpleGrid>
            {failure !== undefined && <WalletFailure error={failure.error} />}
            {!hasOwnWallet && (
              <Text size="sm" c="dimmed">
                {words.ownHint}
              </Text>
            )}
          </Section>
          <TimePart time={state.time} />
          {demoRole !== undefined && <CommandLine role={demoRole} />}
        </>
      )}
    </Answered>
  );
}

function RoleCard({ role, children }: { role: DemoRole; children: ReactNode }) {
  const words = useWords(startWords);
  const shell = useWords(shellWords);
  return (
    <Stack className="surface" p="md" gap="xs">
      <Title order={3} size="h5">
        {shell[role]}
      </Title>
      <Text size="sm" style={{ flex: 1 }}>
        {words.jobs[role]}
      </Text>
      <Group gap="xs">{children}</Group>
    </Stack>
  );
}
