import { NoQuerySchema, pageOf as pageSchemaOf } from "../../schemas/api.ts";
import {
  DraftParamsSchema,
  DraftSignatureSchema,
  DraftsQuerySchema,
  LeaseDraftSchema,
  NewDraftSchema,
  type LeaseDraft,
  type LeaseTermsJson,
} from "../../protocol/leasing/drafts.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { demand } from "../../protocol/refusal.ts";
import type { Api } from "../http.ts";
import { answers } from "../openapi.ts";
import { unknown } from "../problems.ts";
import type { Sources } from "../../readmodel/readmodel.ts";
import { demandViewer, maySee } from "../viewer.ts";
import { addressOf, flagOf, givenNumber, numberOf, pageOf } from "./parameters.ts";

/** A page of one state reads the drafts in rounds of this size. */
const ROUND_SIZE = 201;
const MAX_ROUND_COUNT = 5;

/**
 * Lease drafts: an operator drafts a lease before it is on-chain, and the lessee signs it. Only they and auditors see
 * it.
 */
export function draftRoutes(app: Api, sources: Sources): void {
  const known = (draft: LeaseDraft | undefined, draftId: string): LeaseDraft => {
    if (draft === undefined) throw unknown("Draft", { draftId });
    return draft;
  };
  const partiesOf = ({ operator, terms }: LeaseDraft) => ({ accounts: [operator, terms.lessee] });

  app.get(
    "/v1/lease-drafts",
    {
      config: { isPrivate: true },
      schema: {
        operationId: "listLeaseDrafts",
        summary: "Lease drafts of the signed-in account, newest first; auditors see all drafts",
        description:
          "Anybody can address drafts to an account. `isCounted=true` leaves out those of others that are neither signed nor opened, unless their lot was ever attested. With `state`, a page may have fewer entries than its limit: follow `next`.",
        tags: ["leases"],
        querystring: DraftsQuerySchema,
        response: answers({ 200: pageSchemaOf(LeaseDraftSchema) }, 401),
      },
    },
    (request) => {
      const { query } = request;
      const viewer = demandViewer(request);
      const party = maySee(viewer, {}) ? undefined : viewer.address; // auditors see all
      const { state } = query;
      const filter = { party, state, lotId: givenNumber(query.lotId, "lotId"), isCounted: flagOf(query.isCounted) };
      if (state !== undefined)
        return searchPage(Number(query.limit), state, (limit, before = query.before) =>
          sources.drafts({ limit, before: before as Hex | undefined }, filter),
        );
      return pageOf(
        query.limit,
        (limit) => sources.drafts({ limit, before: query.before as Hex | undefined }, filter),
        ({ draftId }) => draftId,
      );
    },
  );

  app.get(
    "/v1/lease-drafts/:draftId",
    {
      config: { isPrivate: true },
      schema: {
        operationId: "getLeaseDraft",
        summary: "One lease draft; only for its parties and auditors",
        tags: ["leases"],
        params: DraftParamsSchema,
        querystring: NoQuerySchema,
        response: answers({ 200: LeaseDraftSchema }, 401, 403, 404),
      },
    },
    async (request) => {
      demandViewer(request);
      const { draftId } = request.params;
      const draft = known(await sources.draft(draftId as Hex), draftId);
      demandViewer(request, partiesOf(draft));
      return draft;
    },
  );

  app.post(
    "/v1/lease-drafts",
    {
      config: { isPrivate: true },
      schema: {
        operationId: "createLeaseDraft",
        summary: "Stores a lease draft of the lot's operator; 201 if it is new, 200 if it was stored before",
        tags: ["leases"],
        querystring: NoQuerySchema,
        body: NewDraftSchema,
        response: answers({ 200: LeaseDraftSchema, 201: LeaseDraftSchema }, 401, 403, 413, 415, 422),
      },
    },
    async (request, reply) => {
      const { address } = demandViewer(request);
      const kept = await sources.putDraft(canonical(request.body.terms), address);
      return reply.code(kept.isNew ? 201 : 200).send(kept.draft);
    },
  );

  app.post(
    "/v1/lease-drafts/:draftId/signature",
    {
      config: { budgeted: true, isPrivate: true },
      schema: {
        operationId: "signLeaseDraft",
        summary: "Adds the lessee's signature to a draft",
        tags: ["leases"],
        params: DraftParamsSchema,
        querystring: NoQuerySchema,
        body: DraftSignatureSchema,
        response: answers({ 200: LeaseDraftSchema }, 401, 403, 404, 413, 415, 422),
      },
    },
    async (request) => {
      demandViewer(request);
      const { draftId } = request.params;
      const draft = known(await sources.draft(draftId as Hex), draftId);
      demandViewer(request, partiesOf(draft));
      const signature = request.body.signature.toLowerCase() as Hex;
      return known(await sources.signDraft(draftId as Hex, signature), draftId);
    },
  );

  app.delete(
    "/v1/lease-drafts/:draftId",
    {
      config: { isPrivate: true },
      schema: {
        operationId: "withdrawLeaseDraft",
        summary: "Withdraws a draft; for either of its parties",
        description: "A signature that was given stays valid on the chain until the lessee calls Leases.withdrawTerms.",
        tags: ["leases"],
        params: DraftParamsSchema,
        querystring: NoQuerySchema,
        response: answers({ 200: LeaseDraftSchema }, 401, 403, 404, 422),
      },
    },
    async (request) => {
      const { address } = demandViewer(request);
      const { draftId } = request.params;
      const draft = known(await sources.draft(draftId as Hex), draftId);
      // Auditors may read a draft, but not withdraw it.
      demand(partiesOf(draft).accounts.includes(address), "Viewer_NotAllowed", { address });
      return known(await sources.withdrawDraft(draftId as Hex), draftId);
    },
  );
}

/** One page of the drafts of a state. If the search ends first, `next` says where it goes on. */
async function searchPage(
  limit: number,
  state: LeaseDraft["state"],
  read: (limit: number, before?: string) => Promise<LeaseDraft[]>,
): Promise<{ items: LeaseDraft[]; next: string | null }> {
  const items: LeaseDraft[] = [];
  let before: string | undefined;
  for (let round = 0; round < MAX_ROUND_COUNT; round++) {
    const drafts = await read(ROUND_SIZE, before);
    items.push(...drafts.filter((draft) => draft.state === state));
    if (items.length > limit) return { items: items.slice(0, limit), next: items[limit - 1]!.draftId };
    if (drafts.length < ROUND_SIZE) return { items, next: null };
    before = drafts.at(-1)!.draftId;
  }
  return { items, next: before! };
}

/** The terms with the checksum in every address. Refuses an address that has a wrong checksum. */
function canonical(terms: LeaseTermsJson): LeaseTermsJson {
  numberOf(terms.lotId, "terms.lotId");
  numberOf(terms.startAt, "terms.startAt");
  return {
    ...terms,
    lessee: addressOf(terms.lessee, "terms.lessee"),
    payee: addressOf(terms.payee, "terms.payee"),
    asset: addressOf(terms.asset, "terms.asset"),
    index: { ...terms.index, source: addressOf(terms.index.source, "terms.index.source") },
  };
}
