import { Failure } from "../../base/failure.ts";
import { INTERFACES } from "../../protocol/contracts.ts";
import type { Governance, OfficeCall } from "./authority.ts";

/** Refuses a call that does anything but give the chain's present oracles a longer term. */
export async function demandRenewal({ contracts }: Governance, { data }: OfficeCall): Promise<void> {
  const call = INTERFACES.telemetry.parseTransaction({ data });
  const [signers, expiresAt] = await Promise.all([
    contracts.telemetry.signers(),
    contracts.telemetry.configExpiresAt(),
  ]);
  if (call?.name !== "setConfig" || String(call.args[0]) !== String(signers) || (call.args[2] as bigint) <= expiresAt)
    throw new Failure(
      "Govern_NoRenewal",
      `with --renewal, the call must be telemetry.setConfig with a later expiry and the present oracles ${signers.join(",")}; nothing was signed, so check where you got this command`,
    );
}
