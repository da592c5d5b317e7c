import { printable } from "../printable.ts";
import { shellWord } from "../shellWord.ts";
import { sshKeyIn } from "./sshKey.ts";

// How a buyer reaches a host: through the seller's bastion, with both host keys pinned. A seller can write anything
// into a bastion or a ticket. What these readers return has no character that a shell, ssh or a terminal acts on.

/** An account of an SSH server. */
export interface Login {
  readonly user: string;
  /** A name, or an IP address without brackets. */
  readonly host: string;
  readonly port: number;
  readonly hostKey: string;
}

/** Where the bastion lets the holder of a key through to one host. */
export interface Ticket {
  readonly allocationId: string;
  readonly firstDevice: number;
  readonly login: Login;
}

/** The account of a bastion whose address names none. */
export const BASTION_USER = "rackbond-jump";

/** The bastion of a demo without sshd. */
export const SIMULATED_HOST = "bastion.invalid";

const USER = /^[a-z_][a-z0-9_-]{0,31}$/;
const PLACE = /^(?:([A-Za-z0-9][A-Za-z0-9.-]{0,252})|\[([0-9A-Fa-f]{0,4}:[0-9A-Fa-f:.]{1,40})\])(?::([1-9]\d{0,4}))?$/;

/** A login from `HOST[:PORT]`, an account and a host key; undefined if one of them is malformed. */
export function loginIn(address: unknown, user: unknown, hostKey: unknown): Login | undefined {
  if (typeof address !== "string" || typeof user !== "string" || typeof hostKey !== "string") return undefined;
  const [, name, ipv6, port = "22"] = PLACE.exec(address) ?? [];
  const [host, key] = [name ?? ipv6, sshKeyIn(hostKey)];
  if (host === undefined || key === undefined || !USER.test(user) || Number(port) > 65_535) return undefined;
  return { user, host: host.toLowerCase(), port: Number(port), hostKey: key };
}

/** A bastion from its address `[USER@]HOST[:PORT]` and its host key, as the market has them. */
export function bastionIn(address: string, hostKey: string): Login | undefined {
  const at = address.indexOf("@");
  return loginIn(address.slice(at + 1), at === -1 ? BASTION_USER : address.slice(0, at), hostKey);
}

/** `HOST:PORT`, as `permitopen` and `ssh -W` take it. */
export function addressOf({ host, port }: Pick<Login, "host" | "port">): string {
  return `${host.includes(":") ? `[${host}]` : host}:${port}`;
}

/** What a bastion prints for a key. */
export function ticketsText(tickets: readonly Ticket[]): string {
  const rows = tickets.map(({ login, ...ticket }) => ({
    ...ticket,
    address: addressOf(login),
    user: login.user,
    hostKey: login.hostKey,
  }));
  return `${JSON.stringify({ tickets: rows })}\n`;
}

/** The tickets in what a bastion printed; undefined if any part is malformed. */
export function ticketsIn(text: string): Ticket[] | undefined {
  const { tickets: rows } = fieldsIn(text);
  if (!Array.isArray(rows)) return undefined;
  const tickets = rows.flatMap((row: unknown) => {
    const { allocationId, firstDevice, address, user, hostKey } = fieldsOf(row);
    const login = loginIn(address, user, hostKey);
    const isId = typeof allocationId === "string" && /^[1-9]\d{0,18}$/.test(allocationId);
    const isIndex = typeof firstDevice === "number" && Number.isSafeInteger(firstDevice) && firstDevice >= 0;
    return login !== undefined && isId && isIndex ? [{ allocationId, firstDevice, login }] : [];
  });
  return tickets.length === rows.length ? tickets : undefined;
}

/** The login in what a hook's `open` printed; undefined if it is malformed. */
export function openedIn(text: string): Login | undefined {
  const { address, user, hostKey } = fieldsIn(text);
  return loginIn(address, user, hostKey);
}

/** The fields of a JSON object. Any other text has none. */
export function fieldsIn(text: string): Readonly<Record<string, unknown>> {
  try {
    return fieldsOf(JSON.parse(text));
  } catch {
    return {};
  }
}

function fieldsOf(json: unknown): Readonly<Record<string, unknown>> {
  return typeof json === "object" && json !== null ? (json as Record<string, unknown>) : {};
}

/** ssh trusts only the pinned key, and offers only the named identity. It never asks for a password. */
export const STRICT_OPTIONS = [
  "StrictHostKeyChecking=yes",
  "GlobalKnownHostsFile=none",
  "UpdateHostKeys=no",
  "IdentitiesOnly=yes",
  "PreferredAuthentications=publickey",
];

export const UNATTENDED = ["-T", "-o", "BatchMode=yes", "-o", "ConnectTimeout=15"];

/** Why ssh has failed, from what it printed. */
export function causeIn(fault: string): string {
  return fault.includes("Host key verification failed") ? "its host key is not the pinned one" : printable(fault);
}

const USUAL_IDENTITY = "~/.ssh/id_ed25519";

/** A line for a POSIX shell that prints the tickets of a key. It needs OpenSSH 8.5 or later, and writes no file. */
export function ticketsLine(bastion: Login, identityFile = USUAL_IDENTITY): string {
  return lineOf(bastion, "bastion", identityFile, ["-T"]);
}

/** A line for a POSIX shell that logs in on a host. It needs OpenSSH 8.5 or later, and writes no file. */
export function sshLine(bastion: Login, host: Login, identityFile = USUAL_IDENTITY): string {
  const jump = lineOf(bastion, "bastion", identityFile, ["-W", addressOf(host)]);
  return lineOf(host, "host", identityFile, ["-o", `ProxyCommand=${jump.replaceAll("%", "%%")}`]);
}

function lineOf(...parts: Parameters<typeof sshWords>): string {
  return sshWords(...parts)
    .map(shellWord)
    .join(" ");
}

/** An ssh command with a pinned host key, to which a remote command can be added. */
export function sshWords(
  { user, host, port, hostKey }: Login,
  name: string,
  identityFile: string,
  others: string[],
): string[] {
  const options = [
    ...STRICT_OPTIONS,
    "UserKnownHostsFile=none",
    `HostKeyAlias=${name}`,
    `KnownHostsCommand=/bin/echo ${name} ${hostKey}`,
  ].flatMap((option) => ["-o", option]);
  // Without the user's own configuration, nothing forwards the agent.
  return ["ssh", "-F", "none", "-i", identityFile, ...options, ...others, "-p", String(port), `${user}@${host}`];
}
