import { statSync } from "node:fs";
import { join, relative, resolve } from "node:path";

import { messageOf } from "../server/base/failure.ts";
import { clientLibrary } from "./packages/client.ts";
import { contractsLibrary } from "./packages/contracts.ts";
import { canMakeExecutable, makeExecutable } from "./packages/executable.ts";
import { makeLibrary } from "./packages/library.ts";
import { PACKAGES, makePackage } from "./packages/make.ts";

// Makes what is shipped beside the platform: `npm run package -- NAME`. The files go to dist/NAME.

const [asked = "", ...files] = process.argv.slice(2);
const names = [...Object.keys(PACKAGES), "client", "contracts"];
if (!names.includes(asked) || (files.length > 0 && asked !== "contracts")) {
  console.error(`package: name one package: npm run package -- ${names.join(" | ")} [DEPLOYMENT-FILE…]`);
  process.exit(2);
}
const to = join(import.meta.dirname, "..", "dist", asked);
try {
  if (asked === "client") show(await makeLibrary(await clientLibrary(), to), "for npm install");
  else if (asked === "contracts") {
    const library = contractsLibrary(files.map((file) => resolve(process.env["INIT_CWD"] ?? "", file)));
    show(await makeLibrary(library, to), `for npm install, ${files.length === 0 ? "without" : "with"} addresses`);
  } else await makeProgram(asked as keyof typeof PACKAGES);
} catch (error) {
  console.error(`package: ${messageOf(error)}`);
  process.exitCode = 1;
}

async function makeProgram(name: keyof typeof PACKAGES): Promise<void> {
  const { archive, program } = await makePackage(name, to);
  show(archive, "for npm install, with Node 20.15 or later");
  if (canMakeExecutable) {
    const file = join(to, `rackbond-${name}-linux-x64`);
    makeExecutable(program, file);
    show(file, "runs by itself on Linux x64");
  } else console.log("package: the single executable is made on Linux x64 only");
}

function show(file: string, what: string): void {
  const mib = (statSync(file).size / 2 ** 20).toFixed(2);
  console.log(`${relative(process.cwd(), file)}  ${mib} MiB, ${what}`);
}
