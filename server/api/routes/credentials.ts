import { FacilityParamsSchema, NoQuerySchema, pageOf as pageSchemaOf } from "../../schemas/api.ts";
import {
  CredentialRequestSchema,
  DeclineSchema,
  GateSchema,
  NewRequestSchema,
  PermissionSchema,
  RequestsQuerySchema,
  SignedCredentialSchema,
} from "../../schemas/credentials.ts";
import { demand } from "../../protocol/refusal.ts";
import type { Sources } from "../../readmodel/readmodel.ts";
import type { Api } from "../http.ts";
import { answers } from "../openapi.ts";
import { unknown } from "../problems.ts";
import { demandViewer } from "../viewer.ts";
import { addressOf, beforeOf, pageOf } from "./parameters.ts";

/** Keys cost nothing, so requests are counted by the client's address. */
const REQUEST_LIMIT = { max: 30, timeWindow: 60_000 };

/** Permission to hold shares: a holder asks a KYC provider, which signs a credential or declines. */
export function credentialRoutes(app: Api, sources: Sources): void {
  app.get(
    "/v1/gate",
    {
      schema: {
        operationId: "getGate",
        summary: "The KYC providers whose credentials let an account hold shares, and the lowest category",
        tags: ["access"],
        querystring: NoQuerySchema,
        response: answers({ 200: GateSchema }),
      },
    },
    () => sources.gate(),
  );

  app.get(
    "/v1/accounts/:address/permission",
    {
      config: { budgeted: true, isPrivate: true },
      schema: {
        operationId: "getPermission",
        summary: "Whether an account may receive shares, and its requests for a credential",
        tags: ["accounts"],
        params: FacilityParamsSchema,
        querystring: NoQuerySchema,
        response: answers({ 200: PermissionSchema }, 401, 403),
      },
    },
    (request) => {
      const account = addressOf(request.params.address, "address");
      demandViewer(request, { accounts: [account] });
      return sources.permission(account);
    },
  );

  app.get(
    "/v1/credential-requests",
    {
      config: { isPrivate: true },
      schema: {
        operationId: "listCredentialRequests",
        summary: "Requests to the signed-in KYC provider, newest first",
        tags: ["access"],
        querystring: RequestsQuerySchema,
        response: answers({ 200: pageSchemaOf(CredentialRequestSchema) }, 401),
      },
    },
    (request) => {
      const { address } = demandViewer(request);
      const { query } = request;
      return pageOf(
        query.limit,
        (limit) => sources.credentialRequests({ limit, ...beforeOf(query) }, address, query.state),
        ({ requestId }) => requestId,
      );
    },
  );

  app.post(
    "/v1/credential-requests",
    {
      config: { isPrivate: true, rateLimit: REQUEST_LIMIT },
      schema: {
        operationId: "requestCredential",
        summary: "Asks a KYC provider for a credential of the signed-in account; replaces its last request there",
        tags: ["access"],
        querystring: NoQuerySchema,
        body: NewRequestSchema,
        response: answers({ 200: CredentialRequestSchema }, 401, 413, 415, 422),
      },
    },
    (request) => {
      const { address } = demandViewer(request);
      const { body } = request;
      return sources.putCredentialRequest(address, { ...body, provider: addressOf(body.provider, "provider") });
    },
  );

  app.post(
    "/v1/credential-requests/decline",
    {
      config: { isPrivate: true },
      schema: {
        operationId: "declineCredential",
        summary: "Declines a request to the signed-in KYC provider, with a reason for the holder",
        tags: ["access"],
        querystring: NoQuerySchema,
        body: DeclineSchema,
        response: answers({ 200: CredentialRequestSchema }, 401, 404, 413, 415, 422),
      },
    },
    async (request) => {
      const { address } = demandViewer(request);
      const holder = addressOf(request.body.holder, "holder");
      const declined = await sources.declineCredential(holder, address, request.body.reason);
      if (declined === undefined) throw unknown("Request", { holder });
      return declined;
    },
  );

  app.post(
    "/v1/credentials",
    {
      config: { budgeted: true, isPrivate: true },
      schema: {
        operationId: "putCredential",
        summary: "Keeps a credential of the signed-in KYC provider for its holder, if the gate would take it",
        tags: ["access"],
        querystring: NoQuerySchema,
        body: SignedCredentialSchema,
        response: answers({ 200: CredentialRequestSchema }, 401, 403, 413, 415, 422),
      },
    },
    (request) => {
      const { address } = demandViewer(request);
      const { credential, signature } = request.body;
      const provider = addressOf(credential.provider, "credential.provider");
      demand(provider === address, "Viewer_NotAllowed", { address });
      const holder = addressOf(credential.holder, "credential.holder");
      return sources.putCredential({ credential: { ...credential, holder, provider }, signature });
    },
  );
}
