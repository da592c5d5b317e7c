// The client's calls. The build adds the table of routes and their types, which it makes from the API's description.

const REQUEST_MS = 120_000;
const TRANSFER_MS = 3_600_000;

/** How an operation is sent. */
export interface Route {
  readonly method: string;
  readonly path: string;
  /** Whether its answer is JSON. */
  readonly isJson: boolean;
  /** The query parameter that takes a page's `next`, if the answer comes in pages. */
  readonly cursor?: string;
}

interface Asked {
  readonly params?: Readonly<Record<string, string | undefined>>;
  readonly query?: Readonly<Record<string, string | undefined>>;
  readonly body?: unknown;
  readonly signal?: AbortSignal;
}

type Table<O> = Record<keyof O, { asked: object; answer: unknown }>;
/** The argument may be left out if nothing in it is required. */
type Args<A, More = unknown> = object extends A
  ? [asked?: A & More & Pick<Asked, "signal">]
  : [asked: A & More & Pick<Asked, "signal">];
type ItemOf<Answer> = Answer extends { items: (infer Item)[] } ? Item : never;
type ListOf<O extends Table<O>> = { [N in keyof O]: O[N]["answer"] extends { items: unknown[] } ? N : never }[keyof O];

/** A method for each operation, and two other ways to call one. */
export type Calls<O extends Table<O>> = {
  readonly [N in keyof O]: (...asked: Args<O[N]["asked"]>) => Promise<O[N]["answer"]>;
} & {
  /** All items of a list. The next page is requested when it is needed. */
  items<N extends ListOf<O>>(name: N, ...asked: Args<O[N]["asked"]>): AsyncGenerator<ItemOf<O[N]["answer"]>>;
  /** The answer as it came: for its headers, or for a list in another format. */
  response<N extends keyof O>(
    name: N,
    ...asked: Args<O[N]["asked"], { query?: { format?: string } }>
  ): Promise<Response>;
};

/** The API refused a request, or failed (RFC 9457). */
export class ApiProblem extends Error {
  override readonly name: string = "ApiProblem";
  readonly status: number;
  /** Stable between versions. It is `Api_Failed` if something else answered, such as a proxy. */
  readonly code: string;
  readonly facts: Readonly<Record<string, string>>;
  readonly retryAfterSec: number | undefined;

  constructor({ status, headers, url }: Response, body: unknown) {
    const { code, detail, facts } = (body ?? {}) as { code?: string; detail?: string; facts?: Record<string, string> };
    super(detail ?? `${url} answers with status ${status}, and not as Rackbond's API does`);
    this.status = status;
    this.code = code ?? "Api_Failed";
    this.facts = facts ?? {};
    this.retryAfterSec = Number(headers.get("retry-after")) || undefined;
  }
}

export function callsOf<O extends Table<O>>(routes: Record<keyof O, Route>, url: string, send: typeof fetch): Calls<O> {
  if (!/^https?:\/\//i.test(url)) throw new TypeError("the address of the API must begin with http:// or https://");
  let cookie: string | undefined; // a browser hides it, and sends it by itself

  async function response(name: keyof O, asked: Asked = {}): Promise<Response> {
    const { method, path, isJson } = routes[name];
    const { body, signal = timeLimitOf(routes[name], asked) } = asked;
    const headers = new Headers({ accept: isJson ? "application/json" : "*/*" });
    const isLines = typeof body === "string";
    if (body !== undefined) headers.set("content-type", isLines ? "application/x-ndjson" : "application/json");
    if (cookie !== undefined) headers.set("cookie", cookie);
    const address = url.replace(/\/+$/, "") + filled(path, asked);
    const answer = await send(address, { method, headers, signal, body: isLines ? body : JSON.stringify(body) });
    cookie = /\brackbond_session=[^;]*/.exec(answer.headers.get("set-cookie") ?? "")?.[0] ?? cookie;
    if (!answer.ok) throw new ApiProblem(answer, await answer.json().catch(() => undefined));
    return answer;
  }

  async function call(name: keyof O, asked?: Asked): Promise<unknown> {
    const answer = await response(name, asked);
    return routes[name].isJson ? await answer.json() : answer;
  }

  async function* items(name: keyof O, asked: Asked = {}) {
    const { cursor } = routes[name];
    for (let { query } = asked; ;) {
      const page = (await call(name, { ...asked, query })) as { items: unknown[]; next?: string | null };
      yield* page.items;
      if (cursor === undefined || typeof page.next !== "string") return;
      query = { ...query, [cursor]: page.next };
    }
  }

  const methods = Object.keys(routes).map((name) => [name, (asked?: Asked) => call(name as keyof O, asked)]);
  return { ...Object.fromEntries(methods), items, response } as Calls<O>;
}

/** The limit on a whole request that has no signal of its own. The stream of events has no end. */
function timeLimitOf({ path, isJson }: Route, { body, query }: Asked): AbortSignal | undefined {
  const isFile = !isJson || typeof body === "string" || query?.["format"] !== undefined;
  return path === "/v1/stream" ? undefined : AbortSignal.timeout(isFile ? TRANSFER_MS : REQUEST_MS);
}

function filled(path: string, { params = {}, query = {} }: Asked): string {
  const address = path.replace(/\{(\w+)\}/g, (_, name: string) => {
    const value = params[name] ?? "";
    // Nothing, or dots, would make it the path of another route.
    if (/^\.*$/.test(value)) throw new TypeError(`${path} needs a value for params.${name}`);
    return encodeURIComponent(value);
  });
  const search = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) if (value !== undefined) search.set(name, value);
  return search.size === 0 ? address : `${address}?${search.toString()}`;
}
