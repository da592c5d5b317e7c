import { Stack, Text } from "@mantine/core";
import type { ReactNode } from "react";
import { Link } from "wouter";
import type { Demo, DemoNote, DemoRole } from "../../../server/schemas/demo.ts";
import { useApiQuery } from "../../api/api.tsx";
import { useIsOlderSystem } from "../../api/olderSystem.ts";
import { InEnglish } from "../../components/InEnglish.tsx";
import { Section } from "../../components/Section.tsx";
import { When } from "../../components/When.tsx";
import { amountText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { startWords } from "./startWords.ts";

interface RoleStepsProps {
  demo: Demo;
  role: DemoRole;
  account: string;
}

type StepName = keyof (typeof startWords)["en"]["steps"];

/** The steps that an older deployment still allows. */
const RUNNING: readonly StepName[] = [
  "read",
  "claim",
  "prove",
  "papers",
  "invoice",
  "prepay",
  "pay",
  "queue",
  "propose",
  "execute",
  "connect",
  "measure",
  "stop",
];

/** The steps of a role's job, each with a link to its page. */
export function RoleSteps({ demo, role, account }: RoleStepsProps) {
  const words = useWords(startWords);
  const isOlderSystem = useIsOlderSystem();

  const step = (name: StepName, href: string, more?: ReactNode) =>
    (!isOlderSystem || RUNNING.includes(name)) && (
      <li key={name} style={{ display: "block" }}>
        <Text span fw={600}>
          {href.startsWith("/v1/") ? (
            <a href={href} download>
              {words.steps[name]}
              <InEnglish />
            </a>
          ) : (
            <Link href={href}>{words.steps[name]}</Link>
          )}
        </Text>
        <Text size="sm" c="dimmed" component="div">
          {words.hints[name]} {more}
        </Text>
      </li>
    );
  const lotId = demo.waitingLotId ?? "";
  const steps = {
    investor: [
      step("read", `/facilities/${demo.performing}`),
      step("claim", "/portfolio"),
      step("subscribe", `/facilities/${demo.raising}`),
    ],
    operator: [
      step(
        "register",
        "/operator/register",
        <a href={`/v1/demo/operators/${account}/devices`} download>
          {words.devices}
          <InEnglish />
        </a>,
      ),
      step("lease", "/operator/leases"),
      step("finance", "/operator/financing"),
    ],
    auditor: [
      step("inventory", `/v1/demo/lots/${lotId}/inventory`, words.ofLot(lotId)),
      step("attest", `/audit/attest?lot=${lotId}`),
      step("prove", "/audit"),
      step("papers", "/audit/papers"),
    ],
    sponsor: [
      step("describe", "/sponsor"),
      step("submit", "/sponsor"),
      step("publish", "/sponsor"),
      step("draw", "/sponsor"),
    ],
    lessee: [
      step("offer", "/lessee"),
      step("invoice", "/lessee?lease=1"),
      step("prepay", "/lessee"),
      step("pay", "/lessee"),
    ],
    staff: [step("queue", "/staff"), step("propose", "/staff"), step("execute", "/staff")],
    buyer: [
      step("rent", "/compute"),
      step("connect", "/compute/hours"),
      step("measure", "/compute/hours"),
      step("stop", "/compute/hours"),
    ],
  };
  return (
    <>
      {steps[role].some(Boolean) && (
        <Section title={words.stepsOf[role]} lead={words.given[role]}>
          <ol className="timeline" data-testid="steps" data-account={account}>
            {steps[role]}
          </ol>
        </Section>
      )}
      {role === "operator" && demo.notes.length > 0 && <Notes notes={demo.notes} />}
    </>
  );
}

/** What the simulated parties did about visitors' lots. */
function Notes({ notes }: { notes: DemoNote[] }) {
  const words = useWords(startWords);
  const { language } = useLanguage();
  const decimalCount = useApiQuery("/v1/summary").data?.assetDecimalCount;
  const noteText = ({ kind, lotId, assets, code }: DemoNote) => {
    const amount = assets === null || decimalCount === undefined ? "" : amountText(assets, decimalCount, language);
    if (code === "Facility_WeakEvidence") return words.notAttested(lotId);
    return words[`note${kind}`](lotId, code ?? amount);
  };
  return (
    <Section title={words.notes}>
      <Stack gap={4} role="log">
        {notes.map((note) => (
          <Text key={`${note.at} ${note.kind} ${note.lotId}`} size="sm">
            <Text span c="dimmed" inherit>
              <When at={note.at} />
            </Text>{" "}
            {noteText(note)}
          </Text>
        ))}
      </Stack>
    </Section>
  );
}
