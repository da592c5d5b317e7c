import { once } from "node:events";
import { readFileSync } from "node:fs";
import http, { type IncomingMessage } from "node:http";
import https from "node:https";
import { connect, type AddressInfo, type Server } from "node:net";
import type { Duplex } from "node:stream";

import { openQuery } from "../../../server/agent/prometheusQuery.ts";
import { messageOf } from "../../../server/base/failure.ts";

// The program of proxy.ts. It asks an https store with each setting, and prints which way the request took.

export async function printWays(pemFile: string, cases: readonly (readonly string[])[]): Promise<void> {
  const cert = readFileSync(pemFile);
  const portOf = async (server: Server) => {
    await once(server.listen(0, "127.0.0.1"), "listening");
    return (server.address() as AddressInfo).port;
  };
  const empty = '{"status":"success","data":{"result":[]}}';
  const port = await portOf(https.createServer({ key: cert, cert }, (_, answer) => answer.end(empty)));
  let way: string;
  const tunnel = ({ headers }: IncomingMessage, socket: Duplex) => {
    way = `proxy ${atob(headers["proxy-authorization"]?.slice(6) ?? "")}`.trim();
    socket.on("error", () => undefined).write("HTTP/1.1 200 OK\r\n\r\n");
    socket.pipe(connect(port, "127.0.0.1").on("error", () => undefined)).pipe(socket);
  };
  const at = `127.0.0.1:${await portOf(http.createServer().on("connect", tunnel))}`;
  const tlsAt = `127.0.0.1:${await portOf(https.createServer({ key: cert, cert }).on("connect", tunnel))}`;
  const ways: string[] = [];
  for (const [proxy, noProxy] of cases) {
    process.env["HTTPS_PROXY"] = proxy!.replace("PLAIN", at).replace("TLS", tlsAt);
    process.env["NO_PROXY"] = noProxy!.replace("PORT", String(port));
    way = "direct";
    const query = openQuery({ url: `https://prom.corp.test:${port}`, authorities: () => cert });
    ways.push(await query("up", { time: 1 }).then(() => way, messageOf));
  }
  process.stdout.write(JSON.stringify(ways), () => process.exit(0));
}
