import type { ReactNode } from "react";

/** An item of an ending's `<ol className="timeline">`: a date, what happens then, and its amount. */
export function Moment({ when, what, children }: { when: string; what: string; children?: ReactNode }) {
  return (
    <li>
      <div>
        <b>{when}</b>
        <small>{what}</small>
      </div>
      <b className="figure small" style={{ flex: "none" }}>
        {children}
      </b>
    </li>
  );
}
