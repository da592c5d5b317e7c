import { Button } from "@mantine/core";
import { useWords } from "../language.tsx";
import { Changes } from "./Changes.tsx";
import { dialogWords } from "./dialogWords.ts";
import { Failure } from "./Failure.tsx";
import { Steps } from "./Steps.tsx";
import type { Stage } from "./useAction.ts";

interface DoubtedProps {
  stage: Extract<Stage, { name: "doubted" }>;
  onContinue: () => void;
  onClose: () => void;
}

/** An action that is partly done, and whose other steps no new preview confirms. Stopping may cost more than going on. */
export function Doubted({ stage, onContinue, onClose }: DoubtedProps) {
  const words = useWords(dialogWords);
  const { doneCount } = stage.of.run;
  return (
    <>
      <div role="status">
        <h2>{words.stopped(doneCount + 1)}</h2>
        <p className="dim">{words.doneSoFar(doneCount)}</p>
      </div>
      <Changes changed={stage.changed} />
      <Steps stage={stage} />
      {stage.failure !== undefined && <Failure failure={stage.failure} title={words.newRefusal} />}
      <div className="dialog-buttons">
        <Button size="md" variant="default" onClick={onContinue}>
          {words.continueAnyway(doneCount + 1)}
        </Button>
        <Button size="md" onClick={onClose}>
          {words.stopHere}
        </Button>
      </div>
    </>
  );
}
