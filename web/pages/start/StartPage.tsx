import { Text } from "@mantine/core";
import { Link } from "wouter";
import { useApiQuery } from "../../api/api.tsx";
import { useIsOlderSystem } from "../../api/olderSystem.ts";
import { PageHead } from "../../components/PageHead.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered } from "../../components/States.tsx";
import { useWords } from "../../language.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { shellWords } from "../../words/shell.ts";
import { DemoPart } from "./DemoPart.tsx";
import { PermissionPart } from "./permission/PermissionPart.tsx";
import { RequestsPart } from "../../parts/permission/RequestsPart.tsx";
import { startWords } from "./startWords.ts";

/** Where a newcomer begins: the demo in the main job, and everywhere who gives permission and how. */
export default function StartPage() {
  const words = useWords(startWords);
  const chain = useApiQuery("/v1/chain");
  // A demo wallet comes with its credential, and the demo's staff find requests in their queue.
  const isAdmitted = useWallet().demoRole !== undefined;
  return (
    <>
      <PageHead title={words.title} lead={chain.data?.hasDemo === true ? words.demoLead : words.lead} />
      <Answered of={chain}>
        {({ hasDemo }) => (
          <>
            {!isAdmitted && <RequestsPart />}
            {hasDemo === true && <DemoPart />}
            {!isAdmitted && <PermissionPart />}
            {hasDemo !== true && <OtherRoles />}
          </>
        )}
      </Answered>
    </>
  );
}

function OtherRoles() {
  const words = useWords(startWords);
  const shell = useWords(shellWords);
  const isOlderSystem = useIsOlderSystem();
  return (
    <>
      {!isOlderSystem && (
        <Section title={words.operators}>
          <Text size="sm">
            {words.operatorsHow} <Link href="/operator/register">{shell.register}</Link>
          </Text>
        </Section>
      )}
      <Section title={words.auditors}>
        <Text size="sm">
          {words.auditorsHow} <Link href="/audit/access">{shell.access}</Link>
        </Text>
      </Section>
    </>
  );
}
