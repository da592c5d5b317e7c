import type { CSSProperties, ReactNode } from "react";
import { sum } from "../../server/protocol/bigints.ts";
import "./vitals.css";

interface VitalProps {
  title: string;
  figure: ReactNode;
  /** What the figure covers. */
  scope: ReactNode;
  sketch?: ReactNode;
  /** The texts below the two ends of the sketch. */
  axis?: readonly [ReactNode, ReactNode];
  facts?: readonly (readonly [label: string, value: ReactNode])[];
  /** In place of the facts. */
  children?: ReactNode;
}

/** One of the leading figures in a card of the class `vitals`. Its five rows line up with those of its neighbours. */
export function Vital({ title, figure, scope, sketch, axis, facts = [], children }: VitalProps) {
  return (
    <div>
      <h2>{title}</h2>
      <b className="figure">{figure}</b>
      <small>{scope}</small>
      <div className="sketch">
        {sketch}
        {axis !== undefined && (
          <div className="axis">
            <span>{axis[0]}</span>
            <span>{axis[1]}</span>
          </div>
        )}
      </div>
      {facts.length === 0 ? (
        <div>{children}</div>
      ) : (
        <dl className="facts">
          {facts.flatMap(([label, value]) => [<dt key={label}>{label}</dt>, <dd key={`${label} value`}>{value}</dd>])}
        </dl>
      )}
    </div>
  );
}

/** The parts of a whole, each in the colour of a token. Their figures stand below. */
export function Split({ parts, tones }: { parts: readonly bigint[]; tones: readonly string[] }) {
  const whole = sum(parts.filter((part) => part > 0n));
  return (
    <div className="split" aria-hidden="true">
      {parts.map((part, place) => {
        if (part <= 0n) return null;
        const style = { "--part": Number((part * 10_000n) / whole), "--tone": `var(--${tones[place]})` };
        return <i key={tones[place]} data-tone={tones[place]} style={style as CSSProperties} />;
      })}
    </div>
  );
}

/** A sentence with one figure in bold. */
export function stressed(sentence: string, figure: string): ReactNode {
  return sentence.split(figure).flatMap((text, place) => (place === 0 ? text : [<b key={figure}>{figure}</b>, text]));
}
