import { useMutation } from "@tanstack/react-query";
import { Button, Checkbox, MultiSelect, Radio, SimpleGrid, Stack, Text, TextInput } from "@mantine/core";
import { useState } from "react";
import type { NodeRecord } from "../../../../server/schemas/registry.ts";
import { Refusal } from "../../../../server/protocol/refusal.ts";
import { keyFileText, MAX_KEY_FILE_BYTES } from "../../../../server/protocol/sealed/keyFile.ts";
import type { ViewingKeys } from "../../../../server/protocol/sealed/keys.ts";
import { narrowKeys, type Grant } from "../../../../server/protocol/sealed/narrow.ts";
import { findTenant } from "../../../../server/protocol/sealed/tenants.ts";
import { useApiQuery, useWholeList } from "../../../api/api.tsx";
import { Fault } from "../../../components/Warning.tsx";
import { countText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { saveFile } from "../../../save.ts";
import { useHostnames } from "../useHostnames.ts";
import { monthsFrom } from "./months.ts";
import { sealingWords } from "./sealingWords.ts";
import { useErrorText } from "../../../components/useErrorText.ts";

const RECIPIENTS = ["auditor", "tenant", "agent"] as const;
const SUGGESTED_COUNT = 40;
const HOSTS_PER_TURN = 16;
/** Room for the line of a month's key. */
const LINE_BYTES = 110;

interface ShareFormProps {
  lotId: string;
  nodes: readonly NodeRecord[];
  keys: ViewingKeys | undefined;
}

/** Narrows a lot's keys to some hosts and months, as a download. */
export function ShareForm({ lotId, nodes, keys }: ShareFormProps) {
  const errorText = useErrorText();
  const words = useWords(sealingWords);
  const { language } = useLanguage();
  const hostnames = useHostnames(nodes);
  const lastEpoch = useApiQuery("/v1/summary").data?.lastEpoch;
  const [recipient, setRecipient] = useState<(typeof RECIPIENTS)[number]>("auditor");
  const [chosenIds, setChosenIds] = useState<string[]>([]);
  const leases = useWholeList("/v1/leases", "after", { query: { lot: lotId, limit: 200 } });
  const [typed, setTyped] = useState<{ first?: string; last?: string }>({});
  const [acceptedFor, setAcceptedFor] = useState<string>();
  const first = typed.first ?? "";
  const span = { first, last: typed.last ?? first };
  const months = recipient === "agent" ? undefined : monthsFrom(span.first, span.last);
  const nodeIds = (recipient === "auditor" ? nodes.map(({ nodeId }) => nodeId) : chosenIds).map(BigInt);
  // Leases that could not be read show no tenant, so their months need the tick too.
  const { lessee, sharedMonths } = findTenant(months ?? [], leases.data ?? [], lastEpoch ?? null);
  const choice = [lotId, recipient, nodeIds, months].join(" ");
  const isShared = recipient === "agent" ? nodeIds.length > 1 : sharedMonths.length > 0;
  const isStopped = isShared && acceptedFor !== choice;
  const isTooLarge = nodeIds.length * (months?.length ?? 1) * LINE_BYTES > MAX_KEY_FILE_BYTES;
  const fault =
    recipient !== "agent" && months === undefined ? words.badMonths : isTooLarge ? words.tooMany : undefined;
  const {
    mutate,
    data: saved,
    error,
    isPending,
  } = useMutation({
    networkMode: "always",
    gcTime: 0,
    async mutationFn() {
      const shared = await narrowInTurns(keys!, { lotId: BigInt(lotId), nodeIds, months });
      const name = months === undefined ? "seal.keys" : `lot-${lotId}-${recipient}-${months[0]}.keys`;
      saveFile(new File([keyFileText(shared)], name, { type: "application/octet-stream" }));
      return { name, keyCount: shared.size };
    },
  });
  const failure =
    fault ??
    (error instanceof Refusal ? words.uncovered(String(error.facts["scope"])) : error ? errorText(error) : undefined);
  return (
    <Stack gap="sm">
      <Radio.Group label={words.recipient} value={recipient} onChange={setRecipient}>
        <Stack gap="xs" mt={4}>
          {RECIPIENTS.map((one) => (
            <Radio key={one} value={one} label={words.recipients[one]} description={words.opens[one]} />
          ))}
        </Stack>
      </Radio.Group>
      {recipient !== "auditor" && (
        <MultiSelect
          label={words.hosts}
          data={nodes.map(({ nodeId }) => ({
            value: nodeId,
            label: [hostnames.get(nodeId) ?? [], words.node(nodeId)].flat().join(" · "),
          }))}
          value={chosenIds}
          onChange={setChosenIds}
          limit={SUGGESTED_COUNT}
          hidePickedOptions
          searchable
        />
      )}
      {recipient !== "agent" && (
        <SimpleGrid cols={{ base: 1, xs: 2 }} spacing="sm">
          {(["first", "last"] as const).map((end) => (
            <TextInput
              key={end}
              type="month"
              label={words[end]}
              value={span[end]}
              onChange={(event) => setTyped({ ...typed, [end]: event.currentTarget.value })}
            />
          ))}
        </SimpleGrid>
      )}
      {lessee !== undefined && (
        <Text size="sm" style={{ overflowWrap: "anywhere" }}>
          {words.whose(lessee)}
        </Text>
      )}
      {isShared && (
        <Checkbox
          label={words.acceptOtherTenants}
          description={recipient === "agent" ? words.manyHosts : words.otherTenants(sharedMonths.join(", "))}
          checked={!isStopped}
          onChange={() => setAcceptedFor(isStopped ? choice : undefined)}
        />
      )}
      <div>
        <Button
          loading={isPending}
          disabled={keys === undefined || nodeIds.length === 0 || fault !== undefined || isStopped}
          onClick={() => mutate()}
        >
          {words.download}
        </Button>
      </div>
      {keys !== undefined && failure !== undefined && <Fault>{failure}</Fault>}
      {saved !== undefined && (
        <Text size="sm" role="status">
          {words.saved(saved.name, countText(saved.keyCount, language))}
        </Text>
      )}
    </Stack>
  );
}

/** `narrowKeys` with pauses for the page, because years of a large lot take seconds. */
async function narrowInTurns(keys: ViewingKeys, grant: Grant): Promise<ViewingKeys> {
  const entries = [];
  for (let from = 0; from < grant.nodeIds.length; from += HOSTS_PER_TURN) {
    entries.push(...narrowKeys(keys, { ...grant, nodeIds: grant.nodeIds.slice(from, from + HOSTS_PER_TURN) }));
    await new Promise((resume) => setTimeout(resume));
  }
  return new Map(entries);
}
