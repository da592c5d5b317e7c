import { Button } from "@mantine/core";
import type { ReactNode } from "react";
import { Link } from "wouter";
import type { Portfolio } from "../../../server/schemas/money.ts";
import { Glyph } from "../../components/Glyph.tsx";
import { amountText } from "../../format.ts";
import { useLanguage } from "../../language.tsx";
import { useSentence } from "../../signs.tsx";

interface TaskRowProps {
  title: string;
  /** Without a tone, the row is about money that waits. */
  tone?: "warn" | "bad";
  actions?: ReactNode;
  children: ReactNode;
}

/** One thing that needs attention: what it is, why it matters, and what to do. */
export function TaskRow({ title, tone, actions, children }: TaskRowProps) {
  return (
    <div className="task" data-tone={tone}>
      <span className="disc">
        <Glyph name={tone === undefined ? "download" : "warn"} />
      </span>
      <div>
        <h2>{title}</h2>
        <p className="dim">{children}</p>
      </div>
      {actions !== undefined && <div className="task-actions">{actions}</div>}
    </div>
  );
}

export function TaskLink({ href, text, isMain = false }: { href: string; text: string; isMain?: boolean }) {
  return (
    <Button component={Link} href={href} variant={isMain ? "filled" : "default"}>
      {text}
    </Button>
  );
}

/** Writes an amount for a task. The tasks of all tokens share one card, so with several tokens it names its own. */
export function useTaskAmount({ wealth }: Portfolio): (assets: bigint | string, token: string) => string {
  const { language } = useLanguage();
  const sentence = useSentence();
  return (assets, token) => {
    const { assetSymbol, assetDecimalCount } = wealth.find(({ asset }) => asset === token)!;
    const text = sentence(`${amountText(assets, assetDecimalCount, language)} ${assetSymbol}`);
    return wealth.length > 1 ? text : text.replace(` ${assetSymbol}`, "");
  };
}
