import { ZeroAddress, type Provider } from "ethers";

import { answerOr, contractsAt } from "../protocol/contracts.ts";
import type { Deployment } from "../protocol/deployment.ts";

const REPAIR = "`rackbond deploy faults` of version 0.10.0";

/**
 * Why it is not safe to report sealed readings, with the remedy; undefined if it is. The Faults of early releases takes a
 * sealed leaf for a false one, so on an older deployment none may be able to slash or halt. This makes a few calls and reads no events.
 */
export async function sealingObstacle(
  provider: Provider,
  { addresses }: Pick<Deployment, "addresses">,
): Promise<string | undefined> {
  const { released } = contractsAt(addresses, provider);
  if (released === undefined) return undefined;
  const { authority, bonds, faults, telemetry } = released;
  const named = `the contract Faults at ${addresses.faults}`;
  if ((await provider.getCode(addresses.faults)) === "0x")
    return `${named} does not exist; use the deployment file that \`rackbond deploy\` wrote`;
  if (!(await answerOr(faults.knowsSealedReadings(), false)))
    return `${named} does not know sealed readings, and would slash the oracles for them; run ${REPAIR}, and restart the oracles with the new deployment file`;

  const roles = await Promise.all([
    authority.getTargetFunctionRole(addresses.bonds, bonds.interface.getFunction("slash").selector),
    authority.getTargetFunctionRole(addresses.telemetry, telemetry.interface.getFunction("halt").selector),
  ]);
  // The time from which an account has each role. It may be in the future, and is 0 without a grant.
  const grantsOf = (account: string) =>
    Promise.all(roles.map(async (roleId) => (await authority.getAccess(roleId, account)).since));
  const [own, replaced] = await Promise.all([grantsOf(addresses.faults), faults.replaced()]);
  const remedy = `use the deployment file as \`rackbond deploy\` wrote it, and run ${REPAIR} until it is complete`;
  if (own.includes(0n)) return `${named} lacks the role SLASHER or HALTER, so an older one may have it; ${remedy}`;
  if (replaced !== ZeroAddress)
    return (await grantsOf(replaced)).every((sinceAt) => sinceAt === 0n)
      ? undefined
      : `the older Faults at ${replaced} is still granted the role SLASHER or HALTER; ${remedy}`;
  // A deployment's first Faults got its roles in the same transaction as Disputes.
  const [firstAt] = await grantsOf(addresses.disputes);
  return own.includes(firstAt!)
    ? undefined
    : `${named} was added later and does not name the one that it replaces, which may still slash; ${remedy}`;
}
