import { useQuery } from "@tanstack/react-query";
import { Button, Stack, Text } from "@mantine/core";
import { useMemo, useRef, useState, type MouseEvent } from "react";
import { Link, useSearchParams } from "wouter";
import { DeviceProofSchema, requireForm, type DeviceProof } from "../../../server/protocol/telemetry/proof.ts";
import { readProofFile, type ProofOrigin } from "../../../server/audit/proofFile.ts";
import { proveHour, type ProofEvidence } from "../../../server/audit/proofSteps.ts";
import { Refusal } from "../../../server/protocol/refusal.ts";
import { useApiQuery } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Section } from "../../components/Section.tsx";
import { Loading } from "../../components/States.tsx";
import { Warning } from "../../components/Warning.tsx";
import { MOST_GPU_COUNT } from "../../gpus/cells.ts";
import { GpuMap } from "../../gpus/GpuMap.tsx";
import { useWords } from "../../language.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { proofWords } from "../../parts/fleet/auditProofWords.ts";
import { Absence } from "./Absence.tsx";
import { Against, type AgainstWhat } from "./Against.tsx";
import { domainIn, evidenceOfApi, evidenceOfFacts, NO_FACTS, reportOfApi, type NamedReport } from "./evidence.ts";
import { Notice } from "./Notice.tsx";
import { Outcome } from "./Outcome.tsx";
import { ProofSource } from "./ProofSource.tsx";

/** Options of queries that need no network, or only the wallet: they also run while the browser is offline. */
const LOCAL = { networkMode: "always", retry: false, gcTime: 0, structuralSharing: false } as const;

export default function ProofPage() {
  const words = useWords(proofWords);
  const [link] = useSearchParams();
  const [clickCount, setClickCount] = useState(0);
  // A proof belongs to the link under which it was taken, so that it never stands for the next GPU.
  const visit = `${clickCount} ${link.toString()}`;
  const [taken, setTaken] = useState({ visit, text: "" });
  const text = taken.visit === visit ? taken.text : "";
  const [wholeLotId, setWholeLotId] = useState<string>();
  const result = useRef<HTMLDivElement>(null);
  const [against, setAgainst] = useState<AgainstWhat>("api");
  const [facts, setFacts] = useState(NO_FACTS);
  const [isAwaited, setAwaited] = useState(false);
  const { wallet } = useWallet();
  const deployment = useApiQuery("/v1/deployment").data;
  const read = useMemo(() => readText(text), [text]);
  const ownOrigin: ProofOrigin | undefined = deployment && {
    chainId: deployment.chainId,
    telemetry: deployment.addresses.telemetry,
    registry: deployment.addresses.registry,
  };
  const origin = ownOrigin ?? read.origin;
  const { whole } = read;
  const isWholeLot = wholeLotId === whole?.leaf.lotId;

  const asked = useQuery({
    queryKey: ["proof evidence", against, wallet?.info.uuid, origin, whole && placeOf(whole), isWholeLot],
    queryFn: async (): Promise<ProofEvidence> => {
      if (whole === undefined || origin === undefined) return {};
      if (against === "api") return await evidenceOfApi(whole, origin, isWholeLot ? Infinity : MOST_GPU_COUNT);
      if (wallet === undefined) return domainIn(origin);
      const { evidenceOfChain } = await import("./chainEvidence.ts");
      return await evidenceOfChain(wallet.provider, { ...origin, startBlock: deployment?.startBlock }, whole);
    },
    enabled: whole !== undefined && against !== "facts",
    ...LOCAL,
  });
  const evidence =
    against === "facts" && whole !== undefined
      ? evidenceOfFacts(whole.leaf.epoch, origin, facts)
      : (asked.data ?? domainIn(origin));
  const outcome = useQuery({
    queryKey: ["proof", text, against, against === "facts" ? facts : asked.dataUpdatedAt, origin],
    queryFn: () => proveHour(read.proof, evidence),
    enabled: text !== "" && read.refusal === undefined,
    ...LOCAL,
  });
  const isOtherSystem = read.origin !== undefined && ownOrigin !== undefined && !isSameOrigin(read.origin, ownOrigin);

  const [lotId, epoch, deviceIndex] = ["lot", "epoch", "absent"].map(
    (name) => /^\d{1,9}$/.exec(link.get(name) ?? "")?.[0],
  );
  const reportOf = async (named: NamedReport) => {
    if (against === "api") return await reportOfApi(named);
    if (against === "facts") return evidenceOfFacts(named.epoch, origin, facts);
    if (wallet === undefined || origin === undefined) return {};
    const { reportOfChain } = await import("./chainEvidence.ts");
    return await reportOfChain(wallet.provider, { ...origin, startBlock: deployment?.startBlock }, named);
  };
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
          {text === "" && lotId !== undefined && epoch !== undefined && deviceIndex !== undefined && (
            <Absence
              params={{ lotId, epoch, deviceIndex }}
              reportOf={reportOf}
              source={[against, facts, origin, wallet?.info.uuid]}
            />
          )}
          {text !== "" && read.refusal !== undefined && (
            <Section title={words.verdict}>
              <Notice tone="bad" title={words.broken}>
                <span className="mono" style={{ wordBreak: "break-all" }}>
                  {read.refusal.message}
                </span>
              </Notice>
            </Section>
          )}
          {text !== "" && read.refusal === undefined && outcome.data === undefined && <Loading lineCount={8} />}
          {text !== "" && read.refusal === undefined && outcome.data !== undefined && (
            <Outcome
              hour={outcome.data}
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
              onText={(next) => setTaken({ visit, text: next })}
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
              {isOtherSystem && <Warning role="status">{words.otherSystem}</Warning>}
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

interface Read {
  proof?: unknown;
  origin?: ProofOrigin | undefined;
  /** The proof, if it has the right form. */
  whole?: DeviceProof | undefined;
  refusal?: Refusal;
}

function readText(text: string): Read {
  if (text === "") return {};
  try {
    const { origin, proof } = readProofFile(text);
    return { origin, proof, whole: wholeOf(proof) };
  } catch (error) {
    if (error instanceof Refusal) return { refusal: error };
    throw error;
  }
}

function wholeOf(proof: unknown): DeviceProof | undefined {
  try {
    requireForm(DeviceProofSchema, proof);
    return proof as DeviceProof;
  } catch {
    return undefined;
  }
}

/** The parts of a proof that decide which facts of the chain it is compared with. */
function placeOf({ leaf, reportHash, transactionHash }: DeviceProof): string {
  return [leaf.epoch, leaf.lotId, leaf.nodeId, leaf.device.deviceId, reportHash, transactionHash].join(" ");
}

function isSameOrigin(one: ProofOrigin, other: ProofOrigin): boolean {
  return (
    one.chainId === other.chainId &&
    one.telemetry.toLowerCase() === other.telemetry.toLowerCase() &&
    one.registry.toLowerCase() === other.registry.toLowerCase()
  );
}
