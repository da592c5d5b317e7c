import { Button, Group, TextInput } from "@mantine/core";
import { useState } from "react";
import type { LotDetail } from "../../../../server/protocol/api/api.ts";
import {
  INVENTORY_DAYS,
  INVENTORY_LEVEL,
  MAX_INVENTORY_DAYS,
  inventoryEvidence,
  type SeenBoard,
} from "../../../../server/protocol/audit/inventory.ts";
import { keccakText } from "../../../../server/protocol/keccak.ts";
import type { NamedDevice } from "../../../../server/protocol/telemetry/identityTree.ts";
import { DAY_SEC } from "../../../../server/protocol/units.ts";
import { ActionButton, type Plan } from "../../../action/action.tsx";
import type { Chain } from "../../../wallet/chain.ts";
import { AddressText } from "../../../components/AddressText.tsx";
import { countText, timeText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { saveFile } from "../../../save.ts";
import { attestWords } from "./attestWords.ts";

interface AttestFormProps {
  lot: LotDetail;
  listed: readonly SeenBoard[];
  /** The lot's published boards, which the list was compared with. */
  boards: readonly NamedDevice[];
}

/** Attests level 1 of a lot whose boards are those of the auditor's list. */
export function AttestForm({ lot, listed, boards }: AttestFormProps) {
  const words = useWords(attestWords);
  const { language } = useLanguage();
  const [days, setDays] = useState(String(INVENTORY_DAYS));
  const [evidenceFile, setEvidenceFile] = useState<File>();
  const dayCount = Number(days.normalize("NFKC"));
  const isValid = Number.isInteger(dayCount) && dayCount >= 1 && dayCount <= MAX_INVENTORY_DAYS;

  const plan = async ({ contracts, addresses, provider, signer, account }: Chain): Promise<Plan> => {
    const [{ FailedAction }, { devicesUnder, inventoryCall, nodeKeyHashes, seenNow }] = await Promise.all([
      import("../../../wallet/chain.ts"),
      import("../../../../server/protocol/audit/lotRecord.ts"),
    ]);
    const { registry, authority, statements } = contracts;
    const [isAuditor] = await authority.hasRole(await statements.auditorRoleId(), account);
    if (!isAuditor) throw new FailedAction("Auditor_NotAllowed", {}, words.notAuditor);
    const lotId = BigInt(lot.lotId);
    const now = await seenNow(registry, lotId);
    if (now.seen.identityRoot !== lot.identityRoot) throw new FailedAction("Registry_NotAsSeen", {}, words.changed);
    const keyHashes = await nodeKeyHashes(registry);
    devicesUnder(now.seen.identityRoot, boards, (nodeId) => keyHashes.get(nodeId)); // the server's word is not enough
    const evidence = inventoryEvidence(lotId, now.seen, listed);
    const evidenceHash = keccakText(evidence);
    const nowAt = BigInt((await provider.getBlock("latest"))?.timestamp ?? 0);
    const expiresAt = nowAt + BigInt(dayCount) * DAY_SEC;
    const call = { to: addresses.registry, data: inventoryCall(lotId, expiresAt, evidenceHash, now) };
    await signer.call(call);
    const { expiresAt: untilAt } = await registry.attestations(lotId, INVENTORY_LEVEL);
    return {
      effects: [
        { label: words.lot, after: lot.lotId },
        { label: words.seenCount, after: countText(listed.length, language) },
        { label: words.root, after: <AddressText value={now.seen.identityRoot} /> },
        { label: words.site, after: String(now.seen.siteId) },
        {
          label: words.validUntil,
          before: untilAt > nowAt ? timeText(untilAt, language, true) : words.none,
          after: timeText(expiresAt, language, true),
          tone: expiresAt < untilAt ? "warn" : "good",
        },
        { label: words.evidenceHash, after: <AddressText value={evidenceHash} /> },
      ],
      warnings: lot.isFrozen ? [words.frozen, words.keep] : [words.keep],
      steps: [
        {
          label: words.send,
          run: (chain) => chain.signer.sendTransaction(call),
          onMined: () => setEvidenceFile(new File([evidence], `${evidenceHash}.ndjson`)),
        },
      ],
    };
  };

  return (
    <Group align="flex-end">
      <TextInput
        label={words.days}
        w={160}
        inputMode="numeric"
        value={days}
        onChange={(event) => setDays(event.currentTarget.value)}
        error={!isValid && words.daysBad(String(MAX_INVENTORY_DAYS))}
      />
      <ActionButton
        action={{ title: words.title, plan }}
        disabled={!isValid}
        variant={evidenceFile === undefined ? "filled" : "default"}
      >
        {words.attest}
      </ActionButton>
      {evidenceFile !== undefined && <Button onClick={() => saveFile(evidenceFile)}>{words.save}</Button>}
    </Group>
  );
}
