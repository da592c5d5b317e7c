import {
  infiniteQueryOptions,
  QueryClient,
  queryOptions,
  useInfiniteQuery,
  useQuery,
  type UseQueryResult,
} from "@tanstack/react-query";
import { useEffect } from "react";
import { timedFetch, TRANSFER_MS } from "../../server/protocol/timedFetch.ts";
import type { Problem } from "../../server/schemas/api.ts";
import { describeError, describeProblem, type ErrorText } from "../errorText.ts";
import type { Answers, Page } from "./answers.ts";
import { withOwnBlock } from "./ownBlock.ts";
import { pacedInterval, visit } from "./pace.ts";

// Requests to the API. Each answer names the block that it belongs to. If a later request fails, the last answer is
// shown as stale.

export type Path = keyof Answers;
type Named<P extends string> = P extends `${string}:${infer Name}/${infer Rest}`
  ? Name | Named<`/${Rest}`>
  : P extends `${string}:${infer Name}`
    ? Name
    : never;
type Query = Record<string, string | number | undefined>;

/** The arguments of a path: its parameters, if it has any, and a query. */
export type Asked<P extends Path> = [Named<P>] extends [never]
  ? { params?: undefined; query?: Query }
  : { params: Record<Named<P>, string>; query?: Query };
type AskedArgs<P extends Path> = [Named<P>] extends [never] ? [asked?: Asked<P>] : [asked: Asked<P>];

/** Paths whose answer is a list in pages. */
export type ListPath = { [P in Path]: Answers[P] extends Page<unknown> ? P : never }[Path];
export type ItemOf<P extends ListPath> = Answers[P] extends Page<infer T> ? T : never;

/** The API's description of what went wrong (RFC 9457), or the fact that it cannot be reached. */
export class ApiProblem extends Error {
  readonly status: number;
  readonly code: string;
  readonly facts: Readonly<Record<string, string>>;
  /** When to ask again, if the server says so. */
  retrySec: number | undefined;
  /** The message in both languages. */
  readonly text: ErrorText;

  constructor(status: number, code: string, text: string | ErrorText, facts: Readonly<Record<string, string>> = {}) {
    const both = typeof text === "string" ? { en: text, ja: text } : text;
    super(both.en);
    this.text = both;
    this.name = "ApiProblem";
    this.status = status;
    this.code = code;
    this.facts = facts;
  }
}

/** The wallet sets `renew`. It gets a request that lacks a session, and tells whether there is one again. */
export const session = { renew: (_isForVisitor: boolean) => Promise.resolve(false) };
const SESSION_PATH = "/v1/session";
const SIGNED_OUT = {
  en: "You are not signed in. Sign in from the wallet's menu at the top of the page, and try again.",
  ja: "サインインしていません。ページ上部のウォレットのメニューからサインインして、もう一度お試しください。",
};

/** A route's answer and the state of its request. */
export interface Answer<T> {
  data: T | undefined;
  problem: ApiProblem | undefined;
  isLoading: boolean;
  /** There is an answer, but a later request failed. */
  isStale: boolean;
  /** The block that the answer belongs to. */
  blockNumber: string | undefined;
  retry: () => void;
}

/** A list with the pages that were read so far. */
export interface ListAnswer<T> extends Answer<T[]> {
  hasMore: boolean;
  isLoadingMore: boolean;
  more: () => void;
}

interface Received<T> {
  data: T;
  blockNumber: string | undefined;
}

/** A route's address with its parameters and query, for links such as the one to its download. */
export function hrefOf<P extends Path>(path: P, ...[asked]: AskedArgs<P>): string {
  return addressed(path, asked?.params, asked?.query);
}

function addressed(path: string, params: Record<string, string> | undefined, query: Query | undefined): string {
  const filled = path.replace(/:(\w+)/g, (_all, name: string) => encodeURIComponent(params?.[name] ?? ""));
  const given = Object.entries(query ?? {}).flatMap(([name, value]): [string, string][] =>
    value === undefined ? [] : [[name, String(value)]],
  );
  return given.length === 0 ? filled : `${filled}?${new URLSearchParams(given).toString()}`;
}

/** Requests a route once. */
export async function fetchAnswer<P extends Path>(path: P, ...asked: AskedArgs<P>): Promise<Answers[P]> {
  return (await receive<Answers[P]>(hrefOf(path, ...asked))).data;
}

/** Reads for a preview, which names the block at which it reads the chain. */
export async function readAt(previewBlock: number, path: string): Promise<unknown> {
  return (await receive(path, { previewBlock, isForVisitor: true })).data;
}

/** Sends a request whose answer is not kept. Returns undefined if the answer is empty. */
export async function sendApiRequest(
  method: "GET" | "POST" | "DELETE" | "PUT",
  path: string,
  body?: unknown,
): Promise<unknown> {
  const said =
    body === undefined ? {} : { body: JSON.stringify(body), headers: { "content-type": "application/json" } };
  return (await receive(path, { method, ...said, isForVisitor: method !== "GET" })).data;
}

type Asking = Omit<RequestInit, "headers"> & {
  headers?: Record<string, string>;
  /** A page takes an answer that lacks the visitor's last transaction, because it says so and asks again. */
  isForPage?: boolean;
  previewBlock?: number;
  /** The visitor has just asked for it, as for every change and preview. So it may ask them to sign in. */
  isForVisitor?: boolean;
};

async function receive<T>(href: string, init: Asking = {}): Promise<Received<T>> {
  const response = await responseOf(href, { ...init, headers: { accept: "application/json", ...init.headers } });
  const blockNumber = response.headers.get("x-block-number") ?? undefined;
  visit.blockNumber = Math.max(visit.blockNumber, Number(blockNumber) || 0);
  if (response.status === 204) return { data: undefined as T, blockNumber };
  const body: unknown = await response
    .json()
    .catch((error: unknown) => (error instanceof SyntaxError ? undefined : unreachable()));
  if (!response.ok || body === undefined) throw problemIn(response, body);
  // Pages would drop their private forms as soon as they saw that the session has ended.
  const isEnded = href === SESSION_PATH && init.isForPage === true && (body as Answers["/v1/session"]).viewer === null;
  if (isEnded && (await session.renew(false))) return await receive(href);
  if (/^\/v1\/lease-drafts(\?|$)/.test(href)) await checkDrafts(body as Partial<Answers["/v1/lease-drafts"]>);
  return { data: body as T, blockNumber };
}

/** No page shows terms that could be signed as others. */
async function checkDrafts({ items = [] }: Partial<Answers["/v1/lease-drafts"]>): Promise<void> {
  const drafts = [items].flat(); // as `useList` reads them, also if they are no list
  if (drafts.length === 0) return;
  const { areWellFormed, MALFORMED } = await import("../../server/protocol/leasing/termsForm.ts");
  if (!areWellFormed(drafts)) throw new ApiProblem(422, "Draft_Malformed", MALFORMED, MALFORMED);
}

/**
 * Waits while the API lacks the visitor's last transaction, unless it has carried out a change all the same. A request
 * that lacks a session is sent again once there is one.
 */
async function responseOf(href: string, asking: Asking, limitMs?: number): Promise<Response> {
  const { isForPage = false, isForVisitor = false, previewBlock, ...init } = asking;
  const send = async (headers: object) => {
    const sendOnce = () => fetched(href, { ...init, headers: { ...init.headers, ...headers } }, limitMs);
    const first = await sendOnce();
    return first.status === 401 && href !== SESSION_PATH && (await session.renew(isForVisitor))
      ? await sendOnce()
      : first;
  };
  const { response, isEarly } = await withOwnBlock(send, !isForPage && (init.method ?? "GET") === "GET", previewBlock);
  if (!isEarly) return response;
  throw new ApiProblem(
    503,
    "Server_Behind",
    "the server has not read your last transaction yet; try again in a minute",
  );
}

/** A request whose answer the caller reads. It throws an `ApiProblem` if there is none. */
export async function fetched(href: string, init: RequestInit, limitMs?: number): Promise<Response> {
  try {
    return await timedFetch(href, init, limitMs);
  } catch (error) {
    if (error instanceof DOMException && error.name === "AbortError") throw error;
    return unreachable();
  }
}

function unreachable(): never {
  throw new ApiProblem(0, "Api_Unreachable", "the server cannot be reached; try again");
}

function problemIn({ status, headers }: Response, body: unknown): ApiProblem {
  const said = (body ?? {}) as Partial<Problem>;
  if (said.code === "Viewer_Unknown") return new ApiProblem(status, said.code, SIGNED_OUT, SIGNED_OUT);
  const problem = new ApiProblem(status, said.code ?? "Api_Failed", describeProblem(said), said.facts);
  problem.retrySec = Number(headers.get("retry-after")) || undefined;
  return problem;
}

/** A file that a route sends, with the name that the server gives it. */
export async function askFile(href: string): Promise<File> {
  const response = await responseOf(href, { isForVisitor: true }, TRANSFER_MS);
  if (!response.ok) throw problemIn(response, await response.json().catch(() => undefined));
  const disposition = response.headers.get("content-disposition") ?? "";
  const encoded = /filename\*=UTF-8''([^;]+)/.exec(disposition)?.[1];
  const name = encoded === undefined ? /filename="([^"]*)"/.exec(disposition)?.[1] : decodeURIComponent(encoded);
  return new File([await response.blob().catch(unreachable)], name ?? "download");
}

const isWorthAnother = (count: number, error: Error) =>
  count < 1 && error instanceof ApiProblem && (error.status === 0 || error.status >= 500);

/** When and how often queries are repeated. A new block repeats them sooner (web/api/freshness.tsx). */
const ASKING = {
  // A part that appears later takes the answer that its page has already.
  staleTime: ({ state }: { state: { dataUpdatedAt: number } }) =>
    state.dataUpdatedAt < visit.pageAtMs ? 2000 : 30_000,
  refetchOnWindowFocus: "always",
  refetchInterval: pacedInterval(30_000),
  retry: isWorthAnother,
  retryDelay: (_count: number, error: Error) => 1000 * ((error instanceof ApiProblem && error.retrySec) || 0.8),
} as const;

/** The first part of every query's key. */
export const API_KEY = "api";

export const queryClient = new QueryClient();

/** The query of an address. All parts of a page share its answer. */
export const answerQuery = <T,>(href: string) =>
  queryOptions({
    queryKey: [API_KEY, href],
    queryFn: ({ signal }) => receive<T>(href, { signal, isForPage: true }),
    ...ASKING,
  });

/** The same for a list, whose next page is requested by `after` or by `before`. */
export const listQuery = <T,>(href: string, pages: "after" | "before") =>
  infiniteQueryOptions({
    queryKey: [API_KEY, "list", href],
    queryFn: ({ pageParam, signal }) => {
      const cursor = pageParam && `${href.includes("?") ? "&" : "?"}${pages}=${encodeURIComponent(pageParam)}`;
      return receive<Page<T>>(href + cursor, { signal, isForPage: true });
    },
    initialPageParam: "",
    getNextPageParam: ({ data }) => data.next ?? undefined,
    ...ASKING,
  });

/** The answer that the page has of an address, or else a new one. It is for queries that combine several. */
export async function sharedAnswer<T>(href: string): Promise<T> {
  return (await queryClient.query(answerQuery<T>(href))).data;
}

/**
 * A route's answer, requested again when a block arrives. With `null` nothing is requested, for arguments that are not
 * known yet.
 */
export function useApiQuery<P extends Path>(path: P, ...[asked]: AskedArgs<P> | [null]): Answer<Answers[P]> {
  const href = asked === null ? "" : addressed(path, asked?.params, asked?.query);
  const query = useQuery({ ...answerQuery<Answers[P]>(href), enabled: asked !== null });
  return { ...standing(query, query.data?.data), blockNumber: query.data?.blockNumber };
}

/** A list from a route. The next page is requested by `after`, or by `before` if the newest items come first. */
export function useList<P extends ListPath>(
  path: P,
  pages: "after" | "before",
  ...[asked]: AskedArgs<P> | [null]
): ListAnswer<ItemOf<P>> {
  const href = asked === null ? "" : addressed(path, asked?.params, asked?.query);
  const query = useInfiniteQuery({ ...listQuery<ItemOf<P>>(href, pages), enabled: asked !== null });
  return {
    ...standing(
      query,
      query.data?.pages.flatMap(({ data }) => data.items),
    ),
    blockNumber: query.data?.pages[0]?.blockNumber,
    hasMore: query.hasNextPage,
    isLoadingMore: query.isFetchingNextPage,
    more: () => void query.fetchNextPage(),
  };
}

/** A list with all its pages, for what adds it up, chooses from it, or has no button for more. */
export function useWholeList<P extends ListPath>(
  path: P,
  pages: "after" | "before",
  ...asked: AskedArgs<P> | [null]
): ListAnswer<ItemOf<P>> {
  const list = useList<P>(path, pages, ...asked);
  const { hasMore, isLoadingMore, problem, more } = list;
  useEffect(() => {
    if (hasMore && !isLoadingMore && problem === undefined) more();
  }, [hasMore, isLoadingMore, problem, more]);
  return list;
}

/** The error of a query as a problem that a page can show. */
export function problemOf(error: Error | null): ApiProblem | undefined {
  if (error === null) return undefined;
  return error instanceof ApiProblem ? error : new ApiProblem(0, "Portal_Failed", describeError(error));
}

type Standing = Pick<UseQueryResult, "error" | "isPending" | "fetchStatus" | "refetch">;

function standing<T>({ error, isPending, fetchStatus, refetch }: Standing, known: T | undefined) {
  const problem = problemOf(error);
  // After a refusal (4xx) the old answer is no longer shown. If no answer came, or the API is busy, it is still shown,
  // as stale.
  const isRefused = problem !== undefined && problem.status >= 400 && problem.status < 500 && problem.status !== 429;
  const data = isRefused ? undefined : known;
  return {
    data,
    problem,
    isLoading: isPending && fetchStatus !== "idle",
    isStale: data !== undefined && problem !== undefined,
    retry: () => void refetch(),
  };
}
