import { Select, Text } from "@mantine/core";
import { useState } from "react";
import type { LotDetail } from "../../../../server/schemas/api.ts";
import type { NodeRecord } from "../../../../server/schemas/registry.ts";
import { isUnknown } from "../../../../server/schemas/unknownNode.ts";
import { Fold } from "../../../components/Fold.tsx";
import { Section } from "../../../components/Section.tsx";
import { When } from "../../../components/When.tsx";
import { countText, epochText, shortHex } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { useAnchor } from "../../../parts/servicing/useAnchor.ts";
import { AgentSetup } from "../AgentSetup.tsx";
import { agentWords } from "../../../parts/fleet/agentWords.ts";
import { SealingPart } from "../sealing/SealingPart.tsx";
import { useHostnames } from "../useHostnames.ts";

interface AgentProps {
  lot: LotDetail;
  nodes: NodeRecord[];
}

/** The configuration for the agents of a lot, to copy: for all of its hosts, or for one. */
export function AgentPart({ isOpen, ...props }: AgentProps & { isOpen: boolean }) {
  const words = useWords(agentWords);
  useAnchor();
  return (
    <Fold id="agent" title={words.title} lead={words.lead} isSection isOpen={isOpen}>
      <Setup {...props} />
    </Fold>
  );
}

function Setup({ lot, nodes }: AgentProps) {
  const words = useWords(agentWords);
  const { language } = useLanguage();
  const [chosenId, choose] = useState<string | null>(null);
  const hostnames = useHostnames(nodes);
  const node = nodes.find(({ nodeId }) => nodeId === chosenId);
  const options = nodes.map(({ nodeId, nodeKeyHash, deviceCount }) => {
    const name = hostnames.get(nodeId) ?? words.ofKey(shortHex(nodeKeyHash));
    return { value: nodeId, label: words.nodeOption(name, nodeId, countText(deviceCount, language)) };
  });
  return (
    <>
      <Section title={words.host} lead={words.hostLead}>
        <Select
          aria-label={words.node}
          placeholder={words.anyHost}
          data={options}
          value={chosenId}
          onChange={choose}
          limit={200}
          searchable
          maw={420}
        />
      </Section>
      {node !== undefined && (
        <Section title={words.checkTitle} lead={words.checkLead}>
          <NewestReading node={node} />
        </Section>
      )}
      <AgentSetup lot={lot} nodeId={node?.nodeId ?? "auto"} />
      <SealingPart lot={lot} />
    </>
  );
}

function NewestReading({ node }: { node: NodeRecord }) {
  const words = useWords(agentWords);
  const { language } = useLanguage();
  const { lastEpoch, lastReceivedAt, isSilent } = node;
  // Without a newest reading, a server that receives none can tell only whether the host is in the newest report.
  if (isUnknown(node) || (lastEpoch === null && node.unknownFields !== undefined))
    return (
      <Text size="sm" role="status" className={isSilent ? "bad" : ""}>
        {isSilent ? words.missing : words.unknown}
      </Text>
    );
  return (
    <Text size="sm" role="status" className={lastEpoch === null ? "" : isSilent ? "bad" : "good"} component="div">
      {lastEpoch === null ? (
        words.notYet
      ) : (
        <>
          {isSilent ? words.missing : words.reports} · {words.arrived}: {epochText(lastEpoch, language)}
          {lastReceivedAt !== null && (
            <>
              , {words.at} <When at={lastReceivedAt} />
            </>
          )}
        </>
      )}
    </Text>
  );
}
