import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { chromium, type Browser, type Page } from "playwright-core";

import { scaledMs } from "../../server/base/timeLimit.ts";
import { sitePath } from "../../site/pages.ts";
import { launch } from "../../world/launch.ts";
import { read, ROOT } from "../architecture/project.ts";
import { anchors, blocks } from "../docs/markdown.ts";
import { CHROMIUM } from "../e2e/stage.ts";
import { needs } from "../needs.ts";

// The manual's site, built as the workflow builds it. The build fails on a broken link or anchor.

const SITE = join(ROOT, "site");
const BUILT = join(ROOT, "dist/site");
const WORKFLOW = {
  SITE_BASE: "/manual",
  GITHUB_SERVER_URL: "https://git.example",
  GITHUB_REPOSITORY: "owner/name",
  GITHUB_SHA: "0a1b",
};
/** No server listens here: the test answers the browser's requests from the built files. */
const ADDRESS = "http://127.0.0.1/manual/";

const PAGES = read("", ".md").map(({ path, text }) => ({ file: sitePath(path).replace(/md$/, "html"), text }));
const run = (...command: string[]) => launch(command, { folder: SITE, variables: WORKFLOW }).output();
const htmlOf = (file: string) => readFileSync(join(BUILT, file), "utf8");

describe("the manual's site, built", function () {
  this.timeout(900_000);

  before(async () => {
    await run("npm", "ci", "--no-audit", "--no-fund");
    await run("npm", "run", "build");
  });

  it("has the right types", () => run(process.execPath, join(ROOT, "node_modules/typescript-native/bin/tsc")));

  it("has GitHub's anchors on every page", () => {
    for (const { file, text } of PAGES) {
      const ids = htmlOf(file).match(/(?<= id=")[^"]+/g);
      expect(ids, file).to.include.members([...anchors(text)]);
    }
  });

  it("links to source files in the workflow's repository", () => {
    expect(htmlOf("ARCHITECTURE.html")).to.contain('href="https://git.example/owner/name/tree/0a1b/contracts/');
  });

  it("keeps angle brackets and braces as text", async () => {
    const script = `
      import { createMarkdownRenderer } from "vitepress";
      import { gitHubMarkdown } from "./.vitepress/gitHubMarkdown.ts";
      const md = await createMarkdownRenderer(".", gitHubMarkdown((_, link) => link));
      console.log(md.render(process.argv[1]));`;
    const html = await run(process.execPath, "--input-type=module", "-e", script, "<file> is {{x}}<br>`{{y}}` {z}");
    expect(html.trim()).to.equal("<p>&lt;file&gt; is &#123;{x}}<br><code>&#123;{y}}</code> {z}</p>");
  });

  describe("in a browser", () => {
    let browser: Browser | undefined;
    let page: Page;
    const complaints: string[] = [];

    before(async function () {
      needs(this, existsSync(CHROMIUM), "install Debian's chromium");
      browser = await chromium.launch({ executablePath: CHROMIUM });
      page = await browser.newPage();
      page.setDefaultTimeout(scaledMs(30_000));
      page.on("pageerror", ({ message }) => complaints.push(message));
      page.on("console", (line) => line.type() === "error" && complaints.push(line.text()));
      await page.route("**/*", (route) => {
        const url = route.request().url();
        if (url.startsWith(ADDRESS)) return route.fulfill({ path: join(BUILT, url.slice(ADDRESS.length)) });
        complaints.push(`asked for ${url}`);
        return route.abort();
      });
    });
    afterEach(() => expect(complaints.splice(0)).to.deep.equal([]));
    after(() => browser?.close());

    it("draws every diagram", async () => {
      for (const { file, text } of PAGES) {
        const count = blocks(text).filter(({ info }) => info === "mermaid").length;
        if (count === 0) continue;
        await page.goto(ADDRESS + file);
        await page
          .locator("figure.diagram > svg")
          .nth(count - 1)
          .waitFor();
        await page.locator("pre.diagram").first().waitFor({ state: "detached" });
      }
    });

    it("finds a word, and opens its section", async () => {
      await page.goto(`${ADDRESS}index.html`, { waitUntil: "networkidle" });
      await page.getByRole("button", { name: "Search" }).click();
      await page.getByRole("searchbox").fill("depositors");
      await page.locator('.result[href*="rules/capital"]').first().click();
      await page.waitForURL(/rules\/capital\.html#./);
      await page.locator(`[id="${new URL(page.url()).hash.slice(1)}"]`).waitFor();
    });
  });
});
