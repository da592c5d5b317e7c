// A thread of hooks.ts: it compiles one input after the other.
import { parentPort } from "node:worker_threads";
import { compileJson } from "./solc.ts";

parentPort?.on("message", (input: object) => parentPort?.postMessage(compileJson(input)));
