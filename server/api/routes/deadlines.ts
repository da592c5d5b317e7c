import type { FastifyRequest } from "fastify";
import { Type } from "typebox";

import type { Config } from "../../base/config.ts";
import { PORTAL } from "../../readmodel/deadlines/duty.ts";
import type { Sources } from "../../readmodel/readmodel.ts";
import { pageOf } from "../../schemas/api.ts";
import {
  DeadlineFeedQuerySchema,
  DeadlineSchema,
  DeadlinesQuerySchema,
  type Deadline,
  type DeadlineFeedQuery,
} from "../../schemas/deadlines.ts";
import { deadlineFeed } from "../deadlineFeed.ts";
import type { Api } from "../http.ts";
import { answers } from "../openapi.ts";
import { HttpProblem, unknown } from "../problems.ts";
import { flagOf, givenAddress, offsetPage } from "./parameters.ts";

const MAX_EVENT_COUNT = 2_000;
const FEED = Type.Unsafe<string>({
  content: { "text/calendar": { schema: Type.String() } },
  description: "iCalendar (RFC 5545)",
});

/** The deadlines, as a list and as a calendar. */
export function deadlineRoutes(app: Api, sources: Sources, { publicUrl }: Pick<Config, "publicUrl">): void {
  const portalOf = ({ protocol, host }: FastifyRequest): string => {
    const portal = publicUrl?.replace(/\/$/, "") ?? URL.parse(`${protocol}://${host}`)?.origin;
    if (portal === undefined)
      throw new HttpProblem(
        400,
        "Request_Invalid",
        "the Host header is not a host name; send the server's name and port in it",
      );
    return portal;
  };
  const listed = async (query: DeadlineFeedQuery, portal: string, viewer?: string): Promise<Deadline[]> => {
    const [account, facility] = [givenAddress(query.account, "account"), givenAddress(query.facility, "facility")];
    const isNear = flagOf(query.isNear);
    const found = await sources.deadlines({ account, facility, role: query.role, kind: query.kind, isNear }, viewer);
    // A mistyped address must not look like a facility without deadlines.
    if (found.length === 0 && facility !== undefined && !(await sources.isFacility(facility)))
      throw unknown("Facility", { address: facility });
    return found.map((one) => ({
      ...one,
      command: one.command?.map((word) => (word === PORTAL ? portal : word)) ?? null,
    }));
  };

  app.get(
    "/v1/deadlines",
    {
      // An account that is signed in also sees its requests for credentials.
      config: { isPrivate: true, isKeptWithoutViewer: true },
      schema: {
        operationId: "listDeadlines",
        summary: "Who must act, by when, what happens otherwise, and the command; the earliest first",
        description: "Credentials are listed only with `account`. For the next page, pass `next` as `after`.",
        tags: ["service"],
        querystring: DeadlinesQuerySchema,
        response: answers({ 200: pageOf(DeadlineSchema) }, 404),
      },
    },
    async (request) => {
      const { query } = request;
      return offsetPage(query, await listed(query, portalOf(request), request.viewer?.address));
    },
  );

  app.get(
    "/v1/deadlines.ics",
    {
      config: { isPaper: true },
      schema: {
        operationId: "getDeadlineFeed",
        summary: "The deadlines as a calendar to subscribe to, with alarms",
        tags: ["service"],
        querystring: DeadlineFeedQuerySchema,
        response: answers({ 200: FEED }, 404),
      },
    },
    async (request, reply) => {
      const portal = portalOf(request);
      const head = await sources.head();
      const deadlines = await listed(request.query, portal);
      if (deadlines.length > MAX_EVENT_COUNT) {
        const why = `a calendar has at most ${MAX_EVENT_COUNT} deadlines, not ${deadlines.length}`;
        throw new HttpProblem(400, "Request_Invalid", `${why}; choose an account, a facility or a kind`);
      }
      const { chainId, addresses } = sources.deployment();
      const options = {
        portal,
        deploymentKey: `${chainId} ${addresses.registry}`,
        language: request.query.language ?? "en",
        sequence: Number(head?.number ?? 0n),
      };
      reply
        .type("text/calendar; charset=utf-8")
        .headers({ "content-disposition": 'attachment; filename="deadlines.ics"' });
      return deadlineFeed(deadlines, options);
    },
  );
}
