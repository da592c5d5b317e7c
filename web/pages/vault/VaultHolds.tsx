import { Alert, Box } from "@mantine/core";
import { deadlineText } from "../../format.ts";
import { useLanguage } from "../../language.tsx";
import { useMayCall } from "../../wallet/mayCall.ts";
import { ActionLink } from "../../action/ActionLink.tsx";
import { isShort, type VaultFormatter } from "./vaultFormatter.tsx";

/** What holds up or endangers deposits and redemptions. The guardian can suspend redemptions from here. */
export function VaultHolds({ formatter: { vault, place, words } }: { formatter: VaultFormatter }) {
  const { language } = useLanguage();
  const isGuardian = useMayCall(vault.address, "suspend()");
  const { suspendedUntilAt, undrawnClassTokens = [] } = vault;
  const holds = [
    suspendedUntilAt && words.suspended(deadlineText(suspendedUntilAt, language)),
    undrawnClassTokens.length > 0 && words.undrawn,
    vault.steps === undefined && words.older,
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
