import { SimpleGrid, Text } from "@mantine/core";
import { useMemo } from "react";
import type { Facility } from "../../../server/schemas/api.ts";
import type { Appraisal } from "../../../server/schemas/values.ts";
import { useApiQuery } from "../../api/api.tsx";
import { Chart } from "../../components/Chart.tsx";
import { useMoney } from "../../components/Money.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered } from "../../components/States.tsx";
import { useLanguage, useWords } from "../../language.tsx";
import { facilityWords } from "../../parts/servicing/facilityWords.ts";
import { trancheName } from "../../parts/tranche/trancheTexts.ts";

/** The number of appraisals shown. Each needs a question to the chain at its own block. */
const APPRAISAL_COUNT = 45;

/** The value of a share of each class at each appraisal. */
export function PricesSection({ facility }: { facility: Facility }) {
  const words = useWords(facilityWords);
  const { address } = facility;
  const appraisals = useApiQuery("/v1/facilities/:address/values", {
    params: { address },
    query: { limit: APPRAISAL_COUNT },
  });
  if (appraisals.data?.items.length === 0) return null;
  return (
    <Section title={words.prices} lead={words.pricesLead}>
      <Answered of={appraisals}>{({ items }) => <PriceChart facility={facility} appraisals={items} />}</Answered>
    </Section>
  );
}

function PriceChart({ facility, appraisals }: { facility: Facility; appraisals: Appraisal[] }) {
  const words = useWords(facilityWords);
  const { language } = useLanguage();
  const { decimalCount, unit } = useMoney();
  const { times, prices, worth } = useMemo(() => {
    const rising = [...new Map(appraisals.toReversed().map((one) => [Number(one.at), one])).entries()];
    const priceAt = (one: Appraisal, classIndex: number) => {
      const wad = one.classes.find((candidate) => candidate.classIndex === classIndex)?.exitPriceWad ?? null;
      return wad === null ? null : Number(wad) / 1e18;
    };
    const assetsOf = (read: (one: Appraisal) => string) =>
      rising.map(([, one]) => Number(read(one)) / 10 ** decimalCount);
    return {
      times: rising.map(([at]) => at),
      prices: facility.classes
        .map((of) => ({
          label: trancheName({ classes: facility.classes }, of, language),
          unit,
          isStepped: true,
          values: rising.map(([, one]) => priceAt(one, of.classIndex)),
        }))
        .filter(({ values }) => values.some((value) => value !== null)),
      worth: [
        {
          label: words.lotsExit,
          unit,
          isFilled: true,
          isStepped: true,
          values: assetsOf((one) => one.lotExitAssets),
        },
        { label: words.hardwareAside, unit, isStepped: true, values: assetsOf((one) => one.hardwareAssets) },
        { label: words.contractedAside, unit, isStepped: true, values: assetsOf((one) => one.contractedAssets) },
      ],
    };
  }, [appraisals, facility.classes, decimalCount, unit, words, language]);
  return (
    <SimpleGrid cols={{ base: 1, md: prices.length > 0 ? 2 : 1 }}>
      {prices.length > 0 && (
        <div>
          <Text size="sm" fw={600} mb={4}>
            {words.exitPrice}
          </Text>
          <Chart label={words.exitPrice} times={times} series={prices} height={200} />
        </div>
      )}
      <div>
        <Text size="sm" fw={600} mb={4}>
          {words.lotsPart}
        </Text>
        <Chart label={words.lotsPart} times={times} series={worth} height={200} />
      </div>
    </SimpleGrid>
  );
}
