import { readdirSync, readFileSync } from "node:fs";
import { join, sep } from "node:path";

const ORIGIN = "https://site.invalid";

/** The links of a built site that lead to no file or no anchor of it, and all that it would load from another host. */
export function brokenLinks(folder: string, base: string): string[] {
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" }).map((path) => path.replaceAll(sep, "/"));
  const pages = new Map(
    files.filter((path) => path.endsWith(".html")).map((path) => [path, readFileSync(join(folder, path), "utf8")]),
  );
  const faultOf = (page: string, tag: string, link: string): string | undefined => {
    const url = new URL(link, `${ORIGIN}${base}${page}`);
    if (url.origin !== ORIGIN) return tag === "a" || url.protocol === "data:" ? undefined : "is on another host";
    const target = decodeURIComponent(url.pathname.slice(base.length)).replace(/(?<=^|\/)$/, "index.html");
    if (!url.pathname.startsWith(base) || !files.includes(target)) return "leads to no file";
    const anchor = decodeURIComponent(url.hash.slice(1));
    return anchor === "" || pages.get(target)?.includes(` id="${anchor}"`) ? undefined : "names no heading";
  };
  return [...pages].flatMap(([page, html]) =>
    [...html.matchAll(/<(\w+)(?: [^<>]*?)? (?:href|src)="([^"]*)"/g)].flatMap(([, tag, link]) => {
      const fault = faultOf(page, tag!, link!);
      return fault === undefined ? [] : `${page}: ${link} ${fault}`;
    }),
  );
}
