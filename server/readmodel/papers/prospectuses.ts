import { demandRaised } from "../../actions/newBusiness.ts";
import { contractsAfter } from "../../chain/contractsAt.ts";
import { listAcceptedRisks } from "../../model/deal/acceptedRisks.ts";
import { dealIn, rulesOf } from "../../model/deal/application.ts";
import type { Facility } from "../../schemas/api.ts";
import type { AcceptedRisk, PublishedProspectus, SignedProspectus } from "../../schemas/prospectus.ts";
import type { Hex } from "../../protocol/bytes.ts";
import { checkProspectus, prospectusDigest } from "../../wording/papers/prospectus.ts";
import { demand } from "../../protocol/refusal.ts";
import { signerOf } from "../../protocol/telemetry/signature.ts";
import { bytes } from "../../store/queries.ts";
import type { View } from "../../chain/events.ts";
import { createdAt } from "../facility/deals.ts";
import type { FactsOptions } from "../registrySources.ts";
import { viewsOf } from "../views.ts";
import { findApplicationOf } from "./applications.ts";

/** All versions of a facility's prospectus, the newest first. */
export async function prospectusesOf({ db }: View, address: string): Promise<Omit<PublishedProspectus, "sponsor">[]> {
  const { rows } = await db.query<Omit<PublishedProspectus, "sponsor">>(
    `select content prospectus, signature, digest, received_at::text "receivedAt" from prospectuses
     where facility = $1 order by version desc`,
    [address],
  );
  return rows;
}

/** The prospectuses of facilities. No version is ever changed or removed, so a holder can read what it was told. */
export function prospectusSources(options: Pick<FactsOptions, "store" | "deployment" | "provider" | "takesSignature">) {
  const { store, deployment, provider } = options;
  const view = viewsOf(store);

  const prospectuses = ({ address, sponsor }: Facility): Promise<PublishedProspectus[]> =>
    view(async (now) => (await prospectusesOf(now, address)).map((row) => ({ ...row, sponsor })));

  /** Those of the first version, which all later ones repeat. Before it, those of the facility's application. */
  const acceptedRisks = async (facility: Facility, versions: readonly PublishedProspectus[]) => {
    if (versions[0] !== undefined) return versions[0].prospectus.acceptedRisks ?? [];
    const application = await findApplicationOf(store.db, facility);
    return application === undefined ? [] : listAcceptedRisks(dealIn(application.deal, rulesOf(application)));
  };

  return {
    /** All versions, the newest first. */
    prospectuses,

    /** What every version of a facility's prospectus must state first. */
    acceptedRisks,

    /** Stores the next version, if the facility's sponsor signed it. One that was stored before is returned as it is. */
    async putProspectus(facility: Facility, { prospectus, signature }: SignedProspectus): Promise<PublishedProspectus> {
      const { address, sponsor } = facility;
      const { version } = prospectus;
      checkProspectus(prospectus, facility);
      const digest = prospectusDigest({ chainId: deployment.chainId, facility: address }, prospectus);
      const isSigned =
        signerOf(digest, signature) === sponsor || (await options.takesSignature(sponsor, digest, signature as Hex));
      demand(isSigned, "Prospectus_NotSponsor", { sponsor, remedy: "sign it with the key of the facility's sponsor" });
      const wanted = await acceptedRisks(facility, await prospectuses(facility));
      const listOf = (risks: readonly AcceptedRisk[] = []) => JSON.stringify(risks.map(({ en, ja }) => [en, ja]));
      demand(listOf(prospectus.acceptedRisks) === listOf(wanted), "Prospectus_AcceptedRisks", {
        en: "A prospectus must begin with exactly the risks that its deal accepted. Publish it with this version's commands or with the portal, which add them.",
        ja: "目論見書の冒頭には、案件で承諾したリスクをそのまま記載する必要があります。このバージョンのコマンドかポータルから公開すると、自動で記載されます。",
      });
      const feeCount = (await view((now) => createdAt(now, address)))?.settings.fees.length ?? 0;
      for (const { feeIndex } of prospectus.budgets ?? [])
        demand(feeIndex < feeCount, "Prospectus_NoSuchFee", {
          feeIndex,
          feeCount,
          remedy: "a budget needs a facility that was created with a fee for operating costs",
        });
      const head = await view((now) => Promise.resolve(now.head));
      await demandRaised({ deployment, contracts: contractsAfter(provider, deployment.addresses, head) }, address);
      await store.db.query(
        `insert into prospectuses (facility, version, digest, content, signature, received_at)
         select $1, $2::int4, $3, $4, $5, $6 where $2::int4 = 1 + (select count(*) from prospectuses where facility = $1)
         on conflict do nothing`,
        [address, version, bytes(digest), JSON.stringify(prospectus), bytes(signature as Hex), head.time],
      );
      const all = await prospectuses(facility);
      const kept = all.find((one) => one.digest === digest);
      demand(kept !== undefined, "Prospectus_WrongVersion", { version, nextVersion: all.length + 1 });
      return kept;
    },
  };
}
