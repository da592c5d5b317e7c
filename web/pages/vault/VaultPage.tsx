import { Alert, Grid, SegmentedControl, Stack, Text } from "@mantine/core";
import { useState } from "react";
import { useSearchParams } from "wouter";
import { cancelRedemption, deposit, inVault, redeem, redeemPlan, take } from "../../../server/actions/vault/vault.ts";
import type { Vault } from "../../../server/schemas/exchange.ts";
import { DOLLAR } from "../../../server/protocol/currencies.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { useAnswer } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { AmountField, useAmountInput } from "../../components/AmountField.tsx";
import { Fact } from "../../components/Fact.tsx";
import { Hint } from "../../components/Hint.tsx";
import { clearing } from "../../components/clearing.ts";
import { DataTable } from "../../components/DataTable.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { Fold } from "../../components/Fold.tsx";
import { IfOpen } from "../../components/IfOpen.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Loading } from "../../components/States.tsx";
import { When } from "../../components/When.tsx";
import { TryRole } from "../../demo/TryRole.tsx";
import { percentText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useOwn } from "../../own.ts";
import { useAmountText } from "../../signs.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { vaultWords } from "./vaultWords.ts";
import {
  isShort,
  moneyBackAt,
  ownVault,
  useVaultFormatter,
  useVaultQuery,
  type OwnVault,
  type VaultFormatter,
} from "./vaultFormatter.tsx";
import { VaultHolds } from "./VaultHolds.tsx";
import { VaultLists } from "./VaultLists.tsx";
import { VaultOffices, VaultRecord } from "./VaultRecord.tsx";

/** The income vault: what it earned, its two prices, the visitor's shares, the queue and the holdings. */
export default function VaultPage() {
  const words = useWords(vaultWords);
  const asked = useVaultQuery();
  const [, setSearch] = useSearchParams();
  const others = useAnswer("/v1/deployment").data?.vaults ?? [];
  const answer = useAnswer("/v1/vault", asked);
  return (
    <>
      <PageHead
        title={words.title}
        lead={answer.data?.isSeniorOnly === true ? `${words.lead} ${words.seniorsOnly}` : words.lead}
        actions={answer.data && <AddressText value={answer.data.address} />}
      />
      {others.length > 0 && (
        <SegmentedControl
          mb="md"
          aria-label={words.currency}
          value={asked.query.currency ?? DOLLAR}
          onChange={(currency) => setSearch({ currency })}
          data={[DOLLAR, ...others.map(({ code }) => code)]}
        />
      )}
      <Answered of={answer} loading={<Loading lineCount={6} />}>
        {(vault) => <Whole key={vault.address} vault={vault} />}
      </Answered>
    </>
  );
}

function Whole({ vault }: { vault: Vault }) {
  const formatter = useVaultFormatter(vault);
  const { words } = formatter;
  const { steps } = vault;
  const { account } = useWallet();
  const own = useOwn(["vault", vault.address], (chain) => ownVault(chain, formatter.place));
  return (
    <>
      <VaultHolds formatter={formatter} />
      {steps !== undefined && steps.neededStepCount > 0 && <LowExit steps={steps} formatter={formatter} />}
      <Grid columnGap={24} rowGap={0}>
        <Grid.Col span={{ base: 12, md: 8 }}>
          <VaultRecord formatter={formatter} />
          {own !== undefined && (own.shares > 0n || own.requests.length > 0) && (
            <Section title={words.own}>
              <Own own={own} formatter={formatter} />
            </Section>
          )}
        </Grid.Col>
        <Grid.Col span={{ base: 12, md: 4 }}>
          <Stack className="section card">
            <Forms own={own} vault={vault} formatter={formatter} />
            {account === undefined && <small>{words.connect}</small>}
            {account === undefined && <TryRole of="investor" variant="default" />}
          </Stack>
        </Grid.Col>
      </Grid>
      <VaultLists formatter={formatter} />
      <Totals vault={vault} formatter={formatter} />
      {formatter.outlook !== undefined && <VaultOffices outlook={formatter.outlook} formatter={formatter} />}
    </>
  );
}

/** Why requests wait, and how long a redeemer has to cancel. */
function LowExit({ steps, formatter }: { steps: NonNullable<Vault["steps"]>; formatter: VaultFormatter }) {
  const { words, price } = formatter;
  return (
    <Alert color="yellow" mb="md">
      <Text size="sm" mb="xs">
        {words.lowExit}
      </Text>
      <dl className="facts">
        <Fact label={words.leastPrice}>{price(steps.leastWad)}</Fact>
        <Fact label={words.steps}>
          {words.stepsOf(Math.min(steps.stepCount, steps.neededStepCount), steps.neededStepCount)}
        </Fact>
        <Fact label={words.nextStep}>
          <When at={steps.nextStepAt} isLocal />
        </Fact>
      </dl>
    </Alert>
  );
}

function Totals({ vault, formatter }: { vault: Vault; formatter: VaultFormatter }) {
  const { words, coin, cash, price } = formatter;
  const { language } = useLanguage();
  const [exitWad, entryWad] = [BigInt(vault.exitWad), BigInt(vault.entryWad)];
  const gapBps = entryWad === 0n ? 0n : ((entryWad - exitWad) * 10_000n) / entryWad;
  const text = useAmountText(coin);
  const waitingAssets =
    vault.totalShares === "0"
      ? 0n
      : (BigInt(vault.pendingShares) * BigInt(vault.exitAssets)) / BigInt(vault.totalShares);
  return (
    <Fold title={words.totals} isSection>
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
        <Figure label={words.waiting} note={words.waitingNote(text(waitingAssets))}>
          {formatter.shares(BigInt(vault.pendingShares))}
        </Figure>
      </Figures>
    </Fold>
  );
}

function Own({ own, formatter }: { own: OwnVault; formatter: VaultFormatter }) {
  const { words, field, vault, place, cash, shares } = formatter;
  return (
    <Stack>
      <dl className="facts">
        {own.shares > 0n && (
          <>
            <Fact label={field.yourShares(vault.symbol)}>{shares(own.shares)}</Fact>
            <Fact label={words.ownWorth}>{cash(own.worthAssets)}</Fact>
          </>
        )}
        <Fact label={field.inWallet(formatter.coin.unit)}>{cash(own.cashAssets)}</Fact>
        {own.claimableShares > 0n && <Fact label={words.claimable}>{cash(own.claimableAssets)}</Fact>}
        {own.requests.some(({ pendingShares }) => pendingShares > 0n) && (
          <Fact label={words.expected}>
            <When at={moneyBackAt(formatter, 0n)} isLocal />
          </Fact>
        )}
      </dl>
      {own.claimableShares > 0n && (
        <ActionButton
          action={planned(take.title, (context) => take.plan(context, { currency: place }))}
          size="sm"
          style={{ alignSelf: "flex-end" }}
        >
          {words.claim}
        </ActionButton>
      )}
      {own.requests.length > 0 && (
        <DataTable
          caption={words.requests}
          rows={own.requests}
          rowKey={({ requestId }) => String(requestId)}
          columns={[
            { title: words.request, cell: ({ requestId }) => `#${String(requestId)}` },
            { title: words.pending, isFigure: true, cell: (one) => shares(one.pendingShares) },
            { title: words.claimable, isFigure: true, cell: (one) => shares(one.claimableShares) },
            {
              title: "",
              isFigure: true,
              cell: (one) =>
                one.pendingShares + one.cancelledShares > 0n && (
                  <ActionButton
                    action={planned(cancelRedemption.title, (context) =>
                      cancelRedemption.plan(context, { currency: place, request: one.requestId }),
                    )}
                    size="xs"
                    variant="default"
                  >
                    {one.pendingShares > 0n ? words.cancel : words.takeBack}
                  </ActionButton>
                ),
            },
          ]}
        />
      )}
    </Stack>
  );
}

function Forms({ own, vault, formatter }: { own: OwnVault | undefined; vault: Vault; formatter: VaultFormatter }) {
  const { words, coin, place, price } = formatter;
  const [isIn, setIn] = useState(true);
  const assets = useAmountInput(coin.decimalCount);
  const shares = useAmountInput(vault.shareDecimalCount);
  const depositing = planned(deposit.title, (context) =>
    deposit.plan(context, { currency: place, amount: assets.units ?? 0n }),
  );
  const redeeming = planned(
    redeem.title,
    async (context) =>
      await redeemPlan(await inVault(context, place), shares.units ?? 0n, (worthAssets) =>
        moneyBackAt(formatter, worthAssets),
      ),
  );
  return (
    <Stack>
      <SegmentedControl
        fullWidth
        aria-label={words.title}
        value={isIn ? "in" : "out"}
        onChange={(value) => setIn(value === "in")}
        data={[
          { value: "in", label: words.in },
          { value: "out", label: words.out },
        ]}
      />
      <Hint>{isIn ? words.depositLead : words.redeemLead}</Hint>
      <dl className="facts">
        <Fact label={isIn ? words.entryPrice : words.exitPrice}>{price(isIn ? vault.entryWad : vault.exitWad)}</Fact>
      </dl>
      {isIn ? (
        <IfOpen module="vault">
          <AmountField isLarge label={words.amount} input={assets} unit={coin.unit} most={own?.cashAssets} />
          <ActionButton
            action={clearing(depositing, assets)}
            disabled={assets.units === undefined || vault.isPaused || isShort(vault)}
            fullWidth
            size="md"
          >
            {words.deposit}
          </ActionButton>
        </IfOpen>
      ) : (
        <>
          <AmountField isLarge label={words.sharesLabel} input={shares} unit={vault.symbol} most={own?.shares} />
          <ActionButton action={clearing(redeeming, shares)} disabled={shares.units === undefined} fullWidth size="md">
            {words.redeem}
          </ActionButton>
        </>
      )}
    </Stack>
  );
}
