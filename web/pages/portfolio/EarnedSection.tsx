import { Stack, Text } from "@mantine/core";
import type { Portfolio } from "../../../server/schemas/money.ts";
import { Figure, Figures } from "../../components/Figure.tsx";
import { InMoney, Money } from "../../components/Money.tsx";
import { Section } from "../../components/Section.tsx";
import { percentText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { earningsOf, isNothing } from "./figures.ts";
import { portfolioWords } from "./portfolioWords.ts";

const PARTS = ["interest", "realised", "unrealised", "lending"] as const;

/** What the account has earned since its first investment, and the parts of that. */
export function EarnedSection({ portfolio }: { portfolio: Portfolio }) {
  const words = useWords(portfolioWords);
  const { language } = useLanguage();
  const earnings = portfolio.wealth.map((wealth) => ({ ...wealth, ...earningsOf(portfolio, wealth) }));
  const money = (assets: bigint | null) => (assets === null ? words.unknown : <Money assets={assets} />);
  return (
    <Section title={words.earned} lead={words.earnedLead}>
      <Stack gap="lg">
        {earnings.map(({ asset, assetSymbol, assetDecimalCount, parts, earnedAssets, xirrBps }) => (
          <InMoney key={asset} of={{ decimalCount: assetDecimalCount, unit: assetSymbol }}>
            <Figures>
              <Figure
                label={words.soFar}
                note={xirrBps === null ? undefined : words.xirr(percentText(xirrBps, language))}
              >
                {money(earnedAssets)}
              </Figure>
              {PARTS.filter((part) => !isNothing(parts[part], assetDecimalCount)).map((part) => (
                <Figure key={part} label={words.parts[part]} note={words.partNotes[part]}>
                  {money(parts[part])}
                </Figure>
              ))}
            </Figures>
          </InMoney>
        ))}
        {earnings.some(({ isCostUnknown }) => isCostUnknown) && <Text size="sm">{words.unknownCost}</Text>}
      </Stack>
    </Section>
  );
}
