import { Alert, Box, Text } from "@mantine/core";
import type { Vault } from "../../../server/schemas/exchange.ts";
import { Fact } from "../../components/Fact.tsx";
import { When } from "../../components/When.tsx";
import { deadlineText } from "../../format.ts";
import { useLanguage } from "../../language.tsx";
import { useMayCall } from "../../wallet/mayCall.ts";
import { ActionLink } from "../../action/ActionLink.tsx";
import { isShort, type VaultFormatter } from "./vaultFormatter.tsx";

/** What holds up or endangers deposits and redemptions. The guardian can suspend redemptions from here. */
export function VaultHolds({ formatter }: { formatter: VaultFormatter }) {
  const { vault, place, words } = formatter;
  const { language } = useLanguage();
  const isGuardian = useMayCall(vault.address, "suspend()");
  const { suspendedUntilAt, steps, undrawnClassTokens = [] } = vault;
  const holds = [
    suspendedUntilAt && words.suspended(deadlineText(suspendedUntilAt, language)),
    undrawnClassTokens.length > 0 && words.undrawn,
    steps === undefined && words.older,
    vault.isSeniorOnly !== true && words.residuals,
    isShort(vault) && words.short,
    vault.isPaused && words.paused,
    !vault.isUsable && words.notUsable,
  ].filter((text) => typeof text === "string");
  return (
    <>
      {holds.map((text) => (
        <Alert key={text} color="yellow" mb="md">
          {text}
        </Alert>
      ))}
      {steps !== undefined && steps.neededStepCount > 0 && <LowExit steps={steps} formatter={formatter} />}
      {isGuardian && suspendedUntilAt === null && (
        <Box mb="md">
          <ActionLink action="workout suspend" fields={{ currency: place.code }}>
            {words.suspend}
          </ActionLink>
        </Box>
      )}
    </>
  );
}

/** Why requests wait, and how long a redeemer has to cancel. */
function LowExit({ steps, formatter }: { steps: NonNullable<Vault["steps"]>; formatter: VaultFormatter }) {
  const { words, price } = formatter;
  return (
    <Alert color="yellow" mb="md">
      <Text size="sm" mb="xs">
        {words.lowExit}
      </Text>
      <dl className="facts">
        <Fact label={words.leastPrice}>{price(steps.leastWad)}</Fact>
        <Fact label={words.steps}>
          {words.stepsOf(Math.min(steps.stepCount, steps.neededStepCount), steps.neededStepCount)}
        </Fact>
        <Fact label={words.nextStep}>
          <When at={steps.nextStepAt} isLocal />
        </Fact>
      </dl>
    </Alert>
  );
}
