import type { Command } from "commander";

import {
  ALL_OFFICES,
  ALL_ROLES,
  CONTRACT_ROLES,
  OFFICES,
  ROLES,
  delayText,
  type AnyOffice,
} from "../../deploy/governance.ts";
import {
  filledSeats,
  handOverCall,
  listDeployersRoles,
  listSeatedRoles,
  selectOffices,
  type Seats,
} from "../../deploy/handover.ts";
import { Failure } from "../../base/failure.ts";
import { unreadableText } from "../../base/unreadable.ts";
import { readJsonFile } from "../../base/jsonFile.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import { isOlderSystem } from "../../protocol/released.ts";
import { typedAccount } from "../../wording/typedAddress.ts";
import { withContext } from "../commandContext.ts";
import { governanceOf, holdersOf, type Governance } from "../govern/authority.ts";
import { roleName } from "../govern/names.ts";
import { printOutline } from "../govern/outline.ts";
import type { HandOverFlags } from "./flags.ts";
import { demandPayable, plain } from "./run.ts";

/** `rackbond deploy handover`: one transaction gives every office to its account. */
export async function handOverOffices(flags: HandOverFlags, command: Command): Promise<void> {
  const seats = readSeats(flags.seats);
  await withContext(flags, command, async ({ deployment, provider, contracts, signer, sender: open }) => {
    const filled = filledSeats(seats);
    const lacking = filled.filter(({ office }) => !selectOffices(deployment.addresses).includes(office));
    if (lacking.length > 0)
      throw new Failure(
        "Deploy_BadSeats",
        `${flags.seats} names roles of a vault, and this deployment has none; remove ${lacking.map(({ office }) => office).join(", ")} from the file`,
      );
    const own = filled.find(({ account }) => account === signer.address)?.office;
    if (own !== undefined)
      throw new Failure(
        "Deploy_BadSeats",
        `${flags.seats}: ${own} is the deployer itself, which keeps no role; name another account`,
      );
    if (seats.AGENT === undefined && !isOlderSystem(deployment.addresses))
      throw new Failure(
        "Deploy_BadSeats",
        `${flags.seats} names no AGENT, and no raise can start without a security agent; add its account to the file`,
      );
    if (seats.AGENT === undefined)
      process.stderr.write(
        `Warning: ${flags.seats} names no AGENT. Nobody can grant a standstill until the administrator has appointed one with \`rackbond govern grant AGENT ADDRESS\`, which takes ${delayText(ROLES.ADMIN.delaySec)}.\n`,
      );
    const seated = listSeatedRoles(seats, deployment.addresses);
    const shown = Object.fromEntries(
      seated.map(({ role, account }) => [role, `${account}, delay: ${delayText(ALL_ROLES[role].delaySec)}`]),
    );
    // The hand-over must not be reported as failed because a node does not serve old events.
    const warnOfOthers = () =>
      governanceOf(deployment, provider)
        .then((governance) => warnOfOtherHolders(governance, seats, signer.address))
        .catch(() => {
          process.stderr.write(
            "Warning: the node did not tell who else holds a role. Check that with `rackbond govern offices`.\n",
          );
          return null;
        });
    const sender = flags.dryRun === true ? undefined : await open({ isRepeatable: true });
    if (!(await holds(contracts, "ADMIN", signer.address))) {
      const areSeated = (await Promise.all(seated.map(({ role, account }) => holds(contracts, role, account)))).every(
        Boolean,
      );
      if (areSeated) return { handedOver: true, ...shown, otherHolders: await warnOfOthers() };
      throw new Failure(
        "Deploy_NoAdministrator",
        `${signer.address} is not the administrator of this deployment, so it cannot hand the roles over; use the administrator's key`,
      );
    }
    if ((await contracts.authority.hasRole(ROLES.ADMIN.roleId, signer.address)).executionDelay > 0n)
      throw new Failure(
        "Deploy_HandedOver",
        "the roles have been handed over before; change their holders with `rackbond govern replace`",
      );
    const call = { to: deployment.addresses.authority, data: handOverCall(deployment, signer.address, seats) };
    const gasUnits = await provider.estimateGas({ from: signer.address, ...call }).catch((error: unknown) => {
      throw plain(error, "the chain refuses the hand-over");
    });
    await demandPayable(provider, signer.address, { name: "hand-over", ...call, gasUnits }).catch((error: unknown) => {
      if (flags.dryRun === true) printOutline({ handedOver: false, ...shown }, flags.json === true);
      throw error;
    });
    await sender?.send(call);
    return { handedOver: sender !== undefined, ...shown, otherHolders: await warnOfOthers() };
  });
}

/** Names each account that keeps a role which the seats do not give it, such as the auditor of the deployment. */
async function warnOfOtherHolders(governance: Governance, seats: Seats, deployer: string): Promise<string[]> {
  const { addresses } = governance.deployment;
  const expected = new Set(
    [
      ...listSeatedRoles(seats, addresses).map(({ role, account }) => `${role} ${account}`),
      // The hand-over revokes these, but a dry run still finds them.
      ...listDeployersRoles(addresses).map((role) => `${role} ${deployer}`),
      ...Object.entries(CONTRACT_ROLES).flatMap(([role, names]) => names.map((name) => `${role} ${addresses[name]}`)),
    ].map((holder) => holder.toLowerCase()),
  );
  const others = (await holdersOf(governance))
    .map(({ roleId, account }) => `${roleName(roleId)} ${account}`)
    .filter((holder) => !expected.has(holder.toLowerCase()));
  if (others.length > 0)
    process.stderr.write(
      `Warning: these accounts keep roles that the file does not give them: ${others.join(", ")}. Unless that is intended, have the administrator revoke each role.\n`,
    );
  return others;
}

async function holds({ authority }: Contracts, role: keyof typeof ALL_ROLES, account: string): Promise<boolean> {
  const { isMember } = await authority.hasRole(ALL_ROLES[role].roleId, account);
  return isMember;
}

/** The accounts in a file such as {"ADMIN": "0x…", …}. Each office has to be named, except those that an older deployment may lack. */
export function readSeats(file: string): Seats {
  let json: unknown;
  try {
    json = readJsonFile(file);
  } catch (error) {
    throw new Failure("Config_Seats", unreadableText(file, error));
  }
  const given = Object(json) as Record<string, unknown>;
  const required: readonly AnyOffice[] = OFFICES.filter((office) => office !== "AGENT");
  const named = ALL_OFFICES.filter((office) => required.includes(office) || office in given);
  const accounts = new Map(named.map((office) => [office, typedAccount(String(given[office])).value]));
  const faults = [
    ...named
      .filter((office) => accounts.get(office) === undefined)
      .map((office) => `${office} has no valid address${causeOf(given[office])}`),
    ...Object.keys(given)
      .filter((name) => !ALL_OFFICES.includes(name as AnyOffice))
      .map((name) => `${name} is no role`),
  ];
  if (faults.length > 0)
    throw new Failure(
      "Config_Seats",
      `${file}: ${faults.join("; ")}. Correct the file; the roles are ${OFFICES.join(", ")}`,
    );
  return Object.fromEntries(accounts) as Seats;
}

function causeOf(given: unknown): string {
  return typeof given === "string" ? ` (${typedAccount(given).fault!.en})` : "";
}
