import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { brokenLinks } from "../../site/brokenLinks.ts";
import { linkTarget, sitePath, sourceAddress } from "../../site/pages.ts";
import { buildSidebar, type SidebarItem } from "../../site/sidebar.ts";
import { paths, read } from "../architecture/project.ts";

// What can be checked of the manual's site without its generator. test/site builds it.

const textOf = (path: string) => read(path, path)[0]!.text;
const linksIn = (items: SidebarItem[]): string[] =>
  items.flatMap(({ link, items: below = [] }) => [link ?? [], linksIn(below)].flat());

describe("the manual's site", () => {
  it("has each page of the manual once in its sidebar, the ten main pages first, and the others under their roles", () => {
    const sidebar = buildSidebar(paths, textOf);
    const manual = paths.filter((path) => /^docs\/.+\/.+\.md$/.test(path)).map((path) => `/${sitePath(path)}`);
    const links = linksIn(sidebar.slice(0, -1));
    expect(links).to.include.members([...manual, "/ARCHITECTURE.md"]);
    expect(links).to.deep.equal([...new Set(links)]);
    expect(sidebar[0]!.items).to.have.length(10);
    expect(sidebar[0]!.items).to.deep.include({ text: "For investors", link: "/docs/guide/investor.md" });
    const lessee = sidebar.flatMap(({ items = [] }) => items).find(({ text }) => text === "Lessee");
    expect(lessee?.items).to.deep.equal([{ text: "For lessees", link: "/docs/guide/lessee.md" }]);
  });

  it("leads to its own pages, and to source files only if the workflow names the repository", () => {
    const files = ["README.md", "docs/a.md", "docs/adr/README.md", "server/keeper/keeper.ts"];
    const source = sourceAddress({ GITHUB_SERVER_URL: "https://a.example", GITHUB_REPOSITORY: "b/c", GITHUB_SHA: "d" });
    const targets = (address?: string) =>
      ["../README.md#top", "adr", "gone.ts", "../server/keeper/keeper.ts#L3", "../server/"].map((link) =>
        linkTarget("docs/a.md", link, files, address),
      );
    const own = ["/index.md#top", "/docs/adr/index.md", "/docs/gone.ts"];
    const tree = "https://a.example/b/c/tree/d";
    expect(targets(source)).to.deep.equal([...own, `${tree}/server/keeper/keeper.ts#L3`, `${tree}/server`]);
    expect(targets(sourceAddress({}))).to.deep.equal([...own, undefined, undefined]);
  });

  it("finds a missing file, a missing anchor, a link outside its base, and a load from another host", () => {
    const good = [
      '<a href="/m/docs/#2-credit">',
      '<a class="b" href="docs/index.html">',
      '<a href="https://a.example">',
    ];
    const bad = [
      '<a href="/m/gone.html">',
      '<a href="/m/docs/#credit">',
      '<a href="/docs/">',
      '<img alt="" src="https://a.example/b.png">',
    ];
    const folder = mkdtempSync(join(tmpdir(), "rackbond-site-"));
    try {
      mkdirSync(join(folder, "docs"));
      writeFileSync(join(folder, "docs/index.html"), '<h2 id="2-credit">');
      writeFileSync(join(folder, "index.html"), [...good, ...bad].join(""));
      expect(brokenLinks(folder, "/m/")).to.deep.equal([
        "index.html: /m/gone.html leads to no file",
        "index.html: /m/docs/#credit names no heading",
        "index.html: /docs/ leads to no file",
        "index.html: https://a.example/b.png is on another host",
      ]);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  it("has a lock file of its own, which names no registry", () => {
    expect(textOf("site/package-lock.json")).to.contain('"node_modules/vitepress"').and.not.contain('"resolved"');
    expect(textOf("package-lock.json")).not.to.match(/vitepress|mermaid/);
  });
});
