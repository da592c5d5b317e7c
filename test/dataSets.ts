import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type { Context } from "mocha";

import { needs } from "./needs.ts";

// Public data that the repository does not hold. The optional variable SUITE_DATA names a folder with these folders.

const SOURCES = {
  attestation: "the SDK's test claims in NVIDIA/nvtrust",
  azure_llm: "the LLM inference traces of 2023 in Azure/AzurePublicDataset",
  dcgm: "the scrapes in NVIDIA/aicr and cncf/k8s-ai-conformance",
  prices: "the daily offers of gpurentalprices.com, with their medians",
};
type Name = keyof typeof SOURCES;

/** The folder of a data set; undefined if it is not here. */
export function dataSet(name: Name): string | undefined {
  const root = process.env["SUITE_DATA"] ?? "";
  if (root === "") return undefined;
  if (!existsSync(root)) throw new Error(`SUITE_DATA names ${root}, which does not exist. Correct or unset it.`);
  const folder = resolve(root, name);
  return existsSync(folder) ? folder : undefined;
}

/** The folder of a data set. The test is skipped if that is not here. */
export function needsDataSet(mocha: Context, name: Name): string {
  const folder = dataSet(name);
  needs(mocha, folder !== undefined, `put ${SOURCES[name]} into $SUITE_DATA/${name}`);
  return folder!;
}
