import { Alert, Table } from "@mantine/core";
import { Fragment } from "react";
import { Fold } from "../components/Fold.tsx";
import { TableFrame } from "../components/TableFrame.tsx";
import { useWords } from "../language.tsx";
import { dialogWords } from "./dialogWords.ts";
import { useLabels } from "./labels.ts";
import type { Effect, Plan } from "./plan.ts";

/** What an action changes: its leading figures, a table of the others, the folded details, and its warnings. */
export function Effects({ plan: { effects, warnings = [] } }: { plan: Plan }) {
  const words = useWords(dialogWords);
  const say = useLabels();
  const ofRank = (asked: Effect["rank"]) => effects.filter(({ rank }) => rank === asked);
  const [leading, plain, folded] = [ofRank("leading"), ofRank(undefined), ofRank("folded")];
  return (
    <>
      {effects.length > 0 && (
        <div className="dialog-summary">
          {leading.length > 0 && (
            <dl className="facts">
              {leading.map(({ label, before, after, tone }, place) => (
                <Fragment key={place}>
                  <dt>{say(label)}</dt>
                  <dd className={tone}>
                    {after}
                    {before !== undefined && (
                      <small>
                        {words.now}: {before}
                      </small>
                    )}
                  </dd>
                </Fragment>
              ))}
            </dl>
          )}
          {plain.length > 0 && <Rows title={words.effects} effects={plain} />}
          {folded.length > 0 && (
            <Fold title={words.details} isOpen={folded.length === effects.length}>
              <Rows title={words.details} effects={folded} />
            </Fold>
          )}
        </div>
      )}
      {warnings.map(say).map((warning) => (
        <Alert key={warning} color="yellow">
          {warning}
        </Alert>
      ))}
    </>
  );
}

function Rows({ title, effects }: { title: string; effects: Effect[] }) {
  const words = useWords(dialogWords);
  const say = useLabels();
  const hasBefore = effects.some(({ before }) => before !== undefined);
  return (
    <TableFrame label={title}>
      <Table className="table figures" verticalSpacing={4}>
        {hasBefore && (
          <Table.Thead>
            <Table.Tr>
              <Table.Th scope="col" aria-label={title} />
              <Table.Th scope="col" className="end">
                {words.now}
              </Table.Th>
              <Table.Th scope="col" className="end">
                {words.after}
              </Table.Th>
            </Table.Tr>
          </Table.Thead>
        )}
        <Table.Tbody>
          {effects.map(({ label, before, after, tone }, place) => (
            <Table.Tr key={place}>
              <Table.Td className="wraps" style={{ minWidth: hasBefore ? 0 : "min(11rem, 20vw)" }}>
                {say(label)}
              </Table.Td>
              {hasBefore && <Table.Td className="end">{before}</Table.Td>}
              <Table.Td
                className={`end ${tone ?? ""}`}
                fw={600}
                style={hasBefore ? undefined : { gridColumn: "1 / -1" }}
              >
                {after}
              </Table.Td>
            </Table.Tr>
          ))}
        </Table.Tbody>
      </Table>
    </TableFrame>
  );
}
