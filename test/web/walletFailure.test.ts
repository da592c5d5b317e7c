import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect } from "chai";
import { build } from "vite";
import { ROOT } from "../architecture/project.ts";
import { RpcError } from "./metaMask.ts";

// What is shown where a visitor clicked, as the portal's own component draws it. The portal is built here, because its
// types need a browser's.

const ENTRY = "virtual:wallet-failure";
const SOURCE = `
  import { createElement as h } from "react";
  import { renderToStaticMarkup } from "react-dom/server";
  import { MantineProvider } from "@mantine/core";
  import { QueryClient, QueryClientProvider } from "@tanstack/react-query";
  import { WalletFailure } from "${ROOT}/web/components/WalletFailure.tsx";
  import { LanguageProvider } from "${ROOT}/web/language.tsx";
  export const draw = (error) => renderToStaticMarkup(
    h(MantineProvider, null, h(QueryClientProvider, { client: new QueryClient() },
      h(LanguageProvider, null, h(WalletFailure, { error })))));
`;

describe("portal: a wallet's failure, where the visitor clicked", () => {
  let outDir: string;
  let draw: (error: unknown) => string;
  let language: "en" | "ja";
  const stored = Object.getOwnPropertyDescriptor(globalThis, "localStorage");

  before(async () => {
    outDir = mkdtempSync(join(tmpdir(), "rackbond-failure-"));
    await build({
      configFile: false,
      root: ROOT,
      logLevel: "error",
      plugins: [
        {
          name: "entry",
          resolveId: (id) => (id === ENTRY ? id : null),
          load: (id) => (id === ENTRY ? SOURCE : null),
        },
      ],
      ssr: { noExternal: true },
      build: { ssr: true, outDir, emptyOutDir: true, rolldownOptions: { input: { failure: ENTRY } } },
    });
    Object.defineProperty(globalThis, "localStorage", { configurable: true, value: { getItem: () => language } });
    ({ draw } = (await import(pathToFileURL(join(outDir, "failure.js")).href)) as { draw: typeof draw });
  });
  after(() => {
    if (stored === undefined) Reflect.deleteProperty(globalThis, "localStorage");
    else Object.defineProperty(globalThis, "localStorage", stored);
    rmSync(outDir, { recursive: true, force: true });
  });

  it("is one sentence on the cause and one on the remedy, in both languages", () => {
    for (const [code, english, japanese] of [
      [4001, "You rejected it in the wallet.", "ウォレットで拒否されました。"],
      [4100, "Unlock the wallet, then connect it again.", "ロックを解除して、もう一度接続してください。"],
      [4200, "Update the wallet or use another one.", "別のウォレットをお使いください。"],
      [4902, "Add it in the wallet&#x27;s settings, then try again.", "ウォレットの設定で追加してから"],
      [-32002, "Open the wallet and answer it, then try again.", "ウォレットを開いて回答してから"],
    ] as const) {
      const error = new RpcError(code, "words of the wallet");
      language = "en";
      expect(draw(error)).to.include(english).and.not.include("words of the wallet");
      language = "ja";
      expect(draw(error)).to.include(japanese).and.not.include("words of the wallet");
    }
  });

  it("is the error's own text if it is not a wallet's error", () => {
    language = "en";
    expect(draw(new Error("the server cannot be reached; try again"))).to.include("the server cannot be reached");
    expect(draw({ message: "a plain object" })).to.include("a plain object");
  });
});
