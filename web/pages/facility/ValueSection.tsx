import { Stack, Table, Text } from "@mantine/core";
import { max, min, sum } from "../../../server/protocol/bigints.ts";
import { roundedParts } from "../../../server/wording/shownAmounts.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import type { FacilityValue } from "../../../server/schemas/values.ts";
import { useAnswer } from "../../api/api.tsx";
import { Parts } from "../../components/Bar.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { Money } from "../../components/Money.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered } from "../../components/States.tsx";
import { When } from "../../components/When.tsx";
import { TableFrame } from "../../components/TableFrame.tsx";
import { useLanguage, useWords } from "../../language.tsx";
import { facilityWords } from "./facilityWords.ts";
import { hasValue } from "./minute/explained.ts";
import { trancheName } from "./offer/trancheTexts.ts";

const COLORS = ["teal", "series", "senior-soft", "equity", "info", "equity-soft", "control"].map(
  (name) => `var(--${name})`,
);

/** The collateral value and its parts. */
export function ValueSection({ facility }: { facility: Facility }) {
  const words = useWords(facilityWords);
  const value = useAnswer("/v1/facilities/:address/value", { params: { address: facility.address } });
  return (
    <Section title={words.value} lead={words.valueLead}>
      <Answered of={value}>{(shown) => <ValueTable facility={facility} value={shown} />}</Answered>
    </Section>
  );
}

interface Line {
  label: string;
  exit: bigint;
  entry: bigint;
}

function ValueTable({ facility, value }: { facility: Facility; value: FacilityValue }) {
  const words = useWords(facilityWords);
  const { language } = useLanguage();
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
  const colored = lines
    .map((one, place) => ({ ...one, color: COLORS[place] ?? "none" }))
    .filter(({ exit, entry }) => exit !== 0n || entry !== 0n);
  // Lines without a haircut are rounded first, so that they read the same in both columns.
  const [same, other] = [
    colored.filter((one) => one.exit === one.entry),
    colored.filter((one) => one.exit !== one.entry),
  ];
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
    <Stack gap="md">
      {!isAppraised && (
        <Text size="sm" className="warn">
          {words.notAppraised}
        </Text>
      )}
      <Parts
        parts={colored.filter(({ exit }) => exit > 0n).map(({ label, exit, color }) => ({ label, size: exit, color }))}
      />
      <TableFrame label={words.value}>
        <Table className="table" verticalSpacing={6}>
          <Table.Thead>
            <Table.Tr>
              <Table.Th scope="col">{words.part}</Table.Th>
              <Table.Th scope="col" className="end">
                {words.exit}
              </Table.Th>
              <Table.Th scope="col" className="end">
                {words.entry}
              </Table.Th>
            </Table.Tr>
          </Table.Thead>
          <Table.Tbody>
            {colored.map(({ label, exit, entry, color }, place) => (
              <Table.Tr key={label}>
                <Table.Td className="wraps" style={{ minWidth: 0 }}>
                  <span className="swatch" style={{ background: color }} aria-hidden="true" />
                  {label}
                </Table.Td>
                <Table.Td className="end">
                  <Money assets={exit} rounded={rounded(colored[place]!, "exit")} />
                </Table.Td>
                <Table.Td className="end">
                  <Money assets={entry} rounded={rounded(colored[place]!, "entry")} />
                </Table.Td>
              </Table.Tr>
            ))}
          </Table.Tbody>
          <Table.Tfoot>
            <Table.Tr style={{ borderTop: "1px solid var(--line)" }}>
              <Table.Td fw={600}>{words.sum}</Table.Td>
              <Table.Td className="end" fw={600}>
                <Money assets={isAppraised ? value.exitAssets : null} />
              </Table.Td>
              <Table.Td className="end" fw={600}>
                <Money assets={isAppraised ? value.entryAssets : null} />
              </Table.Td>
            </Table.Tr>
          </Table.Tfoot>
        </Table>
      </TableFrame>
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
