import { readFileSync } from "node:fs";
import { join } from "node:path";

import { ROOT } from "../../architecture/project.ts";

/** The commands of the first block below a heading of a guide. A comment names the party that runs one. */
export function readGuideLines(page: string, heading: string) {
  const text = readFileSync(join(ROOT, "docs/guide", page), "utf8");
  const block = /^```sh\n([^]*?)^```/m.exec(text.slice(text.indexOf(heading)))![1]!;
  return block
    .trimEnd()
    .split("\n")
    .map((line) => {
      const [, words, party] = /^rackbond (.*?)(?: +# (\w+))?$/.exec(line)!;
      const fill = (values: Record<string, string>) =>
        words!.replaceAll(/"\$(\w+)"/g, (_, name: string) => values[name]!);
      return { party, fill };
    });
}
