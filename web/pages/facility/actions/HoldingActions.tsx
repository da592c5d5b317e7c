import { Button, Modal, Stack, TextInput } from "@mantine/core";
import { useState } from "react";
import { claim, transfer } from "../../../../server/actions/shares/shares.ts";
import { typedAccount } from "../../../../server/wording/typedAddress.ts";
import { ActionButton } from "../../../action/action.tsx";
import { planned, plannedInClass } from "../../../action/planned.tsx";
import { Hint } from "../../../components/Hint.tsx";
import type { MoneyUnit } from "../../../components/Money.tsx";
import { AmountField, useAmountInput } from "../../../components/AmountField.tsx";
import { clearing } from "../../../components/clearing.ts";
import { amountText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { useOwn } from "../../../own.ts";
import { partsWords } from "../../../words/parts.ts";
import { sharesWords } from "../sharesWords.ts";

interface ClassPlace {
  facility: string;
  classIndex: number;
  token: string;
  symbol: string;
}

const classOf = (place: ClassPlace) => ({ ...place, classIndex: BigInt(place.classIndex) });

interface HoldingActionsProps {
  place: ClassPlace;
  coin: MoneyUnit;
}

/** The actions for an account's shares of a tranche: claim their income or transfer them. */
export function HoldingActions({ place, coin, claimableAssets }: HoldingActionsProps & { claimableAssets: bigint }) {
  const words = useWords(sharesWords);
  const parts = useWords(partsWords);
  const [isOpen, setOpen] = useState(false);
  const title = words.claimTitle(place.symbol);
  return (
    <Stack gap={4} flex="none">
      <ActionButton
        action={planned(title, (context) => claim.plan(context, { class: classOf(place) }))}
        variant="default"
        disabled={claimableAssets === 0n}
        aria-label={title}
      >
        {words.claim}
      </ActionButton>
      <Button
        variant="subtle"
        size="compact-sm"
        onClick={() => setOpen(true)}
        aria-label={words.transferTitle(place.symbol)}
      >
        {words.transfer}
      </Button>
      <Modal
        opened={isOpen}
        onClose={() => setOpen(false)}
        title={words.transferTitle(place.symbol)}
        closeButtonProps={{ "aria-label": parts.close }}
      >
        {isOpen && <TransferForm place={place} coin={coin} />}
      </Modal>
    </Stack>
  );
}

function TransferForm({ place, coin }: HoldingActionsProps) {
  const words = useWords(sharesWords);
  const { language } = useLanguage();
  const [to, setTo] = useState("");
  const input = useAmountInput(coin.decimalCount);
  const { token, symbol } = place;
  const own = useOwn(["shares", token], async ({ contracts, account }) => {
    const held = contracts.classToken(token);
    const [shares, frozenShares] = await Promise.all([held.balanceOf(account), held.getFrozenTokens(account)]);
    return { shares, frozenShares };
  });
  const { value: receiver = "", fault } = typedAccount(to);
  const action = plannedInClass(
    words.transferTitle(symbol),
    { ...classOf(place), decimalCount: coin.decimalCount },
    (context) => transfer.plan(context, { class: classOf(place), shares: input.units ?? 0n, to: receiver }),
  );
  const free = own && (own.shares > own.frozenShares ? own.shares - own.frozenShares : 0n);
  return (
    <Stack>
      <Hint>{words.transferLead}</Hint>
      <TextInput
        label={words.to}
        description={words.toHint}
        value={to}
        onChange={(event) => setTo(event.currentTarget.value)}
        error={to !== "" && fault?.[language]}
        classNames={{ input: "mono" }}
        autoComplete="off"
        spellCheck={false}
        data-autofocus
      />
      <AmountField
        label={words.shares}
        input={input}
        unit={symbol}
        most={free}
        hint={
          own !== undefined && own.frozenShares > 0n
            ? words.frozenNote(amountText(own.frozenShares, coin.decimalCount, language))
            : undefined
        }
      />
      <ActionButton
        action={clearing(action, input, { set: setTo })}
        disabled={fault !== undefined || input.units === undefined}
      >
        {words.continue}
      </ActionButton>
    </Stack>
  );
}
