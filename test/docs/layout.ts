import type { TextFile } from "../architecture/rules/files.ts";
import { links } from "./markdown.ts";

// Where the pages of the manual lie, and how long they may be.

const MANUAL_PAGE = /^docs\/(?:guide|guide\/running|rules|reference)\/[^/]+\.md$/;
const DECISION = /^docs\/adr\/[^/]+\.md$/;

/** The most words of a page; the first pattern that matches counts. */
const WORD_LIMITS: [RegExp, number][] = [
  [/^README\.md$/, 700],
  [/^CHANGELOG\.md$/, 1_200],
  [/^CONTRIBUTING\.md$/, 1_700],
  [DECISION, 500],
  [/^docs\/reference\/(?:errors|events|gas|routes|settings)\.md$/, Infinity], // generated from the code
  [/^docs\/rules\//, 6_000],
  [/^/, 2_500],
];

/** Files directly in docs/, and pages outside its four folders. */
export function looseFiles(paths: string[]): string[] {
  const isStrayPage = (path: string) => path.endsWith(".md") && !MANUAL_PAGE.test(path) && !DECISION.test(path);
  return paths.filter((path) => path.startsWith("docs/") && (path.split("/").length === 2 || isStrayPage(path)));
}

/** Pages of the manual that the README does not link to. */
export function unlistedPages(paths: string[], readme: string): string[] {
  const linked = new Set(links(readme).map((link) => link.split("#")[0]));
  return paths.filter((path) => MANUAL_PAGE.test(path) && !linked.has(path));
}

/** Counts what has a letter or a digit, so the bars of a table are no words. */
export function wordCount(text: string): number {
  return text.split(/\s+/).filter((word) => /[\p{L}\p{N}]/u.test(word)).length;
}

export function longPages(pages: TextFile[]): string[] {
  return pages.flatMap(({ path, text }) => {
    const [, limit] = WORD_LIMITS.find(([pattern]) => pattern.test(path))!;
    const count = wordCount(text);
    return count > limit ? [`${path} has ${count} words; the limit is ${limit}`] : [];
  });
}
