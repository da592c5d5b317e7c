import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";

import { rolldown } from "rolldown";

import { withoutBytecode } from "./withoutBytecode.ts";

/** An HTML page with its styles, its script and `licences` inside it, so that it loads nothing else. */
export async function selfContained(file: string, licences: string): Promise<string> {
  const html = readFileSync(file, "utf8").replace(
    /<link rel="stylesheet" href="(.+)" \/>/,
    (_link, path: string) => `<style>${readFileSync(join(dirname(file), path), "utf8")}</style>`,
  );
  const [tag, source] = /<script type="module" src="(.+)"><\/script>/.exec(html)!;
  const build = await rolldown({
    input: join(dirname(file), source!),
    platform: "browser",
    plugins: [withoutBytecode()],
  });
  try {
    const { output } = await build.generate({ format: "es", codeSplitting: false, comments: false, minify: true });
    const code = `/*\n${licences.replaceAll("*/", "* /")}*/\n${output[0].code}`;
    return html.replace(tag, () => `<script type="module">${code.replace(/<(?=\/script|!--)/gi, "\\x3c")}</script>`);
  } finally {
    await build.close();
  }
}
