import { Stack, Text } from "@mantine/core";
import { useQueries } from "@tanstack/react-query";
import type { VaultOutlook } from "../../../server/schemas/vaultOutlook.ts";
import { API_KEY, ask, hrefOf, useAnswer, useWholeList } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { Fold } from "../../components/Fold.tsx";
import { Glyph } from "../../components/Glyph.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Loading } from "../../components/States.tsx";
import { When } from "../../components/When.tsx";
import { percentText, priceText, spanText, timeText } from "../../format.ts";
import { useLanguage } from "../../language.tsx";
import { moneyBackAt, useVaultQuery, type VaultFormatter } from "./vaultFormatter.tsx";
import { vaultLossBps } from "./vaultLoss.ts";

const OUTCOMES = "/v1/facilities/:address/outcomes";

/** What the vault earned, beside what it can lose. Neither is shown before the other is read. */
export function VaultRecord({ formatter }: { formatter: VaultFormatter }) {
  const { words, vault } = formatter;
  const asked = useVaultQuery();
  const outlook = useAnswer("/v1/vault/outlook", asked);
  const holdings = useWholeList("/v1/vault/holdings", "after", asked);
  const facilities = useWholeList("/v1/facilities", "after");
  const held = holdings.data?.filter(({ shares }) => shares !== "0") ?? [];
  const outcomes = useQueries({
    queries: held.map(({ facility: address, classToken }) => ({
      queryKey: [API_KEY, hrefOf(OUTCOMES, { params: { address } }), classToken],
      queryFn: () => ask(OUTCOMES, { params: { address } }),
      retry: 1,
    })),
  });
  const tranches = held.map((holding, place) => ({
    holding,
    facility: facilities.data?.find(({ address }) => address === holding.facility),
    outcomes: outcomes[place]!.isError ? undefined : outcomes[place]!.data,
  }));
  const lossBps = holdings.data && !holdings.hasMore ? vaultLossBps(BigInt(vault.exitAssets), tranches) : null;
  const isLoading = holdings.isLoading || facilities.isLoading || outcomes.some(({ isFetched }) => !isFetched);
  const caution = (
    <p className="caution">
      <Glyph name="warn" /> {words.caution}
    </p>
  );
  return (
    <Section title={words.record} footer={caution}>
      <Answered of={outlook}>
        {(shown) => (isLoading ? <Loading /> : <Results outlook={shown} lossBps={lossBps} formatter={formatter} />)}
      </Answered>
    </Section>
  );
}

interface ResultsProps {
  outlook: VaultOutlook;
  lossBps: number | null;
  formatter: VaultFormatter;
}

/** Earnings and loss, the invested part, and when a small request that is made now would be paid. */
function Results({ outlook, lossBps, formatter }: ResultsProps) {
  const { words, vault } = formatter;
  const { language } = useLanguage();
  const exitAssets = BigInt(vault.exitAssets);
  const cashAssets = BigInt(vault.cashAssets) + BigInt(outlook.incomeAssets);
  const investedBps = exitAssets <= cashAssets ? 0n : ((exitAssets - cashAssets) * 10_000n) / exitAssets;
  const backAt = moneyBackAt(formatter, 1n);
  return (
    <Figures perRow={3}>
      {outlook.earnings.map(({ dayCount, earned }) => (
        <Figure
          key={dayCount}
          label={words.earned(dayCount)}
          isLarge
          tone={earned === null ? undefined : earned.gainBps < 0 ? "bad" : "yield"}
          note={
            earned === null
              ? words.earnedUnknown
              : words.earnedNote(
                  earned.yearlyBps === null ? "—" : percentText(earned.yearlyBps, language),
                  priceText(earned.fromWad, language),
                  timeText(earned.fromAt, language, true),
                )
          }
        >
          {earned === null ? "—" : percentText(earned.gainBps, language)}
        </Figure>
      ))}
      <Figure label={words.loss} note={words.lossNote} tone="bad" isLarge>
        {lossBps === null ? words.unknown : percentText(-lossBps, language, 1)}
      </Figure>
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
