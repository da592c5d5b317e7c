import type { ChildProcess } from "node:child_process";

import { codeOf } from "./failure.ts";

// What happens to a program's output and to its servers when it is told to end, or when its terminal closes.

/** A terminal sends SIGHUP when it closes. Node does not inherit that `nohup` ignores it. */
export const END_SIGNALS = ["SIGTERM", "SIGINT", "SIGHUP"] as const;

/** Lets the program go on, or stop in order, when the pipe or the terminal that took its output is gone. */
export function outliveReaders(): void {
  for (const stream of [process.stdout, process.stderr]) stream.off("error", onWriteError).on("error", onWriteError);
}

function onWriteError(this: NodeJS.WriteStream, error: Error): void {
  if (codeOf(error) !== "EPIPE" && !(codeOf(error) === "EIO" && this.isTTY)) throw error;
}

const servers = new Map<ChildProcess, NodeJS.Signals>();

/**
 * Sends a server this signal if the program ends without stopping it: by an uncaught error, or by a signal that nothing
 * else handles, as during a service's start or in a short command.
 */
export function endWithProgram(server: ChildProcess, signal: NodeJS.Signals): void {
  if (server.pid === undefined) return;
  if (servers.size === 0) {
    process.on("exit", endServers);
    // It runs first, because a listener that was added with `once` no longer counts after it has run.
    for (const name of END_SIGNALS) process.prependListener(name, onSignal);
  }
  servers.set(server, signal);
  server.once("exit", () => {
    servers.delete(server);
    if (servers.size === 0) stopListening();
  });
}

function onSignal(signal: NodeJS.Signals): void {
  if (process.listenerCount(signal) > 1) return;
  endServers();
  stopListening();
  process.kill(process.pid, signal);
}

function endServers(): void {
  for (const [server, signal] of servers) server.kill(signal);
}

function stopListening(): void {
  process.off("exit", endServers);
  for (const name of END_SIGNALS) process.off(name, onSignal);
}
