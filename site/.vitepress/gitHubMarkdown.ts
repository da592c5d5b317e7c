import { slug } from "github-slugger";
import type { MarkdownOptions, MarkdownRenderer } from "vitepress";

// Makes VitePress read the pages as GitHub does: with its anchors and diagrams, and without Vue's syntax.

/** The only HTML that the pages use. All else in angle brackets is text. */
const KNOWN_HTML = /^<(?:br ?\/?|a id="[\w-]+"|\/a)>$/;

/** Gives the address for a page's link, or undefined if the link is to be shown as plain text. */
type Resolve = (page: string, link: string) => string | undefined;

export function gitHubMarkdown(resolve: Resolve): MarkdownOptions {
  return {
    theme: { light: "github-light-default", dark: "github-dark-default" },
    anchor: { slugify: (title) => slug(title) },
    attrs: { disable: true },
    emoji: { shortcuts: {} },
    config: (md) => void md.use(keepText).use(drawDiagrams).use(rewriteLinks, resolve),
  };
}

function keepText(md: MarkdownRenderer): void {
  md.disable("html_block");
  md.renderer.rules.html_inline = (tokens, index) => {
    const { content } = tokens[index]!;
    if (content.startsWith("<!--")) return "";
    return KNOWN_HTML.test(content) ? content : md.utils.escapeHtml(content);
  };
  const render = md.renderer.render.bind(md.renderer);
  md.renderer.render = (...args) => render(...args).replace(/\{(?=\{)/g, "&#123;");
}

function drawDiagrams(md: MarkdownRenderer): void {
  const fence = md.renderer.rules.fence!;
  md.renderer.rules.fence = (tokens, index, ...rest) => {
    const { info, content } = tokens[index]!;
    if (info.trim() !== "mermaid") return fence(tokens, index, ...rest);
    return `<MermaidDiagram encoded="${encodeURIComponent(content)}" />`;
  };
}

function rewriteLinks(md: MarkdownRenderer, resolve: Resolve): void {
  md.core.ruler.push("rewrite_links", ({ tokens, env }) => {
    const { relativePath = "" } = env as { relativePath?: string };
    const inline = tokens.flatMap(({ children }) => children ?? []);
    for (const [index, token] of inline.entries()) {
      if (token.type !== "link_open") continue;
      const target = resolve(relativePath, token.attrGet("href")!);
      if (target !== undefined) token.attrSet("href", target);
      else {
        const end = inline.slice(index).find(({ type }) => type === "link_close")!;
        token.attrs = [["title", token.attrGet("href")!]];
        token.tag = end.tag = "span";
      }
    }
  });
}
