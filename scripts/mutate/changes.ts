// Finds the lines of the contracts that differ from a commit.
import { execFileSync } from "node:child_process";

/** The numbers of the new and changed lines in each contract that git tracks, without the mocks. */
export function changedLines(root: string, commit: string): Map<string, Set<number>> {
  const form = ["--unified=0", "--no-prefix", "--no-color", "--no-ext-diff", "--diff-filter=d"];
  const args = ["diff", ...form, "--end-of-options", commit, "--", "contracts/*.sol", ":!contracts/mocks"];
  const diff = execFileSync("git", args, { cwd: root, encoding: "utf8", maxBuffer: 2 ** 26 });
  const files = diff.split(/^\+\+\+ /m).slice(1);
  return new Map(
    files.map((text) => {
      const lines = [...text.matchAll(/^@@ \S+ \+(\d+)(?:,(\d+))? @@/gm)].flatMap(([, first, count = "1"]) =>
        Array.from({ length: Number(count) }, (_, index) => Number(first) + index),
      );
      return [text.slice(0, text.indexOf("\n")), new Set(lines)];
    }),
  );
}
