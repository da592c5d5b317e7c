import type { Server } from "node:http";

import { END_SIGNALS, outliveReaders } from "./signals.ts";

/** How long answers may take to finish after a stop began. */
const GRACE_MS = 3_000;
const ECHO_MS = 1_000;

/** The parts of an application that `closesInTime` needs. */
export interface Closable {
  readonly server: Server;
  addHook(name: "preClose", hook: () => Promise<void>): unknown;
}

/**
 * Closes the connections that are still open some seconds after a stop began. So neither a slow reader nor an idle
 * connection delays the stop.
 */
export function closesInTime(app: Closable): void {
  app.addHook("preClose", () => {
    setTimeout(() => app.server.closeAllConnections(), GRACE_MS).unref();
    return Promise.resolve();
  });
}

/** A stack of open resources, which closes them in reverse order. */
export interface Closing {
  /** Adds the function that closes what was just opened. */
  add(close: () => unknown): void;
  /** Closes everything that was added, the newest first and each once. Then it throws the first error, if there was one. */
  close(): Promise<void>;
}

export function openClosing(): Closing {
  const added: (() => unknown)[] = [];
  return {
    add(close) {
      added.push(close);
    },
    async close() {
      const errors: unknown[] = [];
      for (const close of added.splice(0).reverse()) {
        try {
          await close();
        } catch (error) {
          errors.push(error);
        }
      }
      if (errors.length > 0) throw errors[0];
    },
  };
}

/**
 * Resolves when the process gets a signal to end. The same signal a second later ends it at once. An earlier one does
 * not, because one Ctrl-C can arrive twice: from the terminal and from npm. A repeated hangup never does.
 */
export async function toldToEnd(): Promise<void> {
  outliveReaders();
  await new Promise<void>((resolve) => {
    for (const signal of END_SIGNALS) {
      const onSignal = () => {
        if (signal !== "SIGHUP") setTimeout(() => process.off(signal, onSignal), ECHO_MS).unref();
        resolve();
      };
      process.on(signal, onSignal);
    }
  });
}
