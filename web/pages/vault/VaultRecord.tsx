import { Stack, Text } from "@mantine/core";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import type { Facility } from "../../../server/schemas/api.ts";
import type { VaultOutlook } from "../../../server/schemas/vaultOutlook.ts";
import { shownName } from "../../../server/wording/givenNames.ts";
import { pageApi } from "../../action/portalApi.ts";
import { useAnswer, useWholeList } from "../../api/api.tsx";
import { useCoins } from "../../api/coins.ts";
import { SCENARIO_KEY } from "../../api/pace.ts";
import { AddressText } from "../../components/AddressText.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { Fold } from "../../components/Fold.tsx";
import { Glyph } from "../../components/Glyph.tsx";
import { useEarlyExit } from "../../components/LeaseTerm.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered } from "../../components/States.tsx";
import { When } from "../../components/When.tsx";
import { percentText, priceText, spanText, timeText } from "../../format.ts";
import { useLanguage } from "../../language.tsx";
import { SCENARIO_ASKING } from "../../parts/loans/useRates.ts";
import { ProspectPair } from "../../parts/tranche/ProspectPair.tsx";
import { readVault, UNKNOWN_PROSPECT } from "../../../server/actions/shares/prospects.ts";
import { moneyBackAt, useVaultQuery, type VaultFormatter } from "./vaultFormatter.tsx";

/** What the vault's holdings yield beside what they can lose, and what it has earned. */
export function VaultRecord({ formatter }: { formatter: VaultFormatter }) {
  const { words, vault } = formatter;
  const asked = useVaultQuery();
  const outlook = useAnswer("/v1/vault/outlook", asked);
  const { data, isError } = useQuery({
    queryKey: [SCENARIO_KEY, "vault's prospect", vault.address, vault.cashAssets, vault.isUsable],
    queryFn: () => readVault(pageApi, asked.query.currency),
    placeholderData: keepPreviousData,
    ...SCENARIO_ASKING,
  });
  const prospect = isError ? UNKNOWN_PROSPECT : data;
  const holdings = useWholeList("/v1/vault/holdings", "after", asked).data ?? [];
  const held = useCoins().facilities?.filter(({ address }) =>
    holdings.some(({ facility, shares }) => facility === address && shares !== "0"),
  );
  const caution = (
    <p className="caution">
      <Glyph name="warn" /> {words.caution}
    </p>
  );
  return (
    <Section title={words.record} footer={caution}>
      <Stack gap="lg">
        <ProspectPair of={prospect} words={words} />
        {held?.map((facility) => (
          <EarlyExit key={facility.address} facility={facility} />
        ))}
        {prospect !== undefined && (
          <Answered of={outlook}>{(shown) => <Results outlook={shown} formatter={formatter} />}</Answered>
        )}
      </Stack>
    </Section>
  );
}

function EarlyExit({ facility }: { facility: Facility }) {
  const { language } = useLanguage();
  const text = useEarlyExit(facility);
  return text && <small className="warn">{`${shownName(facility.name, language)} · ${text}`}</small>;
}

/** The past earnings, the invested part, and when a small request that is made now would be paid. */
function Results({ outlook, formatter }: { outlook: VaultOutlook; formatter: VaultFormatter }) {
  const { words, vault } = formatter;
  const { language } = useLanguage();
  const exitAssets = BigInt(vault.exitAssets);
  const cashAssets = BigInt(vault.cashAssets) + BigInt(outlook.incomeAssets);
  const investedBps = exitAssets <= cashAssets ? 0n : ((exitAssets - cashAssets) * 10_000n) / exitAssets;
  const backAt = moneyBackAt(formatter, 1n);
  return (
    <Figures perRow={2}>
      {outlook.earnings.map(({ dayCount, earned }) => {
        // A loss is given as it is, because its yearly rate would say only how soon it came.
        const yearlyBps = earned !== null && earned.gainBps >= 0 ? earned.yearlyBps : null;
        return (
          <Figure
            key={dayCount}
            label={words.earned(dayCount)}
            tone={earned !== null && earned.gainBps < 0 ? "bad" : undefined}
            note={
              earned === null
                ? words.earnedUnknown
                : words.earnedNote(
                    percentText(earned.gainBps, language),
                    priceText(earned.fromWad, language),
                    timeText(earned.fromAt, language, true),
                  )
            }
          >
            {earned === null ? words.unknown : percentText(yearlyBps ?? earned.gainBps, language)}
            {yearlyBps !== null && <span className="unit">{words.aYear}</span>}
          </Figure>
        );
      })}
      <Figure label={words.invested} note={words.investedNote}>
        {percentText(investedBps, language, 1)}
      </Figure>
      <Figure label={words.back} note={backAt === null ? words.backNever : words.backNote} isText>
        <When at={backAt} isLocal />
      </Figure>
    </Figures>
  );
}

/** Who decides what the vault holds, and within which limits. */
export function VaultOffices({ outlook, formatter }: { outlook: VaultOutlook; formatter: VaultFormatter }) {
  const { words, vault } = formatter;
  const { language } = useLanguage();
  const limits = words.allocatorNote(
    percentText(vault.maxDiscountBps, language),
    percentText(vault.maxDailyLossBps, language),
  );
  const offices = [
    { title: words.allocator, note: limits, members: outlook.allocators },
    { title: words.curator, note: words.curatorNote, members: outlook.curators },
  ];
  return (
    <Fold title={words.offices} isSection>
      <Stack gap="sm">
        {offices.map(({ title, note, members }) => (
          <div key={title}>
            <Text size="sm">
              <b>{title}</b> {note}
            </Text>
            {members.length === 0 && <Text size="sm">{words.nobody}</Text>}
            {members.map(({ account, delaySec }) => (
              <Text key={account} size="sm" component="div">
                <AddressText value={account} />
                {delaySec > 0 && <span className="unit">{words.announces(spanText(delaySec, language))}</span>}
              </Text>
            ))}
          </div>
        ))}
      </Stack>
    </Fold>
  );
}
