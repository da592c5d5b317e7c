import { ADMIN_ROLE_ID, PUBLIC_ROLE_ID } from "../../protocol/restricted.ts";
import type { EventArgs, EventName, NamedEvent } from "../../chain/eventFields.ts";
import type { Db } from "../../store/db.ts";

// The access manager's state, rebuilt from its events: roles with their members and delays, and the role of each
// function.

/** A delay that changes at a set time: `beforeSec` applies until `fromAt`, then `sec`. */
interface Delay {
  beforeSec: bigint;
  sec: bigint;
  fromAt: bigint;
}

interface MemberBook {
  readonly sinceAt: bigint;
  delay: Delay;
}

export interface RoleBook {
  readonly roleId: bigint;
  label: string;
  adminRoleId: bigint;
  guardianRoleId: bigint;
  grantDelay: Delay;
  readonly members: Map<string, MemberBook>;
}

export interface AccessBooks {
  readonly roles: Map<bigint, RoleBook>;
  /** The role's id by target and selector, with a space between them. */
  readonly functions: Map<string, bigint>;
  readonly closedTargets: Set<string>;
}

export function roleOf({ roles }: AccessBooks, roleId: bigint): RoleBook {
  const known = roles.get(roleId);
  if (known !== undefined) return known;
  const label = roleId === ADMIN_ROLE_ID ? "ADMIN" : roleId === PUBLIC_ROLE_ID ? "PUBLIC" : String(roleId);
  const role: RoleBook = {
    roleId,
    label,
    adminRoleId: ADMIN_ROLE_ID,
    guardianRoleId: ADMIN_ROLE_ID,
    grantDelay: constant(0n),
    members: new Map(),
  };
  roles.set(roleId, role);
  return role;
}

const constant = (sec: bigint): Delay => ({ beforeSec: sec, sec, fromAt: 0n });

/** The delay that applies at a time, in seconds. */
export function delaySecAt({ beforeSec, sec, fromAt }: Delay, nowAt: bigint): number {
  return Number(nowAt < fromAt ? beforeSec : sec);
}

type AuthorityEvent = EventName<"authority">;

const ENTRIES: {
  readonly [Name in AuthorityEvent]?: (books: AccessBooks, args: EventArgs<"authority", Name>) => void;
} = {
  RoleLabel: (books, { roleId, label }) => (roleOf(books, BigInt(roleId)).label = label),
  RoleAdminChanged: (books, { roleId, admin }) => (roleOf(books, BigInt(roleId)).adminRoleId = BigInt(admin)),
  RoleGuardianChanged: (books, { roleId, guardian }) =>
    (roleOf(books, BigInt(roleId)).guardianRoleId = BigInt(guardian)),
  RoleGrantDelayChanged(books, { roleId, delay, since }) {
    const role = roleOf(books, BigInt(roleId));
    role.grantDelay = { beforeSec: role.grantDelay.sec, sec: BigInt(delay), fromAt: BigInt(since) };
  },
  RoleGranted(books, { roleId, account, delay, since, newMember }) {
    const { members } = roleOf(books, BigInt(roleId));
    const [sec, fromAt] = [BigInt(delay), BigInt(since)];
    const member = members.get(account);
    if (member === undefined || newMember) members.set(account, { sinceAt: fromAt, delay: constant(sec) });
    else member.delay = { beforeSec: member.delay.sec, sec, fromAt };
  },
  RoleRevoked: (books, { roleId, account }) => roleOf(books, BigInt(roleId)).members.delete(account),
  TargetClosed({ closedTargets }, { target, closed }) {
    if (closed) closedTargets.add(target);
    else closedTargets.delete(target);
  },
  TargetFunctionRoleUpdated: ({ functions }, { target, selector, roleId }) =>
    functions.set(`${target} ${selector}`, BigInt(roleId)),
};

function enter<Name extends AuthorityEvent>(books: AccessBooks, { name, args }: NamedEvent<"authority", Name>): void {
  ENTRIES[name]?.(books, args);
}

export async function accessBooksOf(db: Db): Promise<AccessBooks> {
  const { rows } = await db.query<NamedEvent<"authority">>(
    "select name, args from events where contract = 'authority' and name = any($1) order by block, log_index",
    [Object.keys(ENTRIES)],
  );
  const books: AccessBooks = { roles: new Map(), functions: new Map(), closedTargets: new Set() };
  roleOf(books, ADMIN_ROLE_ID);
  for (const event of rows) enter(books, event);
  return books;
}
