import { Failure, codeOf, messageOf } from "../base/failure.ts";
import type { Deployment } from "../protocol/deployment.ts";
import { nodeErrorOf } from "../protocol/nodeError.ts";
import type { Keeping } from "./keeping.ts";
import { connectChain } from "./provider.ts";
import { Unreachable, type SwitchingProvider } from "./rpc.ts";
import { noHistory } from "./rpcError.ts";

// The node of `audit`, `prove` and `archive check`. It gets more time than that of other commands, its answers have a
// limit, and its failures have codes of their own.

const LIMIT_BYTES = 128 << 20;
const TIMEOUT_MS = 60_000;
/** How long a request waits in all while the node refuses requests because there were too many. */
const PATIENCE_MS = 60_000;
const ATTEMPT_COUNT = 3;

export function demandHttp(address: string): void {
  const url = URL.parse(address);
  if (url === null)
    throw new Failure("Url_Bad", "the chain's address is not a URL; give one such as https://example.org");
  if (!/^https?:$/.test(url.protocol))
    throw new Failure("Url_NotSecure", "the chain's address must begin with https:// or http://");
}

export function connectAuditNode(
  urls: readonly string[],
  { chainId, startBlock }: Pick<Deployment, "chainId" | "startBlock">,
  keeping: Keeping | undefined,
): Promise<SwitchingProvider> {
  return connectChain(urls, chainId, {
    startBlock,
    keeping,
    isSticky: true,
    timeoutMs: TIMEOUT_MS,
    patienceMs: PATIENCE_MS,
    attemptCount: ATTEMPT_COUNT,
    limitBytes: LIMIT_BYTES,
  });
}

/** A failure of the node under the code that an audit documents. Any other error is returned as it is. */
export function auditFailureOf(error: unknown, method: string): unknown {
  if (error instanceof Unreachable) {
    const { fault, where, why } = error;
    if (fault === "silent") return new Failure("Url_NoAnswer", `${where}: ${why}; check the node and its address`);
    if (fault === "untrusted") return new Failure("Url_NoAnswer", `${where}: ${why}`);
    if (fault === "tooLong")
      return new Failure(
        "Url_TooLong",
        `${where}: the answer is longer than the allowed ${LIMIT_BYTES} bytes; check the address`,
      );
    if (fault === "noJson")
      return new Failure("Audit_BadRpc", `${method} gets no JSON (${why}); check that --rpc is a JSON-RPC endpoint`);
    return refused(method, why);
  }
  if (codeOf(error) === "Chain_Unreachable") return refused(method, messageOf(error).split(";")[0]!);
  const said = error instanceof Failure ? undefined : nodeErrorOf(error);
  if (said === undefined) return error;
  return said.kind === "pruned" || said.kind === "late" ? noHistory(said.reason) : refused(method, said.reason);
}

function refused(method: string, message: string): Failure {
  return new Failure("Audit_RpcError", `${method}: ${message}; try again, or use another node`);
}
