import { Badge, CloseButton, Modal } from "@mantine/core";
import { useEffect, useRef, type ReactNode } from "react";
import { Glyph } from "../components/Glyph.tsx";
import { useDemo } from "../demo/useDemo.ts";
import { useWords } from "../language.tsx";
import { partsWords } from "../words/parts.ts";
import { dialogWords } from "./dialogWords.ts";
import type { Stage } from "./useAction.ts";

interface FrameProps {
  title: string;
  stage: Stage["name"];
  isWide: boolean;
  onClose: () => void;
  children: ReactNode;
}

/** The window of an action. While the action runs it cannot be closed, and the browser asks before it leaves the page. */
export function Frame({ title, stage, isWide, onClose, children }: FrameProps) {
  const { close } = useWords(partsWords);
  const { testMoney } = useWords(dialogWords);
  const isDemo = useDemo() !== undefined;
  const content = useRef<HTMLDivElement>(null);
  const isRunning = stage === "running";
  useEffect(() => {
    // The button that had the focus is gone or disabled.
    if (stage !== "planning" && stage !== "planned") content.current?.focus({ preventScroll: true });
    // A long preview was scrolled down to its button, and the news is at the top.
    content.current?.closest("[role=dialog]")?.scrollTo(0, 0);
    if (stage !== "running") return;
    const hold = (event: Event) => event.preventDefault();
    addEventListener("beforeunload", hold);
    return () => removeEventListener("beforeunload", hold);
  }, [stage]);
  const mark = stage === "done" ? "check" : ["halted", "doubted", "refused"].includes(stage) ? "pause" : "order";
  return (
    <Modal.Root
      opened
      centered
      onClose={isRunning ? () => undefined : onClose}
      returnFocus={false}
      size={isWide ? 640 : 480}
      xOffset={8}
      padding="min(28px, 5vw)"
    >
      <Modal.Overlay />
      <Modal.Content radius={14} aria-label={title}>
        <Modal.Body>
          <div className="spread">
            <span className="dialog-mark" data-mark={mark}>
              <Glyph name={mark} size={24} />
            </span>
            <span className="row">
              {isDemo && <Badge color="gray">{testMoney}</Badge>}
              <CloseButton size={32} iconSize={18} aria-label={close} disabled={isRunning} onClick={onClose} />
            </span>
          </div>
          <div ref={content} tabIndex={-1} className="dialog-content takes-focus">
            {children}
          </div>
        </Modal.Body>
      </Modal.Content>
    </Modal.Root>
  );
}
