import { pathsOf, fileText } from "./files.ts";

/** What the compiler made of a contract, library or interface. */
export interface Artifact {
  readonly path: string;
  readonly contractName: string;
  readonly sourceName: string;
  readonly abi: readonly unknown[];
  readonly bytecode: string;
  readonly buildInfoId: string;
}

/** Whether a contract's file is shipped. Of the mocks only the test money is, which `rackbond deploy` can deploy. */
export function isShipped(path: string): boolean {
  return !path.includes("/mocks/") || path.includes("/mocks/TestStable");
}

export function shippedArtifacts(): Artifact[] {
  return pathsOf("artifacts/contracts/**/*.json")
    .filter(isShipped)
    .map((path) => ({ ...(JSON.parse(fileText(path)) as Artifact), path }));
}
