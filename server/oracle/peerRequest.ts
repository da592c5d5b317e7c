import { once } from "node:events";
import http, { type IncomingMessage } from "node:http";
import https from "node:https";
import type { Socket } from "node:net";
import { addAbortSignal, pipeline } from "node:stream";
import { constants, createZstdDecompress } from "node:zlib";

import { explainCertificate } from "../base/certificates.ts";
import { Failure, messageOf } from "../base/failure.ts";
import { inSlices } from "../base/inSlices.ts";
import { checkedLookup, demandNodeProxy, USER_AGENT } from "../base/outbound.ts";
import { TOKEN_HEADER } from "./peerToken.ts";

// One request to another oracle, whose answer may cost no more than its content. It does not use `fetch`, which decodes
// any content encoding that a peer names, without a bound.

export interface PeerRequest {
  readonly base: string;
  readonly path: string;
  /** Ends the request, also in the middle of its answer. */
  readonly signal: AbortSignal;
  readonly token?: string | undefined;
  /** Is sent as JSON. */
  readonly body?: unknown;
  /** Whether the answer is a published file, which is compressed. */
  readonly isFile?: boolean;
  /** Whether an address in a private network is refused. */
  readonly isPublicOnly?: boolean | undefined;
}

/** Oracles compress their files with half this window. */
const DECOMPRESSION = { chunkSize: 1 << 18, params: { [constants.ZSTD_d_windowLogMax]: 22 } };
/** An answer may take this many times the bytes of its content, and what the buffers hold before it is read. */
const WIRE_FACTOR = 1.1;
const AHEAD_BYTES = 1 << 20;

const ignore = () => undefined;

/** The content of the answer; undefined if the peer has nothing. */
export async function askPeer(asked: PeerRequest): Promise<AsyncIterable<Uint8Array> | undefined> {
  const { base, path, body, signal, token } = asked;
  const target = new URL(`${base}/peer/v1/${path}`);
  demandNodeProxy(target);
  const refusal = () =>
    new Failure(
      "Peer_Private",
      `the card's address ${base} leads into a private network; ask its firm for a public one, or set RACKBOND_PRIVATE_PEERS=on`,
    );
  const request = (target.protocol === "https:" ? https : http).request(target, {
    method: body === undefined ? "GET" : "POST",
    headers: {
      "accept-encoding": "identity",
      "user-agent": USER_AGENT,
      ...(body !== undefined && { "content-type": "application/json" }),
      ...(token !== undefined && { [TOKEN_HEADER]: token }),
    },
    signal,
    ...(asked.isPublicOnly === true && { lookup: checkedLookup(target, { isPrivateAllowed: false }, refusal) }),
  });
  let spareBytes = AHEAD_BYTES;
  const count = ({ length }: Uint8Array) => {
    spareBytes -= length;
    if (spareBytes < 0) request.destroy(new Error("it sent far more than the content of an answer"));
  };
  request.once("socket", (socket: Socket) => {
    // Between two requests Node leaves a socket without a listener, and an error would end the process.
    socket.off("error", ignore).on("error", ignore).on("data", count);
    request.once("close", () => socket.off("data", count));
  });
  request.on("error", ignore).end(JSON.stringify(body)); // a later error also ends the answer's stream

  const [response] = (await once(request, "response", { signal }).catch((error: unknown) => {
    if (error instanceof Failure) throw error;
    const certificate = explainCertificate(error);
    if (certificate !== undefined) throw new Failure("Peer_Unreachable", `${base}: ${certificate}`);
    throw new Failure(
      "Peer_Unreachable",
      `the oracle ${base} does not answer: ${messageOf(signal.reason ?? error)}; check that it runs, and its address in its card or in RACKBOND_PEERS`,
    );
  })) as [IncomingMessage];
  const status = response.statusCode;
  if (status !== 200) {
    // A whole answer leaves the connection fit for the next request.
    if (response.complete) response.resume();
    else response.destroy();
    if (status === 404 || status === 204) return undefined;
    if (status === 401)
      throw new Failure(
        "Peer_NoToken",
        `the oracle ${base} answers only the signers on-chain; check that it follows the chain, and give public addresses to a program without a report key`,
      );
    if (status === 403)
      throw new Failure(
        "Peer_WrongPort",
        `the oracle ${base} answered ${path} with status 403; put the address of its peer port into its card or into RACKBOND_PEERS`,
      );
    throw new Failure(
      "Peer_Refused",
      `the oracle ${base} answered ${path} with status ${status}; if this lasts, ask its operator to look at its log`,
    );
  }
  addAbortSignal(signal, response);
  const content = asked.isFile === true ? pipeline(response, createZstdDecompress(DECOMPRESSION), ignore) : response;
  return (async function* () {
    for await (const slice of inSlices(content)) {
      spareBytes += WIRE_FACTOR * slice.length;
      yield slice;
    }
  })();
}
