import { Failure, codeOf } from "../base/failure.ts";
import type { Api } from "./http.ts";

/**
 * The connections that may wait for a server of agents. Behind Node's usual 511, an overloaded one reads only requests
 * whose senders have given up, and each comes again. The kernel puts off the others, which costs the server nothing.
 */
export const AGENTS_BACKLOG = 128;

/** Starts to listen and returns the address. */
export async function listen(app: Api, host: string, port: number, backlog = 511): Promise<string> {
  try {
    return await app.listen({ host, port, backlog });
  } catch (error) {
    if (codeOf(error) !== "EADDRINUSE") throw error;
    const remedy =
      "stop the program that uses it, or choose another port with --port, RACKBOND_PORT or RACKBOND_PEER_PORT (0 takes a free one)";
    throw new Failure("Api_PortTaken", `port ${port} of ${host} is in use: ${remedy}`, { cause: error });
  }
}
