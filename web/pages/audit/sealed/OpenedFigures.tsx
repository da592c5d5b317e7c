import { Button } from "@mantine/core";
import { useState } from "react";
import { OPENED_COLUMNS, openedRows } from "../../../../server/audit/openedFigures.ts";
import {
  FLAG_SM_FROM_ENGINE,
  FLAG_SM_UNKNOWN,
  type DeviceHour,
} from "../../../../server/protocol/telemetry/reading.ts";
import { MILLI, MJ_PER_WH } from "../../../../server/protocol/units.ts";
import { AddressText } from "../../../components/AddressText.tsx";
import { DataTable } from "../../../components/DataTable.tsx";
import { InEnglish } from "../../../components/InEnglish.tsx";
import { Section } from "../../../components/Section.tsx";
import { countText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { saveFile } from "../../../save.ts";
import { proofWords } from "../../../parts/fleet/auditProofWords.ts";
import type { MeterResult } from "./checkMeter.ts";
import { meterWords } from "./meterWords.ts";

const PAGE_ROW_COUNT = 32;

/** The figures that the viewing keys opened, board by board. */
export function OpenedFigures({ result: { opened, verdict } }: { result: MeterResult }) {
  const words = useWords(meterWords);
  const proof = useWords(proofWords);
  const { language } = useLanguage();
  const [rowCount, setRowCount] = useState(PAGE_ROW_COUNT);
  const rows = opened.flatMap(({ nodeId, devices }) => devices.map((device) => ({ nodeId, ...device })));
  const figure = (title: string, unit: string, of: (device: DeviceHour) => bigint) => ({
    key: title,
    title,
    isFigure: true,
    cell: (device: DeviceHour) => (
      <span>
        {countText(of(device), language)}
        <span className="unit">{unit}</span>
      </span>
    ),
  });
  const active = figure(proof.smActive, proof.sec, (device) => device.smActiveMilliSec / MILLI);
  const save = () => {
    const lines = [OPENED_COLUMNS, ...opened.flatMap(openedRows)].map((cells) => `${cells.join(",")}\r\n`);
    saveFile(new File(lines, `lot-${opened[0]!.lotId}-epoch-${opened[0]!.epoch}.csv`, { type: "text/csv" }));
  };
  return (
    <Section
      title={words.opened}
      lead={verdict === "proven" ? words.openedLead : <span className="bad">{proof.broken}</span>}
      actions={
        <Button variant="default" size="xs" onClick={save}>
          {words.save}
          <InEnglish />
        </Button>
      }
    >
      <DataTable
        caption={words.opened}
        rows={rows.slice(0, rowCount)}
        rowKey={({ nodeId, deviceIndex }) => `${nodeId} ${deviceIndex}`}
        more={{ hasMore: rows.length > rowCount, isLoadingMore: false, more: () => setRowCount(2 * rowCount) }}
        columns={[
          { title: proof.gpu, cell: ({ deviceId }) => <AddressText value={deviceId} /> },
          { title: words.node, cell: ({ nodeId }) => String(nodeId) },
          figure(proof.available, proof.sec, (device) => device.availableSec),
          figure(proof.allocated, proof.sec, (device) => device.allocatedSec),
          {
            ...active,
            cell: (device) => (
              <>
                {(device.flagsBitmap & FLAG_SM_UNKNOWN) === 0 ? active.cell(device) : proof.notMeasured}
                {(device.flagsBitmap & FLAG_SM_FROM_ENGINE) !== 0 && <div className="unit">{proof.engineActive}</div>}
              </>
            ),
          },
          figure(proof.energy, "Wh", (device) => (device.energyEndMJ - device.energyStartMJ) / MJ_PER_WH),
          figure(proof.work, "", (device) => device.workUnits),
        ]}
      />
    </Section>
  );
}
