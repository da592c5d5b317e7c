import { Alert } from "@mantine/core";
import type { ReactNode } from "react";
import type { DebtFigure } from "../../../server/actions/sponsor/debtFigures.ts";
import { LOAN_WORDS } from "../../../server/wording/loanWords.ts";
import { Figure, Figures } from "../../components/Figure.tsx";
import { useLanguage } from "../../language.tsx";
import { useSentence } from "../../signs.tsx";
import "../fleet/operator.css";

/** The first three figures are large. `children` are further ones. */
export function LoanFigures({ figures, children }: { figures: readonly DebtFigure[]; children?: ReactNode }) {
  return (
    <div className="loan-figures">
      <Figures perRow={3}>
        {figures.map(({ value, ...figure }, place) => {
          const [, digits = value, unit] = /^(\S*\d) (\D\S*)$/.exec(value) ?? [];
          return (
            <Figure key={figure.label} {...figure} isLarge={place < 3}>
              {digits}{" "}
              {unit && (
                <span className="unit" style={{ margin: 0 }}>
                  {unit}
                </span>
              )}
            </Figure>
          );
        })}
        {children}
      </Figures>
    </div>
  );
}

/** What keeps the loan's button disabled. */
export function Obstacles({ lines, children }: { lines: readonly string[]; children?: ReactNode }) {
  const sentence = useSentence();
  const { language } = useLanguage();
  if (lines.length === 0) return null;
  return (
    <Alert color="yellow" role="note" title={LOAN_WORDS[language].inTheWay}>
      {lines.map((line) => (
        <div key={line}>{sentence(line)}</div>
      ))}
      {children}
    </Alert>
  );
}
