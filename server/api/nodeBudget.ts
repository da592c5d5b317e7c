import type { FastifyRequest } from "fastify";

import { allowances, type Allowance } from "../base/allowance.ts";
import type { Config } from "../base/config.ts";
import { RetryLater } from "../base/retryLater.ts";
import { isLocalChain } from "../protocol/localChain.ts";
import type { PlatformSources } from "../readmodel/platformSources.ts";
import { clientOf, type Api } from "./http.ts";
import { openSharedBudget, type SharedBudget } from "./sharedBudget.ts";

// Limits the node requests that visitors cause, because the follower needs the same quota. A route counts if a visitor
// chooses what the node is asked. The other routes ask each question once a block, however many visitors there are.

declare module "fastify" {
  interface FastifyContextConfig {
    /** The route's node requests count against the visitors' budget: always, or with a query parameter. */
    budgeted?: true | { readonly with: string };
  }
}

/** Each purpose has its own part of the budget, so that open pages cannot use up what sign-ins and orders need. */
const PARTS = { pages: 0.4, chainReads: 0.4, actions: 0.2 };
/** Reading a block that a request names counts as a page's use, and may take this much of the whole. */
const CATCH_UP_PART = 0.3;
type Purpose = keyof typeof PARTS | "catchUp";

/** The allowance of a request's client. `burst` is a further budget that it must keep to. */
export type AllowanceOf = (request: FastifyRequest, purpose: Purpose, burst?: SharedBudget) => Allowance;

const DAY_MS = 86_400_000;
/** About 1,700,000 of Infura's credits, of which a free account has 3,000,000 a day. */
const USUAL_DAY_COUNT = 20_000;

export const isReading = ({ method }: FastifyRequest) => method === "GET" || method === "HEAD";

export function nodeBudget(
  app: Api,
  sources: Pick<PlatformSources, "chainId">,
  { chainReadsPerDay }: Pick<Config, "chainReadsPerDay">,
): AllowanceOf {
  // A shared budget gives its size at once, and as much again within a day.
  const size = (chainReadsPerDay ?? USUAL_DAY_COUNT) / 2;
  const open = (part: number) => openSharedBudget(Math.max(1, part * size), DAY_MS);
  const pages = open(PARTS.pages);
  const daily = {
    pages,
    catchUp: [pages, open(CATCH_UP_PART)],
    chainReads: open(PARTS.chainReads),
    actions: open(PARTS.actions),
  };

  const allowanceOf: AllowanceOf = (request, purpose, burst) => {
    const client = clientOf(request);
    const hasQuota = chainReadsPerDay !== undefined || !isLocalChain(sources.chainId());
    const budgets = [hasQuota ? daily[purpose] : [], burst ?? []].flat();
    return {
      demand() {
        const waitMs = Math.max(...budgets.map((budget) => budget.waitMs(client)));
        if (waitMs > 0)
          throw new RetryLater(
            "Chain_BudgetSpent",
            "this address has used its share of the server's requests to its node; try again later, or ask the platform to raise RACKBOND_CHAIN_READS_PER_DAY or RACKBOND_CHAIN_READS_PER_MINUTE",
            true,
            waitMs,
          );
      },
      count(requestCount) {
        for (const budget of budgets) budget.count(client, requestCount);
      },
    };
  };

  app.addHook("preHandler", (request, _reply, done) => {
    if (isBudgeted(request)) allowances.run(allowanceOf(request, isReading(request) ? "pages" : "actions"), done);
    else done();
  });
  return allowanceOf;
}

/** Whether a request's calls of the node count against its client's budget. */
export function isBudgeted({ routeOptions, query }: FastifyRequest): boolean {
  const { budgeted } = routeOptions.config;
  return typeof budgeted === "object" ? budgeted.with in (query as object) : budgeted === true;
}
