import { execFile } from "node:child_process";
import { copyFileSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";

import { VERSION } from "../../server/base/version.ts";
import { selfContained } from "./page.ts";
import { bundle } from "./bundle.ts";
import { ROOT } from "./files.ts";

const run = promisify(execFile);

/** What is shipped, by name. The folder packages/NAME has its manifest, its program and the files that go with it. */
export const PACKAGES = {
  agent: {
    program: "program.ts",
    files: ["README.md", "Containerfile", "kubernetes.yaml", "rackbond-agent.service"],
    /** Packages that the program loads only when they are needed, and that are not shipped. */
    optional: ["pkcs11js"],
  },
  exit: {
    program: "program.ts",
    files: ["README.md"],
    optional: ["pkcs11js"],
    page: "web/exit/page.html",
  },
} as const satisfies Record<string, PackagePlan>;

interface PackagePlan {
  readonly program: string;
  readonly files: readonly string[];
  readonly optional: readonly string[];
  /** A page that is shipped as one file, in the package and beside it. It uses no package that the program lacks. */
  readonly page?: string;
}

/** A package that was made. */
export interface MadePackage {
  /** The file that npm installs. */
  readonly archive: string;
  /** The program in one file. */
  readonly program: string;
  /** The names of the packages that are in the program. */
  readonly bundled: readonly string[];
}

interface Manifest {
  readonly version: string;
  readonly license: string;
  readonly bin: string;
}

/** Makes the npm package of a name in the folder `to`, whose content is replaced. */
export async function makePackage(name: keyof typeof PACKAGES, to: string): Promise<MadePackage> {
  const plan: PackagePlan = PACKAGES[name];
  const from = join(ROOT, "packages", name);
  const folder = join(to, "package");
  rmSync(to, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  const { code, packages } = await bundle(ROOT, join(from, plan.program), plan.optional);
  if (plan.page !== undefined) {
    const html = await selfContained(join(ROOT, plan.page), licencesOf(packages));
    for (const place of [folder, to]) writeFileSync(join(place, `rackbond-${name}.html`), html);
  }
  const manifest = JSON.parse(readFileSync(join(from, "package.json"), "utf8")) as Manifest;
  const program = join(folder, manifest.bin);
  writeFileSync(program, code, { mode: 0o755 });
  writeFileSync(join(folder, "package.json"), JSON.stringify({ ...manifest, version: VERSION }, null, 2));
  for (const file of plan.files) copyFileSync(join(from, file), join(folder, file));
  writeFileSync(join(folder, "THIRD-PARTY-LICENSES.txt"), licencesOf(packages));
  return { archive: await pack(folder, to), program, bundled: [...packages.keys()] };
}

/** Packs a folder, with the project's licence, into an archive in the folder `to`. Returns its path. */
export async function pack(folder: string, to: string): Promise<string> {
  copyFileSync(join(ROOT, "LICENSE"), join(folder, "LICENSE"));
  const { stdout } = await run("npm", ["pack", "--json", "--ignore-scripts", "--pack-destination", to], {
    cwd: folder,
    shell: process.platform === "win32", // npm is a .cmd file there
  });
  const [packed] = JSON.parse(stdout) as [{ filename: string }];
  return join(to, packed.filename);
}

/** The licences of the packages that are in a program. They must go with every copy of it. */
export function licencesOf(packages: ReadonlyMap<string, string>): string {
  const texts = [...packages].sort().map(([name, folder]) => {
    const { version, license } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as Manifest;
    const files = readdirSync(folder).filter((file) => /^(?:licen[cs]e|notice)/i.test(file));
    return [`${name} ${version}: ${license}`, ...files.map((file) => readFileSync(join(folder, file), "utf8").trim())];
  });
  return `${texts.map((parts) => parts.join("\n\n")).join(`\n\n${"-".repeat(80)}\n\n`)}\n`;
}
