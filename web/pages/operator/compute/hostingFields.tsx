import { TextInput } from "@mantine/core";
import { ZeroAddress } from "ethers";
import { useState } from "react";
import { HOSTING } from "../../../../server/actions/compute/hosting.ts";
import { MACHINE_WORDS } from "../../../../server/actions/compute/machine.ts";
import { byPart, isStatement, MACHINE_PARTS } from "../../../../server/protocol/compute/machine.ts";
import type { Hosting } from "../../../../server/schemas/compute/series.ts";
import { bastionIn } from "../../../../server/protocol/compute/ssh.ts";
import { sshKeyIn } from "../../../../server/protocol/compute/sshKey.ts";
import { addressTexts, typedAddress } from "../../../../server/wording/typedAddress.ts";
import { useKept } from "../../../kept.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { sellingWords } from "./sellingWords.ts";

// The fields that name a bastion and buyers: of an offer, and of a series that has them.

const PLAIN = { autoComplete: "off", spellCheck: false, classNames: { input: "mono" } };

/** The accounts in a text, with commas or spaces between them. `accounts` is undefined if it has anything else. */
export function useAccounts(first = "", keptAs?: string) {
  const [text, set] = useKept(keptAs, first);
  const parts = addressTexts(text)
    .filter((part) => part !== "")
    .map(typedAddress);
  const fault = parts.find((part) => part.fault !== undefined)?.fault;
  return { text, set, fault, accounts: fault ? undefined : [...new Set(parts.flatMap(({ value }) => value ?? []))] };
}

export function AccountsField(props: {
  label: string;
  hint: string;
  input: ReturnType<typeof useAccounts>;
  isOne?: true;
}) {
  const { label, hint, input, isOne } = props;
  const words = useWords(sellingWords);
  const { language } = useLanguage();
  const isTooMany = isOne === true && (input.accounts?.length ?? 0) > 1;
  return (
    <TextInput
      {...PLAIN}
      label={label}
      description={hint}
      inputWrapperOrder={["label", "input", "error", "description"]}
      value={input.text}
      onChange={(event) => input.set(event.currentTarget.value)}
      error={isTooMany ? words.badAccount : input.fault?.[language]}
    />
  );
}

/** `value` is undefined until the fields name a bastion. */
export function useBastion(keptAs: string, first?: Hosting) {
  const [address, setAddress] = useKept(`${keptAs}/address`, first?.bastion?.endpoint ?? "");
  // A text that is no public key may be a private one, so it is not stored.
  const [keptKey, keepKey] = useKept(`${keptAs}/key`, first?.bastion?.hostKey ?? "");
  const [keyText, showKey] = useState(keptKey);
  const setKeyText = (text: string) => {
    showKey(text);
    keepKey(sshKeyIn(text) ?? "");
  };
  const daemons = useAccounts(first?.daemon === ZeroAddress ? "" : first?.daemon, `${keptAs}/daemon`);
  const [bastion, hostKey] = [address.trim(), sshKeyIn(keyText)];
  const isReachable = hostKey !== undefined && bastionIn(bastion, hostKey) !== undefined;
  const [daemon = ZeroAddress, ...others] = daemons.accounts ?? [];
  const isWhole = isReachable && daemons.accounts !== undefined && others.length === 0;
  const [machine, setMachine] = useKept(
    `${keptAs}/machine`,
    byPart((part) => first?.machine[part] ?? ""),
  );
  const stated = byPart((part) => machine[part].trim().replace(/\s+/g, " "));
  const badParts = MACHINE_PARTS.filter((part) => stated[part] !== "" && !isStatement(part, stated[part]));
  const value = isWhole && badParts.length === 0 ? { bastion, hostKey, daemon, ...stated } : undefined;
  return {
    address,
    setAddress,
    keyText,
    setKeyText,
    daemons,
    hostKey,
    isReachable,
    machine,
    setMachine,
    badParts,
    value,
  };
}

export function BastionFields({ input }: { input: ReturnType<typeof useBastion> }) {
  const words = useWords(sellingWords);
  const { language } = useLanguage();
  return (
    <>
      <TextInput
        {...PLAIN}
        label={HOSTING.bastion.label[language]}
        placeholder="bastion.example.com:2222"
        value={input.address}
        onChange={(event) => input.setAddress(event.currentTarget.value)}
        error={input.hostKey !== undefined && !input.isReachable && words.badBastion}
      />
      <TextInput
        {...PLAIN}
        label={HOSTING.hostKey.label[language]}
        placeholder="ssh-ed25519 AAAA…"
        value={input.keyText}
        onChange={(event) => input.setKeyText(event.currentTarget.value)}
        error={input.keyText !== "" && input.hostKey === undefined && words.badHostKey}
      />
      <AccountsField label={HOSTING.daemon.label[language]} hint={words.daemonHint} input={input.daemons} isOne />
      {MACHINE_PARTS.map((part) => (
        <TextInput
          key={part}
          label={words.ofEachHost(MACHINE_WORDS[part][language])}
          placeholder={MACHINE_WORDS[part].example}
          value={input.machine[part]}
          onChange={(event) => input.setMachine({ ...input.machine, [part]: event.currentTarget.value })}
          error={input.badParts.includes(part) && words.badStatement(MACHINE_WORDS[part].example)}
        />
      ))}
    </>
  );
}
