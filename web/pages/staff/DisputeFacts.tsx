import { Group, SimpleGrid, Stack, Text } from "@mantine/core";
import { id } from "ethers";
import { Link } from "wouter";
import { useApiQuery } from "../../api/api.tsx";
import { AddressText } from "../../components/AddressText.tsx";
import { DocumentCheck } from "../../components/DocumentCheck.tsx";
import { Answered } from "../../components/States.tsx";
import { useDemo } from "../../demo/useDemo.ts";
import { percentText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { staffWords } from "./staffWords.ts";

/** What an arbiter rules on: the hour as it was reported, the claim and the answer. */
export function DisputeFacts({ disputeId }: { disputeId: string }) {
  const words = useWords(staffWords);
  const disputes = useApiQuery("/v1/disputes", {
    query: { before: String(BigInt(disputeId) + 1n), limit: 1, state: "all" },
  });
  return (
    <Answered of={disputes}>
      {({ items: [one] }) =>
        one && (
          <>
            <Hour lotId={one.lotId} epoch={one.epoch} />
            <SimpleGrid cols={{ base: 1, md: 2 }}>
              <Side title={words.claim} party={one.disputer} hash={one.evidenceHash} />
              {one.answerHash !== null && <Side title={words.answer} party={one.operator} hash={one.answerHash} />}
            </SimpleGrid>
          </>
        )
      }
    </Answered>
  );
}

function Hour({ lotId, epoch }: { lotId: string; epoch: string }) {
  const words = useWords(staffWords);
  const { language } = useLanguage();
  const hour = useApiQuery("/v1/lots/:lotId/meters", { params: { lotId }, query: { from: epoch, to: epoch } }).data
    ?.items[0];
  const percent = (bps: number) => percentText(bps, language, 1);
  return (
    <Text size="sm">
      {hour &&
        words.reported(
          hour.meter.reportingCount,
          hour.meter.gpuCount,
          percent(hour.ratios.allocationBps),
          percent(hour.ratios.smActiveBps),
        )}{" "}
      <Link href={`/audit?lot=${lotId}&epoch=${epoch}`}>{words.toHour}</Link>
    </Text>
  );
}

/** The chain has only the hash of a party's file. The demo has the files of its own parties. */
function Side({ title, party, hash }: { title: string; party: string; hash: string }) {
  const words = useWords(staffWords);
  const text = useDemo()?.disputeFiles?.find((file) => id(file) === hash);
  const verdictOf = (given: string) => {
    const key = given === hash ? "matches" : "differs";
    return { isMatch: given === hash, en: staffWords.en[key], ja: staffWords.ja[key] };
  };
  return (
    <Stack className="surface" p="sm" gap={6} role="group" aria-label={title}>
      <Group gap="0 8px" fz="sm">
        <b>{title}</b>
        <AddressText value={party} />
      </Group>
      {text !== undefined && (
        <Text size="sm" lang="en">
          {text}
        </Text>
      )}
      <Text size="xs" c="dimmed" component="div">
        {text === undefined ? words.askForFile : words.matches} <AddressText value={hash} />
      </Text>
      {text === undefined && <DocumentCheck verdictOf={verdictOf} />}
    </Stack>
  );
}
