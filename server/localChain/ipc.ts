import { mkdtempSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough, type Readable } from "node:stream";

import type { Closing } from "../base/closing.ts";
import { isFree } from "../base/freePort.ts";

// anvil has no login, and every user of a machine can find its port. So the engine of a private chain is asked through a
// socket in a folder that only this user can enter.

export const IPC_SCHEME = "ipc:";
/** anvil always opens a port too. Linux lets it listen at loopback's broadcast address, but lets nobody connect there. */
const UNREACHABLE_HOST = "127.255.255.255";
const NEWLINE = 0x0a;

/** An address that no other user can reach; undefined on a system that has none. */
export async function makePrivateAddress(closing: Closing) {
  if (process.platform !== "linux" || !(await isFree(0, UNREACHABLE_HOST))) return undefined;
  // The chain's own folder may be too long for the path of a socket.
  const folder = mkdtempSync(join(tmpdir(), "rackbond-ipc-"));
  closing.add(() => rmSync(folder, { recursive: true, force: true }));
  return { host: UNREACHABLE_HOST, port: 0, socket: join(folder, "s") };
}

/** Sends a request on a connection of its own, and returns the answer as a stream. anvil ends it with its only newline. */
export function postToSocket(url: string, body: Buffer | string, limitMs: number): Promise<Readable> {
  return new Promise((resolve, reject) => {
    const socket = connect(url.slice(IPC_SCHEME.length));
    const answer = new PassThrough().on("error", reject);
    const timer = setTimeout(() => socket.destroy(new Error(`no answer within ${limitMs / 1000} s`)), limitMs);
    answer.on("drain", () => socket.resume()).once("close", () => socket.destroy());
    socket.on("data", (chunk: Buffer) => {
      resolve(answer);
      if (!answer.write(chunk)) socket.pause();
      if (chunk.at(-1) !== NEWLINE) return;
      answer.end();
      socket.destroy();
    });
    socket.on("error", (error) => answer.destroy(error));
    socket.once("close", () => {
      clearTimeout(timer);
      if (!answer.writableEnded) answer.destroy(new Error("the connection was closed"));
    });
    socket.write(body);
  });
}
