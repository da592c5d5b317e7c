import type { Demo, DemoRole } from "../../server/schemas/demo.ts";
import { useApiQuery } from "../api/api.tsx";
import { useWallet } from "../wallet/wallet.tsx";

/** The demo of the main job; undefined on every other server. */
export function useDemo(): Demo | undefined {
  const hasDemo = useApiQuery("/v1/chain").data?.hasDemo === true;
  return useApiQuery("/v1/demo", hasDemo ? {} : null).data;
}

/** Whether to offer a role's demo wallet. It replaces another role's, but never the visitor's own wallet or a Safe. */
export function useMayTry(role: DemoRole | undefined): boolean {
  const { account, demoRole } = useWallet();
  const isReplaceable = account === undefined || (demoRole !== undefined && demoRole !== role);
  return useDemo() !== undefined && role !== undefined && isReplaceable;
}
