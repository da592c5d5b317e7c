import { useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { API_KEY } from "../api/api.tsx";

/** Runs what a button asks for, one thing at a time, and then requests the page's answers again. */
export function useAttempt() {
  const client = useQueryClient();
  const [busyWith, setBusyWith] = useState<string>();
  const [failure, setFailure] = useState<{ error: unknown }>();
  const attempt = (name: string, work: () => Promise<unknown>) => {
    if (busyWith !== undefined) return;
    setBusyWith(name);
    setFailure(undefined);
    work()
      .then(() => client.invalidateQueries({ queryKey: [API_KEY] }))
      .catch((error: unknown) => setFailure({ error }))
      .finally(() => setBusyWith(undefined));
  };
  return { attempt, busyWith, failure };
}
