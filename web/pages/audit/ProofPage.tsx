import { useQuery } from "@tanstack/react-query";
import { Button, Stack, Text } from "@mantine/core";
import { useMemo, useRef, useState, type MouseEvent } from "react";
import { Link, useSearchParams } from "wouter";
import type { DeviceProof } from "../../../server/protocol/telemetry/proof.ts";
import { proveHour } from "../../../server/audit/proofSteps.ts";
import { useApiQuery } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Section } from "../../components/Section.tsx";
import { Loading } from "../../components/States.tsx";
import { MOST_GPU_COUNT } from "../../gpus/cells.ts";
import { GpuMap } from "../../gpus/GpuMap.tsx";
import { useWords } from "../../language.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { proofWords } from "../../parts/fleet/auditProofWords.ts";
import { Absence } from "./Absence.tsx";
import { Against } from "./Against.tsx";
import { askEvidence, readText, type AgainstWhat } from "./comparison.ts";
import { LOCAL } from "./computed.ts";
import { domainIn, NO_FACTS } from "./evidence.ts";
import { Outcome } from "./Outcome.tsx";
import { ProofSource, type Taken } from "./ProofSource.tsx";
import { Refused } from "./Refused.tsx";

export default function ProofPage() {
  const words = useWords(proofWords);
  const [link] = useSearchParams();
  const [clickCount, setClickCount] = useState(0);
  // A proof belongs to the link under which it was taken, so that it never stands for the next GPU.
  const visit = `${clickCount} ${link.toString()}`;
  const [last, setLast] = useState<Taken & { visit: string }>();
  const taken = last?.visit === visit ? last : undefined;
  const text = taken?.text ?? "";
  const [wholeLotId, setWholeLotId] = useState<string>();
  const result = useRef<HTMLDivElement>(null);
  const [against, setAgainst] = useState<AgainstWhat>("api");
  const [facts, setFacts] = useState(NO_FACTS);
  const [isAwaited, setAwaited] = useState(false);
  const { wallet } = useWallet();
  const deployment = useApiQuery("/v1/deployment").data;
  const ownOrigin = useMemo(
    () => deployment && { ...deployment.addresses, chainId: deployment.chainId, startBlock: deployment.startBlock },
    [deployment],
  );
  const read = useMemo(() => readText(text, ownOrigin), [text, ownOrigin]);
  const origin = ownOrigin ?? (against === "api" ? undefined : read.origin);
  const { whole } = read;
  const isWholeLot = wholeLotId === whole?.leaf.lotId;
  const comparison = { against, facts, wallet: wallet?.provider, origin };
  const comparisonKey = [against, facts, wallet?.info.uuid, origin];

  const asked = useQuery({
    queryKey: ["proof evidence", comparisonKey, whole && placeOf(whole), isWholeLot],
    queryFn: () => askEvidence(whole!, comparison, isWholeLot ? Infinity : MOST_GPU_COUNT),
    enabled: whole !== undefined,
    ...LOCAL,
  });
  const evidence = asked.isSuccess ? asked.data : domainIn(origin);
  const isHour = text !== "" && read.refusal === undefined && read.isAbsence !== true;
  const outcome = useQuery({
    queryKey: ["proof", text, comparisonKey, asked.isSuccess && asked.dataUpdatedAt],
    queryFn: () => proveHour(read.proof, evidence),
    enabled: isHour,
    ...LOCAL,
  });

  const [lotId, epoch, deviceIndex] = ["lot", "epoch", "absent"].map(
    (name) => /^\d{1,9}$/.exec(link.get(name) ?? "")?.[0],
  );
  const isLinked = taken === undefined && lotId !== undefined && epoch !== undefined && deviceIndex !== undefined;
  const absent = isLinked ? { place: { lotId, epoch, deviceIndex } } : read.isAbsence === true && { proof: read.proof };
  const reveal = () => {
    result.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
  };
  const onMapClick = ({ target }: MouseEvent) => {
    if ((target as Element).closest("a")?.href !== location.href) return;
    setClickCount(clickCount + 1);
    reveal();
  };

  return (
    <>
      <PageHead
        title={words.title}
        lead={words.lead}
        actions={
          <Button component={Link} href="/audit/sealed" variant="default">
            {words.toSealed}
          </Button>
        }
      />
      <div className="proof-page">
        <div ref={result} tabIndex={-1} style={{ outline: 0 }}>
          {text === "" && isAwaited && <Loading lineCount={8} />}
          {absent && <Absence of={absent} comparison={comparison} comparisonKey={comparisonKey} />}
          {read.refusal !== undefined && <Refused refusal={read.refusal} />}
          {isHour && outcome.data === undefined && <Loading lineCount={8} />}
          {isHour && outcome.data !== undefined && (
            <Outcome
              hour={outcome.data}
              askedName={taken?.askedName}
              evidence={evidence}
              isAsking={asked.isFetching}
              onIdentities={against === "api" && !isWholeLot ? () => setWholeLotId(whole?.leaf.lotId) : undefined}
            />
          )}
        </div>
        <div className="proof-forms">
          <Section title={words.source}>
            <ProofSource
              key={visit}
              text={text}
              onChange={(next) => setLast({ ...next, visit })}
              onTaken={reveal}
              onAwaited={setAwaited}
              origin={ownOrigin}
            />
          </Section>
          <Section title={words.against}>
            <Stack gap="sm">
              <Against
                what={against}
                onWhat={setAgainst}
                facts={facts}
                onFacts={setFacts}
                isServerKnown={ownOrigin !== undefined}
                failure={asked.error}
              />
              {origin !== undefined && (
                <Text size="sm" component="div" c="dimmed">
                  {words.origin}: {words.originChain(String(origin.chainId))} <AddressText value={origin.telemetry} />{" "}
                  {ownOrigin ? words.originServer : words.originFile}
                </Text>
              )}
            </Stack>
          </Section>
        </div>
        <div role="presentation" onClick={onMapClick}>
          <GpuMap hasProofButton={false} />
        </div>
      </div>
    </>
  );
}

/** The parts of a proof that decide which facts of the chain it is compared with. */
function placeOf({ leaf, reportHash, transactionHash }: DeviceProof): string {
  const { deviceIndex, deviceId } = leaf.device;
  return [leaf.epoch, leaf.lotId, leaf.nodeId, deviceIndex, deviceId, reportHash, transactionHash].join(" ");
}
