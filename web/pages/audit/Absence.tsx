import { verifyAbsence } from "../../../server/protocol/telemetry/proof.ts";
import type { ProofEvidence } from "../../../server/audit/proofSteps.ts";
import { Refusal } from "../../../server/protocol/refusal.ts";
import { fetchAnswer } from "../../api/api.tsx";
import { Fold } from "../../components/Fold.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered } from "../../components/States.tsx";
import { epochText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { proofWords } from "../../parts/fleet/auditProofWords.ts";
import { useComputed } from "./computed.ts";
import type { NamedReport } from "./evidence.ts";
import { Notice } from "./Notice.tsx";

interface AbsenceProps {
  params: { epoch: string; lotId: string; deviceIndex: string };
  /** Reads the report from the source that the visitor chose. `source` changes with that choice. */
  reportOf: (named: NamedReport) => Promise<ProofEvidence>;
  source: unknown;
}

/** The proof that a report has no reading of a GPU. */
export function Absence({ params, reportOf, source }: AbsenceProps) {
  const words = useWords(proofWords);
  const { language } = useLanguage();
  const { epoch, lotId } = params;
  const deviceIndex = Number(params.deviceIndex);
  const checked = useComputed(["absence", params, source], async () => {
    const proof = await fetchAnswer("/v1/epochs/:epoch/lots/:lotId/devices/:deviceIndex/absence", { params });
    const { report, standing } = await reportOf({ ...proof, epoch });
    if (report === undefined && standing !== null) return { proof, isOpen: true };
    try {
      if (standing === null || report?.epoch !== BigInt(epoch))
        throw new Refusal("Proof_NoReport", { epoch, reportHash: proof.reportHash });
      // The place is the one that was asked for, whichever the server names.
      verifyAbsence(report, { ...proof, lotId, deviceIndex });
      return { proof };
    } catch (error) {
      if (error instanceof Refusal) return { proof, fault: error.message };
      throw error;
    }
  });
  return (
    <Section title={words.verdict} lead={words.placeOf(deviceIndex + 1, lotId, epochText(epoch, language))}>
      <Answered of={checked}>
        {({ proof, fault, isOpen = false }) => (
          <>
            {fault === undefined ? (
              <Notice tone="warn" title={isOpen ? words.open : words.absence}>
                {isOpen ? words.openHint : words.absenceHint}
              </Notice>
            ) : (
              <Notice tone="bad" title={words.broken}>
                {fault}
              </Notice>
            )}
            <Fold title={words.text}>
              <pre className="mono proof-text">{JSON.stringify(proof, null, 1)}</pre>
            </Fold>
          </>
        )}
      </Answered>
    </Section>
  );
}
