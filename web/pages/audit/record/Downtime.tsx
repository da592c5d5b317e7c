import type { LotRecord } from "../../../../server/schemas/record.ts";
import { Section } from "../../../components/Section.tsx";
import { countText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { countFaultSec, formatDownBriefly, formatService, nameSpared } from "./figures.ts";
import type { Choice } from "./GpuRows.tsx";
import { serviceWords } from "./serviceWords.ts";

const KINDS = ["worst", "some", "none"] as const;

interface DowntimeProps {
  record: LotRecord;
  chosenId: string | undefined;
  onChoose: (choice: Choice) => void;
}

/** The hosts with the most downtime, each as a tray with a cell for each GPU. A cell opens that GPU's row. */
export function Downtime({ record, chosenId, onChoose }: DowntimeProps) {
  const { total, gpuCount, hosts, hostCount, downtime, gaps } = record;
  const words = useWords(serviceWords);
  const { language } = useLanguage();
  if (total.service === null || hosts.length === 0) return null;
  const down = (sec: number | string) => formatDownBriefly(sec, language);
  const count = (value: number) => countText(value, language);
  // Rounded down, so that each red GPU has more than twice the figure that is shown.
  const average = formatService(countFaultSec(total) / gpuCount, language);
  const kinds = {
    worst: words.twiceAverage(average),
    some: words.hadOutage,
    none: words[nameSpared(downtime.none.mostDownSec, gaps, total.waitingSec)],
  };
  const describe = ({ downSec, isDownTogether, gpus }: LotRecord["hosts"][number]) => {
    if (downSec === "0") return words[nameSpared(downSec, gaps, total.waitingSec)].toLowerCase();
    return isDownTogether ? words.downTogether(count(gpus.length)) : words.downInAll(down(downSec));
  };
  const describeMoves = ({ gpus }: LotRecord["hosts"][number]) => {
    const nodeIds = gpus.flatMap(({ movedToNodeId }) => movedToNodeId ?? []);
    if (nodeIds.length === 0) return null;
    const places = [...new Set(nodeIds)].map((nodeId) => words.hostInText(nodeId)).join(words.comma);
    return (
      <small>
        {nodeIds.length === gpus.length ? words.allMoved(places) : words.someMoved(count(nodeIds.length), places)}
      </small>
    );
  };
  return (
    <Section
      className="deep service-down"
      title={words.downTitle}
      lead={total.waitingSec === undefined ? words.downLead : `${words.downLead} ${words.withoutWaits}`}
      actions={
        <ul className="legend">
          {KINDS.filter((kind) => downtime[kind].gpuCount > 0).map((kind) => (
            <li key={kind}>
              <i data-kind={kind} />
              {kinds[kind]}
            </li>
          ))}
        </ul>
      }
    >
      <div className="service-trays">
        {hosts.map((host) => (
          <div key={host.nodeId} role="group" aria-label={words.hostName(host.nodeId)}>
            <div className="spread">
              <b>{words.hostName(host.nodeId)}</b>
              <small>{describe(host)}</small>
            </div>
            <div className="service-tray">
              {host.gpus.map(({ deviceId, deviceIndex, downSec, hasOutage, isWorst, movedToNodeId }) => (
                <button
                  key={deviceId}
                  type="button"
                  data-kind={isWorst ? "worst" : hasOutage ? "some" : "none"}
                  data-moved={movedToNodeId !== undefined}
                  aria-current={deviceId === chosenId}
                  aria-label={words.cell(deviceIndex, down(downSec))}
                  title={words.cell(deviceIndex, down(downSec))}
                  onClick={() => onChoose({ deviceId })}
                >
                  {down(downSec)}
                </button>
              ))}
            </div>
            {describeMoves(host)}
          </div>
        ))}
      </div>
      {hostCount > hosts.length && <small>{words.worstHosts(count(hosts.length), count(hostCount))}</small>}
    </Section>
  );
}
