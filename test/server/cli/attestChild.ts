import { attestCommand } from "../../../server/cli/attest/command.ts";
import { messageOf } from "../../../server/base/failure.ts";

// `rackbond attest` with the root certificate of a test's own maker of GPUs, whose fingerprint is the first argument. The
// released command has no way to name another root.

const [rootFingerprint, ...args] = process.argv.slice(2);
try {
  await attestCommand(rootFingerprint).exitOverride().parseAsync(args, { from: "user" });
} catch (error) {
  process.stderr.write(`${messageOf(error)}\n`);
  process.exitCode = 1;
}
