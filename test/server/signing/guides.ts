import { globSync, readFileSync } from "node:fs";

/** What follows `rackbond` in each command of the guides, up to a pipe, a redirection or a comment. */
export function readGuideLines(): string[] {
  const blocks = globSync("docs/guide/**/*.md").flatMap((file) =>
    [...readFileSync(file, "utf8").matchAll(/^ *```sh.*\n([^]*?)^ *```/gm)].map(([, block]) => block!),
  );
  const commands = blocks.flatMap((block) => [
    ...block.replace(/ *\\\n */g, " ").matchAll(/^ *(?:\w+=\S+ )*(?:npm run (?:-s )?rackbond --|rackbond) (.*)$/gm),
  ]);
  return [...new Set(commands.map(([, line]) => line!.replace(/ +[|>#&].*$/, "")))].sort();
}
