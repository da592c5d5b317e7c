import type { ReactNode } from "react";
import { Glyph } from "../../components/Glyph.tsx";
import "./audit.css";

interface NoticeProps {
  tone: "good" | "warn" | "bad";
  title: ReactNode;
  children?: ReactNode;
}

const FILLS = { good: "var(--good-soft)", warn: "var(--warn-soft)", bad: "var(--loss-soft)" } as const;

/** The result of a check in one line, with its reasons. */
export function Notice({ tone, title, children }: NoticeProps) {
  return (
    <div
      className="notice"
      role={tone === "bad" ? "alert" : "status"}
      data-tone={tone}
      style={{ background: FILLS[tone] }}
    >
      <span className={tone}>
        <Glyph name={tone === "good" ? "check" : "warn"} size={20} />
      </span>
      <div>
        <div className={`name ${tone}`}>{title}</div>
        {children}
      </div>
    </div>
  );
}
