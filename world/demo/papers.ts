import type { Facility } from "../../server/schemas/api.ts";
import type { CredentialRequest } from "../../server/schemas/credentials.ts";
import type { Prospectus, PublishedProspectus } from "../../server/schemas/prospectus.ts";
import { signCredential } from "../../server/wording/papers/credential.ts";
import { signProspectus, targetAssetsOf } from "../../server/wording/papers/prospectus.ts";
import { DAY_SEC, YEAR_SEC } from "../../server/protocol/seconds.ts";
import { headAt } from "../blockTime.ts";
import { DELIVERY_DAYS, LEASE_DAYS, orderOf } from "./order.ts";
import type { Scene } from "./scene.ts";

// What the simulated sponsor and KYC provider sign and hand to the API.

/** The sponsor publishes the prospectus of the facility that raises, unless there is one. */
export async function publishProspectus(scene: Scene): Promise<void> {
  const { api, cast, facilities, provider } = scene;
  const path = `/v1/facilities/${facilities.raising}`;
  const client = await api.as(cast.sponsor);
  const published = await client.request<{ versions: PublishedProspectus[] }>("GET", `${path}/prospectus`);
  if (published.versions.length > 0) return;
  const facility = await client.request<Facility>("GET", path);
  const place = { chainId: Number((await provider.getNetwork()).chainId), facility: facility.address };
  const body = await signProspectus(cast.sponsor, place, prospectusOf(scene, facility));
  await client.request("POST", `${path}/prospectus`, body);
}

function prospectusOf({ model }: Scene, facility: Facility): Prospectus {
  const targetAssets = targetAssetsOf(facility);
  const { hostCount, gpuCount, costAssets } = orderOf(model, targetAssets);
  const afterRaise = (dayCount: number) => String(Number(facility.raiseUntilAt) + dayCount * DAY_SEC);
  return {
    version: 1,
    summary:
      "This facility is simulated. It is to buy GPU servers for a site in Texas and let them for five years under " +
      "take-or-pay. The rent pays fees first, then interest, the reserve and principal of the senior class; the " +
      "residual class gets the rest and takes the first loss.",
    gpus: [{ model: model.name, gpuCount, country: "US" }],
    uses: [
      { purpose: `${hostCount} servers, delivered and installed`, assets: String(costAssets) },
      {
        purpose: "The reserve; what it does not need goes back to the holders",
        assets: String(targetAssets - costAssets),
      },
    ],
    risks: [
      {
        title: "The lessee may not pay",
        text: "One lessee pays all the rent. If it fails, the GPUs must be let again or sold, probably for less.",
      },
      {
        title: "GPUs lose value quickly",
        text: "A new generation can halve rents and resale prices within two years, before the senior class is repaid.",
      },
      {
        title: "The raise or the delivery may fail",
        text: "If a class misses its target, or nothing is drawn by the first payment date, you get your money back without interest.",
      },
      {
        title: "You may find no buyer",
        text: "Shares can be sold only to accounts with a credential, and only if one wants them.",
      },
    ],
    dates: [
      { what: "Servers are delivered and attested", at: afterRaise(DELIVERY_DAYS) },
      { what: "The lease begins", at: afterRaise(LEASE_DAYS) },
    ],
  };
}

/** The KYC provider signs what holders asked for. It checks nothing. */
export async function signCredentials({ api, cast, provider, as, follow }: Scene): Promise<void> {
  const by = cast.kycProvider;
  const client = await api.as(by);
  const open = await client.list<CredentialRequest>("/v1/credential-requests", "before", { state: "Requested" });
  for (const { holder, country, category } of open) {
    const nowAt = await headAt(provider);
    const times = { issuedAt: String(nowAt), expiresAt: String(nowAt + 10 * YEAR_SEC) };
    const body = await signCredential(by, as(by).gate, { holder, provider: by.address, country, category, ...times });
    await follow();
    await client.request("POST", "/v1/credentials", body);
  }
}
