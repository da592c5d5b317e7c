import { createHash } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";

import { AwsV4Signer } from "aws4fetch";

import { Failure, codeOf, messageOf } from "../../base/failure.ts";
import { sendOutbound, outboundUrl, type OutboundAnswer } from "../../base/outbound.ts";
import { RetryLater } from "../../base/retryLater.ts";
import { readBucketKey, type BucketKey } from "./bucketKey.ts";
import { sha256Of, type Objects } from "./objects.ts";

/** A bucket of an S3 store. Its key is always given; nothing is looked up in the environment or on the network. */
export interface Bucket extends BucketKey {
  /** http(s)://host[:port]/bucket[/prefix], or http(s)://bucket.host[:port][/prefix] */
  readonly url: string;
  readonly region: string;
  /** The key's file. It is read again for each request, so that a temporary key can be renewed. */
  readonly keyFile?: string | undefined;
}

/** A visitor waits for small reads. Only the archiver and backups write, or move whole tables. */
const [SMALL_MS, LARGE_MS] = [10_000, 300_000];
const LIMIT_BYTES = 1 << 30;
const RETRY_MS = 30_000;
/** The longest pauses before a request is repeated to a store that is busy or has failed. */
const PAUSES_MS = [250, 500, 1_000, 2_000, 4_000];

/** What to do about S3's error codes. */
const REMEDIES: readonly (readonly [codes: RegExp, remedy: string])[] = [
  [/^NoSuchBucket$/, "correct the bucket's name in RACKBOND_ARCHIVE, or create the bucket"],
  [/Token/, "the temporary key is no longer valid, so write a new one to RACKBOND_ARCHIVE_KEY_FILE"],
  [/^RequestTimeTooSkewed$/, "set this machine's clock"],
  [
    /Redirect$|^AuthorizationHeaderMalformed$/,
    "name the bucket's region in its address and in RACKBOND_ARCHIVE_REGION",
  ],
];

export function objectsAt({ url: name, region, keyFile, ...firstKey }: Bucket, listedCount = 1_000): Objects {
  const base = outboundUrl(name.replace(/\/?$/, "/"), "the archive", true);
  const [, bucket = "", ...inner] = base.pathname.split("/");
  // Objects have the same addresses whether the bucket is in the path or in the host's name. Only listings differ.
  const inPath = { root: new URL(`/${bucket}`, base), prefix: inner.join("/") };
  const inHost = { root: new URL("/", base), prefix: base.pathname.slice(1) };
  const cache = new Map<string, ArrayBuffer>();

  let lastKey: BucketKey = firstKey;
  const currentKey = () => {
    try {
      if (keyFile !== undefined) lastKey = readBucketKey(keyFile);
    } catch {
      // The file may be half written. If it stays unreadable, the store will say that the last key has expired.
    }
    return lastKey;
  };

  // The API shows this message to anybody, so only its cause has the store's address.
  const away = (cause: string) =>
    Object.assign(new RetryLater("Archive_Away", "the archive does not answer; try again later", false, RETRY_MS), {
      cause,
    });

  const sendOnce = async (url: URL, body?: Uint8Array, range?: string): Promise<OutboundAnswer> => {
    const method = body === undefined ? "GET" : "PUT";
    const headers = {
      "x-amz-content-sha256": sha256Of(body ?? new Uint8Array()),
      ...(body && { "content-md5": createHash("md5").update(body).digest("base64") }), // Object Lock demands it
      ...(range && { range }),
    };
    const request = { ...currentKey(), region, service: "s3", url: url.href, method, headers, cache };
    const signed = await new AwsV4Signer(request).sign();
    const isLarge = body !== undefined || (range === undefined && /\.(parquet|ndjson\.zst)$/.test(url.pathname));
    return await sendOutbound(url, {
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

  const send: typeof sendOnce = async (...request) => {
    for (const pauseMs of PAUSES_MS) {
      const answer = await sendOnce(...request);
      if (!isBusy(answer)) return answer;
      await sleep((pauseMs * (1 + Math.random())) / 2);
    }
    return await sendOnce(...request);
  };

  const failureOf = (answer: OutboundAnswer): Failure => {
    const code = errorCodeOf(answer);
    const said = `${name} answers ${answer.status} ${code}`;
    if (isBusy(answer)) return away(said);
    if (code === "InvalidObjectState")
      return new Failure(
        "Archive_Offline",
        `${said}, so the object is in cold storage; remove the lifecycle rule that moved it there`,
      );
    const remedy = REMEDIES.find(([codes]) => codes.test(code))?.[1];
    if (remedy !== undefined) return new Failure("Archive_Refused", `${said}; ${remedy}`);
    return new Failure(
      "Archive_Refused",
      `${said}; check that the address names a bucket in this region, and that the key may list, read and write it`,
    );
  };

  const bodyOf = (answer: OutboundAnswer, wantedStatus = 200): Buffer => {
    if (answer.status !== wantedStatus) throw failureOf(answer);
    return answer.body;
  };

  /** The keys below a folder, or the answer that was not a listing. */
  const list = async ({ root, prefix }: typeof inPath, folder: string): Promise<string[] | OutboundAnswer> => {
    const keys: string[] = [];
    const url = new URL(
      `?list-type=2&max-keys=${listedCount}&prefix=${encodeURIComponent(`${prefix}${folder}/`)}`,
      root,
    );
    for (;;) {
      const answer = await send(url);
      if (answer.status !== 200 || !answer.body.includes("</ListBucketResult>")) return answer;
      keys.push(...textsOf(answer.body, "Key").map((key) => key.slice(prefix.length)));
      const [token] = textsOf(answer.body, "NextContinuationToken");
      if (token !== undefined) url.searchParams.set("continuation-token", token);
      else if (textsOf(answer.body, "IsTruncated")[0] !== "true") return keys;
      else throw new Failure("Archive_Refused", `${name} lists only some objects; use a store that has ListObjectsV2`);
    }
  };

  return {
    name,

    async get(key, range) {
      const answer = await send(new URL(key, base), undefined, range && `bytes=${range[0]}-${range[1] - 1}`);
      if (answer.status === 404 && errorCodeOf(answer) === "")
        throw away(`${name} answers 404, but not as an S3 store`);
      return answer.status === 404 || answer.status === 416 ? undefined : bodyOf(answer, range && 206);
    },

    async put(key, bytes) {
      let answer = await send(new URL(key, base), bytes);
      if (answer.status === 404 && (await send(inPath.root, new Uint8Array())).status === 200)
        answer = await send(new URL(key, base), bytes); // the bucket was missing
      bodyOf(answer);
    },

    async keysIn(folder) {
      const first = await list(inPath, folder);
      if (Array.isArray(first)) return first;
      // If the host names the bucket, the store took that request for one of an object.
      const second = isBusy(first) || errorCodeOf(first) === "NoSuchBucket" ? first : await list(inHost, folder);
      if (Array.isArray(second)) return second;
      throw failureOf(errorCodeOf(first) === "NoSuchKey" ? second : first);
    },
  };
}

function isBusy({ status }: OutboundAnswer): boolean {
  return status >= 500 || status === 429;
}

function errorCodeOf({ body }: OutboundAnswer): string {
  return textsOf(body, "Code")[0]?.slice(0, 80) ?? "";
}

/** The texts of an element in S3's XML. The archive's keys have no character that XML escapes. */
function textsOf(xml: Buffer, element: string): string[] {
  return [...xml.toString().matchAll(new RegExp(`<${element}>([^<]+)<`, "g"))].map(([, text]) => text!);
}
