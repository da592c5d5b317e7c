import { Button, Group, SimpleGrid, Stack, Text } from "@mantine/core";
import { useEffect, useRef, useState } from "react";
import type { ReadingRules } from "../../../server/model/deal/reading.ts";
import { reviewedDeal } from "../../../server/model/deal/review.ts";
import { DEFINITIONS, SIZING_TESTS } from "../../../server/model/risk/definitions.ts";
import { lossText, wholeText } from "../../../server/model/risk/figureWords.ts";
import { reportBooklet } from "../../../server/model/risk/reportBooklet.ts";
import {
  classesOf,
  leadFirst,
  leadOf,
  type ClassRisk,
  type CreditReport,
} from "../../../server/model/risk/reportData.ts";
import { bookletHtml } from "../../../server/wording/papers/booklet.ts";
import { DataTable, type Column } from "../../components/DataTable.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { Fold } from "../../components/Fold.tsx";
import { InEnglish } from "../../components/InEnglish.tsx";
import { Section } from "../../components/Section.tsx";
import { WalletFailure } from "../../components/WalletFailure.tsx";
import { Warning } from "../../components/Warning.tsx";
import { numberText, percentText, timesText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { saveFile } from "../../save.ts";
import { useDealSentence } from "../../signs.tsx";
import { useAttempt } from "../../action/useAttempt.ts";
import type { ReportReply, ReportRequest } from "./reportWorker.ts";
import { sponsorWords } from "./sponsorWords.ts";

/** Vite fills this in. */
declare const RACKBOND_VERSION: string;

const CLASS_FIGURES = ["yield", "averageLifeYears", "expectedLoss", "worstDefault"] as const;

/** The credit committee's report on the text of a deal file; undefined while that has faults. */
export function SimulationPart({ text, rules }: { text: string | undefined; rules?: ReadingRules }) {
  const words = useWords(sponsorWords);
  const worker = useRef<Worker>(undefined);
  const [reply, setReply] = useState<ReportReply | "running">();
  useEffect(() => () => worker.current?.terminate(), []);

  const simulate = () => {
    const fresh = new Worker(new URL("./reportWorker.ts", import.meta.url), { type: "module" });
    worker.current?.terminate();
    worker.current = fresh;
    fresh.onerror = () => setReply({ failure: words.simulationFailed });
    fresh.onmessage = ({ data }: MessageEvent<ReportReply>) => setReply(data);
    fresh.postMessage({ text: text!, rules } satisfies ReportRequest);
    setReply("running");
  };

  const done = typeof reply === "object" && "report" in reply ? reply : undefined;
  return (
    <Section title={words.simulation} lead={words.simulationLead}>
      {done === undefined ? (
        <Button variant="default" disabled={text === undefined} loading={reply === "running"} onClick={simulate}>
          {words.simulate}
        </Button>
      ) : (
        <>
          <Report report={done.report} />
          <Saving text={text!} rules={rules} report={done.report} />
        </>
      )}
      {typeof reply === "object" && "failure" in reply && <WalletFailure error={reply.failure} />}
    </Section>
  );
}

function Saving({ text, rules, report }: ReportRequest & { report: CreditReport }) {
  const words = useWords(sponsorWords);
  const { attempt, busyWith, failure } = useAttempt();
  const name = `${report.deal}-report`;
  const made = () => ({ on: new Date().toISOString().slice(0, 10), version: RACKBOND_VERSION });
  const booklet = () => reportBooklet(reviewedDeal("deal", JSON.parse(text), rules), report, made());
  const savePdf = () =>
    attempt("pdf", async () => {
      // The PDF library is large, so it is loaded only now.
      const { reportPdf } = await import("./reportPdf.ts");
      saveFile(await reportPdf(booklet(), `${name}.pdf`));
    });
  return (
    <>
      <Group gap="sm">
        <Button variant="default" loading={busyWith !== undefined} onClick={savePdf}>
          {words.savePdf}
          <InEnglish />
        </Button>
        <Button variant="default" onClick={() => saveFile(new File([bookletHtml(booklet())], `${name}.html`))}>
          {words.saveHtml}
          <InEnglish />
        </Button>
      </Group>
      {failure !== undefined && <WalletFailure error={failure.error} />}
    </>
  );
}

function Report({ report }: { report: CreditReport }) {
  const { currency, sources, uses, collateral, sizing, sensitivity, assumptions, yieldToWorst, policy, gap } = report;
  const words = useWords(sponsorWords);
  const { language } = useLanguage();
  const say = useDealSentence();
  const money = (amount: number) => say(wholeText(amount, currency));
  const percentOf = (ratio: number | null, digitCount = 2) =>
    ratio === null ? "–" : percentText(ratio * 10_000, language, digitCount);
  const times = (ratio: number | null = null) => (ratio === null ? "–" : timesText(ratio * 10_000, language));
  const cellOf = (key: (typeof CLASS_FIGURES)[number], figure: number | null) => {
    if (key === "yield") return percentOf(figure);
    if (key === "averageLifeYears") return figure === null ? "–" : words.years(numberText(figure, language, 1));
    return figure ? say(lossText(figure)) : words.never;
  };
  const columns: Column<ClassRisk>[] = [
    { key: "name", title: words.class, cell: (one) => (one.name === "residual" ? words.residual : one.name) },
    { key: "amount", title: words.amount, isFigure: true, cell: ({ opening }) => money(opening.stake) },
    ...CLASS_FIGURES.map((key) => ({
      key,
      title: DEFINITIONS[key].term[language],
      isFigure: true,
      cell: (one: ClassRisk) => cellOf(key, key === "worstDefault" ? one[key].loss : one[key]),
    })),
    {
      key: "withoutAgent",
      title: DEFINITIONS.withoutAgent.term[language],
      isFigure: true,
      cell: ({ name }) => {
        const index = report.classes.findIndex((one) => one.name === name);
        return cellOf("worstDefault", report.withoutAgent.classes[index]!.worstDefault.loss);
      },
    },
  ];
  return (
    <Stack mb="md" data-testid="report">
      <Figures perRow={3}>
        <Figure label={words.toRaise} note={words.uses(money(uses.lots), money(uses.reserve))}>
          {money(sources.reduce((sum, { amount }) => sum + amount, 0))}
        </Figure>
        <Figure label={words.lowestCover} note={words.covenantCover(times(leadOf(report).lowestRentCover?.ratio))}>
          {times(sensitivity.cover?.ratio)}
        </Figure>
        <Figure
          label={DEFINITIONS.loanToValue.term[language]}
          note={words.valueBehind(money(collateral.value), percentOf(collateral.loanToCost, 0))}
        >
          {percentOf(collateral.loanToValue, 0)}
        </Figure>
        {sizing && (
          <Figure
            label={DEFINITIONS.largestDebt.term[language]}
            note={words.sizedBy(times(sizing.targets.cover), SIZING_TESTS[sizing.binding][language])}
          >
            {money(sizing.largestDebt)}
          </Figure>
        )}
        <Figure label={words.breakEvenPrice} note={words.ofAssumedPrice}>
          {percentOf(sensitivity.breakEvenPrice, 1)}
        </Figure>
        <Figure label={words.breakEvenUse} note={sensitivity.rows[0]!.use === null ? words.anyUse : undefined}>
          {percentOf(sensitivity.breakEvenUse, 1)}
        </Figure>
      </Figures>
      <DataTable caption={words.simulation} columns={columns} rows={classesOf(report)} rowKey={({ name }) => name} />
      {policy.text && <Warning>{say(policy.text[language])}</Warning>}
      {gap?.sizing && <Warning>{words.gap(money(gap.cash), money(gap.sizing.largestDebt))}</Warning>}
      {assumptions.map(({ name, text, without }) => (
        <Warning key={name}>
          {words.assumed(say(text[language]), times(without.cover), percentOf(without.yields.at(-1)!))}
        </Warning>
      ))}
      {yieldToWorst && <Warning>{say(yieldToWorst.text[language])}</Warning>}
      <SimpleGrid cols={{ base: 1, md: 2 }}>
        {leadFirst(report).map(({ name, title, story }) => (
          <Text key={name} size="sm">
            <b>{title[language]}</b>
            <br />
            {say(story[language])}
          </Text>
        ))}
      </SimpleGrid>
      <Fold title={words.definitions}>
        {(["largestDebt", "realCover", "cover", "loanToValue", ...CLASS_FIGURES, "withoutAgent"] as const).map(
          (key) => (
            <Text key={key} size="sm" mt="xs">
              <b>{DEFINITIONS[key].term[language]}:</b> {say(DEFINITIONS[key].text[language])}
            </Text>
          ),
        )}
      </Fold>
    </Stack>
  );
}
