import { Socket } from "node:net";
import type { FastifyReply, FastifyRequest } from "fastify";
import type { Config } from "../../base/config.ts";
import { NoQuerySchema } from "../../schemas/api.ts";
import {
  DemoSchema,
  DeviceListParamsSchema,
  FaucetSchema,
  InventoryParamsSchema,
  RelayedSchema,
  SkipSchema,
  type DemoContext,
  type Refill,
} from "../../schemas/demo.ts";
import type { Api } from "../http.ts";
import { HttpProblem, unknown } from "../problems.ts";
import { addressOf, numberOf } from "./parameters.ts";

// The routes of the demo: a faucet, the way to the chain for a wallet in the page, files to try, and the clock. They
// ask for no sign-in, so they answer only this machine, and there only the portal and programs.

const LOOPBACK_HOSTS = new Set(["127.0.0.1", "localhost", "::1"]);
const LOOPBACK = /^(localhost|127\.0\.0\.1|\[::1\])(:\d{1,5})?$/i;
const CSV_TYPE = "text/csv; charset=utf-8; header=present";
const CSV_ANSWER = { 200: { content: { "text/csv": { schema: { type: "string" } } } } };

/** The calls that a wallet needs. None of them signs with a node's account, or changes the chain without a signature. */
const RELAYED_METHODS = new Set([
  "eth_blockNumber",
  "eth_call",
  "eth_chainId",
  "eth_estimateGas",
  "eth_feeHistory",
  "eth_gasPrice",
  "eth_getBalance",
  "eth_getBlockByHash",
  "eth_getBlockByNumber",
  "eth_getCode",
  "eth_getLogs",
  "eth_getStorageAt",
  "eth_getTransactionByHash",
  "eth_getTransactionCount",
  "eth_getTransactionReceipt",
  "eth_maxPriorityFeePerGas",
  "eth_sendRawTransaction",
]);

/** Why a server may not have the demo; undefined if it may. */
export function demoBar(
  config: Pick<Config, "mode" | "host" | "publicUrl">,
  isLocalChain: boolean,
): string | undefined {
  if (config.mode === "production") return "the program runs in production mode";
  if (!isLocalChain) return "the chain is not a local one";
  if (config.publicUrl !== undefined || !LOOPBACK_HOSTS.has(config.host)) return "other machines can reach the API";
  return undefined;
}

/** Answers without a body, or with a sentence for a person who asks for plain text. */
function done(reply: FastifyReply, sentence: string): FastifyReply {
  if (reply.request.headers.accept !== "text/plain") return reply.code(204).send();
  return reply.type("text/plain; charset=utf-8").send(`${sentence}\n`);
}

export function demoRoutes(app: Api, demo: DemoContext): void {
  const own = { onRequest: refuseOtherSites, config: { isLive: true, place: "never" as const } };
  const hidden = { hide: true, querystring: NoQuerySchema };

  app.get("/v1/demo", { ...own, schema: { ...hidden, response: { 200: DemoSchema } } }, () => demo.state());

  app.post("/v1/demo/faucet", { ...own, schema: { ...hidden, body: FaucetSchema } }, async ({ body }, reply) => {
    // The staff's role takes dozens of transactions, which can outlast the time-out of an idle connection.
    if (reply.raw.socket instanceof Socket) reply.raw.socket.setTimeout(0);
    const assets = await demo.admit(addressOf(body.address, "address"), body.role);
    if (assets > 0n && reply.request.headers.accept === "application/json")
      return reply.send({ refilledAssets: String(assets) } satisfies Refill);
    return done(reply, `${body.address} has gas, test money and the permissions of the role "${body.role}".`);
  });

  app.post("/v1/demo/skip", { ...own, schema: { ...hidden, body: SkipSchema } }, async ({ body }, reply) => {
    await demo.skip(body.until);
    return done(reply, `The demo is skipping to the next ${body.until}.`);
  });

  app.post("/v1/demo/hour", { ...own, schema: hidden }, async (_request, reply) => {
    // A demo that still catches up reaches the running hour only after minutes.
    if (reply.raw.socket instanceof Socket) reply.raw.socket.setTimeout(0);
    await demo.finishHour();
    return done(reply, "The demo skipped the rest of the hour, and the oracles have reported it.");
  });

  app.post(
    "/v1/demo/rpc",
    // One preview makes dozens of calls.
    { ...own, config: { ...own.config, rateLimit: false }, schema: { ...hidden, body: RelayedSchema } },
    ({ body }) => {
      if (RELAYED_METHODS.has(body.method)) return demo.relay(body);
      throw new HttpProblem(
        403,
        "Demo_MethodRefused",
        "the demo passes on only what a wallet asks of a public node; use the demo's own controls for the rest",
      );
    },
  );

  app.get(
    "/v1/demo/operators/:address/devices",
    { ...own, schema: { ...hidden, params: DeviceListParamsSchema, response: CSV_ANSWER } },
    ({ params }, reply) => sendCsv(reply, "devices.csv", demo.deviceList(addressOf(params.address, "address"))),
  );

  app.get(
    "/v1/demo/lots/:lotId/inventory",
    { ...own, schema: { ...hidden, params: InventoryParamsSchema, response: CSV_ANSWER } },
    ({ params: { lotId } }, reply) => {
      const text = demo.inventory(numberOf(lotId, "lotId"));
      if (text === undefined) throw unknown("Inventory", { lotId });
      return sendCsv(reply, `inventory-lot-${lotId}.csv`, text);
    },
  );
}

/** Browsers name the site that asks. A site that points its own name at this machine is known by the host header. */
function refuseOtherSites({ headers }: FastifyRequest, _reply: FastifyReply, done: (error?: Error) => void): void {
  const { host = "", origin = `http://${host}`, "sec-fetch-site": site = "none" } = headers;
  const isOwn = LOOPBACK.test(host) && origin === `http://${host}` && (site === "none" || site === "same-origin");
  done(
    isOwn
      ? undefined
      : new HttpProblem(403, "Demo_OtherSite", "the demo answers only its own portal, at 127.0.0.1; open it there"),
  );
}

function sendCsv(reply: FastifyReply, name: string, text: string): FastifyReply {
  return reply.type(CSV_TYPE).header("content-disposition", `attachment; filename="${name}"`).send(text);
}
