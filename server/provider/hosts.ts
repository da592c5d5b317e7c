import { existsSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";

import { Type, type Static } from "typebox";
import { Compile } from "typebox/compile";

import { replaceFileSync } from "../base/disk.ts";
import { Failure, messageOf } from "../base/failure.ts";
import { readSettingsFile } from "../base/jsonFile.ts";
import { addressOf, loginIn, type Login } from "../protocol/compute/ssh.ts";
import type { Hook, Opening } from "./hook.ts";
import type { Host } from "./settings.ts";
import { tenancyOf } from "./tenants.ts";
import type { TestLogin } from "./testLogin.ts";

// Brings each host to the state that its bookings ask for, one call of the hook at a time:
//
//   wiped → open → closed → wiping → wiped
//
// An idle host on which no login has worked yet is `checking` instead of `wiped`: the provider is its first tenant.
// `open` and `wiping` are recorded before their call, `closed` and `wiped` after it. So after a crash no host counts as
// cleaner than it is. The record may be lost or old, so `close` and `wipe` always name the buyer whom the host must keep.

const StateSchema = Type.Object({
  phase: Type.Enum(["wiped", "open", "closed", "wiping", "checking"]),
  tenancy: Type.Optional(Type.String()),
  /** What `open` printed for this tenancy, once a login has worked. */
  ticket: Type.Optional(Type.Object({ address: Type.String(), user: Type.String(), hostKey: Type.String() })),
  /** What the host was last told, until it is to be closed. */
  opening: Type.Optional(Type.Object({ tenancy: Type.String(), accessKey: Type.String(), untilAt: Type.Number() })),
  /** The devices for which it was opened. */
  devices: Type.Optional(Type.String()),
  /** Why the last call failed. */
  fault: Type.Optional(Type.String()),
});
const FILE_SCHEMA = Compile(Type.Array(Type.Tuple([Type.String(), StateSchema])));

export type HostState = Readonly<Static<typeof StateSchema>>;

/**
 * Whether a host can be sold. It is `unchecked` until a login has worked, and `broken` if it keeps failing without a
 * buyer on it. It is `stuck` while a call fails that a buyer could have made fail.
 */
export type Health = "good" | "stuck" | "unchecked" | "broken";

export interface Hosts {
  healthOf(host: Host): Health;
  /** Starts the next call for a host, unless one runs or has just failed. It does not wait for the call. */
  tend(host: Host, opening: Opening | undefined): void;
  /** The same while the chain is not read yet: it only keeps an open host open. */
  renew(host: Host): void;
  /** The order in which to tend hosts: the longest without a call first, so that hosts that hang starve no other. */
  inTurn(hosts: readonly Host[]): Host[];
  /** The login of a host that has been opened for this tenancy. */
  loginOf(host: Host, tenancy: string): Login | undefined;
  /** Whether `open` has ever succeeded for this tenancy, which the host still has. */
  wasOpened(host: Host, tenancy: string): boolean;
  /** Whether `open` or its login fails on a host that was wiped for this tenancy. No buyer can cause that. */
  refuses(host: Host, tenancy: string): boolean;
  /** Waits for the calls that run. */
  settled(): Promise<void>;
}

export interface Telling {
  readonly note: (text: string) => void;
  /** For what needs the operator. */
  readonly alert: (text: string) => void;
}

/** Wipes do not count: buyers can make them slow, and they must not keep other hosts from their leases. */
const CALLS_AT_ONCE = 128;
const FIRST_RETRY_MS = 1_000;
const LAST_RETRY_MS = 30_000;
/** An open host is opened again this often, which renews its lease and brings it back after its restart. */
const REOPEN_MS = 60_000;
const CHECK_SEC = 600;
/** Failures in a row after which a host is broken: some seconds of logins, or five minutes of other calls. */
const FAILED_CHECK_COUNT = 3;
const FAILED_CALL_COUNT = 14;

const fileOf = (folder: string) => join(folder, "hosts.json");
const devicesOf = ({ lot, firstDevice, gpus }: Host) => `${gpus} GPUs from GPU ${firstDevice} of lot ${lot}`;

/** What the provider last knew of its hosts, by name. */
export function readHostStates(folder: string): Map<string, HostState> {
  return new Map(existsSync(fileOf(folder)) ? readSettingsFile(fileOf(folder), FILE_SCHEMA) : []);
}

/** Refuses settings that give a rented host other devices. It would seem to have no buyer, and be wiped. */
export function demandUnmoved(folder: string, hosts: readonly Host[]): void {
  const states = readHostStates(folder);
  for (const host of hosts) {
    const { devices = devicesOf(host) } = states.get(host.name) ?? {};
    if (devices !== devicesOf(host))
      throw new Failure("Config_Invalid", `${host.name} is rented as ${devices}; list it so until it is wiped`);
  }
}

/** `onChange` is called after each call that succeeded. */
export function openHosts(
  folder: string,
  hook: Hook,
  testLogin: TestLogin,
  { note, alert }: Telling,
  onChange: () => void,
): Hosts {
  // A host may have had a buyer since an old record called it wiped.
  const states = new Map(
    [...readHostStates(folder)].filter(([, { phase }]) => phase !== "wiped" && phase !== "checking"),
  );
  /** The hosts whose last login has worked. */
  const checked = new Set<string>();
  const calls = new Map<string, Promise<void>>();
  const calledMs = new Map<string, number>();
  const retries = new Map<string, { readonly count: number; readonly atMs: number }>();
  const opened = new Map<string, { readonly opening: Opening; readonly atMs: number }>();

  const record = ({ name }: Host, known: HostState, fault?: string) => {
    const state = { ...known };
    if (fault === undefined) delete state.fault;
    else state.fault = fault;
    if (JSON.stringify(states.get(name)) === JSON.stringify(state)) return;
    replaceFileSync(fileOf(folder), `${JSON.stringify([...new Map(states).set(name, state)], null, 2)}\n`);
    states.set(name, state);
  };

  const open = async (host: Host, state: HostState, opening: Opening) => {
    const { tenancy, untilAt } = opening;
    if (state.phase !== "open") record(host, { ...state, phase: "open", tenancy });
    if (state.ticket === undefined) {
      // The test takes the buyer's account but not its key, with which a buyer could make it fail.
      await testLogin((accessKey) => hook.open(host, { ...opening, accessKey })).catch((error: unknown) => {
        checked.delete(host.name);
        throw error;
      });
    }
    const login = await hook.open(host, opening);
    checked.add(host.name);
    const ticket = { address: addressOf(login), user: login.user, hostKey: login.hostKey };
    record(host, { phase: "open", tenancy, ticket, opening, devices: devicesOf(host) });
    opened.set(host.name, { opening, atMs: performance.now() });
    if (state.opening?.untilAt !== untilAt)
      note(`${host.name} is open for ${login.user} until ${new Date(untilAt * 1000).toISOString()}`);
  };

  const close = async (host: Host, state?: HostState, keep?: string) => {
    const { opening, ...rest } = state ?? {};
    opened.delete(host.name);
    try {
      // A buyer who blocks this call must not get a new lease from a restart.
      if (opening !== undefined) record(host, { ...rest, phase: "open" });
    } finally {
      await hook.close(host, keep); // also if the disk is full
    }
    record(host, { ...rest, phase: "closed" });
    note(`${host.name} is closed`);
  };

  const wipe = async (host: Host, state: HostState, keep?: string) => {
    if (state.phase !== "wiping") record(host, { phase: "wiping" });
    await hook.wipe(host, keep);
    const idle = checked.has(host.name) ? "wiped" : "checking";
    record(host, keep === undefined ? { phase: idle } : { phase: "open", tenancy: keep });
    note(`${host.name} is wiped${keep === undefined ? "" : " of earlier buyers"}`);
  };

  const check = async (host: Host) => {
    const [tenancy, untilAt] = [tenancyOf("check", host), Math.floor(Date.now() / 1000) + CHECK_SEC];
    await testLogin((accessKey) => hook.open(host, { tenancy, accessKey, untilAt }));
    note(`${host.name} has passed a test login`);
    await close(host);
    checked.add(host.name);
  };

  /** `close` changes nothing on an idle host, and shows that it still answers. */
  const ping = async (host: Host) => {
    await hook.close(host);
    record(host, { phase: "wiped" });
  };

  const callFor = (host: Host, opening: Opening | undefined): (() => Promise<void>) | undefined => {
    const state = states.get(host.name);
    if (host.isClosed === true) {
      // The operator has closed it, and may want to look at it. So it is not wiped.
      const isShut = state !== undefined && state.phase !== "open" && state.phase !== "checking";
      return isShut ? undefined : () => close(host, state);
    }
    const keep = opening?.tenancy;
    if (state === undefined) return () => close(host, state, keep);
    const isOwn = opening !== undefined && (state.phase === "wiped" || state.tenancy === opening.tenancy);
    if (isOwn) {
      const last = opened.get(host.name);
      const isRecent = last !== undefined && performance.now() - last.atMs < REOPEN_MS;
      const isDone = state.phase === "open" && isRecent && isDeepStrictEqual(last.opening, opening);
      return isDone || opening.untilAt * 1000 <= Date.now() ? undefined : () => open(host, state, opening);
    }
    if (state.phase === "wiped") {
      const isDue = retries.has(host.name) || performance.now() - calledMs.get(host.name)! >= REOPEN_MS;
      return isDue ? () => ping(host) : undefined;
    }
    if (state.phase === "checking") return keep === undefined ? () => check(host) : () => close(host, state, keep);
    return state.phase === "open" ? () => close(host, state, keep) : () => wipe(host, state, keep);
  };

  const failed = (host: Host, fault: string) => {
    const count = (retries.get(host.name)?.count ?? 0) + 1;
    const waitMs = Math.min(FIRST_RETRY_MS * 2 ** (count - 1), LAST_RETRY_MS);
    retries.set(host.name, { count, atMs: performance.now() + waitMs });
    if (count === 1) alert(`${host.name}: ${fault}; it is tried again`);
    const state = states.get(host.name);
    try {
      if (state !== undefined) record(host, state, fault);
    } catch {
      // The disk is the fault. The next call fails for it too, and says so.
    }
  };

  const isBusy = () => [...calls.keys()].filter((name) => states.get(name)?.phase !== "wiping").length >= CALLS_AT_ONCE;

  const tend: Hosts["tend"] = (host, opening) => {
    const { name } = host;
    if (calls.has(name) || isBusy() || performance.now() < (retries.get(name)?.atMs ?? 0)) return;
    const call = callFor(host, opening)?.().then(
      () => {
        calls.delete(name);
        retries.delete(name);
        onChange();
      },
      (error: unknown) => {
        calls.delete(name);
        failed(host, messageOf(error));
      },
    );
    if (call === undefined) return;
    calls.set(name, call);
    calledMs.set(name, performance.now());
  };

  return {
    tend,
    healthOf({ name, isClosed }) {
      const [{ phase = "wiped", ticket } = {}, count] = [states.get(name), retries.get(name)?.count ?? 0];
      if (isClosed === true) return "unchecked";
      if (phase === "checking" && count >= FAILED_CHECK_COUNT) return "broken";
      const isInDoubt = phase === "wiped" && count > 0;
      if (isInDoubt || (!checked.has(name) && ticket === undefined))
        return count >= FAILED_CALL_COUNT ? "broken" : "unchecked";
      return count === 0 ? "good" : "stuck";
    },
    renew(host) {
      const opening = states.get(host.name)?.opening;
      if (opening !== undefined) tend(host, opening);
    },
    inTurn: (hosts) => hosts.toSorted((a, b) => (calledMs.get(a.name) ?? 0) - (calledMs.get(b.name) ?? 0)),
    loginOf({ name, isClosed }, tenancy) {
      const state = states.get(name);
      if (isClosed === true || state?.phase !== "open" || state.tenancy !== tenancy) return undefined;
      return loginIn(state.ticket?.address, state.ticket?.user, state.ticket?.hostKey);
    },
    wasOpened: ({ name }, tenancy) => states.get(name)?.tenancy === tenancy && states.get(name)?.ticket !== undefined,
    refuses({ name }, tenancy) {
      const state = states.get(name);
      return state?.tenancy === tenancy && state.ticket === undefined && state.fault !== undefined;
    },
    async settled() {
      await Promise.all(calls.values());
    },
  };
}
