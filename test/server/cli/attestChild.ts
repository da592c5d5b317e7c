import { runProgram } from "../../../server/cli/runProgram.ts";
import { trusting } from "./attestRoot.ts";

// `rackbond` as a process. Its first argument is the fingerprint of the root certificate that `attest` trusts.

const [rootFingerprint = ""] = process.argv.splice(2, 1);
await runProgram(await trusting(rootFingerprint)());
