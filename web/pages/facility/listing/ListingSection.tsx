import { Text } from "@mantine/core";
import { useApiQuery } from "../../../api/api.tsx";
import { Fold } from "../../../components/Fold.tsx";
import { useEarlyExit } from "../../../components/LeaseTerm.tsx";
import { useWords } from "../../../language.tsx";
import { LotsSection, WithBacking } from "../collateral/LotsSection.tsx";
import type { Facts } from "../../../parts/tranche/explained.ts";
import { listingWords } from "../../../parts/tranche/listingWords.ts";

/** A longer list is too large to load unasked, so only its title warns. */
const MAX_OPEN_LOT_COUNT = 16;

/** The lots that a facility lists, each of which opens to the whole terms of its lease. Shows nothing if it lists none. */
export function ListingSection({ facts }: { facts: Facts }) {
  const { facility } = facts;
  const words = useWords(listingWords);
  const pool = useApiQuery("/v1/facilities/:address/pool", { params: { address: facility.address } }).data;
  const exit = useEarlyExit(facility);
  if (facility.listedLotIds.length === 0) return null;
  const count = (pool?.listingWarningCount ?? 0) + (exit ? 1 : 0);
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
      {exit && (
        <Text size="sm" mb="md" className="warn">
          {exit}
        </Text>
      )}
      <WithBacking facts={facts}>{(backing) => <LotsSection facts={facts} backing={backing} />}</WithBacking>
    </Fold>
  );
}
