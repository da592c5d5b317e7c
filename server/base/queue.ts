/** Runs pieces of work one after the other. */
export interface Queue {
  /** Runs this when all work before it has ended, whether that failed or not, and returns its result. */
  run<T>(work: () => Promise<T>): Promise<T>;
  /** Resolves when all work that was given until now has ended. */
  ended(): Promise<void>;
}

export function openQueue(): Queue {
  let last: Promise<void> = Promise.resolve();
  return {
    run(work) {
      const next = last.then(() => work());
      last = next.then(
        () => undefined,
        () => undefined,
      );
      return next;
    },
    ended: () => last,
  };
}
