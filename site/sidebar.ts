import { posix } from "node:path";

import { isPage, sitePath } from "./pages.ts";

// The sidebar follows the manual's index: its sections, the bold role or subject of each line, and the linked pages.

const INDEX = "docs/README.md";

export interface SidebarItem {
  text: string;
  link?: string;
  collapsed?: boolean;
  items?: SidebarItem[];
}

export function buildSidebar(files: readonly string[], read: (path: string) => string): SidebarItem[] {
  const pages = files.filter(isPage);
  const unlisted = new Set(pages.filter((path) => path !== INDEX));

  /** The items for those of these pages that are not listed yet. A folder's README brings the pages beside it. */
  const take = (paths: string[]): SidebarItem[] =>
    paths.flatMap((path) => {
      if (!unlisted.delete(path)) return [];
      const item = { text: titleIn(read(path)) ?? path, link: `/${sitePath(path)}` };
      const isFolder = /^docs\/.*\/README\.md$/.test(path);
      const items = isFolder ? take(pages.filter((one) => posix.dirname(one) === posix.dirname(path))) : [];
      return items.length === 0 ? item : { ...item, collapsed: true, items };
    });

  const sections = read(INDEX)
    .split(/^## /m)
    .slice(1)
    .map((section) => {
      const [heading = "", ...lines] = section.split(/^- /m);
      const items = lines.flatMap((line): SidebarItem[] => {
        const linked = take(linkedPages(line));
        const role = /^\*\*(.+?):?\*\*/.exec(line)?.[1];
        return role === undefined ? linked : [{ text: role, collapsed: true, items: linked }];
      });
      return { text: heading.split("\n")[0]!, items };
    });

  const folders = [...unlisted]
    .filter((path) => path.includes("/"))
    .map((path) => ({ text: path.replace(/\/README\.md$/, ""), link: `/${sitePath(path)}` }));
  return [...sections, { text: "The source, by folder", collapsed: true, items: folders }];
}

function linkedPages(text: string): string[] {
  return [...text.matchAll(/\]\(([^)#]+\.md)[^)]*\)/g)].map(([, link]) => posix.join(posix.dirname(INDEX), link!));
}

/** A page's title as HTML, which the theme expects. */
function titleIn(text: string): string | undefined {
  return /^# (.+)/m.exec(text)?.[1]!.replaceAll("`", "").replaceAll("&", "&amp;").replaceAll("<", "&lt;");
}
