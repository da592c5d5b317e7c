import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

import { build } from "vite";

import { ROOT } from "../architecture/project.ts";

// Node cannot load a file with JSX, so parts of the portal are built for it. They are drawn once, and fetch nothing.

const DRAWING = `
import { MantineProvider } from "@mantine/core";
import { QueryClient, QueryClientProvider } from "@tanstack/react-query";
import { createElement as h } from "react";
import { renderToStaticMarkup } from "react-dom/server";
import { Router } from "wouter";
import { DialogPlace } from "/web/components/DialogPlace.tsx";
import { LanguageProvider } from "/web/language.tsx";
import { WalletProvider } from "/web/wallet/wallet.tsx";
export function html(node, language, answers = []) {
  const kept = { getItem: (key) => (key === "rackbond.language" ? language : null) };
  Object.defineProperty(globalThis, "localStorage", { value: kept, configurable: true });
  const client = new QueryClient({ defaultOptions: { queries: { gcTime: Infinity } } });
  for (const [key, answer] of answers) client.setQueryData(key, answer);
  const page = h(Router, { ssrPath: "/" }, h(LanguageProvider, {}, h(WalletProvider, {}, h(DialogPlace, {}, node))));
  try {
    return renderToStaticMarkup(h(MantineProvider, {}, h(QueryClientProvider, { client }, page)));
  } finally {
    delete globalThis.localStorage;
  }
}`;

/** The answers that a page already has, each with the key of its query. */
export type KeptAnswers = readonly (readonly [key: readonly unknown[], answer: unknown])[];

export interface Drawing {
  html(node: unknown, language: string, answers?: KeptAnswers): string;
}

/**
 * Loads the exports of a module's source, in which `h` makes an element and paths begin with `/web`. With `isUnfolded`,
 * every fold is open.
 */
export async function buildPortal<Exports>(source: string, { isUnfolded = false } = {}): Promise<Exports & Drawing> {
  const outDir = mkdtempSync(join(tmpdir(), "rackbond-parts-"));
  process.once("exit", () => rmSync(outDir, { recursive: true, force: true }));
  await build({
    configFile: false,
    root: ROOT,
    logLevel: "error",
    define: { RACKBOND_VERSION: JSON.stringify("0.0.0") },
    plugins: [
      {
        name: "entry",
        resolveId: (id) => (id === "portal" ? id : null),
        load(id) {
          if (isUnfolded && id.endsWith("/components/Fold.tsx"))
            return "export const Fold = ({ children }) => children;";
          return id === "portal" ? DRAWING + source : null;
        },
      },
    ],
    ssr: { noExternal: true },
    build: {
      ssr: true,
      rolldownOptions: { input: "portal", output: { entryFileNames: "portal.mjs", chunkFileNames: "[hash].mjs" } },
      outDir,
      emptyOutDir: true,
    },
  });
  return (await import(pathToFileURL(join(outDir, "portal.mjs")).href)) as Exports & Drawing;
}

/** The words of a page. A bar stands between blocks, cells and buttons. */
export function readText(html: string): string {
  return html
    .replace(/<style.*?<\/style>/gs, "")
    .replace(/<\/?(?:h2|div|p|dt|dd|td|th|small|button)\b[^>]*>/g, "|")
    .replace(/<[^>]*>/g, "")
    .replaceAll("&#x27;", "'")
    .replace(/\s+/g, " ")
    .replace(/[| ]*\|[| ]*/g, " | ");
}
