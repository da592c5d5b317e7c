import { Stack, Text } from "@mantine/core";
import { max, min, sum } from "../../../server/protocol/bigints.ts";
import { roundedParts } from "../../../server/wording/shownAmounts.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import type { FacilityValue } from "../../../server/schemas/values.ts";
import { useApiQuery } from "../../api/api.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { Grid } from "../../components/Grid.tsx";
import { Money } from "../../components/Money.tsx";
import { When } from "../../components/When.tsx";
import { percentText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { facilityWords } from "../../parts/servicing/facilityWords.ts";
import { hasValue } from "../../parts/tranche/explained.ts";
import { trancheName } from "../../parts/tranche/trancheTexts.ts";

const SIDES = ["exit", "entry"] as const;

interface Line {
  label: string;
  exit: bigint;
  entry: bigint;
}

/** The parts of the collateral value before and after safety discounts, and the age of its inputs. */
export function ValueSection({ facility, value }: { facility: Facility; value: FacilityValue }) {
  const words = useWords(facilityWords);
  const { language } = useLanguage();
  const asked = facility.hasWorkout ? { params: { address: facility.address } } : null;
  const fees = useApiQuery("/v1/facilities/:address/senior-fees", asked).data;
  const { parts } = value;
  const line = (label: string, exit: bigint | string, entry = exit): Line => ({
    label,
    exit: BigInt(exit),
    entry: BigInt(entry),
  });
  // Only contracts from before 0.3.0 count uncollected rent after haircuts.
  const [uncollected, receivable] = [BigInt(parts.uncollectedAssets), BigInt(parts.receivableExitAssets)];
  const counted = facility.isOlder ? min(uncollected, receivable) : 0n;
  // This is negative if rent was paid that the last appraisal still has as future rent.
  const unpaid = BigInt(parts.receivableEntryAssets) - uncollected;
  const lines = [
    line(facility.hasWorkout ? words.lotsNetPart : words.lotsPart, parts.lotExitAssets, parts.lotEntryAssets),
    line(words.receivables, receivable - counted, max(unpaid, 0n)),
    line(words.reserve, parts.reserveAssets),
    line(words.trappedPart, parts.trappedExitAssets, parts.trappedAssets),
    line(words.collections, parts.collectionsExitAssets, parts.collectionsAssets),
    line(words.uncollected, counted, uncollected),
    line(words.escrow, parts.escrowAssets),
    line(words.moved, -BigInt(parts.movedAssets), min(unpaid, 0n)),
  ];
  const shown = lines.filter(({ exit, entry }) => exit !== 0n || entry !== 0n);
  // Lines without a haircut are rounded first, so that they read the same in both columns.
  const [same, other] = [shown.filter((one) => one.exit === one.entry), shown.filter((one) => one.exit !== one.entry)];
  const rounded = (of: Line, side: "exit" | "entry") => {
    const [group, opening]: [Line[], bigint] =
      of.exit === of.entry ? [same, 0n] : [other, sum(same.map(({ exit }) => exit))];
    return roundedParts(
      group.map((one) => one[side]),
      facility.assetDecimalCount,
      opening,
    )[group.indexOf(of)];
  };
  const isAppraised = hasValue(facility, value);
  return (
    <Stack gap="md" className="totalled">
      <Text size="sm" c="dimmed">
        {words.valueLead} {!facility.isOlder && words.lotRule} {facility.hasWorkout && words.netRent}
      </Text>
      {!isAppraised && (
        <Text size="sm" className="warn">
          {words.notAppraised}
        </Text>
      )}
      <Grid
        caption={words.value}
        titles={[words.part, words.exit, words.entry]}
        textCount={1}
        rows={[
          ...shown.map((one) => [
            one.label,
            ...SIDES.map((side) => <Money key={side} assets={one[side]} rounded={rounded(one, side)} />),
          ]),
          [
            words.sum,
            ...SIDES.map((side) => <Money key={side} assets={isAppraised ? value[`${side}Assets`] : null} />),
          ],
        ]}
      />
      <Figures perRow={4}>
        <Figure isText label={words.hardwareAside}>
          <Money assets={parts.hardwareAssets} isShort />
        </Figure>
        <Figure isText label={words.contractedAside}>
          <Money assets={parts.contractedAssets} isShort />
        </Figure>
        <Figure isText label={words.computed}>
          <When at={value.computedAt} />
        </Figure>
        <Figure isText label={words.expires}>
          <When at={value.expiresAt} isLocal />
        </Figure>
        {value.heldUntilAt !== null && (
          <Figure isText label={words.held}>
            <When at={value.heldUntilAt} isLocal />
          </Figure>
        )}
        {fees !== undefined && (
          <Figure isText label={words.seniorFees} note={words.feeShare(percentText(fees.rentBps, language))}>
            <Money assets={fees.fixedAssets} />
          </Figure>
        )}
      </Figures>
      {!facility.isOlder && (
        <Text size="sm">{facility.ownership === "purchase" ? words.ownedLots : words.returningLots}</Text>
      )}
      {value.classes.map(
        ({ token, classIndex, unknownCause }) =>
          unknownCause !== null && (
            <Text key={token} size="sm" className="warn">
              {words.noPrice(trancheName(facility, facility.classes[classIndex]!, language))}{" "}
              {words.unknownCause[unknownCause]}
            </Text>
          ),
      )}
    </Stack>
  );
}
