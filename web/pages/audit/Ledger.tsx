import { VisuallyHidden } from "@mantine/core";
import type { CSSProperties, ReactNode } from "react";
import { Fold } from "../../components/Fold.tsx";
import { Glyph } from "../../components/Glyph.tsx";
import { inBoth, useWords } from "../../language.tsx";
import "./audit.css";

// Lines that compare two exact amounts. A line with details is a fold.

export type LineState = "agrees" | "differs" | "unchecked";

export const markWords = inBoth({
  en: { agrees: "Agrees", differs: "Differs", unchecked: "Not checked" },
  ja: { agrees: "一致", differs: "相違", unchecked: "未検証" },
});

/** `length` is that of the longest amount. */
export function Ledger({ length, children }: { length: number; children: ReactNode }) {
  return (
    <div className="ledger" style={{ "--length": length } as CSSProperties}>
      {children}
    </div>
  );
}

export function LedgerHeads({ titles }: { titles: readonly [string, string, string, string] }) {
  return (
    <div className="ledger-line heads">
      {titles.map((title) => (
        <span key={title}>{title}</span>
      ))}
    </div>
  );
}

interface LedgerLineProps {
  id?: string;
  name: ReactNode;
  about?: ReactNode;
  left: string;
  /** Undefined if it was not computed. */
  right: string | undefined;
  state: LineState;
  /** A line without details is a total. */
  children?: ReactNode;
}

export function LedgerLine({ id, name, about, left, right, state, children }: LedgerLineProps) {
  const words = useWords(markWords);
  const cells = (
    <span className={`ledger-line ${children === undefined ? "total" : ""}`} data-state={state}>
      <span>
        <b>{name}</b> {about !== undefined && <span className="dim">{about}</span>}
      </span>
      <span>{left}</span>
      <span className={right === undefined ? "dim" : ""}>{right ?? words.unchecked}</span>
      <span className="ledger-mark">
        {state === "agrees" ? <Glyph name="check" /> : <span aria-hidden>{state === "differs" ? "≠" : "–"}</span>}
        <VisuallyHidden>{words[state]}</VisuallyHidden>
      </span>
    </span>
  );
  return children === undefined ? (
    cells
  ) : (
    <Fold {...(id !== undefined && { id })} title={cells} isOpen={state === "differs"}>
      {children}
    </Fold>
  );
}
