import { noteApart, serveApart } from "../base/apart.ts";
import { listenGuarded, type Relay } from "./guard.ts";
import { keepChain, type Keeping, type KeptChain } from "./kept.ts";
import { bodyOf, post } from "./rpc.ts";
import { openShortcut } from "./shortcut.ts";
import { serveSocket } from "./sockets.ts";

// The thread that serves a local chain's port. It answers while the program computes, and it ends with the program, so
// nothing that outlives a kill can hold the port or write the chain's files.

let kept: KeptChain | undefined;

const jobs = {
  async open(port: number, engineUrl: string, keeping: Keeping | undefined, secret: string | undefined) {
    if (keeping !== undefined && secret === undefined) openShortcut(engineUrl); // its sockets end with the thread
    kept = keeping && (await keepChain(engineUrl, keeping, noteApart));
    const relay: Relay = kept?.relay ?? (async (body) => await bodyOf(await post(engineUrl, body)));
    await listenGuarded(port, relay, (request, head) => serveSocket(request, head, engineUrl, kept), secret);
  },
  /** A request of the program itself. It needs no check of its origin, but passes the journal like any other. */
  relay: async (body: string) => String(await kept!.relay(Buffer.from(body), true)),
  failed: () => kept?.failed ?? new Promise<never>(() => undefined),
  close: () => kept?.close(),
};

export type PortJobs = typeof jobs;

serveApart(jobs);
