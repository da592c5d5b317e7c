import { Badge, Loader } from "@mantine/core";
import type { ReactNode } from "react";
import { useApiQuery } from "../api/api.tsx";
import { AddressText } from "../components/AddressText.tsx";
import { Glyph } from "../components/Glyph.tsx";
import { InEnglish } from "../components/InEnglish.tsx";
import { useWords } from "../language.tsx";
import { dialogWords } from "./dialogWords.ts";
import { useLabels } from "./labels.ts";
import { slowWords } from "./slowWords.ts";
import { isUnsettled } from "./unsettled.ts";
import type { Stage } from "./useAction.ts";

interface State {
  mark?: "done" | "halted" | "running";
  badge?: string | undefined;
  /** In place of the step's own sentence. */
  note?: ReactNode;
}

const COLORS = { done: "green", halted: "yellow", running: "rack" };

/** The steps of an action, each with what became of it. */
export function Steps({ stage }: { stage: Extract<Stage, { of: unknown }> }) {
  const words = useWords(dialogWords);
  const slow = useWords(slowWords);
  const say = useLabels();
  const { run, grants } = stage.of;
  const isUnknown = run.open !== undefined || (stage.name === "halted" && isUnsettled(stage.failure));

  const stateOf = (place: number, isSilent: boolean): State => {
    const hash = run.hashes[place];
    if (place < run.doneCount)
      return { mark: "done", badge: hash ? words.sent : words.finished, note: hash && <Confirmed hash={hash} /> };
    if (stage.name !== "running" && stage.name !== "halted") return {};
    const isPresent = place < (stage.prompt?.until ?? 0);
    if (stage.name === "running") {
      if (!isPresent || stage.waitsFor === undefined) return {};
      const isQueued = stage.waitsFor === "owners" && place === run.doneCount;
      return { mark: "running", badge: words.waits[stage.waitsFor], note: isQueued ? slow.waitsForOwners : undefined };
    }
    if (!isPresent) return { badge: words.notSent, note: isSilent ? undefined : words.notAsked };
    if (isUnknown) return { mark: "halted", badge: words.unknown };
    const isRejected = stage.failure.code === "Wallet_Declined";
    return isRejected
      ? { mark: "halted", badge: words.notSent, note: words.rejected }
      : { mark: "halted", badge: words.failed };
  };

  if (run.steps.length === 0) return null;
  return (
    <ol className="dialog-steps" aria-live="polite">
      {run.steps.map((step, place) => {
        const asks = "data" in step ? undefined : step.asks;
        const { mark, badge, note } = stateOf(place, asks === "nothing");
        const grant = grants[place];
        const title = grant === undefined ? step.label : grant.units === 0n ? words.reset : words.allow(grant.text);
        const about = step.about === undefined ? asks && words.kinds[asks] : say(step.about);
        return (
          <li key={place} aria-current={mark === "running" ? "step" : undefined}>
            <span className="dialog-number" data-mark={mark}>
              {mark === undefined && place + 1}
              {mark === "running" && <Loader size={14} />}
              {mark === "done" && <Glyph name="check" />}
              {mark === "halted" && <Glyph name={isUnknown ? "warn" : "close"} />}
            </span>
            <div>
              <b>{say(title)}</b>
              <small>{note ?? about}</small>
            </div>
            {badge !== undefined && <Badge color={mark === undefined ? "gray" : COLORS[mark]}>{badge}</Badge>}
          </li>
        );
      })}
    </ol>
  );
}

function Confirmed({ hash }: { hash: string }) {
  const words = useWords(dialogWords);
  const explorerUrl = useApiQuery("/v1/chain").data?.explorerUrl;
  return (
    <>
      {words.isConfirmed}{" "}
      {explorerUrl ? (
        <a href={`${explorerUrl.replace(/\/$/, "")}/tx/${hash}`} target="_blank" rel="noreferrer">
          {words.seeTransaction}
          <InEnglish />
        </a>
      ) : (
        <AddressText value={hash} />
      )}
    </>
  );
}
