import type { ReactNode } from "react";
import { Glyph } from "../../components/Glyph.tsx";
import "./audit.css";

interface VerdictProps {
  /** `open`: no answer yet, or none that is good or bad. */
  tone: "good" | "warn" | "bad" | "open";
  title: string;
  /** What the title rests on. */
  detail: ReactNode;
  /** The figures, at the left. */
  children?: ReactNode;
}

/** The answer of a page, above all its details. */
export function Verdict({ tone, title, detail, children }: VerdictProps) {
  return (
    <section className="verdict" data-tone={tone}>
      {children}
      <div className="verdict-finding" role={tone === "bad" ? "alert" : "status"}>
        <span className="verdict-mark">
          <Glyph name={tone === "good" ? "check" : tone === "open" ? "shield" : "warn"} size={22} />
        </span>
        <div>
          <h2>{title}</h2>
          <p className="dim">{detail}</p>
        </div>
      </div>
    </section>
  );
}

interface Side {
  readonly label: string;
  readonly figure: string;
}

interface EquationProps {
  left: Side;
  /** Without a sign, the figures are not compared. */
  sign?: "=" | "≠" | "<" | ">" | undefined;
  right: Side;
  unit?: string | undefined;
  isWrong?: boolean;
}

/** Two large figures side by side. */
export function Equation({ left, sign, right, unit, isWrong = false }: EquationProps) {
  return (
    <div className={`equation ${isWrong ? "bad" : ""}`}>
      <div>
        <small>{left.label}</small>
        <b className="figure">{left.figure}</b>
      </div>
      {sign !== undefined && <span className={`figure ${isWrong ? "" : "dim"}`}>{sign}</span>}
      <div>
        <small>{right.label}</small>
        <b className={`figure ${isWrong || sign === undefined ? "" : "yield"}`}>
          {right.figure}
          {unit !== undefined && <span className="unit">{unit}</span>}
        </b>
      </div>
    </div>
  );
}
