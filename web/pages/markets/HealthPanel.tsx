import { Group, Progress, Slider, Stack, Text } from "@mantine/core";
import { useState } from "react";
import { roomBpsOf, toneOf } from "../../../server/actions/markets.ts";
import {
  healthOf,
  type MarketHealth,
  type MarketPosition,
  type MarketPrice,
  type MarketTotals,
} from "../../../server/model/market.ts";
import { BPS, WAD } from "../../../server/protocol/units.ts";
import { Fact } from "../../components/Fact.tsx";
import { Hint } from "../../components/Hint.tsx";
import { percentText } from "../../format.ts";
import { useLanguage } from "../../language.tsx";
import type { MarketFormatter } from "./marketFormatter.tsx";

interface HealthPanelProps {
  totals: MarketTotals;
  position: MarketPosition;
  price: MarketPrice;
  /** The position that the form beside it would lead to. */
  after?: { totals: MarketTotals; position: MarketPosition } | undefined;
  formatter: MarketFormatter;
}

const colorOf = (health: MarketHealth) => ({ calm: "rack", warn: "yellow", bad: "red" })[toneOf(health) ?? "calm"];
/** The steps of the slider, in basis points. */
const FALL_STEP_BPS = 100;

/**
 * How safe a position is: how much of its limit is used, now and after the typed amount, and what a falling price would
 * do.
 */
export function HealthPanel({ totals, position, price, after, formatter }: HealthPanelProps) {
  const { language } = useLanguage();
  const [fallBps, setFallBps] = useState(0);
  const { words } = formatter;
  const now = healthOf(totals, position, price);
  const next = after === undefined ? undefined : healthOf(after.totals, after.position, price);
  const shown = next ?? now;
  const of = after ?? { totals, position };
  const fallen =
    price.price === null
      ? undefined
      : healthOf(of.totals, of.position, {
          ...price,
          price: (price.price * (BPS - BigInt(fallBps))) / BPS,
        });
  const usedBps = usedOf(shown);
  const roomBps = roomBpsOf(shown);
  const percent = (bps: number) => percentText(bps, language, 1);
  return (
    <Stack gap="sm" aria-live="polite">
      <Group justify="space-between" align="baseline" gap="xs">
        <Hint>{words.health}</Hint>
        <Text fz={28} fw={500} className={`figures ${toneOf(shown) ?? ""}`} lh={1.2}>
          {next !== undefined && formatter.health(now) !== formatter.health(next) && (
            <Text span c="dimmed" fz="1rem" fw={500}>
              {formatter.health(now)} →{" "}
            </Text>
          )}
          {formatter.health(shown)}
        </Text>
      </Group>
      {usedBps !== undefined && (
        <div>
          <Progress.Root size="lg" radius="sm">
            <Progress.Section
              value={Math.min(100, usedBps / 100)}
              color={colorOf(shown)}
              aria-label={words.used(percent(usedBps))}
            />
          </Progress.Root>
          <Group justify="space-between" mt={4} gap="xs">
            <Hint isSmall>{words.used(percent(usedBps))}</Hint>
            <Hint isSmall>
              {words.limit}: {shown.maxAssets === null ? "—" : formatter.cash(shown.maxAssets)}
            </Hint>
          </Group>
        </div>
      )}
      <dl className="facts">
        <Fact label={words.collateral}>{formatter.shares(of.position.collateralShares)}</Fact>
        {shown.owedAssets > 0n && (
          <>
            <Fact label={words.debt}>{formatter.cash(shown.owedAssets)}</Fact>
            <Fact label={words.liquidationPrice}>{formatter.price(shown.liquidationPrice)}</Fact>
          </>
        )}
      </dl>
      {fallen !== undefined && shown.owedAssets > 0n && (
        <div>
          <Group justify="space-between" gap="xs">
            <Text size="sm">
              {words.fall} <b className="figures">{percentText(fallBps, language, 0)}</b>
            </Text>
            <Text size="sm" className={`figures ${toneOf(fallen) ?? ""}`} fw={600} role="status">
              {fallen.healthWad !== null && fallen.healthWad < WAD
                ? words.fallLiquidated
                : words.fallResult(formatter.health(fallen))}
            </Text>
          </Group>
          <Slider
            value={fallBps}
            onChange={setFallBps}
            min={0}
            max={6000}
            step={FALL_STEP_BPS}
            label={null}
            color={colorOf(fallen)}
            thumbLabel={words.fall}
            marks={roomBps > 0 && roomBps < 6000 ? [{ value: roomBps }] : []}
            mt={6}
          />
          <Text size="xs" c="dimmed" mt={8}>
            {roomBps === 0 ? words.noRoom : words.fallRoom(percent(roomBps))}
          </Text>
        </div>
      )}
    </Stack>
  );
}

/** The used part of the limit; undefined without a price, or without both collateral and debt. */
function usedOf({ owedAssets, maxAssets }: MarketHealth): number | undefined {
  if (maxAssets === null || (maxAssets === 0n && owedAssets === 0n)) return undefined;
  return maxAssets === 0n ? Number(BPS) : Number((owedAssets * BPS) / maxAssets);
}
