import { Agent, request } from "node:http";
import type { Readable } from "node:stream";

import { ownNodes } from "../base/ownNodes.ts";
import { IPC_SCHEME, postToSocket } from "./ipc.ts";

// JSON-RPC to the engine of a local chain. It does not use `fetch`, which refuses the engine's port as browsers do.

export interface Call {
  readonly id?: unknown;
  readonly method: string;
  readonly params?: readonly unknown[] | undefined;
}

export interface Answer {
  readonly result?: unknown;
  readonly error?: { readonly code: number; readonly message: string };
}

/** The limit on a request's whole time. The slowest one dumps years of a chain. */
const REQUEST_MS = 600_000;
/** It drops an idle connection before Hardhat's node does, which could lose a request. */
const agent = new Agent({ keepAlive: true, timeout: 2_000 });

/** Posts a request, and returns the answer as a stream. */
export function post(url: string, body: Buffer | string, limitMs = REQUEST_MS): Promise<Readable> {
  if (url.startsWith(IPC_SCHEME)) return postToSocket(url, body, limitMs);
  return new Promise((resolve, reject) => {
    const sent = request(url, { agent, method: "POST", headers: { "content-type": "application/json" } }, resolve);
    const timer = setTimeout(() => sent.destroy(new Error(`no answer within ${limitMs / 1000} s`)), limitMs);
    sent.on("error", reject).once("close", () => clearTimeout(timer));
    sent.end(body);
  });
}

/** The whole body of a request or an answer. */
export function bodyOf(message: Readable): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    message.on("data", (chunk: Buffer) => chunks.push(chunk));
    message.on("error", reject).on("end", () => resolve(Buffer.concat(chunks)));
  });
}

/**
 * The answer to a request of this program, by the shortcut if the thread has one. Others' requests must not take it: a
 * subscription's events would be taken for answers.
 */
export async function askOwn(url: string, body: string): Promise<Buffer> {
  return await (ownNodes.get(url)?.(body, REQUEST_MS) ?? post(url, body).then(bodyOf));
}

const textOf = ({ method, params = [] }: Call) => JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });

export async function answerTo(url: string, call: Call, limitMs?: number): Promise<Answer> {
  const answer = await post(url, textOf(call), limitMs);
  return JSON.parse((await bodyOf(answer)).toString()) as Answer;
}

/** The result of a call. Throws if the engine refuses it. */
export async function resultOf(url: string, method: string, ...params: readonly unknown[]): Promise<unknown> {
  const { result, error } = JSON.parse(String(await askOwn(url, textOf({ method, params })))) as Answer;
  if (error !== undefined) throw new Error(`${method}: ${error.message}`);
  return result;
}

export interface Block {
  readonly number: string;
  readonly hash: string;
  readonly timestamp: string;
  readonly baseFeePerGas: string;
  readonly transactions: readonly string[];
}

export async function blockAt(url: string, number: number | "latest"): Promise<Block> {
  const tag = number === "latest" ? number : `0x${number.toString(16)}`;
  return (await resultOf(url, "eth_getBlockByNumber", tag, false)) as Block;
}

/** The call or the batch of calls in a request; undefined if it is neither. */
export function callsIn(body: Buffer): Call | Call[] | undefined {
  try {
    const asked = JSON.parse(body.toString()) as Call | Call[];
    return [asked].flat().every(({ method }) => typeof method === "string") ? asked : undefined;
  } catch {
    return undefined;
  }
}

/** The answer to a call that could not be passed on. */
export function errorText(message: string, id: unknown = null): string {
  return JSON.stringify({ jsonrpc: "2.0", id, error: { code: -32_000, message } });
}
