import { Text } from "@mantine/core";
import type { CSSProperties, ReactNode } from "react";

interface FigureProps {
  label: ReactNode;
  children: ReactNode;
  /** The parts of the figure, or its source. */
  note?: ReactNode;
  tone?: "good" | "bad" | "warn" | "yield" | undefined;
  /** The content is words or a time, in a smaller size. */
  isText?: boolean;
  isLarge?: boolean;
}

/** One figure with its name. Several are placed in a <Figures>. */
export function Figure({ label, children, note, tone, isText = false, isLarge = false }: FigureProps) {
  return (
    <div>
      <Text component="dt" size="xs" c="dimmed">
        {label}
      </Text>
      <dd className={`${isText ? "name" : isLarge ? "figure" : "figure small"} ${tone ?? ""}`}>{children}</dd>
      {note !== undefined && (
        <Text component="dd" size="xs" c="dimmed" m={0}>
          {note}
        </Text>
      )}
    </div>
  );
}

/** Figures side by side, with fewer in a row on narrow screens. */
export function Figures({ perRow = 5, children }: { perRow?: number; children: ReactNode }) {
  return (
    <dl className="figures-row" style={{ "--per-row": perRow } as CSSProperties}>
      {children}
    </dl>
  );
}
