import { ROOT, put } from "../packages/files.ts";
import { buildOf } from "./older.ts";
import { STORED_VERSION, packBuild } from "./storedCode.ts";

// Writes server/older/code.json again, after a change of today's contracts. The argument may name a folder with a build of
// 0.9.0; otherwise that version is built.

const build = process.argv[2] ?? buildOf(STORED_VERSION);
put(ROOT, "server/older/code.json", `${JSON.stringify(packBuild(build), null, 2)}\n`);
