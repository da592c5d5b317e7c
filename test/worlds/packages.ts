import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";

import { makePackage, type MadePackage, type PACKAGES } from "../../scripts/packages/make.ts";
import { builtOnce } from "./once.ts";

export interface InstalledPackage extends MadePackage {
  /** The folder node_modules that has the package. */
  readonly modules: string;
}

/** A shipped package, which is made and installed once in a run. It depends on nothing, so no registry is asked. */
export async function installedPackage(name: keyof typeof PACKAGES): Promise<InstalledPackage> {
  const folder = await builtOnce(`package-${name}`, async (empty) => {
    const made = await makePackage(name, join(empty, "made"));
    await promisify(execFile)("npm", [
      "install",
      "--offline",
      "--no-audit",
      "--no-fund",
      "--prefix",
      empty,
      made.archive,
    ]);
    writeFileSync(join(empty, "made.json"), JSON.stringify(made));
  });
  const made = JSON.parse(readFileSync(join(folder, "made.json"), "utf8")) as MadePackage;
  return { ...made, modules: join(folder, "node_modules") };
}
