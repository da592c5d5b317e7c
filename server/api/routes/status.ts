import type { Config } from "../../base/config.ts";
import { sendOutbound } from "../../base/outbound.ts";
import { NoQuerySchema } from "../../schemas/api.ts";
import {
  KEEPER_STATUS_PATH,
  KeeperProbeSchema,
  KeeperStatusSchema,
  ORACLE_STATUS_PATH,
  OracleStatusSchema,
  knownPartOf,
  type KeeperAnswer,
  type KeeperProbe,
  type KeeperStatus,
  type OracleStatus,
} from "../../schemas/status.ts";
import type { Sources } from "../../readmodel/readmodel.ts";
import type { Api } from "../http.ts";
import { answers } from "../openapi.ts";
import { HttpProblem } from "../problems.ts";

/** What an oracle knows about itself. Reading it causes no request to a peer or to the voting process. */
export type OwnStatus = () => Omit<OracleStatus, "blockCount">;

const KEEPER_LIMITS = { timeoutMs: 5_000, limitBytes: 1 << 20, isPrivateAllowed: true, isPrivateHttpAllowed: true };
/** All visitors share the keeper's answer for this time. */
const KEPT_MS = 2_000;

/** What `rackbond deploy status` asks of an oracle, and of the API about the keeper. */
export function statusRoutes(
  app: Api,
  sources: Pick<Sources, "ready">,
  { keeperUrl }: Pick<Config, "keeperUrl">,
  own?: OwnStatus,
): void {
  app.get(
    ORACLE_STATUS_PATH,
    {
      config: { isLive: true },
      schema: {
        operationId: "getOracleStatus",
        summary: "An oracle's version, keys, methodology and time, and whether it reaches its peers",
        tags: ["service"],
        querystring: NoQuerySchema,
        response: answers({ 200: OracleStatusSchema }, 404),
      },
    },
    async () => {
      if (own === undefined)
        throw new HttpProblem(404, "Status_NoOracle", "this server is no oracle; ask at an oracle's public address");
      return { blockCount: (await sources.ready())?.blockCount ?? null, ...own() };
    },
  );

  const keeperStatus = keeperStatusAt(own === undefined ? keeperUrl : undefined);
  app.get(
    KEEPER_STATUS_PATH,
    {
      config: { isLive: true },
      schema: {
        operationId: "getKeeperStatus",
        summary: "Whether the platform's keeper runs and can do its work",
        tags: ["service"],
        querystring: NoQuerySchema,
        response: answers({ 200: KeeperStatusSchema }),
      },
    },
    keeperStatus,
  );
}

function keeperStatusAt(urls: string | undefined): () => Promise<KeeperStatus> {
  if (urls === undefined) return () => Promise.resolve({ state: "unset", keeper: null });
  const keepers = urls.split(",").map(followKeeper);
  return async () => {
    const [first, ...others] = await Promise.all(keepers.map((read) => read()));
    return others.length === 0 ? first! : { ...first!, others };
  };
}

/** The keeper's address is private, so no answer repeats it or an error's text. */
function followKeeper(url: string): () => Promise<KeeperAnswer> {
  let last: KeeperProbe | null = null;
  let kept: Promise<KeeperAnswer> | undefined;
  const probe = async () => {
    const { body } = await sendOutbound(new URL("/ready", url), KEEPER_LIMITS);
    return knownPartOf(KeeperProbeSchema, JSON.parse(body.toString()));
  };
  const read = async (): Promise<KeeperAnswer> => {
    const keeper = await probe().catch(() => undefined);
    last = keeper ?? last;
    setTimeout(() => (kept = undefined), KEPT_MS).unref();
    return { state: keeper === undefined ? "silent" : "running", keeper: last };
  };
  return () => (kept ??= read());
}
