import { Button, Group, Stack, TextInput } from "@mantine/core";
import { useState } from "react";
import { Link } from "wouter";
import type { ActionContext } from "../../../../server/actions/action.ts";
import type { LotDetail } from "../../../../server/schemas/api.ts";
import { INVENTORY_DAYS, MAX_INVENTORY_DAYS, type SeenBoard } from "../../../../server/audit/inventory.ts";
import type { NamedDevice } from "../../../../server/protocol/telemetry/identityTree.ts";
import { typedCount } from "../../../../server/wording/typedAmount.ts";
import { ActionButton, type Action } from "../../../action/action.tsx";
import { Onward } from "../../../action/Onward.tsx";
import { contextOf, planned } from "../../../action/planned.tsx";
import { useWords } from "../../../language.tsx";
import { saveFile } from "../../../save.ts";
import { areTooLarge, invoiceFilesOf, InvoicesField } from "../InvoicesField.tsx";
import { Notice } from "../Notice.tsx";
import { attestWords } from "./attestWords.ts";
import { keepEvidence } from "./keptEvidence.ts";

interface AttestFormProps {
  lot: LotDetail;
  listed: readonly SeenBoard[];
  /** The lot's published boards, which the list was compared with. */
  boards: readonly NamedDevice[];
}

/** Attests level 1 of a lot whose boards are those of the auditor's list. */
export function AttestForm({ lot, listed, boards }: AttestFormProps) {
  const words = useWords(attestWords);
  const [days, setDays] = useState(String(INVENTORY_DAYS));
  const [evidenceFile, setEvidenceFile] = useState<File>();
  const [invoices, setInvoices] = useState<File[]>([]);
  const dayCount = typedCount(days, 1, MAX_INVENTORY_DAYS) ?? 0;
  const isValid = dayCount > 0;

  const planOf = async (context: ActionContext) => {
    const { planInventory } = await import("../../../../server/actions/auditor/inventory.ts");
    const inventory = {
      lotId: BigInt(lot.lotId),
      identityRoot: lot.identityRoot,
      listed,
      boards,
      dayCount: BigInt(dayCount),
      invoiceFiles: await invoiceFilesOf(invoices),
    };
    const { evidence, evidenceHash, ...plan } = await planInventory(context, inventory);
    const file = new File([evidence], `${evidenceHash}.ndjson`);
    // The page may be gone by the time that the attestation is in a block.
    await keepEvidence({ lotId: lot.lotId, evidenceHash, file });
    return { plan, file };
  };
  const saving = (file: File, size = "sm") => (
    <Button size={size} onClick={() => saveFile(file)}>
      {words.save}
    </Button>
  );
  const ending = (file: File) => (
    <>
      <div>
        <h2>{words.attested(lot.lotId)}</h2>
        <p className="dim">{words.attestedHint(dayCount)}</p>
      </div>
      <Onward>{saving(file, "md")}</Onward>
    </>
  );
  const action: Action = {
    title: words.title,
    async plan(chain, mined) {
      const { plan, file } = await planOf(await contextOf(chain));
      const attesting = planned(
        words.title,
        () => Promise.resolve(plan),
        () => setEvidenceFile(file),
      );
      return { ...(await attesting.plan(chain, mined)), ending: () => ending(file) };
    },
  };

  if (evidenceFile !== undefined)
    return (
      <Notice tone="good" title={words.attested(lot.lotId)}>
        {words.attestedHint(dayCount)}
        <Group mt="sm">
          {saving(evidenceFile)}
          <Button component={Link} href="/audit" variant="default">
            {words.toProof}
          </Button>
        </Group>
      </Notice>
    );
  return (
    <Stack>
      <InvoicesField files={invoices} onChange={setInvoices} />
      <Group align="flex-end">
        <TextInput
          label={words.days}
          w={160}
          inputMode="numeric"
          value={days}
          onChange={(event) => setDays(event.currentTarget.value)}
          error={!isValid && words.daysBad(String(MAX_INVENTORY_DAYS))}
        />
        <ActionButton action={action} disabled={!isValid || areTooLarge(invoices)}>
          {words.attest}
        </ActionButton>
      </Group>
    </Stack>
  );
}
