import { execFile } from "node:child_process";
import { promisify } from "node:util";

import { Failure, codeOf, messageOf } from "../base/failure.ts";
import { ask, outboundUrl } from "../base/outbound.ts";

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
      const { status, body } = await ask(url, options);
      if (status === 401 || status === 403)
        throw new Failure(
          "Scrape_Refused",
          `${url.href} answered with status ${status}; check the exporter's user and password, or its token`,
        );
      if (status !== 200) throw new Failure("Scrape_NoAnswer", `${url.href} answered with status ${status}`);
      return body.toString("utf8");
    },
  };
}

async function runNvidiaSmi(program: string, timeoutMs: number): Promise<string> {
  try {
    const { stdout } = await promisify(execFile)(program, QUERY, { timeout: timeoutMs, maxBuffer: LIMIT_BYTES });
    return expositionOf(stdout);
  } catch (error) {
    if (error instanceof Failure) throw error;
    if (codeOf(error) === "ENOENT")
      throw new Failure(
        "Scrape_NoAnswer",
        `${program} is not installed; install NVIDIA's driver, or name its full path`,
      );
    // The program writes its errors to standard output.
    const output = ((error as { stdout?: string }).stdout ?? "").trim();
    throw new Failure(
      "Scrape_NoAnswer",
      `${program} failed: ${output === "" ? messageOf(error) : output.split("\n")[0]}`,
    );
  }
}

/** The rows of nvidia-smi as dcgm-exporter would write them. A value in brackets, such as [N/A], is none. */
function expositionOf(csv: string): string {
  const rows = csv.split("\n").flatMap((line) => {
    if (line.trim() === "") return [];
    const [, uuid, power = "", model = ""] = /^\s*(GPU-[0-9a-fA-F-]+)\s*,([^,]*),(.*)$/.exec(line) ?? [];
    if (uuid === undefined)
      throw new Failure("Scrape_NoAnswer", `nvidia-smi returned ${JSON.stringify(line.trim().slice(0, 200))}`);
    const watts = /^[0-9.]+$/.test(power.trim()) ? power.trim() : "NaN";
    const name = model.trim().replace(/["\\]/g, "");
    return [`DCGM_FI_DEV_POWER_USAGE{UUID="${uuid}",modelName="${name}"} ${watts}\n`];
  });
  return rows.join("");
}
