import { isOlderSystem } from "../../server/protocol/released.ts";
import { useApiQuery } from "./api.tsx";

/** Whether the deployment takes no new business. Without an answer the pages offer all, and the plans still refuse. */
export function useIsOlderSystem(): boolean {
  const addresses = useApiQuery("/v1/deployment").data?.addresses;
  return addresses !== undefined && isOlderSystem(addresses);
}
