import { VisuallyHidden } from "@mantine/core";
import type { FacilityClass } from "../../../../server/schemas/facilities.ts";
import { rateBpsOf } from "../../../../server/wording/debtTerms.ts";
import { useApiQuery } from "../../../api/api.tsx";
import { Bar } from "../../../components/Bar.tsx";
import { Glyph } from "../../../components/Glyph.tsx";
import { Money } from "../../../components/Money.tsx";
import { Section } from "../../../components/Section.tsx";
import { Loading, Problem } from "../../../components/States.tsx";
import { percentText } from "../../../format.ts";
import type { Facts } from "../../../parts/tranche/explained.ts";
import { useSaleText } from "./Assumptions.tsx";
import { offerWords } from "./offerWords.ts";
import { Risk } from "./Risk.tsx";
import { chanceOf, hasEnded, whyNotOffered } from "./stack.ts";
import { trancheName } from "../../../parts/tranche/trancheTexts.ts";
import { useTranche } from "../../../parts/tranche/useTranche.ts";

const STACK_HEIGHT = 220;
const HEADLINES = { Base: "yield", Default: "loss", Downturn: "downturn" } as const;
type Column = keyof typeof HEADLINES;

interface StackProps {
  facts: Facts;
  chosen: FacilityClass;
  onChoose: (classIndex: number) => void;
}

/** The tranches in the order in which they are paid, each with its result in every scenario. */
export function CapitalStack(props: StackProps) {
  const { facility, language } = props.facts;
  const words = offerWords[language];
  const asked = { params: { address: facility.address } };
  const { data, problem, retry, isLoading } = useApiQuery("/v1/facilities/:address/outcomes", asked);
  const saleText = useSaleText(props.facts, data?.stops);
  const isLive = !hasEnded(facility);
  const columns: Column[] = isLive ? ["Base", "Default", "Downturn"] : [];
  const defaulter = data?.defaulter;
  const chance =
    defaulter && (defaulter.isOverdue ? words.overdue : words.chance(percentText(chanceOf(defaulter).bps, language)));
  const link = (width: string) => (
    <div className={width}>
      <a className="link" href="#assumptions">
        {words.assumptions} <Glyph name="arrow" />
      </a>
    </div>
  );
  return (
    <Section
      title={words.title}
      actions={isLive && link("wide-only")}
      footer={
        isLive && (
          <>
            <Risk facts={props.facts} of={props.chosen} />
            {link("phone-only")}
          </>
        )
      }
    >
      <div className="capital" role="group" aria-label={words.stack} data-testid="stack">
        <div className="capital-head">
          <small>
            <b>{words.stack}</b> {words.feesFirst}
          </small>
          {columns.map((scenario) => (
            <small key={scenario}>
              <b>{words.scenarios[scenario]}</b>
              {Boolean(data?.defaultLossAssets.length) && <span className="wide-only">{saleText(scenario)}</span>}
              {scenario === "Default" && !isLoading && facility.state !== "Enforcement" && (
                <span>{chance ?? words.noChance}</span>
              )}
            </small>
          ))}
        </div>
        {facility.classes.map((of) => (
          <Row key={of.token} {...props} of={of} columns={columns} />
        ))}
      </div>
      {problem !== undefined && <Problem problem={problem} onRetry={retry} />}
    </Section>
  );
}

function Row({ facts, chosen, onChoose, of, columns }: StackProps & { of: FacilityClass; columns: Column[] }) {
  const { facility, language } = facts;
  const words = offerWords[language];
  const tranche = useTranche(facts, of);
  const size = facility.state === "Raising" ? "targetAssets" : "outstandingAssets";
  const whole = facility.classes.reduce((sum, one) => sum + Number(one[size]), 0);
  const raisedBps = Math.floor((100 * Number(of.totalShares)) / Number(of.targetAssets)) * 100;
  const coupon = words[of.floating ? "floating" : "coupon"](percentText(rateBpsOf(of, facility.marginBps), language));
  const cause = whyNotOffered(facility, of);
  return (
    <div
      data-kind={of.kind}
      data-testid={`tranche-${of.classIndex}`}
      style={{ minHeight: (STACK_HEIGHT * Number(of[size])) / (whole || 1) }}
    >
      <label>
        <span className="spread">
          <b className="name">{trancheName(facility, of, language)}</b>
          <input type="radio" name="tranche" checked={of === chosen} onChange={() => onChoose(of.classIndex)} />
        </span>
        <small>
          <Money assets={of[size]} isShort />
          <br />
          {of.kind === "Senior" && <span className="wide-only">{coupon}</span>}
          {of.kind !== "Senior" ? words.rest : of.classIndex === 0 ? words.first : words.next}
        </small>
        {facility.state === "Raising" && of.targetAssets !== "0" && (
          <small>
            {words.raised(percentText(raisedBps, language, 0))}
            <Bar partBps={raisedBps} />
          </small>
        )}
      </label>
      {cause !== undefined || tranche.isLoading ? (
        <div className={`capital-note ${cause === "unpaid" ? "bad" : "dim"}`}>
          {cause ? words.without[cause] : <Loading lineCount={2} />}
        </div>
      ) : (
        columns.map((scenario) => {
          const { label, text, note, className } = tranche[HEADLINES[scenario]];
          // A loan has no base case, but its schedule repays everything.
          const isScheduled = scenario === "Base" && className.includes("yield");
          const lossBps = tranche.results[scenario]?.lossBps ?? (isScheduled ? 0 : undefined);
          return (
            <div key={scenario} className="capital-outcome">
              <i>{lossBps !== undefined && <i style={{ height: `${lossBps / 100}%` }} />}</i>
              <div>
                <VisuallyHidden>{label}</VisuallyHidden>
                <b className={className}>{text}</b>
                {isScheduled && (
                  <small>
                    <b>{words.aYear}</b>
                  </small>
                )}
                <small>{note}</small>
                {scenario === "Base" && facility.state === "Enforcement" && Boolean(lossBps) && (
                  <b className="bad">{words.loss(percentText(lossBps!, language, 1))}</b>
                )}
                {isScheduled && tranche.quote?.basis === "mark" && <small className="warn">{words.estimated}</small>}
              </div>
            </div>
          );
        })
      )}
    </div>
  );
}
