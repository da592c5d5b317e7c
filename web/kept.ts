import { useRef, useState, type SetStateAction } from "react";

// What a visitor has typed into a long form is kept in its tab, so that a link, a reload or a sign-in does not lose it.
// A name is a path, such as `offer/3/days`. Secrets and amounts to pay are never kept.

declare const RACKBOND_VERSION: string;

/** Another version may have other fields. */
const toKey = (name: string) => `rackbond.typed.${RACKBOND_VERSION}/${name && `${name}/`}`;
const OWNER_KEY = "rackbond.typist";
let clearedCount = 0;

/** Files, and whatever the browser has no room for. They last until the next reload. */
const inMemory = new Map<string, unknown>();

function readKept(name: string): unknown {
  const key = toKey(name);
  if (inMemory.has(key)) return inMemory.get(key);
  const text = typeof sessionStorage === "undefined" ? null : sessionStorage.getItem(key);
  return text === null ? undefined : JSON.parse(text);
}

function keep(name: string, value: unknown, hasFiles: boolean): void {
  const key = toKey(name);
  inMemory.set(key, value);
  sessionStorage.removeItem(key);
  if (hasFiles || value === undefined) return;
  try {
    sessionStorage.setItem(key, JSON.stringify(value));
  } catch (error) {
    if (!(error instanceof DOMException)) throw error;
  }
}

const listKeys = (form: string) =>
  [...inMemory.keys(), ...Object.keys(sessionStorage)].filter((key) => key.startsWith(toKey(form)));

/** Whether anything was typed into a form. */
export function isKept(form: string): boolean {
  return typeof sessionStorage !== "undefined" && listKeys(form).length > 0;
}

/** Lets a form that was sent or cancelled begin anew when it is next opened. */
export function forgetKept(form: string): void {
  for (const key of listKeys(form)) {
    inMemory.delete(key);
    sessionStorage.removeItem(key);
  }
}

/**
 * Forgets all forms if another account or deployment has taken the place of the one that filled them. Returns a key that
 * changes when they must be drawn anew.
 */
export function claimKept(deploymentId: string | undefined, account: string | undefined): number {
  if (deploymentId === undefined || account === undefined) return clearedCount;
  const owner = `${deploymentId} ${account.toLowerCase()}`;
  if ((sessionStorage.getItem(OWNER_KEY) ?? owner) !== owner && isKept("")) {
    forgetKept("");
    clearedCount++;
  }
  sessionStorage.setItem(OWNER_KEY, owner);
  return clearedCount;
}

/** A state that is kept, if it has a name. A part whose name can change needs a key. The value is JSON, unless it `hasFiles`. */
export function useKept<T>(name: string | undefined, first: T, { hasFiles = false } = {}) {
  const [value, setValue] = useState(() => (name === undefined ? first : ((readKept(name) as T | undefined) ?? first)));
  const newest = useRef(value);
  const set = (next: SetStateAction<T>) => {
    newest.current = typeof next === "function" ? (next as (before: T) => T)(newest.current) : next;
    if (name !== undefined) keep(name, newest.current, hasFiles);
    setValue(newest.current);
  };
  return [value, set] as const;
}
