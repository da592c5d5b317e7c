import type { ReactNode } from "react";

/** The buttons of an ending. They are shown last, below the receipt. */
export function Onward({ children }: { children: ReactNode }) {
  return <div className="dialog-buttons">{children}</div>;
}
