import { Alert, Text } from "@mantine/core";
import type { Facility } from "../../../../server/schemas/api.ts";
import type { VendorTie } from "../../../../server/schemas/prospectus.ts";
import { VENDOR_TIE_WORDS, vendorTieText } from "../../../../server/wording/papers/vendorTies.ts";
import { useApiQuery } from "../../../api/api.tsx";
import { amountText, withSigns } from "../../../format.ts";
import { useLanguage } from "../../../language.tsx";
import { useSigns } from "../../../signs.tsx";

/** The vendors' ties that the newest prospectus declares. Their notes are left to the prospectus itself. */
export function VendorTies({ facility }: { facility: Facility }) {
  const { data } = useApiQuery("/v1/facilities/:address/prospectus", { params: { address: facility.address } });
  const ties = data?.versions[0]?.prospectus.vendorTies?.map(({ note: _note, ...tie }) => tie);
  return <VendorTiesPart facility={facility} ties={ties} />;
}

export function VendorTiesPart({ facility, ties = [] }: { facility: Facility; ties: VendorTie[] | undefined }) {
  const { language } = useLanguage();
  const signs = useSigns();
  if (ties.length === 0) return null;
  const { title, caveat } = VENDOR_TIE_WORDS[language];
  const targetAssets = facility.classes.reduce((sum, one) => sum + BigInt(one.targetAssets), 0n);
  const money = (assets: bigint) =>
    withSigns(`${amountText(assets, facility.assetDecimalCount, language, 0)} ${facility.assetSymbol}`, signs);
  return (
    <Alert
      color="yellow"

      mb="sm"
      title={title}
      role="note"
      styles={{ title: { color: "var(--mantine-color-text)" }, message: { overflowWrap: "anywhere" } }}
    >
      {ties.map((tie, place) => (
        <Text key={place} size="sm">
          {vendorTieText(tie, targetAssets, money, language)}
        </Text>
      ))}
      <Text size="xs" mt={4}>
        {caveat}
      </Text>
    </Alert>
  );
}
