import type { IncomingMessage, Server, ServerResponse } from "node:http";
import { normalizeIP } from "@fastify/rate-limit";
import type { TypeBoxTypeProvider } from "@fastify/type-provider-typebox";
import type { FastifyBaseLogger, FastifyInstance } from "fastify";

/** The application, with routes typed by their schemas. */
export type Api = FastifyInstance<Server, IncomingMessage, ServerResponse, FastifyBaseLogger, TypeBoxTypeProvider>;

/** Azure's Application Gateway forwards a client's address together with its port. */
const WITH_PORT = /^(?:([\d.]+):\d+|\[(.+)\](?::\d+)?)$/;

/** Each limit asks for the same address in turn, and parsing one of IPv6 is slow. */
let last = { ip: "", client: "" };

/** The address that limits count a client under. With IPv6 it is the /64 network, because one host can use all of it. */
export function clientOf({ ip = "" }: { readonly ip: string | undefined }): string {
  if (ip !== last.ip) last = { ip, client: normalizeIP(ip.replace(WITH_PORT, "$1$2")) };
  return last.client;
}
