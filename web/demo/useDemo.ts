import type { Demo } from "../../server/schemas/demo.ts";
import { useAnswer } from "../api/api.tsx";

/** The demo of the main job; undefined on every other server. */
export function useDemo(): Demo | undefined {
  const hasDemo = useAnswer("/v1/chain").data?.hasDemo === true;
  return useAnswer("/v1/demo", hasDemo ? {} : null).data;
}
