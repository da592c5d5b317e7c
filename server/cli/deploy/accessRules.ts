import { Contract } from "ethers";

import { ROLES, restrictionsOf, type Restriction } from "../../deploy/governance.ts";
import { governedTargets } from "../../deploy/handover.ts";
import { facilitiesOf } from "../../exit/places.ts";
import { PERMITS } from "../../protocol/permits.ts";
import { ADMIN_ROLE_ID } from "../../protocol/restricted.ts";
import type { Governance } from "../govern/authority.ts";
import { roleName } from "../govern/names.ts";

// An access rule that the deployer has changed outlasts the hand-over, and no list of the roles' holders shows it.

const MANAGED = ["function authority() view returns (address)"];

/** Each access rule that differs from the table of roles, as a sentence. */
export async function listChangedRules(governance: Governance): Promise<string[]> {
  const changes = await roleChangesOf(governance);
  const facilities = await facilitiesOf(governance, {});
  for (const target of governedTargets({ ...governance.deployment, facilities }))
    changes.push(...(await contractChangesOf(governance, target)));
  return changes;
}

/** Only the administrator should grant a role, or cancel another's proposal. */
async function roleChangesOf({ contracts: { authority } }: Governance): Promise<string[]> {
  const changes = Object.entries({ ...ROLES, ...PERMITS }).map(async ([role, { roleId }]) => {
    const [adminId, guardianId] = await Promise.all([
      authority.getRoleAdmin(roleId),
      authority.getRoleGuardian(roleId),
    ]);
    return [
      adminId !== ADMIN_ROLE_ID && `the role ${role} is granted by ${roleName(adminId)}, not by ADMIN`,
      guardianId !== ADMIN_ROLE_ID && `${roleName(guardianId)} can cancel the proposals of ${role}`,
    ];
  });
  return (await Promise.all(changes)).flat().filter((change) => change !== false);
}

async function contractChangesOf(
  governance: Governance,
  { contract, target }: ReturnType<typeof governedTargets>[number],
): Promise<string[]> {
  const { authority } = governance.contracts;
  const managed = new Contract(target, MANAGED, governance.provider);
  const functions = restrictionsOf(contract).map(async (restriction) => {
    const roleId = await authority.getTargetFunctionRole(target, restriction.selector);
    return (
      !isExpected(restriction, roleId) &&
      `${contract}.${restriction.name} at ${target} is for ${roleName(roleId)}, not for ${restriction.role}`
    );
  });
  const [manager, isClosed, ...changes] = await Promise.all([
    managed.getFunction("authority")() as Promise<string>,
    authority.isTargetClosed(target),
    ...functions,
  ]);
  return [
    manager.toLowerCase() !== governance.deployment.addresses.authority.toLowerCase() &&
      `${contract} at ${target} obeys another access manager, ${manager}`,
    isClosed && `${contract} at ${target} is closed, so nobody can call its restricted functions`,
    ...changes,
  ].filter((change) => change !== false);
}

/**
 * A function without a role is the administrator's, which keeps contracts and the guardian from calling it. That is as
 * deployed only for a facility or a token that still waits for its roles.
 */
function isExpected({ contract, role }: Restriction, roleId: bigint): boolean {
  if (roleId === ROLES[role].roleId) return true;
  if (roleId !== ADMIN_ROLE_ID) return false;
  return contract === "facility" || contract === "classToken";
}
