import { readdir } from "node:fs/promises";
import { join } from "node:path";

import { Failure } from "../../base/failure.ts";
import { fetchCollateral, unpackedPapers, writePapers } from "../../base/savedPapers.ts";
import type { CollateralQuery } from "../../schemas/papers.ts";
import type { VerbResult } from "../verb.ts";
import { facilityNamed, openApi, type ApiOptions } from "./portalApi.ts";

// `rackbond auditor papers`: saves a facility's working papers, or a collateral report, into a folder.

export interface PapersOptions extends ApiOptions, CollateralQuery {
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
  if (options.holder !== undefined || options.lot !== undefined) return await saveCollateral(options);
  if ((options.lifeMonths ?? options.advanceRate ?? options.lender ?? options.borrower) !== undefined)
    throw new Failure(
      "Config_Invalid",
      "a loan's terms and names belong to a collateral report; add --holder or --lot",
    );
  const api = openApi(options);
  const { address, name } = await facilityNamed(api, options.facility);
  const query = new URLSearchParams();
  for (const key of ["from", "to", "samples", "seed"] as const)
    if (options[key] !== undefined) query.set(key, options[key]);
  const { body, headers } = await api.answer("GET", `/v1/facilities/${address}/papers.zip?${query.toString()}`);
  const { files, summary } = unpackedPapers(body);
  await writePapers(out, files);
  const exceptionCount = Number(headers["x-exception-count"]);
  const paths = Object.keys(files);
  const isCompared = summary.get("Balances")?.includes("NOT COMPARED") !== true;
  const faults = [
    ...(exceptionCount === 0 ? [] : [`exceptions: ${exceptionCount}, see summary.csv`]),
    ...(isCompared
      ? []
      : ["the balances were NOT COMPARED with the contract, because the node lacks that day's state"]),
  ];
  const arrears = arrearsIn(summary);
  return {
    json: { facility: address, folder: out, files: paths, exceptionCount, areBalancesCompared: isCompared, arrears },
    lines: [
      ...(arrears === null ? [] : [arrears]),
      `${name}: ${paths.length} files in ${out}; begin with ${join(out, "working-papers.pdf")}`,
      faults.join("; ") || "no exceptions",
    ],
    isAmiss: exceptionCount !== 0,
  };
}

async function saveCollateral({ api, out, ...query }: PapersOptions): Promise<VerbResult> {
  const { files, summary, lines, isFinal, exceptionCount } = await fetchCollateral(api, query);
  await writePapers(out, files);
  const paths = Object.keys(files);
  return {
    json: { folder: out, files: paths, exceptionCount, isFinal, summary: Object.fromEntries(summary) },
    lines: [
      ...lines,
      ...(isFinal ? [] : ["Provisional: not all hours of the period are reported and final yet."]),
      `${paths.length} files in ${out}; begin with ${join(out, "collateral-report.pdf")}`,
    ],
    isAmiss: exceptionCount !== 0,
  };
}

/** What the papers' summary says of arrears in their period; null if there were none, or if it does not say. */
function arrearsIn(summary: ReadonlyMap<string, string>): string | null {
  const text = summary.get("Arrears") ?? "none";
  if (text === "none") return null;
  return text.startsWith("none") ? `Arrears: ${text}` : text;
}
