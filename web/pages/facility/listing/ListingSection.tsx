import { Stack, Text, Title } from "@mantine/core";
import type { Facility } from "../../../../server/schemas/api.ts";
import type { Lease } from "../../../../server/schemas/leases.ts";
import type { FacilityListing } from "../../../../server/schemas/listing.ts";
import { countryName } from "../../../../server/wording/countries.ts";
import { useAnswer } from "../../../api/api.tsx";
import { AddressText } from "../../../components/AddressText.tsx";
import { EvidenceText } from "../../../components/Badges.tsx";
import { Fact } from "../../../components/Fact.tsx";
import { Fold } from "../../../components/Fold.tsx";
import { Dollars } from "../../../components/Money.tsx";
import { Answered } from "../../../components/States.tsx";
import { When } from "../../../components/When.tsx";
import { countText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { TermsList } from "../../operator/leases/TermsList.tsx";
import { collateralWords } from "../collateralWords.ts";
import { listingWords } from "./listingWords.ts";

/** A longer list is too large to load unasked, so only its title warns. */
const MAX_OPEN_LOT_COUNT = 16;

/** The lots that a facility lists, with the whole terms of their listed leases. Shows nothing if it lists none. */
export function ListingSection({ facility }: { facility: Facility }) {
  const words = useWords(listingWords);
  const pool = useAnswer("/v1/facilities/:address/pool", { params: { address: facility.address } }).data;
  if (facility.listedLotIds.length === 0) return null;
  const count = pool?.listingWarningCount ?? 0;
  const title = (
    <span>
      {words.title}
      {count > 0 && <span className="warn">{words.warnings(count)}</span>}
    </span>
  );
  return (
    <Fold
      title={title}
      isSection
      isOpen={count > 0 && facility.listedLotIds.length <= MAX_OPEN_LOT_COUNT}
      lead={words.lead}
    >
      <Listed facility={facility} />
    </Fold>
  );
}

function Listed({ facility }: { facility: Facility }) {
  const words = useWords(listingWords);
  const listing = useAnswer("/v1/facilities/:address/listing", { params: { address: facility.address } });
  return (
    <Answered of={listing}>
      {({ lots, subordinateLeases }) => (
        <Stack gap="lg" data-testid="listing">
          {lots.map((listed) => (
            <ListedLot key={listed.lot.lotId} facility={facility} {...listed} />
          ))}
          {subordinateLeases.map(({ leaseId, lotId }) => (
            <Text key={leaseId} size="sm">
              <span className="warn">{words.subordinate(leaseId, lotId)}</span> {words.subordinateHint}
            </Text>
          ))}
        </Stack>
      )}
    </Answered>
  );
}

function ListedLot({ facility, lot, lease }: { facility: Facility } & FacilityListing["lots"][number]) {
  const words = useWords(listingWords);
  const collateral = useWords(collateralWords);
  const { language } = useLanguage();
  return (
    <Stack gap={6}>
      <Title order={3} size="h5">
        {words.lot(lot.lotId, countText(lot.gpuCount, language), lot.modelName)}
        {lot.isFrozen && <span className="unit bad">{collateral.frozen}</span>}
        {lot.isRetired && <span className="unit warn">{collateral.retired}</span>}
      </Title>
      <dl className="facts" style={{ maxWidth: 560 }}>
        <Fact label={collateral.cost}>
          <Dollars assets={lot.costAssets} />
        </Fact>
        <Fact label={collateral.country}>{countryName(lot.country, language)}</Fact>
        <Fact label={words.commissioned}>
          <When at={lot.commissionedAt} isDateOnly />
        </Fact>
        <Fact label={collateral.operator}>
          <AddressText value={lot.operator} />
        </Fact>
        <Fact label={collateral.evidenceColumn}>
          <EvidenceText evidenceClass={lot.evidenceClass} />
        </Fact>
      </dl>
      {lease === null ? <Text size="sm">{words.noLease}</Text> : <ListedLease facility={facility} lease={lease} />}
    </Stack>
  );
}

function ListedLease({ facility, lease }: { facility: Facility; lease: Lease }) {
  const words = useWords(listingWords);
  const { address, state } = facility;
  const isRaising = state === "Raising";
  return (
    <>
      {lease.state !== "Running" && (
        <Text size="sm" className="warn">
          {words[lease.state]}
        </Text>
      )}
      {lease.state === "Running" && lease.endAt !== null && (
        <Text size="sm" className="warn">
          {words.endsEarly} <When at={lease.endAt} />
        </Text>
      )}
      {(isRaising || state === "Funding") && lease.payee !== address && <Text size="sm">{words.toOperator}</Text>}
      <Fold title={words.lease(lease.leaseId)}>
        <TermsList terms={lease} />
      </Fold>
    </>
  );
}
