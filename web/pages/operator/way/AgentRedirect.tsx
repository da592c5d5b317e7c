import { Redirect, useSearchParams } from "wouter";
import { agentsOf } from "./steps.ts";

/** Leads from `/operator/agent?lot=` to the agents of that lot. Without a lot, Register offers the choice. */
export default function AgentRedirect() {
  const lotId = useSearchParams()[0].get("lot");
  return <Redirect replace to={lotId === null ? "/operator/register" : agentsOf(encodeURIComponent(lotId))} />;
}
