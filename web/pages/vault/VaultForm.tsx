import { SegmentedControl, Stack } from "@mantine/core";
import { useState } from "react";
import { deposit, redeem } from "../../../server/actions/vault/vault.ts";
import { WAD } from "../../../server/protocol/units.ts";
import type { VaultOutlook } from "../../../server/schemas/vaultOutlook.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { AmountField, useAmountInput } from "../../components/AmountField.tsx";
import { clearing } from "../../components/clearing.ts";
import { Fact } from "../../components/Fact.tsx";
import { Glyph } from "../../components/Glyph.tsx";
import { IfOpen } from "../../components/IfOpen.tsx";
import { TryRole } from "../../demo/TryRole.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { isShort, type OwnVault, type VaultFormatter } from "./vaultFormatter.tsx";
import { PaidInFull } from "./WaitsSection.tsx";

interface FormProps {
  formatter: VaultFormatter;
  outlook: VaultOutlook | undefined;
  own: OwnVault | undefined;
}

/** Deposits an amount, or asks for the redemption of shares. */
export function VaultForm({ formatter, outlook, own }: FormProps) {
  const { words, vault, coin, place, price } = formatter;
  const { account } = useWallet();
  const [isIn, setIn] = useState(true);
  const assets = useAmountInput(coin.decimalCount);
  const shares = useAmountInput(vault.shareDecimalCount);
  const depositing = planned(deposit.title, (context) =>
    deposit.plan(context, { currency: place, amount: assets.units ?? 0n }),
  );
  const redeeming = planned(redeem.title, (context) =>
    redeem.plan(context, { currency: place, shares: shares.units ?? 0n }),
  );
  const toShares = (paidAssets: bigint) =>
    (paidAssets * WAD * 10n ** BigInt(vault.shareDecimalCount)) /
    (BigInt(vault.entryWad) * 10n ** BigInt(coin.decimalCount));
  return (
    <Stack className="card vault-form">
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
      {isIn ? (
        <IfOpen module="vault">
          <AmountField isLarge label={words.amount} input={assets} unit={coin.unit} most={own?.cashAssets} />
          <dl className="facts" aria-live="polite">
            <Fact label={words.entryPrice}>{price(vault.entryWad)}</Fact>
            <Fact label={words.gotShares}>
              {assets.units === undefined || vault.entryWad === "0" ? "—" : formatter.shares(toShares(assets.units))}
            </Fact>
          </dl>
          <ActionButton
            action={clearing(depositing, assets)}
            disabled={assets.units === undefined || vault.isPaused || isShort(vault)}
            fullWidth
            size="md"
          >
            {words.deposit}
          </ActionButton>
          <p className="caution">
            <Glyph name="warn" /> {words.caution}
          </p>
        </IfOpen>
      ) : (
        <>
          <AmountField isLarge label={words.sharesLabel} input={shares} unit={vault.symbol} most={own?.shares} />
          <dl className="facts" aria-live="polite">
            <Fact label={words.exitPrice}>{price(vault.exitWad)}</Fact>
            <Fact label={words.expected}>
              {shares.units === undefined || outlook === undefined ? (
                "—"
              ) : (
                <PaidInFull formatter={formatter} outlook={outlook} asked={{ addedShares: shares.units }} />
              )}
            </Fact>
          </dl>
          <ActionButton action={clearing(redeeming, shares)} disabled={shares.units === undefined} fullWidth size="md">
            {words.redeem}
          </ActionButton>
          <small>{words.redeemLead}</small>
        </>
      )}
      {account === undefined && <small>{words.connect}</small>}
      {account === undefined && <TryRole of="investor" variant="default" />}
    </Stack>
  );
}
