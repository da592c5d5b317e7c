import type { NodeRecord } from "./registry.ts";

/** Whether the server cannot tell if a node reports. It is then neither missing nor healthy. */
export function isUnknown({ unknownFields }: Pick<NodeRecord, "unknownFields">): boolean {
  return unknownFields?.includes("isSilent") === true;
}
