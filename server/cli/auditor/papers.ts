import { mkdir, readdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";

import { unzipSync } from "fflate";

import { Failure } from "../../base/failure.ts";
import type { PapersQuery } from "../../schemas/papers.ts";
import { readTable } from "../../protocol/files/table.ts";
import type { VerbResult } from "../verb.ts";
import { facilityNamed, openApi, type ApiOptions } from "./portalApi.ts";

// `rackbond auditor papers`: saves a facility's working papers into a folder.

/** The paths that working papers have. The archive comes from a server, which must not write anywhere else. */
const PATH = /^(?:(?:proofs|statements)\/)?[0-9a-z-]{1,80}\.(?:pdf|xlsx|csv|json|txt)$/;
const MAX_UNPACKED_BYTES = 1 << 29;

export interface PapersOptions extends ApiOptions, PapersQuery {
  readonly facility?: string;
  readonly out: string;
}

export async function savePapers(options: PapersOptions): Promise<VerbResult> {
  const { out } = options;
  if ((await readdir(out).catch(() => [])).length > 0)
    throw new Failure(
      "Config_PapersFolder",
      `${out} is not empty; name a new folder with --out, so that papers of two runs are not mixed`,
    );
  const api = openApi(options);
  const { address, name } = await facilityNamed(api, options.facility);
  const query = new URLSearchParams();
  for (const key of ["from", "to", "samples", "seed"] as const)
    if (options[key] !== undefined) query.set(key, options[key]);
  const { body, headers } = await api.answer("GET", `/v1/facilities/${address}/papers.zip?${query.toString()}`);
  let byteCount = 0;
  const files = unzipSync(body, {
    filter({ name: path, originalSize }) {
      byteCount += originalSize;
      if (PATH.test(path) && byteCount <= MAX_UNPACKED_BYTES) return true;
      throw new Failure(
        "Papers_BadArchive",
        `the API sent an archive that is no set of working papers (${JSON.stringify(path.slice(0, 80))}); nothing was saved; try another server`,
      );
    },
  });
  for (const [path, bytes] of Object.entries(files)) {
    await mkdir(dirname(join(out, path)), { recursive: true });
    await writeFile(join(out, path), bytes);
  }
  const exceptionCount = Number(headers["x-exception-count"]);
  const paths = Object.keys(files);
  const found = exceptionCount === 0 ? "no exceptions" : `exceptions: ${exceptionCount}, see summary.csv`;
  const arrears = arrearsIn(files["summary.csv"]);
  return {
    json: { facility: address, folder: out, files: paths, exceptionCount, arrears },
    lines: [
      ...(arrears === null ? [] : [arrears]),
      `${name}: ${paths.length} files in ${out}; begin with ${join(out, "working-papers.pdf")}`,
      found,
    ],
    isAmiss: exceptionCount !== 0,
  };
}

/** What the papers' summary says of arrears in their period; null if there were none, or if it does not say. */
function arrearsIn(summary: Uint8Array | undefined): string | null {
  const rows: string[][] = [];
  if (summary !== undefined) readTable(summary, {}, (cells) => rows.push(cells) > 0);
  const text = rows.find(([item]) => item === "Arrears")?.[1] ?? "none";
  if (text === "none") return null;
  return text.startsWith("none") ? `Arrears: ${text}` : text;
}
