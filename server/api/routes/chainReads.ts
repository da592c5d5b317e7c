import { isError } from "ethers";
import { Compile } from "typebox/compile";
import type { Config } from "../../base/config.ts";
import { INTERFACES } from "../../protocol/contracts.ts";
import type { Addresses } from "../../protocol/deployment.ts";
import { EXECUTION_TOPICS } from "../../protocol/safe.ts";
import type { PlatformSources } from "../../readmodel/platformSources.ts";
import { NoQuerySchema } from "../../schemas/api.ts";
import { ChainReadSchema, type ChainRead, type LogSearch } from "../../schemas/chainReads.ts";
import type { RelayAnswer } from "../../schemas/demo.ts";
import type { Api } from "../http.ts";
import { HttpProblem } from "../problems.ts";
import { openTurns } from "../turns.ts";

const MAX_WAITING_SEARCHES = 32;
/** A visitor chooses the code of a call, and with it the node's work and the size of the answer. */
const READS_AT_ONCE = 8;
const MAX_WAITING_READS = 128;
const MAX_CALL_ANSWER_LENGTH = 1 << 20;
/** The JSON-RPC error of a call that reverted. */
const REVERTED = 3;
const validator = Compile(ChainReadSchema);

/** Lets the portal read the chain for a visitor who has named an account instead of connecting a wallet. */
export function chainReadRoutes(
  app: Api,
  sources: Pick<PlatformSources, "askNode" | "deployment">,
  { chainReadsPerMinute }: Pick<Config, "chainReadsPerMinute">,
): void {
  const busy = () => new HttpProblem(503, "Server_Busy", "too many reads of the chain are waiting; try again later");
  // One search can take many requests to the node, which the read model needs too.
  const inTurn = openTurns(MAX_WAITING_SEARCHES, busy);
  const pass = (read: ChainRead) => sources.askNode(read).then((result) => ({ result }), revertOf);
  const lanes = Array.from({ length: READS_AT_ONCE }, () => openTurns(MAX_WAITING_READS, busy));
  let readCount = 0;
  const passSingle = async (read: ChainRead) => {
    const answer = await lanes[readCount++ % READS_AT_ONCE]!(() => pass(read));
    if (read.method === "eth_call" && JSON.stringify(answer).length > MAX_CALL_ANSWER_LENGTH)
      throw refused("the answer is too large to pass on; connect a wallet, or use the command line");
    return answer;
  };
  const limit = chainReadsPerMinute > 0 && { rateLimit: { max: chainReadsPerMinute, timeWindow: 60_000 } };

  app.post(
    "/v1/chain/reads",
    { config: { ...limit }, schema: { hide: true, querystring: NoQuerySchema } },
    ({ body }) => {
      if (chainReadsPerMinute === 0)
        throw refused("this server does not read the chain for visitors; connect a wallet, or use the command line");
      if (!validator.Check(body))
        throw refused("this server passes on only the reads that the portal needs; use your own node for others");
      if (body.method !== "eth_getLogs") return passSingle(body);
      if (isOwnSearch(body.params[0], sources.deployment().addresses)) return inTurn(() => pass(body));
      throw refused(
        "this server searches only the events of its contracts, and the executions of a Safe; use your own node for others",
      );
    },
  );
}

function refused(detail: string): HttpProblem {
  return new HttpProblem(403, "Chain_ReadRefused", detail);
}

/** Other searches, such as one for all transfers of a stablecoin, can have millions of results. */
function isOwnSearch({ address, topics = [] }: LogSearch, { asset: _, ...own }: Addresses): boolean {
  if (Object.values(own).some((one) => one.toLowerCase() === address.toLowerCase())) return true;
  const events = [topics[0] ?? []].flat();
  const isKnown = (topic: string) => EXECUTION_TOPICS.includes(topic) || INTERFACES.facility.hasEvent(topic);
  return events.length > 0 && events.every(isKnown);
}

/** A contract's refusal is an answer. The node's own errors stay here, because they can contain its access key. */
function revertOf(error: unknown): RelayAnswer {
  if (isError(error, "CALL_EXCEPTION")) {
    const isReverted = error.data !== null || /revert|opcode|out of gas/i.test(JSON.stringify(error.info?.["error"]));
    if (isReverted) return { error: { code: REVERTED, message: "execution reverted", data: error.data ?? "0x" } };
  }
  throw new HttpProblem(503, "Chain_Unreachable", "the server's node did not answer; try again later");
}
