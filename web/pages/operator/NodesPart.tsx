import { Switch } from "@mantine/core";
import { useInputState } from "@mantine/hooks";
import type { NodeRecord } from "../../../server/schemas/registry.ts";
import { isUnknown } from "../../../server/schemas/unknownNode.ts";
import { hrefOf, useList } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { ListTable } from "../../components/DataTable.tsx";
import { Section } from "../../components/Section.tsx";
import { Empty } from "../../components/States.tsx";
import { When } from "../../components/When.tsx";
import { countText, epochText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { fleetWords } from "../../parts/fleet/fleetWords.ts";
import { Mark } from "../../parts/fleet/Mark.tsx";
import { useHostnames } from "./useHostnames.ts";

/** Nodes and their newest reading. The visitor can choose to see only those that are missing. */
export function NodesPart({ operator }: { operator: string | undefined }) {
  const words = useWords(fleetWords);
  const { language } = useLanguage();
  const [isMissingOnly, setMissingOnly] = useInputState(false);
  const isCounted = operator === undefined ? "true" : undefined;
  const query = { operator, isCounted, isSilent: isMissingOnly ? "true" : undefined };
  const nodes = useList("/v1/nodes", "after", { query });
  // An empty list of missing hosts is good news only if every host's state is known.
  const unknown = useList("/v1/nodes", "after", { query: { operator, isUnknown: "true", limit: 1 } }).data;
  const noneMissing = unknown?.length === 0 ? words.noneMissing : words.noneKnownMissing;
  const hostnames = useHostnames(nodes.data);
  const only = <Switch size="xs" label={words.onlyMissing} checked={isMissingOnly} onChange={setMissingOnly} />;
  return (
    <Section title={words.hosts} actions={only}>
      <ListTable
        of={nodes}
        empty={<Empty title={isMissingOnly ? noneMissing : words.noNodes} />}
        caption={words.hosts}
        rowKey={({ nodeId }) => nodeId}
        listHref={hrefOf("/v1/nodes", { query })}
        columns={[
          { title: words.node, sortBy: (row) => BigInt(row.nodeId), cell: ({ nodeId }) => nodeId },
          {
            title: words.host,
            sortBy: ({ nodeId }) => hostnames.get(nodeId) ?? "",
            cell: ({ nodeId }) => hostnames.get(nodeId) ?? "—",
          },
          {
            title: words.lot,
            sortBy: ({ lotId }) => BigInt(lotId ?? 0),
            cell: ({ lotId }) => lotId ?? <span className="warn">{words.idle}</span>,
          },
          { title: words.site, cell: ({ siteId }) => siteId },
          { title: words.gpus, isFigure: true, cell: ({ deviceCount }) => countText(deviceCount, language) },
          { title: words.key, cell: ({ nodeKeyHash }) => <AddressText value={nodeKeyHash} /> },
          {
            title: words.lastReading,
            sortBy: ({ lastEpoch }) => BigInt(lastEpoch ?? 0),
            cell: ({ lastEpoch, unknownFields }) => {
              if (lastEpoch !== null) return epochText(lastEpoch, language);
              return unknownFields?.includes("lastEpoch") ? words.unknown : words.never;
            },
          },
          {
            title: words.arrived,
            cell: ({ lastReceivedAt, unknownFields }) =>
              unknownFields?.includes("lastReceivedAt") ? words.unknown : <When at={lastReceivedAt} />,
          },
          { title: words.state, cell: (node) => <NodeState node={node} /> },
        ]}
      />
    </Section>
  );
}

function NodeState({ node }: { node: NodeRecord }) {
  const { isRevoked, isMissing, isSilent, lotId, lastEpoch } = node;
  const words = useWords(fleetWords);
  if (isRevoked) return <Mark tone="plain">{words.revoked}</Mark>;
  if (isMissing) return <Mark tone="bad">{words.missing}</Mark>;
  if (lotId === null) return <Mark tone="plain">{words.idle}</Mark>;
  if (isUnknown(node)) return <Mark tone="plain">{words.unknown}</Mark>;
  if (isSilent) return <Mark tone="warn">{lastEpoch === null ? words.waits : words.missing}</Mark>;
  return <Mark tone="good">{words.reports}</Mark>;
}
