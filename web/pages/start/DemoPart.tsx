import { Button, Group, SimpleGrid, Stack } from "@mantine/core";
import { navigate } from "wouter/use-browser-location";
import { DEMO_ROLES, type Demo, type DemoRole } from "../../../server/schemas/demo.ts";
import { useApiQuery } from "../../api/api.tsx";
import { useIsOlderSystem } from "../../api/olderSystem.ts";
import { Glyph } from "../../components/Glyph.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered } from "../../components/States.tsx";
import { WalletFailure } from "../../components/WalletFailure.tsx";
import { demoWords } from "../../demo/demoWords.ts";
import { useWords } from "../../language.tsx";
import { MAIN_ROLES, MENU } from "../../menu/entries.ts";
import { useWallet } from "../../wallet/wallet.tsx";
import { shellWords } from "../../words/shell.ts";
import { CommandLine } from "./CommandLine.tsx";
import { RoleSteps } from "./RoleSteps.tsx";
import { startWords } from "./startWords.ts";
import { TimePart } from "./TimePart.tsx";
import { useAttempt } from "../../action/useAttempt.ts";

/** The choice of a role, and what there is to do in it. */
export function DemoPart() {
  const words = useWords(startWords);
  const demo = useApiQuery("/v1/demo");
  const { account, demoRole, chosenRole: role } = useWallet();
  const choice = useAttempt();
  return (
    <Answered of={demo}>
      {(state) => (
        <>
          {role !== undefined && account !== undefined && choice.busyWith === undefined && (
            <RoleSteps demo={state} role={role} account={account} />
          )}
          <Section title={role === undefined ? words.choose : words.chooseOther} lead={words.chooseLead} isBare>
            <RoleChoice demo={state} {...choice} />
          </Section>
          <TimePart time={state.time} />
          {demoRole !== undefined && <CommandLine role={demoRole} />}
        </>
      )}
    </Answered>
  );
}

/** Where a role's job begins. A new operator has no fleet to look at yet. */
function firstPageOf(role: DemoRole, { performing }: Demo, isOlderSystem: boolean): string {
  if (role === "investor") return `/facilities/${performing}`;
  return role === "operator" && !isOlderSystem ? "/operator/register" : MENU[role][0]!.href;
}

/** The three main roles as cards, and the others below them. */
function RoleChoice({ demo, attempt, busyWith, failure }: { demo: Demo } & ReturnType<typeof useAttempt>) {
  const words = useWords(startWords);
  const shell = useWords(shellWords);
  const isOlderSystem = useIsOlderSystem();
  const { tryAs } = useWords(demoWords);
  const { account, demoRole, isOnChain, tryDemo, tryOwn, switchChain } = useWallet();
  const hasOwnWallet = account !== undefined && demoRole === undefined;
  const choosing = (role: DemoRole, wallet: "own" | "demo") => ({
    loading: busyWith === wallet + role,
    disabled: busyWith !== undefined,
    onClick: () =>
      attempt(wallet + role, async () => {
        if (wallet === "own" && isOnChain === false) await switchChain();
        await (wallet === "own" ? tryOwn : tryDemo)(role);
        navigate(firstPageOf(role, demo, isOlderSystem));
      }),
  });
  const offer = (role: DemoRole, variant: "filled" | "default") => (
    <>
      <h3>{shell[role]}</h3>
      <p className="dim grow">{!isOlderSystem && words.jobs[role]}</p>
      <Group gap="xs" mt={6}>
        <Button variant={hasOwnWallet ? "default" : variant} data-testid={`try-${role}`} {...choosing(role, "demo")}>
          {tryAs[role]}
        </Button>
        {hasOwnWallet && (
          <Button variant={variant} {...choosing(role, "own")}>
            {words.ownAs[role]}
          </Button>
        )}
      </Group>
    </>
  );
  return (
    <>
      <SimpleGrid cols={{ base: 1, sm: 3 }}>
        {(["investor", "operator", "auditor"] as const).map((role) => (
          <Stack key={role} className="card" gap="xs">
            <span className="disc">
              <Glyph name={MAIN_ROLES[role]} />
            </span>
            {offer(role, "filled")}
          </Stack>
        ))}
      </SimpleGrid>
      {failure !== undefined && <WalletFailure error={failure.error} />}
      <SimpleGrid cols={{ base: 1, xs: 2, md: 4 }} spacing="xl" px="var(--pad)" py="sm">
        {DEMO_ROLES.filter((role) => !(role in MAIN_ROLES)).map((role) => (
          <Stack key={role} gap={4} fz="xs">
            {offer(role, "default")}
          </Stack>
        ))}
      </SimpleGrid>
      {!hasOwnWallet && <small>{words.ownHint}</small>}
    </>
  );
}
