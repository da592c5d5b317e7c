import { Button } from "@mantine/core";
import { useLanguage, useWords } from "../language.tsx";
import { partsWords } from "../words/parts.ts";
import type { Action } from "./plan.ts";
import { dialogWords } from "./dialogWords.ts";
import { Failure } from "./Failure.tsx";
import { removalOf } from "./grants.ts";
import { useLabels } from "./labels.ts";
import { Steps } from "./Steps.tsx";
import { isUnsettled } from "./unsettled.ts";
import type { Stage } from "./useAction.ts";

interface HaltedProps {
  stage: Extract<Stage, { name: "halted" }>;
  onContinue: () => void;
  /** Sends the same request to the server again. */
  onRepeat: () => void;
  onPreview: () => void;
  /** Replaces this dialog by that of an action which reverses a step. */
  onUndo: (action: Action) => void;
  onClose: () => void;
}

/** These failures say nothing against the step, so the same call can be sent. After others the chain is asked anew. */
const PASSING = /^(Wallet_(?!Failed|Unconfirmed)|Account_Changed|Transaction_Cancelled|Batch_Refused)/;

/** An action that stopped before its end: what was sent, what that leaves behind, and the ways on. */
export function Halted({ stage, onContinue, onRepeat, onPreview, onUndo, onClose }: HaltedProps) {
  const words = useWords(dialogWords);
  const { close } = useWords(partsWords);
  const say = useLabels();
  const gap = useLanguage().language === "ja" ? "" : " ";
  const { failure, prompt, leftOver, of } = stage;
  const { steps, doneCount, open } = of.run;
  const place = doneCount + 1;
  const isRejected = failure.code === "Wallet_Declined";
  const isUnknown = open !== undefined || isUnsettled(failure);
  const isUnanswered = failure.code === "Request_Unanswered";
  // The dialog looks for a transaction by itself. Any other way on would send the call again.
  const canOnlyClose = isUnknown && !isUnanswered;
  const canContinue = of.deferral === undefined && (PASSING.test(failure.code) || prompt?.asks === "nothing");
  const { leaves, undo } = steps[doneCount - 1] ?? {};
  const isOnlyAllowed = doneCount > 0 && steps.slice(0, doneCount).every((_, at) => of.grants[at] !== undefined);
  const standing = [
    open !== undefined && words.keepsLooking,
    isRejected && doneCount === 0 && words.nothingSent,
    doneCount > 0 && (isOnlyAllowed && isRejected ? words.onlyPermission : words.doneSoFar(doneCount)),
    !isUnknown && (leaves === undefined ? isOnlyAllowed && words.nothingMoved : say(leaves)),
  ].filter((sentence) => sentence !== false);
  return (
    <>
      <div role="status">
        <h2>{(isUnknown ? words.searching : isRejected ? words.youStopped : words.stopped)(place)}</h2>
        {standing.length > 0 && <p className="dim">{standing.join(gap)}</p>}
      </div>
      <Steps stage={stage} />
      {!isRejected && <Failure failure={failure} title={doneCount > 0 ? words.stepFailed : undefined} />}
      {leftOver !== undefined && !isUnknown && (
        <div className="dialog-summary">
          <b>{words.permissionStays}</b>
          <small>
            {say(words.covers(leftOver.text))}
            <button className="dialog-link" onClick={() => onUndo(removalOf(leftOver))}>
              {words.removeIt}
            </button>
            {words.withOneMore}
          </small>
        </div>
      )}
      {undo !== undefined && !isUnknown && (
        <small className="dialog-summary">
          {words.mayUndo}{" "}
          <button
            className="dialog-link"
            onClick={() => onUndo({ title: undo.label, plan: () => Promise.resolve({ effects: [], steps: [undo] }) })}
          >
            {say(undo.label)}
          </button>
        </small>
      )}
      <div className="dialog-buttons">
        <Button size="md" variant={canOnlyClose ? "filled" : "default"} onClick={onClose}>
          {isUnknown ? close : words.stopHere}
        </Button>
        {!canOnlyClose && (
          <Button size="md" onClick={isUnanswered ? onRepeat : canContinue ? onContinue : onPreview}>
            {isUnanswered ? words.checkAgain : canContinue ? words.continueWith(place) : words.again}
          </Button>
        )}
      </div>
    </>
  );
}
