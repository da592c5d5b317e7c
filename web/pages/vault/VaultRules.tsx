import { Stack, Text } from "@mantine/core";
import { convertToAssets } from "../../../server/model/moneyBack.ts";
import type { VaultOutlook } from "../../../server/schemas/vaultOutlook.ts";
import { AddressText } from "../../components/AddressText.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { Fold } from "../../components/Fold.tsx";
import { percentText, spanText } from "../../format.ts";
import { useAmountText } from "../../signs.tsx";
import type { VaultFormatter } from "./vaultFormatter.tsx";

/** The vault's two prices and its assets, its address, and who decides what it holds. */
export function VaultRules({ formatter, outlook }: { formatter: VaultFormatter; outlook: VaultOutlook | undefined }) {
  const { words, vault } = formatter;
  return (
    <Fold title={words.rules} hint={words.rulesHint} isSection>
      <Stack gap="md">
        <Totals formatter={formatter} />
        <Text size="sm" component="div">
          <b>{words.contract}</b> <AddressText value={vault.address} />
          {vault.isSeniorOnly === true && <div>{words.seniorsOnly}</div>}
        </Text>
        {outlook !== undefined && <Offices formatter={formatter} outlook={outlook} />}
      </Stack>
    </Fold>
  );
}

function Totals({ formatter }: { formatter: VaultFormatter }) {
  const { words, language, vault, coin, cash, price } = formatter;
  const [exitWad, entryWad] = [BigInt(vault.exitWad), BigInt(vault.entryWad)];
  const gapBps = entryWad === 0n ? 0n : ((entryWad - exitWad) * 10_000n) / entryWad;
  const text = useAmountText(coin);
  const pendingShares = BigInt(vault.pendingShares);
  return (
    <Figures perRow={3}>
      <Figure label={words.exitPrice} note={words.exitNote}>
        {price(vault.exitWad)}
      </Figure>
      <Figure label={words.entryPrice} note={words.entryNote}>
        {price(vault.entryWad)}
      </Figure>
      <Figure label={words.gap} note={words.gapNote}>
        {percentText(gapBps, language)}
      </Figure>
      <Figure label={words.worth}>{cash(BigInt(vault.exitAssets))}</Figure>
      <Figure label={words.cash} note={words.freeNote(text(BigInt(vault.freeAssets)))}>
        {cash(BigInt(vault.cashAssets))}
      </Figure>
      <Figure label={words.waiting} note={words.waitingNote(text(convertToAssets(vault, pendingShares)))}>
        {formatter.shares(pendingShares)}
      </Figure>
    </Figures>
  );
}

function Offices({ formatter, outlook }: { formatter: VaultFormatter; outlook: VaultOutlook }) {
  const { words, language, vault } = formatter;
  const limits = words.allocatorNote(
    percentText(vault.maxDiscountBps, language),
    percentText(vault.maxDailyLossBps, language),
  );
  const offices = [
    { title: words.allocator, note: limits, members: outlook.allocators },
    { title: words.curator, note: words.curatorNote, members: outlook.curators },
  ];
  return offices.map(({ title, note, members }) => (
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
  ));
}
