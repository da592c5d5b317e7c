import { useQuery } from "@tanstack/react-query";
import { Refusal } from "../../../server/protocol/refusal.ts";
import { fetchAnswer } from "../../api/api.tsx";
import { Fold } from "../../components/Fold.tsx";
import { Section } from "../../components/Section.tsx";
import { Loading } from "../../components/States.tsx";
import { WalletFailure } from "../../components/WalletFailure.tsx";
import { epochText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { proofWords } from "../../parts/fleet/auditProofWords.ts";
import { checkAbsence, type CheckedAbsence, type Comparison } from "./comparison.ts";
import { LOCAL } from "./computed.ts";
import { found } from "./evidence.ts";
import { NoHistory } from "./NoHistory.tsx";
import { Notice } from "./Notice.tsx";
import { Refused } from "./Refused.tsx";

type Place = Record<"epoch" | "lotId" | "deviceIndex", string>;

interface AbsenceProps {
  /** A proof from a file, or the place whose proof the server is asked for. */
  of: { proof: unknown } | { place: Place };
  comparison: Comparison;
  /** Changes with the comparison. */
  comparisonKey: unknown;
}

/** Checks the proof that a report has no reading of a GPU. */
export function Absence({ of, comparison, comparisonKey }: AbsenceProps) {
  const words = useWords(proofWords);
  const { data, error } = useQuery({
    queryKey: ["absence", of, comparisonKey],
    queryFn: () => ("proof" in of ? checkAbsence(of.proof, comparison) : checkPlace(of.place, comparison)),
    ...LOCAL,
  });
  if (error === null && data !== null) return data ? <AbsenceOutcome checked={data} /> : <Loading lineCount={8} />;
  return (
    <Section title={words.verdict}>
      <Notice tone="warn" title={words.broken}>
        {error === null ? words.noAbsence : <WalletFailure error={error} />}
      </Notice>
    </Section>
  );
}

/** Null if the server has no such proof. */
async function checkPlace(params: Place, comparison: Comparison): Promise<CheckedAbsence | null> {
  const proof = await found(fetchAnswer("/v1/epochs/:epoch/lots/:lotId/devices/:deviceIndex/absence", { params }));
  // The place is the one that was asked for, whichever the server names.
  const place = { lotId: String(Number(params.lotId)), deviceIndex: Number(params.deviceIndex) };
  return proof === undefined ? null : await checkAbsence({ ...proof, ...place }, comparison, params.epoch);
}

export function AbsenceOutcome({ checked: { absence, epoch, evidence, result } }: { checked: CheckedAbsence }) {
  const words = useWords(proofWords);
  const { language } = useLanguage();
  if (result instanceof Refusal) return <Refused refusal={result} />;
  const hour = result ?? epoch;
  const unnamed = { reportHash: undefined, transactionHash: undefined };
  return (
    <Section
      title={words.verdict}
      lead={
        absence && hour !== undefined && words.placeOf(absence.deviceIndex, absence.lotId, epochText(hour, language))
      }
    >
      {evidence.missingHistory !== undefined ? (
        <NoHistory />
      ) : (
        <Notice tone="warn" title={result === undefined ? words.open : words.absence}>
          {result === undefined ? words.openHint : words.absenceHint}
        </Notice>
      )}
      <Fold title={words.text}>
        <pre className="mono proof-text">
          {JSON.stringify({ ...absence, ...(evidence.filing ?? unnamed) }, null, 1)}
        </pre>
      </Fold>
    </Section>
  );
}
