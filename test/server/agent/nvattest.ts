import { chmodSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import type { GpuJson, TestGpu } from "../gpuBench.ts";
import { serve } from "./places.ts";

/** What a test's nvattest prints for a nonce. */
export interface NvattestOutput {
  readonly result_code: number;
  readonly result_message: string;
  readonly evidences: readonly GpuJson[] | null;
}

export function collected(gpus: readonly TestGpu[], nonce: string): NvattestOutput {
  return { result_code: 0, result_message: "Ok", evidences: gpus.map((gpu) => gpu.evidence(nonce)) };
}

/** A fake nvattest, which prints what the test's `answer` returns, and fails if that is a failure. */
export async function startNvattest(folder: string, answer: (nonce: string) => NvattestOutput) {
  const served = await serve((request, response) => {
    response.end(JSON.stringify(answer((request.url ?? "").slice(1))));
  });
  const program =
    "fetch(process.argv[1]).then(async (answer) => { const text = await answer.text();" +
    " process.stdout.write(text); process.exitCode = JSON.parse(text).result_code; })";
  const command = join(folder, `nvattest-${new URL(served.url).port}`);
  const wanted = "--format json collect-evidence --device gpu --nonce";
  const lines = [
    "#!/bin/sh",
    `test "$1 $2 $3 $4 $5 $6" = "${wanted}" || exit 64`,
    `exec "${process.execPath}" -e '${program}' "${served.url}/$7"`,
  ];
  writeFileSync(command, `${lines.join("\n")}\n`);
  chmodSync(command, 0o700);
  return { command, close: served.close };
}
