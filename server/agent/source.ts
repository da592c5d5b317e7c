import { execFile } from "node:child_process";
import { promisify } from "node:util";

import { Failure, codeOf, messageOf } from "../base/failure.ts";
import { sendOutbound, outboundUrl } from "../base/outbound.ts";
import { printable } from "../protocol/printable.ts";

// Where the agent reads the metrics of a host's GPUs: exporters, or the program nvidia-smi.

/** What exporters ask for. It is read for every scrape, so that a token can be replaced while the agent runs. */
export interface ExporterAccess {
  /** The value of the header `authorization`. */
  readonly authorization?: () => string;
  /** In PEM: the authorities that are trusted instead of Node's own. */
  readonly authorities?: () => Buffer;
  /** Whether exporters in a private network may be asked by plain http. */
  readonly isPrivateHttpAllowed?: boolean;
}

/** A source of metrics in the Prometheus text format. */
export interface Source {
  readonly name: string;
  read(): Promise<string>;
}

const LIMIT_BYTES = 4_000_000;
const QUERY = ["--query-gpu=uuid,power.draw,name", "--format=csv,noheader,nounits"];
const LOST = /device handle|GPU is lost/i;
/** The largest servers have 16 GPUs. */
const MAX_INDEX_COUNT = 16;

/** Whether an exporter's address is the program nvidia-smi, with its path or without. */
export function isNvidiaSmi(place: string): boolean {
  return /^(?:\/(?:[^/]+\/)*)?nvidia-smi$/.test(place);
}

/** Opens an exporter by its address, or nvidia-smi. Refuses an address that must not be asked. */
export function openSource(place: string, timeoutMs: number, access: ExporterAccess = {}): Source {
  if (isNvidiaSmi(place)) return { name: place, read: () => runNvidiaSmi(place, timeoutMs) };
  const { isPrivateHttpAllowed = false } = access;
  const url = outboundUrl(place, "an exporter's address", isPrivateHttpAllowed);
  return {
    name: url.href,
    async read() {
      const { authorization, authorities } = access;
      const options = {
        timeoutMs,
        limitBytes: LIMIT_BYTES,
        isPrivateAllowed: true,
        isPrivateHttpAllowed,
        ...(authorization === undefined ? {} : { headers: { authorization: authorization() } }),
        ...(authorities === undefined ? {} : { tls: { ca: authorities() } }),
      };
      const { status, body } = await sendOutbound(url, options);
      if (status === 401 || status === 403)
        throw new Failure(
          "Scrape_Refused",
          `${url.href} answered with status ${status}; check the exporter's user and password, or its token`,
        );
      if (status !== 200)
        throw new Failure(
          "Scrape_NoAnswer",
          `${url.href} answered with status ${status}; check the exporter's address and credentials`,
        );
      return body.toString("utf8");
    },
  };
}

/**
 * The rows of the boards that answer. With one GPU lost, the program fails, with or without the other boards' rows. In
 * the second case they still answer one by one.
 */
async function runNvidiaSmi(program: string, timeoutMs: number): Promise<string> {
  const outputOf = async (...more: string[]) => {
    const limits = { timeout: timeoutMs, maxBuffer: LIMIT_BYTES };
    try {
      return (await promisify(execFile)(program, [...QUERY, ...more], limits)).stdout;
    } catch (error) {
      if (codeOf(error) === "ENOENT")
        throw new Failure(
          "Scrape_NoAnswer",
          `${program} is not installed; install NVIDIA's driver, or name its full path`,
        );
      // The program writes its errors to standard output.
      return ((error as { stdout?: string }).stdout ?? "").trim() || messageOf(error);
    }
  };
  const output = await outputOf();
  let rows = expositionOf(output);
  if (rows === "" && LOST.test(output)) {
    const indexes = Array.from({ length: MAX_INDEX_COUNT }, (_, index) => String(index));
    rows = (await Promise.all(indexes.map((index) => outputOf("-i", index)))).map(expositionOf).join("");
  }
  if (rows !== "" || output.trim() === "") return rows;
  throw new Failure(
    "Scrape_NoAnswer",
    `${program} failed: ${printable(output.trim().split("\n")[0]!.slice(0, 200))}; run it by hand as the agent's user`,
  );
}

/** The boards' rows as dcgm-exporter would write them. A value in brackets, such as [N/A], is none. */
function expositionOf(csv: string): string {
  const rows = csv.split("\n").flatMap((line) => {
    const [, uuid, power = "", model = ""] = /^\s*(GPU-[0-9a-fA-F-]+)\s*,([^,]*),(.*)/.exec(line) ?? [];
    if (uuid === undefined) return [];
    const watts = /^[0-9.]+$/.test(power.trim()) ? power.trim() : "NaN";
    const name = model.trim().replace(/["\\]/g, "");
    return [`DCGM_FI_DEV_POWER_USAGE{UUID="${uuid}",modelName="${name}"} ${watts}\n`];
  });
  return rows.join("");
}
