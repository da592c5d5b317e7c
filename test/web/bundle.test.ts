import { expect } from "chai";
import { execFileSync } from "node:child_process";
import { readFileSync, readdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { ROOT } from "../architecture/project.ts";

interface Chunk {
  file: string;
  src?: string;
  imports?: string[];
  dynamicImports?: string[];
  css?: string[];
  assets?: string[];
}

const FIRST_PAGE_CAP_BYTES = 275_000;
const HOME = "pages/home/HomePage.tsx";

// The portal is built here, from the sources as they are.
describe("the portal's bundle", () => {
  let outDir: string;
  let manifest: Record<string, Chunk>;

  before(() => {
    outDir = mkdtempSync(join(tmpdir(), "rackbond-portal-"));
    execFileSync(join(ROOT, "node_modules", ".bin", "vite"), ["build", "--outDir", outDir, "--emptyOutDir"], {
      cwd: ROOT,
      env: { ...process.env, NODE_ENV: "development" }, // as in many developers' shells
      stdio: ["ignore", "ignore", "inherit"],
    });
    manifest = JSON.parse(readFileSync(join(outDir, ".vite", "manifest.json"), "utf8")) as Record<string, Chunk>;
  });

  after(() => rmSync(outDir, { recursive: true, force: true }));

  const filesOf = (names: string[]): Set<string> => {
    const files = new Set<string>();
    const visit = (name: string) => {
      const chunk = manifest[name];
      if (chunk === undefined) throw new Error(`${name} is not in the manifest`);
      if (files.has(chunk.file)) return;
      for (const file of [chunk.file, ...(chunk.css ?? []), ...(chunk.assets ?? [])]) files.add(file);
      chunk.imports?.forEach(visit);
    };
    names.forEach(visit);
    return files;
  };
  const scripts = (ending = "") =>
    readdirSync(join(outDir, "assets"))
      .filter((file) => file.endsWith(ending))
      .map((file) => readFileSync(join(outDir, "assets", file), "utf8"));

  it("is at most 275 kB of gzip for the first page, with its font and the parts that it loads later", () => {
    const files = [
      "index.html",
      "rackbond.svg",
      ...filesOf(["index.html", HOME, ...(manifest[HOME]!.dynamicImports ?? [])]),
    ];
    expect(files.filter((file) => file.endsWith(".woff2"))).to.have.length(1);
    const sizes = files.map((file) => gzipSync(readFileSync(join(outDir, file))).length);
    expect(sizes.reduce((sum, size) => sum + size, 0)).to.be.within(50_000, FIRST_PAGE_CAP_BYTES);
  });

  it("leaves the ABI of the released contracts out of the first page", () => {
    const first = [...filesOf(["index.html", HOME, ...(manifest[HOME]!.dynamicImports ?? [])])];
    const released = "Vault_ExitTooLow";
    expect(readFileSync(join(ROOT, "server/protocol/releasedAbi.json"), "utf8")).to.include(released);
    expect(first.filter((file) => readFileSync(join(outDir, file), "utf8").includes(released))).to.deep.equal([]);
  });

  it("carries the font's licence", () => {
    expect(readFileSync(join(outDir, "geist-license.txt"), "utf8")).to.include("SIL OPEN FONT LICENSE");
  });

  it("has the styles of each of Mantine's components that it uses", () => {
    const folder = join(ROOT, "node_modules/@mantine/core/styles");
    const classesIn = (...texts: string[]): string[] => texts.join().match(/\bm_[0-9a-f]{6,8}\b/g) ?? [];
    const [used, styled] = [new Set(classesIn(...scripts(".js"))), new Set(classesIn(...scripts(".css")))];
    const missing = readdirSync(folder).filter(
      (file) =>
        !file.includes(".layer.") &&
        classesIn(readFileSync(join(folder, file), "utf8")).some((name) => used.has(name) && !styled.has(name)),
    );
    expect(used.size).to.be.above(100);
    expect(missing, "add these to web/mantine.css").to.deep.equal([]);
  });

  it("loads a page's code with the page, and the code for charts and contracts on first use", () => {
    const first = filesOf(["index.html"]);
    const pages = Object.keys(manifest).filter((name) => /^pages\/.*Page\.tsx$/.test(name));
    expect(pages).to.have.length.above(10);
    for (const name of [...pages, "wallet/chain.ts", "components/Plot.tsx"])
      expect(first.has(manifest[name]!.file), name).to.equal(false);
    for (const name of pages.filter((page) => !/\/(?:operator|audit)\//.test(page)))
      expect(filesOf([name]).has(manifest["wallet/chain.ts"]!.file), name).to.equal(false);
  });

  it("has React's code for production, whatever NODE_ENV says", () => {
    expect(scripts().filter((text) => text.includes("jsxDEV"))).to.have.length(0);
  });

  it("carries no bytecode of a contract", () => {
    const text = scripts().join("\n");
    expect(text).to.include("Facility_"); // the contracts' interfaces are in it
    expect(text).not.to.match(/0x60[0-9a-f]{2}6040[0-9a-f]{200}/);
  });

  it("loads nothing from elsewhere", () => {
    const page = readFileSync(join(outDir, "index.html"), "utf8");
    expect(page).not.to.match(/(?:src|href)="(?:https?:)?\/\//);
    for (const text of scripts()) expect(text).not.to.match(/@import\s|url\(["']?https?:|import\(["']https?:/);
  });
});
