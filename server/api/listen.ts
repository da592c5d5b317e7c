import { Failure, codeOf } from "../base/failure.ts";
import { listenOnce } from "../base/freePort.ts";
import type { Api } from "./http.ts";

/**
 * The connections that may wait for a server of agents. Behind Node's usual 511, an overloaded one reads only requests
 * whose senders have given up, and each comes again. The kernel puts off the others, which costs the server nothing.
 */
export const AGENTS_BACKLOG = 128;

const PORT_SETTINGS = "with --port, RACKBOND_PORT or RACKBOND_PEER_PORT (0 takes a free one)";

/** Starts to listen and returns the address. */
export async function listen(app: Api, host: string, port: number, backlog = 511): Promise<string> {
  try {
    return await app.listen({ host, port, backlog });
  } catch (error) {
    throw failureOf(error, host, port, PORT_SETTINGS);
  }
}

/** Throws what `listen` would, so that a program can refuse before long work. `how` says how to choose a port. */
export async function requirePort(host: string, port: number, how = PORT_SETTINGS): Promise<void> {
  await listenOnce(port, host).catch((error: unknown) => {
    throw failureOf(error, host, port, how);
  });
}

function failureOf(error: unknown, host: string, port: number, how: string): unknown {
  if (codeOf(error) !== "EADDRINUSE") return error;
  return new Failure(
    "Api_PortTaken",
    `port ${port} of ${host} is in use: stop the program that uses it, or choose another port ${how}`,
    { cause: error },
  );
}
