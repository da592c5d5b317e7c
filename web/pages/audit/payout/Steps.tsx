import { Button } from "@mantine/core";
import type { CSSProperties, ReactNode } from "react";
import type { LotSpan } from "../../../../server/audit/sample.ts";
import { MONEY_STEPS, type CheckState } from "../../../../server/model/payout/check.ts";
import { fetchAnswer } from "../../../api/api.tsx";
import { Glyph } from "../../../components/Glyph.tsx";
import { useSettled } from "../computed.ts";
import { Lots, Reports } from "./Hardware.tsx";
import { FIRST_MONEY_STEP } from "./Headline.tsx";
import { useMoneyPicture } from "./MoneyPicture.tsx";
import { usePayout } from "./texts.tsx";
import { SAMPLE_COUNT, type Sample } from "./useSample.ts";

interface StepsProps {
  spans: readonly LotSpan[];
  sample: Sample;
  eventCount: number;
}

/** The six steps from signed hours to one share: side by side with bands, or downwards on a narrow screen. */
export function Steps({ spans, sample, eventCount }: StepsProps) {
  const { facility, check, words, count } = usePayout();
  const params = { address: facility.address, paymentIndex: String(check.payout.date.index) };
  const hours = useSettled(
    ["payout hours", params],
    () => fetchAnswer("/v1/facilities/:address/payments/:paymentIndex/hours", { params }),
    spans.length > 0,
  );
  const picture = useMoneyPicture(new Set(spans.map(({ lotId }) => lotId)).size);
  const { seed, isRunning, provenCount, drawnCount, broken, totalCount } = sample;
  const noHours = check.states.invoices === "none" ? "none" : "unchecked";
  const isSampled = !isRunning && provenCount > 0;
  const sampleState = broken.length > 0 ? "differs" : isSampled ? "partly" : spans.length > 0 ? "unchecked" : noHours;
  const sampleMeaning = () => {
    if (spans.length === 0) return words.noHours;
    if (broken.length > 0) return words.brokenHours(broken.length);
    if (seed === undefined || isRunning) return words.hoursMeaning(SAMPLE_COUNT);
    return provenCount < drawnCount ? words.someOpen(drawnCount - provenCount) : words.sampledMeaning(seed);
  };
  const meanings = { ...words.checkedMeaning, payments: words.paymentsMeaning(count(eventCount)) };
  const otherMeanings = { differs: words.differsMeaning, none: words.noneMeaning };
  return (
    <section
      className="card payout-steps"
      aria-label={words.steps}
      style={{ "--height": picture.height } as CSSProperties}
    >
      <div className="payout-ground deep" />
      {picture.ribbons}
      <ol>
        <Step
          name="hours"
          place={1}
          state={sampleState}
          title={words.step.hours}
          meaning={sampleMeaning()}
          badge={
            spans.length === 0 || broken.length > 0 ? undefined : isSampled ? (
              <Badge state="checked">{words.sampled(count(provenCount), count(totalCount))}</Badge>
            ) : (
              <Button size="compact-sm" aria-busy={isRunning} onClick={sample.draw}>
                {isRunning ? words.sampling(sample.hours.length, drawnCount) : words.checkSample}
              </Button>
            )
          }
        >
          <Lots spans={spans} hours={hours.data} sample={sample} />
        </Step>
        <Step
          name="reports"
          place={2}
          state={spans.length > 0 ? "unchecked" : noHours}
          title={words.step.reports}
          meaning={
            <>
              {words.reportsMeaning}
              <a href="#rest">{words.auditCommand}</a>
              {words.afterCommand}
            </>
          }
        >
          {spans.length > 0 && <Reports of={hours} />}
        </Step>
        {MONEY_STEPS.map((step, place) => {
          const state = check.states[step];
          const meaning =
            state === "checked"
              ? meanings[step]
              : state === "differs" || state === "none"
                ? otherMeanings[state]
                : words.openMeaning[step];
          return (
            <Step
              key={step}
              name={step}
              place={place + FIRST_MONEY_STEP}
              state={state}
              title={words.step[step]}
              meaning={meaning}
            >
              {picture[step]}
            </Step>
          );
        })}
      </ol>
    </section>
  );
}

interface StepProps {
  name: string;
  place: number;
  state: CheckState;
  title: string;
  /** In place of the state's own badge. */
  badge?: ReactNode;
  meaning: ReactNode;
  children: ReactNode;
}

function Step({ name, place, state, title, badge, meaning, children }: StepProps) {
  const { words } = usePayout();
  return (
    <li className={place < FIRST_MONEY_STEP ? "deep" : ""} data-step={name} data-state={state}>
      <header>
        <span className="payout-rail">
          <span>{place}</span>
        </span>
        <h2>{title}</h2>
        {badge ?? <Badge state={state}>{words.state[state]}</Badge>}
      </header>
      <div className="payout-body">{children}</div>
      <p>{meaning}</p>
    </li>
  );
}

function Badge({ state, children }: { state: CheckState; children: string }) {
  return (
    <span className={`payout-badge is-${state}`}>
      {state === "checked" && <Glyph name="check" size={12} />}
      {state === "differs" && <Glyph name="warn" size={12} />}
      {children}
    </span>
  );
}
