import { Alert, Button, Group, Stack, Text } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import { useEffect } from "react";
import { Link } from "wouter";
import type { LotDetail } from "../../../../server/schemas/api.ts";
import type { Bond, NodeRecord } from "../../../../server/schemas/registry.ts";
import { isUnknown } from "../../../../server/schemas/unknownNode.ts";
import { askFile, useApiQuery, useList, useWholeList } from "../../../api/api.tsx";
import { useIsOlderSystem } from "../../../api/olderSystem.ts";
import { Amount } from "../../../components/Amount.tsx";
import { PageHead } from "../../../components/PageHead.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered } from "../../../components/States.tsx";
import { useDemo } from "../../../demo/useDemo.ts";
import { countText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { PostButton } from "../BondsPart.tsx";
import { LienBreaches } from "../LienBreaches.tsx";
import { CopyBlock } from "../../../parts/fleet/CopyBlock.tsx";
import { fleetWords } from "../../../parts/fleet/fleetWords.ts";
import { useMoney } from "../../../parts/fleet/money.ts";
import { SkipToReport } from "../../../parts/fleet/SkipToReport.tsx";
import { useHostnames } from "../useHostnames.ts";
import { useIsOwn } from "../../../parts/fleet/whose.ts";
import { AgentPart } from "./AgentPart.tsx";
import { StepList } from "./StepList.tsx";
import { stepsOfLot } from "./steps.ts";
import { wayWords } from "../../../parts/fleet/wayWords.ts";

const LOOK_MS = 10_000;
const NODES_PER_PAGE = 200;
const NAMED_COUNT = 10;

/** The steps of a registered lot, up to the first reading of each host. */
export function LotWay({ lotId }: { lotId: string }) {
  const words = useWords(wayWords);
  const { language } = useLanguage();
  const lot = useApiQuery("/v1/lots/:lotId", { params: { lotId } });
  const isOlderSystem = useIsOlderSystem();
  const bonds = useList("/v1/bonds", "after", { query: { lotId, kind: "lot" } });
  const nodes = useWholeList("/v1/nodes", "after", { query: { lotId, limit: NODES_PER_PAGE } });
  const hosts = nodes.data?.filter(({ isRevoked }) => !isRevoked) ?? [];
  // Identities and readings arrive without a block, so nothing else would ask again.
  const isAwaited = nodes.data?.length === 0 || nodes.data?.some((node) => node.isSilent || isUnknown(node)) === true;
  const pageCount = 1 + Math.floor((nodes.data?.length ?? 0) / NODES_PER_PAGE);
  const { retry } = nodes;
  useEffect(() => {
    const timer = isAwaited ? setInterval(retry, LOOK_MS * pageCount) : undefined;
    return () => clearInterval(timer);
  }, [isAwaited, pageCount, retry]);
  return (
    <>
      <PageHead
        title={words.title(lotId)}
        lead={lot.data && words.lead(countText(lot.data.gpuCount, language), lot.data.modelName)}
        actions={
          <>
            {!isOlderSystem && (
              <Button component={Link} href="/operator/register" variant="default">
                {words.another}
              </Button>
            )}
            {lot.data?.leaseId === null && !lot.data.isRetired && (!isOlderSystem || lot.data.lienHolder !== null) && (
              <Button component={Link} href="/operator/leases">
                {words.toLeases}
              </Button>
            )}
          </>
        }
      />
      <LienBreaches holders={[lot.data?.lienHolder]} />
      <Answered of={lot}>
        {(found) =>
          found.isRetired || found.isFrozen ? (
            <>
              <Alert color="yellow" mb="md">
                {found.isRetired ? words.retired : words.frozen} <Link href="/operator">{words.toFleet}</Link>
              </Alert>
              {!found.isRetired && <AgentPart lot={found} nodes={hosts} isOpen={false} />}
            </>
          ) : (
            <Answered of={bonds}>
              {([bond]) => (
                <Answered of={nodes} isEmpty={() => false}>
                  {() => <Way lot={found} bond={bond!} nodes={hosts} />}
                </Answered>
              )}
            </Answered>
          )
        }
      </Answered>
    </>
  );
}

function Way({ lot, bond, nodes }: { lot: LotDetail; bond: Bond; nodes: NodeRecord[] }) {
  const words = useWords(wayWords);
  const fleet = useWords(fleetWords);
  const money = useMoney();
  const isDemo = useDemo() !== undefined;
  const isOwn = useIsOwn()(lot.operator);
  const isOlderSystem = useIsOlderSystem();
  const steps = stepsOfLot(lot, bond, nodes);
  const { lotId } = lot;
  return (
    <div data-testid="enrolled" data-lot={lotId}>
      {lot.noRoom !== undefined && (
        <Alert color="yellow" mb="md">
          {words.noRoom[lot.noRoom]}
        </Alert>
      )}
      <StepList steps={steps} />
      {steps.register === "open" && !isOlderSystem && (
        <Section title={words.steps.register}>
          <Text size="sm">
            {words.unpublished} <Link href="/operator/register">{fleet.register}</Link>
          </Text>
        </Section>
      )}
      <Section title={words.steps.attest}>
        {steps.attest === "done" ? (
          <Text size="sm">{words.attested(String(lot.evidenceClass))}</Text>
        ) : (
          <Stack gap="sm">
            <Text size="sm">
              {words.attestLead} {isDemo && isOwn && words.attestDemo}
            </Text>
            <CopyBlock title={words.auditorLink} text={`${window.location.origin}/audit/attest?lot=${lotId}`} />
          </Stack>
        )}
      </Section>
      <Section title={words.steps.bond} lead={fleet.bondsLead} footer={steps.bond === "optional" && words.bondLater}>
        <Group justify="space-between" gap="sm">
          {money !== undefined && (
            <dl className="facts">
              <dt>{fleet.standing}</dt>
              <dd>
                <Amount assets={bond.assets} {...money} />
              </dd>
              <dt>{fleet.required}</dt>
              <dd>
                <Amount assets={bond.requiredAssets} {...money} />
              </dd>
            </dl>
          )}
          {isOwn && <PostButton bond={bond} />}
        </Group>
      </Section>
      {steps.register === "done" && <ReadingPart lot={lot} nodes={nodes} />}
    </div>
  );
}

function ReadingPart({ lot, nodes }: { lot: LotDetail; nodes: NodeRecord[] }) {
  const words = useWords(wayWords);
  const fleet = useWords(fleetWords);
  const { language } = useLanguage();
  const isDemo = useDemo() !== undefined;
  const { lotId, operator } = lot;
  const awaited = nodes.filter(({ lastEpoch }) => lastEpoch === null);
  const isUnseen = awaited.some(isUnknown);
  const named = awaited.slice(0, NAMED_COUNT);
  const hostnames = useHostnames(named);
  const names = named.map(({ nodeId }) => hostnames.get(nodeId) ?? fleet.ofNode(nodeId)).join(", ");
  // The demo also takes real hosts, so only its own list tells which one is simulated.
  const { data: simulated, isFetched } = useQuery({
    queryKey: ["simulated host", operator],
    queryFn: async () => await (await askFile(`/v1/demo/operators/${operator}/devices`)).text(),
    enabled: isDemo,
  });
  const isSimulated = awaited.length === 1 && simulated?.includes(awaited[0]!.publicX) === true;
  const lead = isSimulated ? words.readingDemo : words.readingLead;
  return (
    <>
      <Section
        title={words.steps.reading}
        lead={awaited.length > 0 && lot.noRoom === undefined ? lead : undefined}
        actions={isSimulated && lot.evidenceClass > 0 && <SkipToReport />}
      >
        <Stack gap="sm">
          <b role="status">
            {isUnseen
              ? words.unseen
              : words.reported(countText(nodes.length - awaited.length, language), countText(nodes.length, language))}
          </b>
          {awaited.length > 0 && !isUnseen && (
            <p>{words.awaited(awaited.length > named.length ? `${names}, …` : names)}</p>
          )}
          <Group gap="xs">
            {[
              ["/operator", words.toFleet],
              [`/operator/financing?lot=${lotId}`, words.toFinancing],
            ].map(([href = "", label]) => (
              <Button key={href} component={Link} href={href} size="xs" variant="default">
                {label}
              </Button>
            ))}
          </Group>
        </Stack>
      </Section>
      <AgentPart
        key={lotId}
        lot={lot}
        nodes={nodes}
        isOpen={awaited.length > 0 && !isSimulated && (!isDemo || isFetched)}
      />
    </>
  );
}
