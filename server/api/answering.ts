import { createHash } from "node:crypto";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import type { FastifyReply, FastifyRequest, RouteHandlerMethod, RouteOptions } from "fastify";
import { LRUCache } from "lru-cache";
import type { TSchema } from "typebox";
import type { Config } from "../base/config.ts";
import { RetryLater } from "../base/retryLater.ts";
import type { PlatformSources } from "../readmodel/platformSources.ts";
import { atOneBlock, type BlockMark } from "../readmodel/asOf.ts";
import { csvOf } from "./csv.ts";
import type { Api } from "./http.ts";
import type { CoinSources } from "./tables/coins.ts";
import { tableOf, type Table } from "./tables/table.ts";
import { WORKBOOK_TYPE } from "./tables/workbook.ts";
import { openTurns } from "./turns.ts";

// Adds to every JSON answer of GET /v1 the block at which it is true, its entity tag, and for lists two other forms: CSV
// for programs and Excel workbooks for people. Public answers are made once per block and cached. Requests that come
// while one is being made wait for it or get the one before it. Private answers are never cached.

/** The forms of a list. */
type Form = "json" | "csv" | "xlsx";

const CSV_LIMIT = "200";
const MAX_CSV_PAGES = 50;
/** A workbook has up to 50,000 rows, so they are made one after the other, and few may wait. */
const MAX_WAITING_WORKBOOKS = 8;
const WORKBOOKS_BUSY = "the server is making other workbooks; try again in a moment, or ask for format=csv";
const GZIP_FROM_BYTES = 1_400;
const JSON_TYPE = "application/json; charset=utf-8";
const CSV_TYPE = "text/csv; charset=utf-8; header=present";
const TYPES: Readonly<Record<Form, string>> = { json: JSON_TYPE, csv: CSV_TYPE, xlsx: WORKBOOK_TYPE };
const compressed = promisify(gzip);

/** An answer, ready to be sent. */
interface Answer {
  readonly body: string | Buffer;
  readonly type: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly block: BlockMark | undefined;
  readonly etag: string;
  packed?: Promise<Buffer>;
  /** When the answer was last of the newest block, by this process's clock. */
  seenMs: number;
}

/** The figures of the answer cache, for the metrics. */
export interface AnswerCounts {
  readonly hits: number;
  readonly misses: number;
  readonly bytes: number;
  readonly entries: number;
}

interface Page {
  readonly items: readonly unknown[];
  readonly next: string | null;
}

/** Handles the JSON answers of all GET routes below /v1 that are added afterwards. */
export function answering(
  app: Api,
  sources: Pick<PlatformSources, "head"> & CoinSources,
  { cacheBytes, staleMs }: Pick<Config, "cacheBytes" | "staleMs">,
): () => AnswerCounts {
  const kept = new LRUCache<string, Answer>({
    maxSize: cacheBytes,
    maxEntrySize: Math.ceil(cacheBytes / 8),
    sizeCalculation: ({ body }, key) => 2 * (body.length + key.length) + 512,
  });
  const underWay = new Map<string, Promise<Answer | undefined>>();
  const inTurn = openTurns(MAX_WAITING_WORKBOOKS, () => new RetryLater("Workbook_Busy", WORKBOOKS_BUSY, false, 5000));
  let hits = 0;
  let misses = 0;

  app.addHook("onRoute", (route) => {
    const isRead = [route.method].flat().every((method) => method === "GET" || method === "HEAD");
    if (!isRead || !route.url.startsWith("/v1/") || sendsItself(route)) return;
    const itemSchema = listedBy(route);
    if (itemSchema !== undefined) allowFormat(route);
    const inner = route.handler;
    const isKept = route.config?.isPrivate !== true && route.config?.isLive !== true;

    const make = async (request: FastifyRequest, reply: FastifyReply, form: Form): Promise<Answer | undefined> => {
      const ask = async (): Promise<unknown> => await inner.call(app, request, reply);
      const pages = (limit: string) => pagesFrom(request, limit, async () => (await ask()) as Page);
      const read = () =>
        atOneBlock(async () => {
          if (form === "json") return await ask();
          if (form === "csv") return await gathered(pages(CSV_LIMIT));
          return await tableOf(sources, request, itemSchema!, pages(largestLimit(request)));
        });
      const { answer, block } = await (form === "xlsx" ? inTurn(read) : read());
      if (answer === undefined || answer === reply || reply.sent || reply.statusCode !== 200) return undefined;
      const at = block ?? (isKept ? undefined : await sources.head());
      const { body, headers } = written(form, answer, request, reply);
      const etag = `"${createHash("sha256")
        .update(body)
        .update(at?.hash ?? "")
        .digest("base64url")
        .slice(0, 27)}"`;
      return { body, headers, block: at, etag, type: TYPES[form], seenMs: performance.now() };
    };

    const written = (form: Form, answer: unknown, request: FastifyRequest, reply: FastifyReply) => {
      if (form === "json") return { body: reply.serialize(answer) as string, headers: {} };
      if (form === "xlsx") return answer as Table;
      return { body: csvOf(itemSchema!, (answer as Page).items), headers: csvHeaders(request, answer as Page) };
    };

    /** The answer of the newest block, made by the first request for it. */
    const shared = async (request: FastifyRequest, reply: FastifyReply, form: Form): Promise<Answer | undefined> => {
      const key = `${form} ${request.url}`;
      const head = await sources.head();
      const found = kept.get(key);
      if (found !== undefined && found.block?.hash === head?.hash) {
        hits += 1;
        found.seenMs = performance.now();
        return found;
      }
      const flight = `${head?.hash ?? ""} ${key}`;
      const other = underWay.get(flight);
      if (other !== undefined) {
        // One request makes the new answer. The others may get the one before it, which names its own block.
        if (found !== undefined && performance.now() - found.seenMs < staleMs) return found;
        const answer = await other.catch(() => undefined); // its own request reports the error; this one tries again
        if (answer !== undefined) {
          hits += 1;
          return answer;
        }
      }
      misses += 1;
      const own = make(request, reply, form);
      underWay.set(flight, own);
      try {
        const answer = await own;
        if (answer?.block !== undefined) kept.set(key, answer);
        return answer;
      } finally {
        if (underWay.get(flight) === own) underWay.delete(flight);
      }
    };

    const outer: RouteHandlerMethod = async (request, reply) => {
      const form = itemSchema === undefined ? "json" : formOf(request);
      const isPrivate = route.config?.isPrivate === true;
      const answer = isKept ? await shared(request, reply, form) : await make(request, reply, form);
      if (answer === undefined) return reply;
      return await give(answer, isPrivate, request, reply);
    };
    route.handler = outer;
  });

  return () => ({ hits, misses, bytes: kept.calculatedSize, entries: kept.size });
}

async function give(answer: Answer, isPrivate: boolean, request: FastifyRequest, reply: FastifyReply) {
  const { body, type, headers, block, etag } = answer;
  reply.headers(headers).type(type);
  if (block !== undefined) reply.header("x-block-number", String(block.number));
  if (isPrivate) return await reply.header("cache-control", "private, no-store").send(body);
  reply.header("cache-control", "no-cache").header("vary", varyOf(reply)).header("etag", etag);
  if (namesTag(request.headers["if-none-match"], etag)) {
    return await reply.code(304).removeHeader("content-type").send();
  }
  if (
    typeof body !== "string" ||
    body.length < GZIP_FROM_BYTES ||
    !acceptsCoding(request.headers["accept-encoding"], "gzip")
  ) {
    return await reply.send(body);
  }
  answer.packed ??= compressed(body, { level: 5 });
  return await reply.header("content-encoding", "gzip").send(await answer.packed);
}

/** The `vary` header: its present value (the origin, if only some origins may read), and the formats. */
function varyOf(reply: FastifyReply): string {
  return [reply.getHeader("vary") ?? [], "accept", "accept-encoding"].flat().join(", ");
}

/**
 * Whether a route sends a file or a stream, whose type its schema names. Its handler ends when the reader has
 * everything, so no other request may wait for it.
 */
function sendsItself({ schema }: RouteOptions): boolean {
  const responses = schema?.response as Record<string, object> | undefined;
  return "content" in (responses?.["200"] ?? {});
}

/** The schema of the items that a route lists; undefined if its answer is not a page. */
function listedBy({ schema }: RouteOptions): TSchema | undefined {
  const responses = schema?.response as
    Record<string, { properties?: Record<string, { items?: TSchema }> }> | undefined;
  const { items, next } = responses?.["200"]?.properties ?? {};
  return next === undefined ? undefined : items?.items;
}

/** Adds the parameter `format` to a list, so that clients can ask for CSV or a workbook. */
function allowFormat(route: RouteOptions): void {
  const query = route.schema?.querystring as { properties: Record<string, unknown> };
  const description = "csv for programs, also if the Accept header prefers text/csv; xlsx for people, with all rows";
  const format = { type: "string", pattern: "^(csv|json|xlsx)$", description };
  route.schema = { ...route.schema, querystring: { ...query, properties: { ...query.properties, format } } };
}

function formOf({ query, headers }: FastifyRequest): Form {
  const { format } = query as { format?: Form };
  if (format !== undefined) return format;
  return qualityOf(headers.accept, "text/csv") > qualityOf(headers.accept, JSON_TYPE.split(";")[0]!) ? "csv" : "json";
}

/** All pages from the requested one on. If the request has a limit, only the requested page. */
async function* pagesFrom(
  request: FastifyRequest,
  limit: string,
  ask: () => Promise<Page>,
): AsyncGenerator<Page, void> {
  if (/[?&]limit=/.test(request.url)) {
    yield await ask();
    return;
  }
  const first = request.query;
  const cursor = cursorOf(request);
  const query = { ...(first as Record<string, string>), limit } as Record<string, string>;
  try {
    for (;;) {
      request.query = query;
      const page = await ask();
      yield page;
      if (page.next === null) return;
      query[cursor] = page.next;
    }
  } finally {
    request.query = first; // the handler may run again
  }
}

/** The largest page that a list gives. */
function largestLimit(request: FastifyRequest): string {
  const { querystring } = request.routeOptions.schema as {
    querystring: { properties: { limit?: { pattern?: string } } };
  };
  const { pattern = "" } = querystring.properties.limit ?? {};
  return ["1000", CSV_LIMIT].find((limit) => new RegExp(pattern).test(limit))!;
}

/** The items of at most `MAX_CSV_PAGES` pages. */
async function gathered(pages: AsyncIterable<Page>): Promise<Page> {
  const items: unknown[] = [];
  let next: string | null = null;
  let count = 0;
  for await (const page of pages) {
    items.push(...page.items);
    next = page.next;
    if (++count === MAX_CSV_PAGES) break;
  }
  return { items, next };
}

/** The name of the parameter that asks for the next page. */
function cursorOf(request: FastifyRequest): string {
  const { querystring } = request.routeOptions.schema as { querystring: { properties: object } };
  return ["after", "before", "from"].find((name) => name in querystring.properties) ?? "after";
}

function csvHeaders(request: FastifyRequest, { next }: Page): Record<string, string> {
  const path = request.url.split("?")[0]!;
  const name = path.replace(/^\/v1\//, "").replaceAll(/[^0-9A-Za-z]+/g, "-");
  const disposition = { "content-disposition": `attachment; filename="${name}.csv"` };
  if (next === null) return disposition;
  const query = new URLSearchParams(request.url.split("?")[1] ?? "");
  query.set("format", "csv");
  query.set(cursorOf(request), next);
  return { ...disposition, link: `<${path}?${query.toString()}>; rel="next"` };
}

/** Whether a header with entity tags contains this one. */
export function namesTag(header: string | undefined, etag: string): boolean {
  const tags = header?.split(",").map((tag) => tag.trim().replace(/^W\//, "")) ?? [];
  return tags.includes(etag) || tags.includes("*");
}

/** How much a client prefers a type, by its `accept` header: 0 to 1; 0 if only a wildcard matches. */
function qualityOf(accept: string | undefined, type: string): number {
  for (const entry of (accept ?? "").toLowerCase().split(",")) {
    const [name, ...parameters] = entry.split(";").map((part) => part.trim());
    if (name !== type) continue;
    const quality = parameters.find((parameter) => parameter.startsWith("q="))?.slice(2);
    return quality === undefined ? 1 : Number(quality) || 0;
  }
  return 0;
}

/** Whether a client accepts an encoding, by its `accept-encoding` header. */
export function acceptsCoding(header: string | string[] | undefined, coding: string): boolean {
  return String(header ?? "")
    .toLowerCase()
    .split(",")
    .map((entry) => entry.split(";").map((part) => part.trim()))
    .some(([name, quality]) => name === coding && !/^q=0(\.0*)?$/.test(quality ?? ""));
}
