import { Alert, Box } from "@mantine/core";
import { DOLLAR } from "../../../server/protocol/currencies.ts";
import { deadlineText } from "../../format.ts";
import { useLanguage } from "../../language.tsx";
import { useMayCall } from "../../wallet/mayCall.ts";
import { ActionLink } from "../../action/ActionLink.tsx";
import { useVaultQuery, type VaultFormatter } from "./vaultFormatter.tsx";

/** A suspension and the draws that redemptions wait for. The guardian can suspend them from here. */
export function VaultHolds({ formatter: { vault, words } }: { formatter: VaultFormatter }) {
  const { language } = useLanguage();
  const currency = useVaultQuery().query.currency ?? DOLLAR;
  const isGuardian = useMayCall(vault.address, "suspend()");
  const { suspendedUntilAt, undrawnClassTokens = [] } = vault;
  const holds = [
    suspendedUntilAt && words.suspended(deadlineText(suspendedUntilAt, language)),
    undrawnClassTokens.length > 0 && words.undrawn,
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
          <ActionLink action="workout suspend" fields={{ currency }}>
            {words.suspend}
          </ActionLink>
        </Box>
      )}
    </>
  );
}
