import { pageOf as pageSchemaOf } from "../../schemas/api.ts";
import {
  VaultHoldingSchema,
  VaultHoldingsQuerySchema,
  VaultQuerySchema,
  VaultRequestSchema,
  VaultRequestsQuerySchema,
  VaultSchema,
} from "../../schemas/exchange.ts";
import { VaultOutlookSchema } from "../../schemas/vaultOutlook.ts";
import { vaultsOf, type VaultPlace } from "../../protocol/currencies.ts";
import type { Api } from "../http.ts";
import { answers } from "../openapi.ts";
import type { Sources } from "../../readmodel/readmodel.ts";
import { HttpProblem } from "../problems.ts";
import { demandViewer } from "../viewer.ts";
import { givenAddress, givenNumber, pageOf } from "./parameters.ts";

/** The vault that a query names, if it names one. */
function vaultOf(sources: Pick<Sources, "deployment">, { currency }: { currency?: string }): VaultPlace | undefined {
  if (currency === undefined) return undefined;
  const found = vaultsOf(sources.deployment()).find(({ code }) => code === currency);
  if (found !== undefined) return found;
  throw new HttpProblem(
    404,
    "Vault_Unknown",
    `there is no vault in ${currency}; /v1/deployment lists the vaults; choose one of them`,
    {
      currency,
    },
  );
}

/** The income vaults. */
export function vaultRoutes(app: Api, sources: Sources): void {
  app.get(
    "/v1/vault",
    {
      schema: {
        operationId: "getVault",
        summary: "The income vault: its prices, cash and redemption queue",
        tags: ["vault"],
        querystring: VaultQuerySchema,
        response: answers({ 200: VaultSchema }, 404),
      },
    },
    ({ query }) => sources.vault(vaultOf(sources, query)),
  );

  app.get(
    "/v1/vault/holdings",
    {
      schema: {
        operationId: "listVaultHoldings",
        summary: "Classes that the vault may hold, by token",
        tags: ["vault"],
        querystring: VaultHoldingsQuerySchema,
        response: answers({ 200: pageSchemaOf(VaultHoldingSchema) }, 404),
      },
    },
    ({ query }) =>
      pageOf(
        query.limit,
        (limit) => sources.vaultHoldings({ limit, after: givenAddress(query.after, "after") }, vaultOf(sources, query)),
        ({ classToken }) => classToken,
      ),
  );

  app.get(
    "/v1/vault/requests",
    {
      config: { budgeted: { with: "controller" }, isPrivate: true, isKeptWithoutViewer: true },
      schema: {
        operationId: "listVaultRequests",
        summary: "Redemptions by batch; with `controller`, an account's own ones, only for itself and auditors",
        tags: ["vault"],
        querystring: VaultRequestsQuerySchema,
        response: answers({ 200: pageSchemaOf(VaultRequestSchema) }, 401, 403, 404),
      },
    },
    (request) => {
      const { query } = request;
      const controller = givenAddress(query.controller, "controller");
      if (controller !== undefined) demandViewer(request, { accounts: [controller] });
      const after = givenNumber(query.after, "after");
      return pageOf(
        query.limit,
        (limit) => sources.vaultRequests({ limit, after }, controller, vaultOf(sources, query)),
        ({ requestId }) => requestId,
      );
    },
  );
}

/** What the vault earned and expects. */
export function vaultOutlookRoutes(app: Api, sources: Pick<Sources, "vaultOutlook" | "deployment">): void {
  app.get(
    "/v1/vault/outlook",
    {
      schema: {
        operationId: "getVaultOutlook",
        summary: "The vault's past prices and gains, who allocates, and the payments that it expects",
        tags: ["vault"],
        querystring: VaultQuerySchema,
        response: answers({ 200: VaultOutlookSchema }, 404),
      },
    },
    ({ query }) => sources.vaultOutlook(vaultOf(sources, query)),
  );
}
