import { Button, Text } from "@mantine/core";
import { lazy, Suspense, useEffect, useEffectEvent, useState, type RefObject } from "react";
import { Link, useLocation } from "wouter";
import { useShowDialog } from "../components/DialogPlace.tsx";
import { LongSearch } from "../components/LongSearch.tsx";
import { returnFocus } from "../components/Opened.tsx";
import { Loading } from "../components/States.tsx";
import { WrongChain } from "../components/WrongChain.tsx";
import { useWords } from "../language.tsx";
import { isOpen } from "../saved/savedActions.ts";
import { useSaved } from "../saved/useSaved.ts";
import { useChain } from "../wallet/useChain.ts";
import { useLongSearches } from "../wallet/useLongSearches.ts";
import { useWallet } from "../wallet/wallet.tsx";
import { partsWords } from "../words/parts.ts";
import type { Action } from "./plan.ts";
import { Changes } from "./Changes.tsx";
import { dialogWords } from "./dialogWords.ts";
import { Doubted } from "./Doubted.tsx";
import { Effects } from "./Effects.tsx";
import { Ending, Notice } from "./Ending.tsx";
import { Failure } from "./Failure.tsx";
import { Frame } from "./Frame.tsx";
import { Halted } from "./Halted.tsx";
import { useLabels } from "./labels.ts";
import { Preview } from "./Preview.tsx";
import { slowWords } from "./slowWords.ts";
import { PARTLY_DONE, useAction, type Stage } from "./useAction.ts";
import "./dialog.css";

// The dialog through which every action of a visitor goes: its prompts and effects, the waiting, and the result or the
// place where it stopped. For a named account it saves the steps instead.

const SavedSteps = lazy(() => import("../saved/SavedSteps.tsx"));

/** A preview with more rows gets a wider window. */
const NARROW_ROW_COUNT = 8;

interface DialogProps {
  /** The action as its button had it last, so that a new preview uses the page's newest figures. */
  action: RefObject<Action>;
  /** What gets the keyboard's focus back. */
  opener: Element | null;
}

export function Dialog({ action, opener }: DialogProps) {
  const words = useWords(dialogWords);
  const say = useLabels();
  const show = useShowDialog();
  const { isOnChain } = useWallet();
  const openChain = useChain();
  const searches = useLongSearches();
  const { stage, isPageRead, preview, confirm, repeat, sendAnyway, sendSingly } = useAction(action, () =>
    openChain!(searches.begin()),
  );
  const [label] = useState(action.current.title);
  const title = say(label);
  const onClose = () => show(undefined);

  // An action that has begun stays in sight, wherever the page and the wallet go.
  const hasBegun =
    ["running", "halted", "doubted"].includes(stage.name) || (stage.name === "checking" && stage.of.run.doneCount > 0);
  const leave = useEffectEvent(() => {
    if (!hasBegun) show(stage.name === "done" && <Notice title={title} of={stage.of} />);
  });
  const [location] = useLocation();
  const [firstLocation] = useState(location);
  const isConnected = openChain !== undefined;
  useEffect(() => {
    if (location !== firstLocation || !isConnected) leave();
  }, [location, firstLocation, isConnected]);
  useEffect(() => {
    if (isPageRead && action.current.closesWhenDone === true) leave();
  }, [isPageRead, action]);
  useEffect(() => () => returnFocus(opener), [opener]);

  const plan = "of" in stage ? stage.of.plan : undefined;
  const heading = plan?.heading === undefined ? title : say(plan.heading);
  const rowCount = plan?.effects.filter(({ rank }) => rank === undefined).length ?? 0;
  const isWide = stage.name !== "done" && stage.name !== "halted" && rowCount > NARROW_ROW_COUNT;
  const onPreview = () => (isConnected ? void preview() : onClose());
  // A plan may have gone on without a search, and then has only a warning.
  const searchNote = <LongSearch of={searches} onAgain={hasBegun ? undefined : onPreview} />;
  const content = () => {
    if (stage.name === "done") return <Ending title={title} of={stage.of} onClose={onClose} />;
    if (stage.name === "saved") return <Saved heading={heading} stage={stage} onClose={onClose} />;
    if (stage.name === "doubted")
      return <Doubted stage={stage} onContinue={() => void sendAnyway(stage.of)} onClose={onClose} />;
    if (stage.name === "halted") {
      const onUndo = (undoing: Action) => show(<Dialog key="undo" action={{ current: undoing }} opener={opener} />);
      return (
        <Halted
          stage={stage}
          onPreview={onPreview}
          onUndo={onUndo}
          onClose={onClose}
          onContinue={() => void confirm(stage.of)}
          onRepeat={() => void repeat(stage.of)}
        />
      );
    }
    if (stage.name === "running" || stage.name === "checking" || (stage.name === "planned" && isOnChain !== false)) {
      return (
        <Preview
          title={heading}
          stage={stage}
          note={searchNote}
          onConfirm={(acceptsFigures) => void confirm(stage.of, acceptsFigures)}
          onSingly={() => sendSingly(stage.of)}
          onClose={onClose}
        />
      );
    }
    const isRefused = stage.name === "refused" && isOnChain !== false;
    const isPlanning = !isRefused && isOnChain !== false;
    return (
      <>
        <div>
          <h2>{title}</h2>
          {isPlanning && <p className="dim">{words.previewing}</p>}
        </div>
        {isPlanning && <Loading lineCount={3} />}
        {isRefused && stage.changed !== undefined && <Changes changed={stage.changed} />}
        {isRefused && (
          <Failure
            failure={stage.failure}
            title={stage.changed || PARTLY_DONE.includes(stage.failure.code) ? words.newRefusal : undefined}
          />
        )}
        {searchNote}
        <div className="dialog-buttons">
          <Button size="md" variant="default" onClick={onClose}>
            {words.cancel}
          </Button>
          {isRefused && (
            <Button size="md" onClick={onPreview}>
              {words.again}
            </Button>
          )}
        </div>
      </>
    );
  };
  return (
    <Frame title={heading} stage={stage.name} isWide={isWide} onClose={onClose}>
      {/* What was sent is still followed. A new preview would invite the visitor to send it again. */}
      {isOnChain === false && stage.name !== "done" && <WrongChain onSwitched={hasBegun ? undefined : onPreview} />}
      {content()}
    </Frame>
  );
}

interface SavedProps {
  heading: string;
  stage: Extract<Stage, { name: "saved" }>;
  onClose: () => void;
}

/** An action of a named account, with the files for its signers. */
function Saved({ heading, stage, onClose }: SavedProps) {
  const slow = useWords(slowWords);
  const { close } = useWords(partsWords);
  const saved = useSaved().actions.find(({ key }) => key === stage.key);
  return (
    <>
      <h2>{heading}</h2>
      {saved !== undefined && (
        <Suspense fallback={<Loading lineCount={3} />}>
          {isOpen(saved) && (
            <Text size="sm" role="status">
              {slow.isSaved} <Link href="/multisig">{slow.toSaved}</Link>
            </Text>
          )}
          <SavedSteps action={saved} />
        </Suspense>
      )}
      <Effects plan={stage.of.plan} />
      <div className="dialog-buttons">
        <Button size="md" variant="default" onClick={onClose}>
          {close}
        </Button>
      </div>
    </>
  );
}
