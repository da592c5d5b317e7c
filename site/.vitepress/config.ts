import { copyFileSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";

import { defineConfig, type Plugin } from "vitepress";

import { brokenLinks } from "../brokenLinks.ts";
import { copyPages, isPage, linkTarget, repositoryFiles, sitePath, sourceAddress } from "../pages.ts";
import { buildSidebar } from "../sidebar.ts";
import { gitHubMarkdown } from "./gitHubMarkdown.ts";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const PAGES = join(ROOT, "site/cache/pages");
/** The search leaves out the history and the translation, which repeat the manual's words. */
const UNSEARCHED = ["CHANGELOG.md", "README.ja.md"];

const base = `/${process.env.SITE_BASE ?? ""}/`.replace(/\/+/g, "/");
const source = sourceAddress(process.env);
const files = repositoryFiles(ROOT);
copyPages(ROOT, files, PAGES);

/** Copies a page again when it is saved, so that the preview follows the editor. */
const followEdits: Plugin = {
  name: "follow-edits",
  configureServer({ watcher }) {
    const originals = files.filter(isPage).map((path) => join(ROOT, path));
    watcher.add(originals).on("change", (file) => {
      if (originals.includes(file)) copyFileSync(file, join(PAGES, sitePath(relative(ROOT, file))));
    });
  },
};

export default defineConfig({
  title: "Rackbond",
  description: "The manual of Rackbond, which finances GPUs against their leases",
  lang: "en",
  base,
  srcDir: PAGES,
  outDir: join(ROOT, "dist/site"),
  head: [["link", { rel: "icon", href: `${base}rackbond.svg` }]],
  metaChunk: true,
  markdown: gitHubMarkdown((page, link) => linkTarget(page, link, files, source)),
  // VitePress' own check knows no anchors, so the built pages are checked instead.
  ignoreDeadLinks: true,
  buildEnd({ outDir }) {
    const broken = brokenLinks(outDir, base);
    if (broken.length > 0) throw new Error(`Correct these links:\n${broken.join("\n")}`);
  },
  vite: {
    publicDir: join(ROOT, "web/public"),
    server: { fs: { allow: [join(ROOT, "site"), join(ROOT, "web")] } },
    plugins: [followEdits],
    // The index of the search is one large file, which loads only when somebody searches.
    build: { chunkSizeWarningLimit: 2000 },
  },
  themeConfig: {
    logo: "/rackbond.svg",
    nav: [
      { text: "Tutorial", link: "/docs/guide/tutorial" },
      { text: "Manual", link: "/docs/" },
      ...(source === undefined ? [] : [{ text: "Source", link: source }]),
    ],
    sidebar: buildSidebar(files, (path) => readFileSync(join(ROOT, path), "utf8")),
    outline: [2, 3],
    search: {
      provider: "local",
      options: {
        detailedView: true,
        _render: (text, env, md) => (UNSEARCHED.includes(env.relativePath) ? "" : md.render(text, env)),
      },
    },
  },
});
