import { createHash, generateKeyPairSync, sign, verify, type DSAEncoding } from "node:crypto";
import { parentPort, workerData } from "node:worker_threads";

// Verifies one P-256 signature again and again, to measure how many Node verifies on one core.

const { durationMs, dsaEncoding } = workerData as { durationMs: number; dsaEncoding: DSAEncoding };
const { privateKey, publicKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
const message = createHash("sha256").update("measured").digest();
const signature = sign("sha256", message, { key: privateKey, dsaEncoding });
// DER needs no options, and Node takes a key without options faster.
const key = dsaEncoding === "der" ? publicKey : { key: publicKey, dsaEncoding };
let done = 0;
const fromCpu = process.threadCpuUsage(); // the start of the thread is no part of a verification
const startMs = performance.now();
while (performance.now() - startMs < durationMs) {
  for (let n = 0; n < 50; n++) verify("sha256", message, key, signature);
  done += 50;
}
const { user, system } = process.threadCpuUsage(fromCpu);
parentPort!.postMessage({ done, usedMicroSec: user + system, tookMs: performance.now() - startMs });
