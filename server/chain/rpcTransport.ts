import http, { type IncomingMessage } from "node:http";
import https from "node:https";
import { gunzipSync } from "node:zlib";

import { assert, makeError, type FetchRequest, type GetUrlResponse } from "ethers";

/**
 * Sends a request of ethers over HTTP. Its own transport copies the whole answer for each chunk, so that a fleet's logs
 * take quadratic time and many times their size in memory. It also leaves the connection open after a time-out.
 */
export async function transport({ url, method, headers, body, timeout }: FetchRequest): Promise<GetUrlResponse> {
  const protocol = url.split(":")[0]!.toLowerCase();
  assert(/^https?$/.test(protocol), `unsupported protocol ${protocol}`, "UNSUPPORTED_OPERATION", {
    operation: "request",
  });
  const request = (protocol === "http" ? http : https).request(url, { method, headers });
  const chunks: Buffer[] = [];
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request.setTimeout(timeout, () => request.destroy(makeError("request timeout", "TIMEOUT")));
    request.once("response", (answer) => {
      answer.on("data", (chunk: Buffer) => chunks.push(chunk));
      answer.on("error", reject).on("end", () => resolve(answer));
    });
    request.on("error", reject).end(body);
  });
  const bytes = Buffer.concat(chunks.splice(0));
  return {
    statusCode: response.statusCode!,
    statusMessage: response.statusMessage ?? "",
    headers: Object.fromEntries(Object.entries(response.headers).map(([name, value]) => [name, String(value)])),
    body: response.headers["content-encoding"] === "gzip" && bytes.length > 0 ? gunzipSync(bytes) : bytes,
  };
}
