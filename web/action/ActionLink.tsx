import { Button } from "@mantine/core";
import { Link } from "wouter";

/** Opens the form of an action, such as "operator buy", with some of its fields filled in. */
export function ActionLink({
  action,
  fields,
  children,
}: {
  action: string;
  fields: Record<string, string>;
  children: string;
}) {
  return (
    <Button
      component={Link}
      href={`/actions?${new URLSearchParams({ action, ...fields }).toString()}`}
      variant="default"
      size="xs"
    >
      {children}
    </Button>
  );
}
