import { Text } from "@mantine/core";
import { useId } from "react";
import type { LotDetail } from "../../../../server/schemas/api.ts";
import { compareInventory, type BoardDifference, type SeenBoard } from "../../../../server/audit/inventory.ts";
import { otherAttestedLots, servedBoards } from "../../../../server/audit/servedLots.ts";
import { DataTable } from "../../../components/DataTable.tsx";
import { Answered } from "../../../components/States.tsx";
import { countText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { useComputed } from "../computed.ts";
import { readPath } from "../evidence.ts";
import { Notice } from "../Notice.tsx";
import { AttestForm } from "./AttestForm.tsx";
import { attestWords } from "./attestWords.ts";

const SHOWN_COUNT = 500;

interface ComparedProps {
  lot: LotDetail;
  listed: readonly SeenBoard[];
  /** Changes with the list. */
  readCount: number;
}

/** The auditor's list beside a lot: the differences board by board or, if there are none, the attestation. */
export function Compared({ lot, listed, readCount }: ComparedProps) {
  const words = useWords(attestWords);
  const { language } = useLanguage();
  const compared = useComputed(["inventory", useId(), readCount, lot.lotId, lot.identityRoot], async () => {
    const boards = await servedBoards(readPath, lot.identityRoot);
    if (boards === undefined) return null;
    const { compared: others, uncomparedIds } = await otherAttestedLots(readPath, BigInt(lot.lotId));
    return { ...compareInventory(listed, boards, others, lot.modelName), boards, uncomparedIds };
  });
  return (
    <Answered of={compared}>
      {(data) => {
        if (data === null)
          return (
            <Notice tone="warn" title={words.unpublished}>
              {words.unpublishedHint}
            </Notice>
          );
        const { boards, foundCount, differences, lacksUuids, uncomparedIds } = data;
        const count = countText(boards.length, language);
        return (
          <>
            {differences.length === 0 && boards.length !== lot.gpuCount ? (
              <Notice tone="bad" title={words.otherCount(countText(lot.gpuCount, language), count)}>
                {words.otherCountHint}
              </Notice>
            ) : differences.length === 0 ? (
              <Notice tone="good" title={words.equal(count)}>
                {uncomparedIds.length === 0 ? words.equalHint : words.uncompared(uncomparedIds.join(", "))}
                {listed.some(({ model }) => model === undefined) && ` ${words.checkModel(lot.modelName)}`}
              </Notice>
            ) : (
              <Notice tone="bad" title={words.differs(countText(differences.length, language))}>
                {lacksUuids ? words.lacksUuids : words.differsHint(countText(foundCount, language), count)}
              </Notice>
            )}
            {differences.length === 0 ? (
              <AttestForm lot={lot} listed={listed} boards={boards} />
            ) : (
              <Differences of={differences} />
            )}
          </>
        );
      }}
    </Answered>
  );
}

function Differences({ of: differences }: { of: readonly BoardDifference[] }) {
  const words = useWords(attestWords);
  const { language } = useLanguage();
  const differenceText = (one: BoardDifference) => {
    if (one.kind === "missing") return words.missing(String(one.nodeId));
    if (one.kind === "otherModel") return words.otherModel(one.model);
    if (one.kind === "repeated") return words.repeated(String(one.firstLine));
    return one.kind === "elsewhere" ? words.elsewhere(String(one.lotId)) : words[one.kind];
  };
  return (
    <div>
      <DataTable
        caption={words.differences}
        rows={differences.slice(0, SHOWN_COUNT).map((one, place) => ({ one, place }))}
        rowKey={({ place }) => String(place)}
        columns={[
          { title: words.gpu, cell: ({ one }) => <span className="mono">{one.name}</span> },
          { title: words.difference, wraps: true, cell: ({ one }) => differenceText(one) },
          { title: words.line, isFigure: true, cell: ({ one }) => ("line" in one ? one.line : "—") },
          { title: words.place, isFigure: true, cell: ({ one }) => ("deviceIndex" in one ? one.deviceIndex : "—") },
        ]}
      />
      {differences.length > SHOWN_COUNT && (
        <Text size="sm" c="dimmed" mt="xs">
          {words.more(countText(differences.length - SHOWN_COUNT, language))}
        </Text>
      )}
    </div>
  );
}
