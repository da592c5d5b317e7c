import type { FastifyRequest } from "fastify";
import { NoQuerySchema, pageOf as pageSchemaOf } from "../../schemas/api.ts";
import {
  ApplicationHeadSchema,
  ApplicationLotsSchema,
  ApplicationParamsSchema,
  ApplicationSchema,
  ApplicationsQuerySchema,
  ClosingSchema,
  NewApplicationSchema,
} from "../../schemas/applications.ts";
import { demand } from "../../protocol/refusal.ts";
import type { Sources } from "../../readmodel/readmodel.ts";
import type { Api } from "../http.ts";
import { answers } from "../openapi.ts";
import { unknown } from "../problems.ts";
import { demandViewer, maySee } from "../viewer.ts";
import { addressOf, beforeOf, numberOf, pageOf } from "./parameters.ts";

const OFFICES = ["issuer", "risk"] as const;
/** Keys cost nothing, so submissions are counted by the client's address. */
const SUBMISSION_LIMIT = { max: 60, timeWindow: 3_600_000 };

/** Applications for facilities. Only the sponsor, its operator, the issuer, the risk office and auditors see one. */
export function applicationRoutes(app: Api, sources: Sources): void {
  const config = { isPrivate: true };
  const ofOne = { tags: ["facilities"], params: ApplicationParamsSchema, querystring: NoQuerySchema };
  const changed = answers({ 200: ApplicationSchema }, 401, 403, 404, 413, 415, 422);

  const seenBy = async (request: Pick<FastifyRequest, "viewer">, applicationId: string) => {
    demandViewer(request);
    const application = await sources.application(numberOf(applicationId, "applicationId"));
    if (application === undefined) throw unknown("Application", { applicationId });
    const accounts = [application.sponsor, application.operator];
    return { application, accounts, ...demandViewer(request, { accounts, roles: OFFICES }) };
  };

  app.get(
    "/v1/applications",
    {
      config,
      schema: {
        operationId: "listApplications",
        summary: "Applications of the signed-in sponsor or operator, newest first; the offices and auditors see all",
        tags: ["facilities"],
        description:
          "`state` is `Created` once the facility exists. `lotId` is a lot that the operator has named. With `isReversed=true` the oldest come first, and `before` still takes the last page's `next`.",
        querystring: ApplicationsQuerySchema,
        response: answers({ 200: pageSchemaOf(ApplicationHeadSchema) }, 401),
      },
    },
    (request) => {
      const viewer = demandViewer(request);
      const party = maySee(viewer, { roles: OFFICES }) ? undefined : viewer.address;
      return pageOf(
        request.query.limit,
        (limit) => sources.applications({ limit, ...beforeOf(request.query) }, party, request.query),
        ({ applicationId }) => applicationId,
      );
    },
  );

  app.get(
    "/v1/applications/:applicationId",
    {
      config,
      schema: {
        ...ofOne,
        operationId: "getApplication",
        summary: "One application with its deal file",
        response: answers({ 200: ApplicationSchema }, 401, 403, 404),
      },
    },
    async (request) => (await seenBy(request, request.params.applicationId)).application,
  );

  app.post(
    "/v1/applications",
    {
      config: { ...config, rateLimit: SUBMISSION_LIMIT },
      schema: {
        operationId: "submitApplication",
        summary: "Submits a deal to the offices, with the signed-in account as its sponsor",
        tags: ["facilities"],
        querystring: NoQuerySchema,
        body: NewApplicationSchema,
        response: answers({ 200: ApplicationSchema }, 401, 413, 415, 422),
      },
    },
    (request) => {
      const { body } = request;
      return sources.putApplication(demandViewer(request).address, {
        deal: body.deal,
        asset: addressOf(body.asset, "asset"),
        operator: addressOf(body.operator, "operator"),
        lessees: body.lessees.map((one) => addressOf(one, "lessees")),
        payees: body.payees.map((one) => addressOf(one, "payees")),
      });
    },
  );

  app.post(
    "/v1/applications/:applicationId/lots",
    {
      config,
      schema: {
        ...ofOne,
        operationId: "nameApplicationLots",
        summary: "Names the lots that the facility is to list; for the application's operator",
        body: ApplicationLotsSchema,
        response: changed,
      },
    },
    async (request) => {
      const { application, address } = await seenBy(request, request.params.applicationId);
      demand(address === application.operator, "Viewer_NotAllowed", { address });
      const lotIds = request.body.lotIds.map((one) => numberOf(one, "lotIds"));
      return await sources.nameLots(application, lotIds);
    },
  );

  app.post(
    "/v1/applications/:applicationId/closing",
    {
      config,
      schema: {
        ...ofOne,
        operationId: "closeApplication",
        summary: "Withdraws or declines an application, with a reason; for its parties and the offices",
        description: "A proposal on the chain stays open until its office cancels it or it expires.",
        body: ClosingSchema,
        response: changed,
      },
    },
    async (request) => {
      const { application, accounts, address, roles } = await seenBy(request, request.params.applicationId);
      // Auditors may read an application, but not close it.
      const mayClose = accounts.includes(address) || OFFICES.some((office) => roles.includes(office));
      demand(mayClose, "Viewer_NotAllowed", { address });
      return await sources.closeApplication(application, address, request.body.reason);
    },
  );
}
