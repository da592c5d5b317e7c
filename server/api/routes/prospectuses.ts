import { FacilityParamsSchema, NoQuerySchema } from "../../schemas/api.ts";
import {
  ProspectusVersionsSchema,
  PublishedProspectusSchema,
  SignedProspectusSchema,
} from "../../schemas/prospectus.ts";
import type { Sources } from "../../readmodel/readmodel.ts";
import type { Api } from "../http.ts";
import { answers } from "../openapi.ts";
import { unknown } from "../problems.ts";
import { addressOf } from "./parameters.ts";

/** What sponsors say about their facilities. The signature is the authority, so anyone may hand a prospectus in. */
export function prospectusRoutes(app: Api, sources: Sources): void {
  const facilityOf = async (address: string) => {
    const facility = await sources.facility(addressOf(address, "address"));
    if (facility === undefined) throw unknown("Facility", { address });
    return facility;
  };

  app.get(
    "/v1/facilities/:address/prospectus",
    {
      config: { readsDocuments: true },
      schema: {
        operationId: "getProspectus",
        summary: "All versions of a facility's prospectus, newest first, as its sponsor signed them",
        tags: ["facilities"],
        params: FacilityParamsSchema,
        querystring: NoQuerySchema,
        response: answers({ 200: ProspectusVersionsSchema }, 404),
      },
    },
    async ({ params }) => {
      const facility = await facilityOf(params.address);
      const versions = await sources.prospectuses(facility);
      const acceptedRisks = await sources.acceptedRisks(facility, versions);
      return { versions, ...(acceptedRisks.length > 0 && { acceptedRisks }) };
    },
  );

  app.post(
    "/v1/facilities/:address/prospectus",
    {
      config: { budgeted: true },
      schema: {
        operationId: "publishProspectus",
        summary: "Stores the next version of a facility's prospectus, if its sponsor signed it",
        tags: ["facilities"],
        params: FacilityParamsSchema,
        querystring: NoQuerySchema,
        body: SignedProspectusSchema,
        response: answers({ 200: PublishedProspectusSchema }, 404, 413, 415, 422),
      },
    },
    async ({ params, body }) => await sources.putProspectus(await facilityOf(params.address), body),
  );
}
