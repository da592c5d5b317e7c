import { Badge } from "@mantine/core";
import type { ReactNode } from "react";

const COLORS = { good: "green", bad: "red", warn: "yellow", plain: "gray", news: "blue" } as const;

/** A state in one word. */
export function Mark({ tone, children }: { tone: keyof typeof COLORS; children: ReactNode }) {
  return (
    <Badge component="span" color={COLORS[tone]}>
      {children}
    </Badge>
  );
}
