import { Button, Group, Select, Text } from "@mantine/core";
import { useState } from "react";
import { Link, useSearchParams } from "wouter";
import type { LotDetail } from "../../../server/schemas/api.ts";
import { isUnknown } from "../../../server/schemas/unknownNode.ts";
import type { NodeRecord } from "../../../server/schemas/registry.ts";
import { useList, useWholeList } from "../../api/api.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty } from "../../components/States.tsx";
import { When } from "../../components/When.tsx";
import { countText, epochText, shortHex } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { agentWords } from "./agentWords.ts";
import { AgentSetup } from "./AgentSetup.tsx";
import { SealingPart } from "./sealing/SealingPart.tsx";
import { useHostnames } from "./useHostnames.ts";
import { useWhose } from "./whose.ts";

/** The configuration for a host's agent, to copy. */
export default function AgentPage() {
  const words = useWords(agentWords);
  const { operator } = useWhose();
  const lots = useWholeList("/v1/lots", "after", { query: { operator, isRetired: "false", limit: 200 } });
  return (
    <>
      <PageHead title={words.title} lead={words.lead} />
      <Answered
        of={lots}
        empty={
          <Empty title={words.noLots}>
            {words.noLotsHint}{" "}
            <Button component={Link} href="/operator/register" size="xs" variant="default" mt="sm">
              {words.register}
            </Button>
          </Empty>
        }
      >
        {(list) => <Setup lots={list} />}
      </Answered>
    </>
  );
}

function Setup({ lots }: { lots: LotDetail[] }) {
  const words = useWords(agentWords);
  const { language } = useLanguage();
  const [search] = useSearchParams();
  const [chosenLotId, chooseLot] = useState(search.get("lot"));
  const [chosenNodeId, chooseNode] = useState<string | null>(null);
  const lot = lots.find(({ lotId }) => lotId === chosenLotId) ?? lots[0]!;
  const ofLot = useList("/v1/nodes", "after", { query: { lotId: lot.lotId, limit: 200 } });
  const nodes = { ...ofLot, data: ofLot.data?.filter(({ isRevoked }) => !isRevoked) };
  const hostnames = useHostnames(nodes.data);
  const node = nodes.data?.find(({ nodeId }) => nodeId === chosenNodeId) ?? nodes.data?.[0];
  return (
    <>
      <Section title={words.hostTitle} lead={words.hostLead}>
        <Group align="flex-start" gap="sm">
          <Select
            label={words.lot}
            data={lots.map(({ lotId, modelName, gpuCount }) => ({
              value: lotId,
              label: words.lotOption(lotId, modelName, countText(gpuCount, language)),
            }))}
            value={lot.lotId}
            onChange={(lotId) => {
              chooseLot(lotId);
              chooseNode(null);
            }}
            allowDeselect={false}
            searchable
            w={360}
          />
          <Answered of={nodes} empty={<Empty title={words.noNodes}>{words.noNodesHint}</Empty>}>
            {(list) => (
              <Select
                label={words.node}
                data={list.map(({ nodeId, nodeKeyHash, deviceCount }) => ({
                  value: nodeId,
                  label: words.nodeOption(
                    hostnames.get(nodeId) ?? words.ofKey(shortHex(nodeKeyHash)),
                    nodeId,
                    countText(deviceCount, language),
                  ),
                }))}
                value={node?.nodeId ?? null}
                onChange={chooseNode}
                allowDeselect={false}
                searchable
                w={360}
              />
            )}
          </Answered>
          {nodes.hasMore && (
            <Button variant="default" mt={25} loading={nodes.isLoadingMore} onClick={nodes.more}>
              {words.moreNodes}
            </Button>
          )}
        </Group>
      </Section>
      {node !== undefined && (
        <>
          <AgentSetup lot={lot} nodeId={node.nodeId} />
          <CheckPart node={node} />
          <SealingPart key={lot.lotId} lot={lot} />
        </>
      )}
    </>
  );
}

function CheckPart({ node }: { node: NodeRecord }) {
  const words = useWords(agentWords);
  const { language } = useLanguage();
  const { lastEpoch, lastReceivedAt, isSilent } = node;
  // Without a newest reading, a server that receives none can tell only whether the host is in the newest report.
  if (isUnknown(node) || (lastEpoch === null && node.unknownFields !== undefined))
    return (
      <Section title={words.checkTitle} lead={words.checkLead}>
        <Text size="sm" role="status" className={isSilent ? "bad" : ""}>
          {isSilent ? words.missing : words.unknown}
        </Text>
      </Section>
    );
  return (
    <Section title={words.checkTitle} lead={words.checkLead}>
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
    </Section>
  );
}
