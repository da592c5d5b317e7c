import { execFileSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, rmSync } from "node:fs";
import { dirname, join, posix } from "node:path";

// Each Markdown file of the repository is a page of the site, at the same path. A README is the page of its folder.

const PICTURE = /^docs\/.*\.(?:png|svg)$/;

export const isPage = (path: string) => path.endsWith(".md");

/** Every file that is in git, or would be after the next commit. */
export function repositoryFiles(root: string): string[] {
  const args = ["-c", "safe.directory=*", "ls-files", "-z", "--cached", "--others", "--exclude-standard"];
  return execFileSync("git", args, { cwd: root, encoding: "utf8" })
    .split("\0")
    .filter((path) => path !== "" && existsSync(join(root, path)));
}

export function sitePath(path: string): string {
  return path.replace(/(?<=^|\/)README\.md$/, "index.md");
}

/** Fills the generator's folder with copies of the pages and their pictures, so that it sees nothing else. */
export function copyPages(root: string, files: readonly string[], folder: string): void {
  rmSync(folder, { recursive: true, force: true });
  for (const path of files.filter((one) => isPage(one) || PICTURE.test(one))) {
    const copy = join(folder, sitePath(path));
    mkdirSync(dirname(copy), { recursive: true });
    copyFileSync(join(root, path), copy);
  }
}

/** The address under which GitHub shows the files of the commit that a workflow builds; undefined outside a workflow. */
export function sourceAddress(env: Record<string, string | undefined>): string | undefined {
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: name, GITHUB_SHA: commit } = env;
  return server && name && commit ? `${server}/${name}/tree/${commit}` : undefined;
}

/**
 * Where a page's link leads on the site. A link to a source file leads to the repository, and is undefined if the
 * repository's address is unknown. A link to nothing stays a link, so that the check of the built site finds it.
 */
export function linkTarget(page: string, link: string, files: readonly string[], source?: string): string | undefined {
  if (/^(?:[a-z][a-z+.-]*:|#)/i.test(link)) return link;
  const [file = "", anchor = ""] = link.split(/(?=#)/);
  const path = posix.join(posix.dirname(page), decodeURI(file)).replace(/\/$/, "");
  const readme = posix.join(path, "README.md");
  if (files.includes(readme)) return `/${sitePath(readme)}${anchor}`;
  const isSource = !isPage(path) && files.some((one) => one === path || one.startsWith(`${path}/`));
  return isSource ? source && `${source}/${encodeURI(path)}${anchor}` : `/${sitePath(path)}${anchor}`;
}
