import { links } from "./markdown.ts";

// Where the pages of the manual lie.

const MANUAL_PAGE = /^docs\/(?:guide|guide\/running|rules|reference)\/[^/]+\.md$/;
const DECISION = /^docs\/adr\/[^/]+\.md$/;

export const INDEX = "docs/README.md";

/** Files beside the index, and pages outside the four folders. */
export function looseFiles(paths: string[]): string[] {
  const isStrayPage = (path: string) => path.endsWith(".md") && !MANUAL_PAGE.test(path) && !DECISION.test(path);
  return paths.filter(
    (path) => path.startsWith("docs/") && path !== INDEX && (path.split("/").length === 2 || isStrayPage(path)),
  );
}

/** Pages of the manual that the index does not link to. */
export function unlistedPages(paths: string[], index: string): string[] {
  const linked = new Set(links(index).map((link) => `docs/${link.split("#")[0]}`));
  return paths.filter((path) => MANUAL_PAGE.test(path) && !linked.has(path));
}
