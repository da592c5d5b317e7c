import { Failure } from "../../base/failure.ts";
import { INTERFACES } from "../../protocol/contracts.ts";
import type { Governance, OfficeCall } from "./authority.ts";
import { timeText } from "./outline.ts";

const SET_CONFIG = INTERFACES.telemetry.getFunction("setConfig");
const MAX_TERM_YEAR_COUNT = 10;

/** Refuses to appoint oracles for more than ten years. The contract takes any expiry. */
export function demandBoundedTerm({ deployment, nowAt }: Governance, { to, data }: OfficeCall): void {
  if (BigInt(to) !== BigInt(deployment.addresses.telemetry) || !data.startsWith(SET_CONFIG.selector)) return;
  const latest = new Date(nowAt * 1000);
  const latestAt = latest.setUTCFullYear(latest.getUTCFullYear() + MAX_TERM_YEAR_COUNT) / 1000;
  if ((INTERFACES.telemetry.decodeFunctionData(SET_CONFIG, data)[2] as bigint) > latestAt)
    throw new Failure(
      "Govern_LongTerm",
      `the oracles' term must end within ten years, by ${timeText(latestAt)}; name an earlier expiry, and cancel any proposal that has this one`,
    );
}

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
