import { readFileSync } from "node:fs";
import { join } from "node:path";
import react from "@vitejs/plugin-react";
import { defineConfig } from "vite";

import { withoutBytecode } from "./scripts/packages/withoutBytecode.ts";

// The portal: web/ is built to web/dist, which the API serves. `vite` alone serves it for development beside a running
// API (RACKBOND_API, http://127.0.0.1:3000 when nothing is given).

const root = join(import.meta.dirname, "web");
const { version } = JSON.parse(readFileSync(join(import.meta.dirname, "package.json"), "utf8")) as { version: string };
const api = process.env["RACKBOND_API"] ?? "http://127.0.0.1:3000";

export default defineConfig(({ command }) => {
  // With another NODE_ENV, Vite would build in React's code for development, which is larger and slower.
  if (command === "build") process.env["NODE_ENV"] = "production";
  return {
    root,
    define: { RACKBOND_VERSION: JSON.stringify(version) },
    plugins: [withoutBytecode(), react()],
    worker: { format: "es", plugins: () => [withoutBytecode()] }, // its modules await, as the protocol's hashing does
    build: {
      outDir: "dist",
      emptyOutDir: true,
      target: "es2022",
      manifest: true,
      reportCompressedSize: false,
      // What every page needs is in two files, libraries and our code. Split by the pages that share it, it is dozens.
      rolldownOptions: {
        output: {
          // Every browser shows a text file, and some only save Markdown.
          assetFileNames: ({ names }) => `assets/[name]-[hash]${names[0]?.endsWith(".md") ? ".txt" : "[extname]"}`,
          codeSplitting: {
            groups: [
              { name: "frame", tags: ["$initial"], test: /node_modules/ },
              { name: "shell", tags: ["$initial"], test: /(?<!portal)\.tsx?$/ },
              // Nearly every page shows amounts and tables. As a dozen files, they would be larger and take longer.
              { name: "tables", test: /components\/(?:Amount|Badges|DataTable|Figure|Fold|Money|Section|When)\.tsx$/ },
              // The same holds for a tranche's figures, which the first page, a facility and the portfolio show.
              { name: "tranche", test: /tranche\/(?:listingWords|offerList|useTranche)\.ts$|Arrears\.tsx$/ },
              { name: "map", test: /GpuMap\.tsx$|\/SimpleGrid\.mjs$/ },
            ],
          },
        },
      },
    },
    server: {
      host: "127.0.0.1",
      fs: { allow: [import.meta.dirname] },
      proxy: Object.fromEntries(["/v1", "/docs", "/health", "/ready"].map((path) => [path, { target: api }])),
    },
  };
});
