import { parentPort } from "node:worker_threads";

import loader from "highs";

import type { Solution, Task } from "./solver.ts";

// The package finds its WebAssembly beside itself, so it must be installed, not bundled. Its types are those of its
// CommonJS build.
const highs = await (loader as unknown as typeof loader.default)();

parentPort?.on("message", ({ text, limitMs }: Task) => {
  const options = { output_flag: false, time_limit: limitMs / 1000, mip_rel_gap: 0 };
  const { Status, Columns } = highs.solve(text, options);
  const values = Object.entries(Columns as Record<string, { Primal?: number }>).flatMap(([name, { Primal = 0 }]) =>
    Primal > 0.5 ? [[name, Primal] as const] : [],
  );
  parentPort?.postMessage({ status: Status, values: Object.fromEntries(values) } satisfies Solution);
});
