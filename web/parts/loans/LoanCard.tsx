import { useId, type ReactNode } from "react";

interface LoanCardProps {
  fields: ReactNode;
  /** What the amounts would do. On a phone it stands between the fields and their button. */
  panel: ReactNode;
  children: ReactNode;
}

/** The card of a market's form, which its three tabs share. */
export function LoanCard({ fields, panel, children }: LoanCardProps) {
  return (
    <section className="section card loan">
      <div className="loan-fields">{fields}</div>
      <div className="loan-panel">{panel}</div>
      <div className="loan-submit">{children}</div>
    </section>
  );
}

interface TileProps {
  label: string;
  note: ReactNode;
  className?: string;
  isPending?: boolean;
  children: ReactNode;
}

/** A rate or a loss in a row of tiles. */
export function Tile({ label, note, className = "figure", isPending = false, children }: TileProps) {
  const id = useId();
  return (
    <div role="group" aria-labelledby={id} aria-busy={isPending}>
      <small id={id}>{label}</small>
      <b className={className}>{children}</b>
      <small>{note}</small>
    </div>
  );
}
