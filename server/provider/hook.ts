import { runToEnd } from "../base/subprocess.ts";
import { openedIn, type Login } from "../protocol/compute/ssh.ts";
import type { Host } from "./settings.ts";

// The seller's program that opens, closes and wipes a host (docs/guide/running/hooks.md).

/** Whom a host is opened for. */
export interface Opening {
  readonly tenancy: string;
  readonly accessKey: string;
  /** Unix seconds, by the host's clock. */
  readonly untilAt: number;
}

/** Each call throws unless it has succeeded, and can be repeated. */
export interface Hook {
  open(host: Host, opening: Opening): Promise<Login>;
  /** A host that has the tenancy `keep` stays as it is. */
  close(host: Host, keep?: string): Promise<void>;
  wipe(host: Host, keep?: string): Promise<void>;
}

const LIMITS_SEC = { open: 60, close: 60, wipe: 1_800 };

/** The hook that a command stands for. `{host}` in its words is replaced by the name of the host. */
export function hookOf(command: readonly string[], signal: AbortSignal): Hook {
  const call = async (verb: keyof typeof LIMITS_SEC, { name, lot, firstDevice, gpus }: Host, request: object) => {
    const words = [...command.map((word) => word.replaceAll("{host}", name)), verb];
    const input = `${JSON.stringify({ host: name, lot, firstDevice, gpus, ...request })}\n`;
    const { out, fault } = await runToEnd(words, { input, limitSec: LIMITS_SEC[verb], signal });
    if (fault !== undefined) throw new Error(`${verb} failed: ${fault}`);
    return out;
  };
  return {
    async open(host, opening) {
      const login = openedIn(await call("open", host, opening));
      if (login === undefined) throw new Error("open printed no ticket with a valid address, user and hostKey");
      return login;
    },
    async close(host, keep) {
      await call("close", host, { keep });
    },
    async wipe(host, keep) {
      await call("wipe", host, { keep });
    },
  };
}
