import type { ModuleView } from "../../server/actions/modules.ts";
import { useApiQuery } from "./api.tsx";
import { useIsOlderSystem } from "./olderSystem.ts";

/** Which modules the portal shows. Without an answer it shows all, so that a failure never hides a way out. */
export function useModules(): ModuleView & { isLoading: boolean } {
  const { data, isLoading } = useApiQuery("/v1/summary");
  const isOlder = useIsOlderSystem();
  const isOpen: ModuleView["isOpen"] = (module) => data?.modules[module] !== "closed";
  return {
    isLoading,
    isOlder,
    isOpen,
    isInUse: (module) => isOpen(module) || data!.usedModules.some((one) => one === module),
  };
}
