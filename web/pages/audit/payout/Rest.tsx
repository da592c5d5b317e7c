import { Button, CopyButton } from "@mantine/core";
import { useMutation } from "@tanstack/react-query";
import { Link } from "wouter";
import type { LotSpan } from "../../../../server/audit/sample.ts";
import type { CheckedHour } from "../../../../server/audit/sampleCheck.ts";
import { min } from "../../../../server/protocol/bigints.ts";
import { epochStartAt } from "../../../../server/protocol/units.ts";
import { askFile } from "../../../api/api.tsx";
import { Fold } from "../../../components/Fold.tsx";
import { Glyph } from "../../../components/Glyph.tsx";
import { Caution } from "../../../components/Hint.tsx";
import { InEnglish } from "../../../components/InEnglish.tsx";
import { Section } from "../../../components/Section.tsx";
import { useDemo } from "../../../demo/useDemo.ts";
import { dateValue, epochText } from "../../../format.ts";
import { useWords } from "../../../language.tsx";
import { saveFile } from "../../../save.ts";
import { partsWords } from "../../../words/parts.ts";
import { usePayout } from "./texts.tsx";
import { SAMPLE_COUNT, type Sample } from "./useSample.ts";
import { useErrorText } from "../../../components/useErrorText.ts";

/** The ways to check what this page has not: a sample here, every hour by the command, and the working papers. */
export function Rest({ spans, sample }: { spans: readonly LotSpan[]; sample: Sample }) {
  const errorText = useErrorText();
  const { facility, check, words } = usePayout();
  const parts = useWords(partsWords);
  const { origin } = location;
  const command = [
    `curl --fail --output deployment.json ${origin}/v1/deployment`,
    `rackbond audit --deployment deployment.json --rpc "$RACKBOND_RPC_URL" --files ${origin}${useDemo() ? " --allow-private" : ""}`,
  ].join("\n");
  const papers = useMutation({
    async mutationFn() {
      const { dueAt, paidAt } = check.payout.date;
      const fromAt = spans.map(({ fromEpoch }) => epochStartAt(fromEpoch)).reduce(min, min(dueAt, paidAt));
      const period = `from=${dateValue(fromAt)}&to=${dateValue(paidAt)}`;
      saveFile(await askFile(`/v1/facilities/${facility.address}/papers.zip?${period}`));
    },
  });
  const caution = <Caution lead={words.noPlace}>{words.noPlaceHint}</Caution>;
  return (
    <Section id="rest" title={words.rest} lead={words.restLead} footer={caution}>
      {spans.length > 0 && <SamplePart sample={sample} />}
      <div className="payout-rest">
        <h3>{words.everyHour}</h3>
        <p className="dim">{words.everyHourHint}</p>
        <div className="payout-command spread">
          <code title={command}>rackbond audit …</code>
          <CopyButton value={command}>
            {({ copied, copy }) => (
              <button type="button" className="link" onClick={copy}>
                {copied ? parts.copied : parts.copy}
              </button>
            )}
          </CopyButton>
        </div>
      </div>
      <div className="payout-rest">
        <h3>{words.evidence}</h3>
        <p className="dim">{words.evidenceHint}</p>
        <button type="button" className="link" disabled={papers.isPending} onClick={() => papers.mutate()}>
          {papers.isPending ? words.makingPapers : words.papers}
          <InEnglish /> <Glyph name="arrow" />
        </button>
        {papers.error && (
          <p className="bad" role="alert">
            {words.noPapers} {errorText(papers.error)}
          </p>
        )}
      </div>
    </Section>
  );
}

function SamplePart({ sample }: { sample: Sample }) {
  const { words, count } = usePayout();
  const { seed, isRunning, hours, drawnCount, provenCount, broken, totalCount } = sample;
  const countOf = (wanted: CheckedHour["result"]) => hours.filter(({ result }) => result === wanted).length;
  const isDone = seed !== undefined && !isRunning;
  return (
    <div className="payout-rest" data-testid="sample">
      <h3>{words.sample}</h3>
      <p className="dim">{words.sampleHint(SAMPLE_COUNT)}</p>
      <div role="status">
        {isDone && (
          <p>
            <b>{words.sampled(count(provenCount), count(totalCount))}</b>
            <small>
              {countOf("absent") > 0 && words.someAbsent(countOf("absent")) + words.space}
              {countOf("open") > 0 && words.someOpen(countOf("open")) + words.space}
              {words.seed} <code>{seed}</code>
            </small>
          </p>
        )}
      </div>
      {broken.length > 0 && <Hours hours={broken} />}
      {isDone && (
        <Fold title={words.drawnHours}>
          <Hours hours={hours} />
        </Fold>
      )}
      <Button variant="default" aria-busy={isRunning} onClick={sample.draw}>
        {isRunning ? words.sampling(hours.length, drawnCount) : isDone ? words.checkAnother : words.checkSample}
      </Button>
    </div>
  );
}

/** Drawn hours, each with the way to its whole proof. */
function Hours({ hours }: { hours: readonly CheckedHour[] }) {
  const { words, language } = usePayout();
  return (
    <ul className="payout-hours">
      {hours.map(({ drawIndex, lotId, epoch, deviceIndex, deviceId, result, fault }) => {
        const which = deviceId === undefined ? `absent=${deviceIndex}` : `device=${deviceId}`;
        const name = words.drawnHour(deviceIndex, String(lotId), epochText(epoch, language));
        return (
          <li key={drawIndex}>
            {result === "open" ? name : <Link href={`/audit?lot=${lotId}&epoch=${epoch}&${which}`}>{name}</Link>}{" "}
            <span className={result === "broken" ? "bad" : result === "open" ? "warn" : "good"}>
              {words.result[result]} {fault !== undefined && <code>{fault}</code>}
            </span>
          </li>
        );
      })}
    </ul>
  );
}
