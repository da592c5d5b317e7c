import { parse } from "csv-parse/sync";
import type { Wallet } from "ethers";

import { timedFetch } from "../../server/protocol/timedFetch.ts";
import { operationsOf, type Description, type Operation } from "../packages/operations.ts";
import { routeParts } from "./surface.ts";

// Reads the answers of an older API and of today's, and compares them.

export async function descriptionAt(url: string): Promise<Description> {
  return (await (await timedFetch(`${url}/openapi.json`)).json()) as Description;
}

export async function post(url: string, body: unknown): Promise<Response> {
  const headers = { "content-type": "application/json" };
  const answer = await timedFetch(url, { method: "POST", headers, body: JSON.stringify(body) });
  if (!answer.ok) throw new Error(`POST ${url} answers ${answer.status}: ${await answer.text()}`);
  return answer;
}

/** Signs in, and returns the session's cookie. */
export async function signIn(url: string, wallet: Wallet): Promise<string> {
  const challenge = await post(`${url}/v1/session/challenge`, { address: wallet.address });
  const { message } = (await challenge.json()) as { message: string };
  const { headers } = await post(`${url}/v1/session`, { message, signature: await wallet.signMessage(message) });
  return (headers.get("set-cookie") ?? "").split(";")[0]!;
}

export interface Answer {
  readonly status: number;
  readonly mediaType: string;
  readonly json?: unknown;
  /** The rows of an account's CSV file, each with its cells by their columns' names. */
  readonly rows?: readonly object[];
}

export async function answersAt(url: string, paths: string[], cookie: string): Promise<Record<string, Answer>> {
  const answers: Record<string, Answer> = {};
  for (const path of paths) {
    const answer = await timedFetch(url + path, { headers: { cookie } });
    const mediaType = (answer.headers.get("content-type") ?? "").split(";")[0]!;
    const text = await answer.text();
    const json: unknown = /[/+]json$/.test(mediaType) ? JSON.parse(text) : undefined;
    answers[path] = {
      status: answer.status,
      mediaType,
      json,
      ...(/^\/v1\/accounts\/.*\.csv$/.test(path) && { rows: parse<object>(text, { bom: true, columns: true }) }),
    };
  }
  return answers;
}

const figuresOf = (value: unknown) => (typeof value === "string" ? value.match(/\d+/g)?.join(" ") || "" : value);

const toDeadlinesById = (items: object) =>
  Object.fromEntries((items as { deadlineId: string }[]).map((one) => [one.deadlineId, one]));

/**
 * Where today's value is not the older one. Objects may have more fields; lists must have the same items. A Japanese
 * translation may have other words, but must have the same figures.
 */
export function differences(older: unknown, today: unknown, at = ""): string[] {
  if (at.endsWith(".ja") && figuresOf(older) === figuresOf(today)) return [];
  if (typeof older !== "object" || older === null || typeof today !== "object" || today === null)
    return older === today ? [] : [`${at} was ${JSON.stringify(older)}, is ${JSON.stringify(today)}`];
  // The list of deadlines has gained the kinds that it used to hide.
  if (at === "/v1/deadlines.json.items")
    return differences(toDeadlinesById(older), toDeadlinesById(today), "deadlines");
  const keys = Array.isArray(older) ? ["length", ...Object.keys(older)] : Object.keys(older);
  return keys.flatMap((key) =>
    differences(Reflect.get(older, key), Reflect.get(today, key), at === "" ? key : `${at}.${key}`),
  );
}

/** The read route of a path. Of `{month}` and `{month}.csv`, which both match, it is the longer. */
export function operationAt(description: Description, path: string): Operation {
  const matching = operationsOf(description).filter(
    (one) => one.method === "GET" && new RegExp(`^${one.path.replace(/\{\w+\}/g, "[^/?]+")}(?:\\?|$)`).test(path),
  );
  return matching.sort((a, b) => b.path.length - a.path.length)[0]!;
}

/** An older API's answers without the routes and fields that today's does not describe. Those are a matter of the interface. */
export function withoutGone(
  answers: Record<string, Answer>,
  older: Description,
  today: Description,
): Record<string, Answer> {
  const described = new Set(routeParts(older).map(({ name }) => name));
  const offered = new Set(routeParts(today).map(({ name }) => name));
  const isGone = (name: string) => described.has(name) && !offered.has(name);
  const prune = (value: unknown, name: string): unknown => {
    if (Array.isArray(value)) return value.map((item) => prune(item, `${name}[]`));
    if (typeof value !== "object" || value === null) return value;
    const fields = Object.entries(value).filter(([key]) => !isGone(`${name}.${key}`));
    return Object.fromEntries(fields.map(([key, inner]) => [key, prune(inner, `${name}.${key}`)]));
  };
  return Object.fromEntries(
    Object.entries(answers).flatMap(([path, answer]) => {
      const route = `GET ${operationAt(older, path).path}`;
      return isGone(route) ? [] : [[path, { ...answer, json: prune(answer.json, `${route} 200`) }]];
    }),
  );
}
