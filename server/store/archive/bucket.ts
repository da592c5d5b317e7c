import { AwsV4Signer } from "aws4fetch";

import { Failure, codeOf, messageOf } from "../../base/failure.ts";
import { ask, outboundUrl, type OutboundAnswer } from "../../base/outbound.ts";
import { RetryLater } from "../../base/retryLater.ts";
import { sha256Of, type Objects } from "./objects.ts";

/** A bucket of an S3 store. Its key is always given; nothing is looked up in the environment or on the network. */
export interface Bucket {
  /** http(s)://host[:port]/bucket[/prefix] */
  readonly url: string;
  readonly region: string;
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
}

/** A visitor waits for small reads. Only the archiver and backups write, or move whole tables. */
const [SMALL_MS, LARGE_MS] = [10_000, 300_000];
const LIMIT_BYTES = 1 << 30;
const RETRY_MS = 30_000;

export function objectsAt({ url: name, ...signing }: Bucket, listedCount = 1_000): Objects {
  const base = outboundUrl(name.replace(/\/?$/, "/"), "the archive", true);
  const [, bucket = "", ...inner] = base.pathname.split("/");
  const [root, prefix] = [new URL(`/${bucket}`, base), inner.join("/")];
  const cache = new Map<string, ArrayBuffer>();

  // The API shows this message to anybody, so only its cause has the store's address.
  const away = (cause: string) =>
    Object.assign(new RetryLater("Archive_Away", "the archive does not answer; try again later", false, RETRY_MS), {
      cause,
    });

  const send = async (url: URL, body?: Uint8Array, range?: string): Promise<OutboundAnswer> => {
    const method = body === undefined ? "GET" : "PUT";
    const headers = { "x-amz-content-sha256": sha256Of(body ?? new Uint8Array()), ...(range && { range }) };
    const signed = await new AwsV4Signer({ ...signing, service: "s3", url: url.href, method, headers, cache }).sign();
    const isLarge = body !== undefined || (range === undefined && /\.(parquet|ndjson\.zst)$/.test(url.pathname));
    return await ask(url, {
      method,
      headers: Object.fromEntries(signed.headers),
      ...(body && { body }),
      timeoutMs: isLarge ? LARGE_MS : SMALL_MS,
      limitBytes: LIMIT_BYTES,
      isPrivateAllowed: true,
      isPrivateHttpAllowed: true,
    }).catch((error: unknown) => {
      throw codeOf(error) === "Url_NoAnswer" ? away(messageOf(error)) : error;
    });
  };

  const bodyOf = ({ status, body }: OutboundAnswer, wantedStatus = 200): Buffer => {
    if (status === wantedStatus) return body;
    const said = `${name} answers ${status} ${textsOf(body, "Code")[0]?.slice(0, 80) ?? ""}`;
    if (status >= 500 || status === 429) throw away(said);
    const remedy = "check that the bucket exists in this region, and that the key may list, read and write it";
    throw new Failure("Archive_Refused", `${said}; ${remedy}`);
  };

  return {
    name,

    async get(key, range) {
      const answer = await send(new URL(key, base), undefined, range && `bytes=${range[0]}-${range[1] - 1}`);
      return answer.status === 404 || answer.status === 416 ? undefined : bodyOf(answer, range && 206);
    },

    async put(key, bytes) {
      let answer = await send(new URL(key, base), bytes);
      if (answer.status === 404 && (await send(root, new Uint8Array())).status === 200)
        answer = await send(new URL(key, base), bytes); // the bucket was missing
      bodyOf(answer);
    },

    async keysIn(folder) {
      const keys: string[] = [];
      const url = new URL(
        `?list-type=2&max-keys=${listedCount}&prefix=${encodeURIComponent(`${prefix}${folder}/`)}`,
        root,
      );
      for (;;) {
        const answer = await send(url);
        if (answer.status === 404 && keys.length === 0) return keys;
        keys.push(...textsOf(bodyOf(answer), "Key").map((key) => key.slice(prefix.length)));
        const [token] = textsOf(answer.body, "NextContinuationToken");
        if (token === undefined) return keys;
        url.searchParams.set("continuation-token", token);
      }
    },
  };
}

/** The texts of an element in S3's XML. The archive's keys have no character that XML escapes. */
function textsOf(xml: Buffer, element: string): string[] {
  return [...xml.toString().matchAll(new RegExp(`<${element}>([^<]+)<`, "g"))].map(([, text]) => text!);
}
