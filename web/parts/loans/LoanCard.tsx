import { Button } from "@mantine/core";
import { useId, type ReactNode } from "react";
import { Link } from "wouter";
import { ActionButton, type Action } from "../../action/action.tsx";
import { Glyph } from "../../components/Glyph.tsx";
import { demoWords } from "../../demo/demoWords.ts";
import { TryRole } from "../../demo/TryRole.tsx";
import { useMayTry } from "../../demo/useDemo.ts";
import { useWords } from "../../language.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { buyWords } from "../tranche/buyWords.ts";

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

/** The button that opens the dialog. Without a wallet, it leads to one. */
export function Review(button: { action: Action; disabled: boolean; children: string }) {
  const { connect } = useWords(buyWords);
  const { tryIt } = useWords(demoWords);
  const { account } = useWallet();
  const mayTry = useMayTry("investor");
  if (account !== undefined) return <ActionButton size="md" {...button} />;
  return mayTry ? (
    <TryRole of="investor" size="md">
      {tryIt}
    </TryRole>
  ) : (
    <Button component={Link} href="/start" size="md">
      {connect}
    </Button>
  );
}

interface TileProps {
  label: string;
  note: ReactNode;
  className?: string;
  isPending?: boolean;
  children: ReactNode;
}

/** A rate or a loss in a row of three. */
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

export function Caution({ lead, children }: { lead: string; children: ReactNode }) {
  return (
    <p className="caution">
      <Glyph name="warn" />
      <span>
        <b>{lead}</b> {children}
      </span>
    </p>
  );
}
