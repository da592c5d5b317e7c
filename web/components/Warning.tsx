import { Text } from "@mantine/core";
import type { ReactNode } from "react";

/** A paragraph in the colour of a warning. */
export function Warning(props: { role?: "status"; lang?: string; mt?: string; children: ReactNode }) {
  return <Text size="sm" className="warn" {...props} />;
}

/** A paragraph that says what went wrong. A screen reader announces it at once. */
export function Fault({ size = "sm", children }: { size?: "xs" | "sm"; children: ReactNode }) {
  return (
    <Text size={size} className="bad" role="alert">
      {children}
    </Text>
  );
}
