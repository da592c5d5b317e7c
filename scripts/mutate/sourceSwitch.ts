// Code that Stryker has instrumented asks a global object which fault is on, and counts there which ones it reaches.
// Stryker numbers its faults from 0, and this command from 1.

const stryker = ((globalThis as { __stryker__?: object }).__stryker__ ??= {});

/** Turns a fault on in this process, and in the processes and threads that it starts. */
export function switchOn(faultId: number, mostRunCount = Infinity): void {
  const activeMutant = String(faultId - 1);
  Object.assign(stryker, { activeMutant, hitCount: 0, hitLimit: mostRunCount });
  process.env["__STRYKER_ACTIVE_MUTANT__"] = activeMutant;
}

/** Reports each fault whose place is reached from now on. Returns the counts by fault, which go on growing. */
export function countReached(onReached: (faultId: number) => void): Record<number, number> {
  const counts: Record<number, number> = {};
  const set = (_: object, key: string) => {
    const faultId = Number(key) + 1;
    counts[faultId] = (counts[faultId] ?? 0) + 1;
    onReached(faultId);
    return true;
  };
  Object.assign(stryker, { mutantCoverage: { static: new Proxy({}, { set }), perTest: {} } });
  return counts;
}
