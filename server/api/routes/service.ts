import { sharedRead } from "../../base/sharedRead.ts";
import { HealthSchema, NoQuerySchema, ReadySchema, SummarySchema } from "../../schemas/api.ts";
import { WalletChainSchema, type MonitorFacts } from "../../schemas/walletChain.ts";
import { PublicDeploymentSchema } from "../../protocol/deployment.ts";
import type { Api } from "../http.ts";
import { walletChainOf, type ChainSettings } from "../walletChain.ts";
import { answers } from "../openapi.ts";
import { HttpProblem } from "../problems.ts";
import type { Sources } from "../../readmodel/readmodel.ts";

/** Whether the program runs and can serve, its running totals, its contracts and their chain. */
export function serviceRoutes(
  app: Api,
  sources: Sources,
  config: ChainSettings,
  hasDemo: boolean,
  monitor?: MonitorFacts,
): void {
  app.get(
    "/health",
    {
      config: { rateLimit: false, pressureHandler: () => undefined },
      schema: {
        operationId: "getHealth",
        summary: "Whether the process is running",
        tags: ["service"],
        querystring: NoQuerySchema,
        response: answers({ 200: HealthSchema }),
      },
    },
    () => ({ status: "ok" as const }),
  );

  // The probe has no rate limit, so its callers share one connection to the database.
  const readReady = sharedRead(() => sources.ready());
  app.get(
    "/ready",
    {
      config: { rateLimit: false },
      schema: {
        operationId: "getReady",
        summary: "Whether the server is ready: database, chain and read model are available",
        tags: ["service"],
        querystring: NoQuerySchema,
        response: answers({ 200: ReadySchema }),
      },
    },
    async () => {
      const ready = await readReady();
      const gap = ready === undefined ? sources.gap() : undefined;
      if (gap !== undefined) throw new HttpProblem(503, "Server_NotReady", gap);
      if (ready === undefined)
        throw new HttpProblem(
          503,
          "Server_NotReady",
          "the database, the chain or the read model is not available; try again later",
        );
      return ready;
    },
  );

  app.get(
    "/v1/summary",
    {
      schema: {
        operationId: "getSummary",
        summary: "Totals: payment dates, cash, GPUs",
        description: "cash.received is the sum of the other amounts in cash.",
        tags: ["service"],
        querystring: NoQuerySchema,
        response: answers({ 200: SummarySchema }),
      },
    },
    () => sources.summary(),
  );

  app.get(
    "/v1/deployment",
    {
      schema: {
        operationId: "getDeployment",
        summary: "Chain and contract addresses that this API serves",
        tags: ["service"],
        querystring: NoQuerySchema,
        response: answers({ 200: PublicDeploymentSchema }),
      },
    },
    () => sources.deployment(),
  );
  app.get(
    "/v1/chain",
    {
      schema: {
        operationId: "getChain",
        summary: "Name, currency and public addresses of the chain, for wallets that do not know it",
        tags: ["service"],
        querystring: NoQuerySchema,
        response: answers({ 200: WalletChainSchema }),
      },
    },
    () => ({ ...walletChainOf(config, sources.chainId()), ...(hasDemo && { hasDemo }), ...(monitor && { monitor }) }),
  );
}
