import type { Command } from "commander";

import { listUnusedStops } from "../../actions/unusedAddress.ts";
import { ALL_OFFICES, ALL_ROLES, OFFICES, ROLES, delayText, type AnyOffice } from "../../deploy/governance.ts";
import { filledSeats, handOverCall, listSeatedRoles, selectOffices, type Seats } from "../../deploy/handover.ts";
import { Failure } from "../../base/failure.ts";
import { unreadableText } from "../../base/unreadable.ts";
import { readJsonFile } from "../../base/jsonFile.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import { isLocalChain } from "../../protocol/localChain.ts";
import { demandAccepted } from "../../protocol/losses.ts";
import { isOlderSystem } from "../../protocol/released.ts";
import { hasRealMoney } from "../../protocol/testMoney.ts";
import { typedAccount } from "../../wording/typedAddress.ts";
import { withContext } from "../commandContext.ts";
import { governanceOf } from "../govern/authority.ts";
import { printOutline } from "../govern/outline.ts";
import type { HandOverFlags } from "./flags.ts";
import { settleOthers, type Choices } from "./keptHolders.ts";
import { demandPayable, plain } from "./run.ts";

/** `rackbond deploy handover`: one transaction gives every office to its account. */
export async function handOverOffices(flags: HandOverFlags, command: Command): Promise<void> {
  const wishes = readSeatsFile(flags.seats);
  const { seats } = wishes;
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
    const shared = filled.filter(({ office, account }) => office !== "ADMIN" && account === seats.ADMIN);
    if (shared.length > 0 && !isLocalChain(deployment.chainId))
      throw new Failure(
        "Deploy_BadSeats",
        `${flags.seats}: the administrator is also ${shared.map(({ office }) => office).join(", ")}, so nobody else could cancel those calls; give ADMIN an account of its own`,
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
    const sender = flags.dryRun === true ? undefined : await open({ isRepeatable: true });
    if (!(await holds(contracts, "ADMIN", signer.address))) {
      const areSeated = (await Promise.all(seated.map(({ role, account }) => holds(contracts, role, account)))).every(
        Boolean,
      );
      if (areSeated) return { handedOver: true, ...shown };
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
    if (await hasRealMoney({ provider, deployment }))
      demandAccepted(flags, await listUnusedStops(provider, seats.ADMIN));
    const governance = await governanceOf(deployment, provider);
    const { calls, ...others } = await settleOthers(governance, flags.seats, wishes, signer.address);
    const call = { to: deployment.addresses.authority, data: handOverCall(deployment, signer.address, seats, calls) };
    const gasUnits = await provider.estimateGas({ from: signer.address, ...call }).catch((error: unknown) => {
      throw plain(error, "the chain refuses the hand-over");
    });
    await demandPayable(provider, signer.address, { name: "hand-over", ...call, gasUnits }).catch((error: unknown) => {
      if (flags.dryRun === true) printOutline({ handedOver: false, ...shown }, flags.json === true);
      throw error;
    });
    await sender?.send(call);
    return { handedOver: sender !== undefined, ...shown, ...others };
  });
}

async function holds({ authority }: Contracts, role: keyof typeof ALL_ROLES, account: string): Promise<boolean> {
  const { isMember } = await authority.hasRole(ALL_ROLES[role].roleId, account);
  return isMember;
}

/** The accounts in a file such as {"ADMIN": "0x…", …}. Each office has to be named, except those that an older deployment may lack. */
export function readSeatsFile(file: string): Choices & { readonly seats: Seats } {
  let json: unknown;
  try {
    json = readJsonFile(file);
  } catch (error) {
    throw new Failure("Config_Seats", unreadableText(file, error));
  }
  const { keep = [], drop = [], ...given } = Object(json) as Record<string, unknown>;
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
    ...Object.entries({ keep, drop })
      .filter(([, list]) => !Array.isArray(list) || list.some((one) => typeof one !== "string"))
      .map(([name]) => `${name} must be a list such as ["PROVIDER 0x…"]`),
  ];
  if (faults.length > 0)
    throw new Failure(
      "Config_Seats",
      `${file}: ${faults.join("; ")}. Correct the file; the roles are ${OFFICES.join(", ")}`,
    );
  return { seats: Object.fromEntries(accounts) as Seats, keep: keep as string[], drop: drop as string[] };
}

function causeOf(given: unknown): string {
  return typeof given === "string" ? ` (${typedAccount(given).fault!.en})` : "";
}
