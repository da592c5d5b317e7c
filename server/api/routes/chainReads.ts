import { isError } from "ethers";
import { Compile } from "typebox/compile";
import { allowances, spend } from "../../base/allowance.ts";
import type { Config } from "../../base/config.ts";
import { codeOf } from "../../base/failure.ts";
import { RetryLater } from "../../base/retryLater.ts";
import { interfacesOf } from "../../protocol/contracts.ts";
import type { PublicDeployment } from "../../protocol/deployment.ts";
import { isContractFailure } from "../../protocol/nodeError.ts";
import { EXECUTION_TOPICS } from "../../protocol/safe.ts";
import type { PlatformSources } from "../../readmodel/platformSources.ts";
import { NoQuerySchema } from "../../schemas/api.ts";
import { ChainReadSchema, type ChainRead, type LogSearch } from "../../schemas/chainReads.ts";
import type { RelayAnswer } from "../../schemas/demo.ts";
import { clientOf, type Api } from "../http.ts";
import type { AllowanceOf } from "../nodeBudget.ts";
import { HttpProblem } from "../problems.ts";
import { openSharedBudget } from "../sharedBudget.ts";
import { openFairTurns } from "../turns.ts";

const MAX_WAITING_SEARCHES = 64;
/** A visitor chooses the code of a call, and with it the node's work and the size of the answer. */
const READS_AT_ONCE = 8;
const MAX_WAITING_READS = 256;
const MAX_CALL_ANSWER_LENGTH = 1 << 20;
/** The JSON-RPC error of a call that reverted. */
const REVERTED = 3;
const MINUTE_MS = 60_000;
const RETRY_MS = 2_000;
const validator = Compile(ChainReadSchema);

/** Lets the portal read the chain for a visitor who has named an account instead of connecting a wallet. */
export function chainReadRoutes(
  app: Api,
  sources: Pick<PlatformSources, "askNode" | "deployment">,
  { chainReadsPerMinute, requestsPerMinute }: Pick<Config, "chainReadsPerMinute" | "requestsPerMinute">,
  allowanceOf: AllowanceOf,
): void {
  const busy = () =>
    new RetryLater("Server_Busy", "too many reads of the chain are waiting; try again later", false, RETRY_MS);
  const burst = openSharedBudget(chainReadsPerMinute, MINUTE_MS);
  const inTurn = openFairTurns(MAX_WAITING_SEARCHES, busy);
  const pass = (read: ChainRead) => sources.askNode(read).then((result) => ({ result }), revertOf);
  const lanes = Array.from({ length: READS_AT_ONCE }, () => openFairTurns(MAX_WAITING_READS, busy));
  let readCount = 0;
  const passSingle = async (client: string, read: ChainRead) => {
    const answer = await lanes[readCount++ % READS_AT_ONCE]!(client, () => pass(read));
    if (read.method === "eth_call" && JSON.stringify(answer).length > MAX_CALL_ANSWER_LENGTH)
      throw refused("the answer is too large to pass on; connect a wallet, or use the command line");
    return answer;
  };
  // These requests are counted apart, so that a large preview does not hold up the portal's pages.
  const rateLimit = { max: Math.max(chainReadsPerMinute, requestsPerMinute), timeWindow: MINUTE_MS };

  app.post(
    "/v1/chain/reads",
    { config: { rateLimit, place: "never" }, schema: { hide: true, querystring: NoQuerySchema } },
    (request) => {
      const { body } = request;
      if (chainReadsPerMinute === 0)
        throw refused("this server does not read the chain for visitors; connect a wallet, or use the command line");
      if (!validator.Check(body))
        throw refused("this server passes on only the reads that the portal needs; use your own node for others");
      const [client, allowance] = [clientOf(request), allowanceOf(request, "chainReads", burst)];
      if (body.method !== "eth_getLogs") {
        spend(1, allowance);
        return passSingle(client, body);
      }
      if (isOwnSearch(body.params[0], sources.deployment()))
        return inTurn(client, () => allowances.run(allowance, pass, body));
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
function isOwnSearch({ address, topics = [] }: LogSearch, deployment: PublicDeployment): boolean {
  const { addresses, vaults = [], replacedFaults = [] } = deployment;
  const { asset: _, ...system } = addresses;
  const own = [...Object.values(system), ...[...vaults, ...replacedFaults].map((one) => one.address)];
  if (own.some((one) => one.toLowerCase() === address.toLowerCase())) return true;
  const events = [topics[0] ?? []].flat();
  const isKnown = (topic: string) =>
    EXECUTION_TOPICS.includes(topic) || interfacesOf(addresses).facility.hasEvent(topic);
  return events.length > 0 && events.every(isKnown);
}

/** A contract's refusal is an answer. The node's own errors stay here, because they can contain its access key. */
function revertOf(error: unknown): RelayAnswer {
  if (error instanceof RetryLater || codeOf(error) === "Chain_SearchTooLarge") throw error;
  if (isError(error, "CALL_EXCEPTION") && isContractFailure(error))
    return { error: { code: REVERTED, message: "execution reverted", data: error.data ?? "0x" } };
  throw new RetryLater(
    "Chain_Unreachable",
    "the server's node or database did not answer; try again later",
    false,
    RETRY_MS,
  );
}
