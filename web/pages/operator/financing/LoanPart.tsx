import { Alert, Button, Group, List, SimpleGrid, Stack, Text, TextInput } from "@mantine/core";
import { useDebouncedValue } from "@mantine/hooks";
import { Link } from "wouter";
import { listApplications } from "../../../../server/actions/openLists.ts";
import type { Text as Texts } from "../../../../server/actions/figures.ts";
import { formatterOf } from "../../../../server/actions/operator/amounts.ts";
import { readFields } from "../../../../server/actions/fields.ts";
import { obstacleTexts } from "../../../../server/actions/operator/financing.ts";
import { ESTIMATE_FIELDS, proposeLoan, type Proposal } from "../../../../server/actions/operator/loanProposal.ts";
import { APPLY, dealTextOf, openApplicationOf } from "../../../../server/actions/operator/loans.ts";
import { termSheetOf } from "../../../../server/actions/operator/loanSheet.ts";
import {
  appliedLoanOf,
  lastingObstacles,
  missingDepositOf,
  planApply,
} from "../../../../server/actions/operator/loanSteps.ts";
import type { LotDetail } from "../../../../server/schemas/api.ts";
import { Refusal } from "../../../../server/protocol/refusal.ts";
import { LOAN_COLUMNS, LOAN_WORDS } from "../../../../server/wording/loanWords.ts";
import { badValue } from "../../../../server/wording/typed.ts";
import { amountFault } from "../../../../server/wording/typedAmount.ts";
import { ActionButton } from "../../../action/action.tsx";
import { planned } from "../../../action/planned.tsx";
import { browserLocale } from "../../../amount.ts";
import { DataTable } from "../../../components/DataTable.tsx";
import { Fold } from "../../../components/Fold.tsx";
import { InEnglish } from "../../../components/InEnglish.tsx";
import { Section } from "../../../components/Section.tsx";
import { SignInButton } from "../../../components/SignInButton.tsx";
import { Empty, Loading } from "../../../components/States.tsx";
import { WalletFailure } from "../../../components/WalletFailure.tsx";
import { amountText } from "../../../format.ts";
import { forgetKept, useKept } from "../../../kept.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { saveFile } from "../../../save.ts";
import { useSentence, useUnitText } from "../../../signs.tsx";
import { useWallet } from "../../../wallet/wallet.tsx";
import { fieldText } from "../../../action/formTexts.ts";
import { SkipToReport } from "../../../parts/fleet/SkipToReport.tsx";
import { AppliedPart } from "./AppliedPart.tsx";
import { financingWords } from "../../../parts/servicing/financingWords.ts";
import { LoanFigures, Obstacles } from "../../../parts/servicing/LoanFigures.tsx";
import { useChainQuery } from "../../../parts/servicing/useChainQuery.ts";
import { usePriceFormatter } from "../../../parts/servicing/usePriceFormatter.ts";

const TYPING_MS = 400;
/** The API learns of an approval after its block, and of a refusal without any. */
const AGAIN_MS = 15_000;

/** An operator's loan on a lot, from the offer to the end of its draw. */
export function LoanPart({ lot }: { lot: LotDetail }) {
  const words = useWords(financingWords);
  const { viewer } = useWallet();
  const isOperator = viewer?.address === lot.operator;
  return (
    <div data-testid="loan">
      <Section title={words.loanTitle} lead={words.loanLead}>
        <Stack gap="lg">
          {isOperator ? <Standing lot={lot} /> : <Empty title={words.loanSignIn}>{!viewer && <SignInButton />}</Empty>}
        </Stack>
      </Section>
    </div>
  );
}

function Standing({ lot: { lotId, leaseId } }: { lot: LotDetail }) {
  const words = useWords(financingWords);
  const { data, error } = useChainQuery(
    ["applied", lotId],
    async (context) => {
      const openId = await openApplicationOf(context, BigInt(lotId));
      const isFree = BigInt(await context.contracts.registry.lienHolder(lotId)) === 0n;
      const [last] = openId === null ? await listApplications(context.api!, { lotId }) : [];
      return { openId, isFree, last, applied: openId === null ? undefined : await appliedLoanOf(context, openId) };
    },
    AGAIN_MS,
  );
  if (error !== null) return <WalletFailure error={error} />;
  if (data?.applied !== undefined) return <AppliedPart applied={data.applied} />;
  if (data?.openId)
    return (
      <Group>
        <Button component={Link} href={`/sponsor/${data.openId}`}>
          {words.toApplication(data.openId)}
        </Button>
      </Group>
    );
  // Just after the draw, the page waits for the API to show the running loan.
  if (data?.isFree !== true) return <Loading />;
  const { last } = data;
  return (
    <>
      {last?.closing && last.closing.by !== last.sponsor && (
        <Alert color="yellow" role="note">
          {words.declined(last.applicationId, last.closing.reason)}
        </Alert>
      )}
      <Proposed key={lotId} lotId={lotId} isLeased={leaseId !== null} />
    </>
  );
}

/** The typed texts as the fields read them. Refuses an amount with two meanings in the browser's language. */
function givenOf(typed: Readonly<Record<string, string>>): Record<string, string> {
  const given: Record<string, string> = {};
  for (const [name, field] of Object.entries(ESTIMATE_FIELDS)) {
    const text = fieldText(field, typed[name] ?? "", browserLocale());
    if (typeof text !== "string") {
      const { en, ja } = amountFault({ kind: "two", meanings: text }, 0);
      throw badValue(typed[name]!, en, ja);
    }
    if (text !== "") given[name] = text;
  }
  return given;
}

function Proposed({ lotId, isLeased }: { lotId: string; isLeased: boolean }) {
  const sentence = useSentence();
  const words = useWords(financingWords);
  const { language } = useLanguage();
  const [typed, setTyped] = useKept<Record<string, string>>(`loan/${lotId}`, {});
  const [texts] = useDebouncedValue(typed, TYPING_MS);
  const { data, error } = useChainQuery(["loan", lotId, isLeased, texts], async (context) => {
    const { rent, ...wishes } = await readFields(
      ESTIMATE_FIELDS,
      context,
      givenOf(isLeased ? { ...texts, rent: "" } : texts),
    );
    if (!isLeased && rent === undefined) return null;
    const proposal = await proposeLoan(context, BigInt(lotId), wishes, isLeased ? undefined : rent);
    const depositAssets = await missingDepositOf(context, BigInt(lotId));
    return {
      proposal,
      missing: obstacleTexts(lastingObstacles(proposal.obstacles), context.asset),
      deposit: depositAssets > 0n ? formatterOf(context.asset).amount(depositAssets) : undefined,
      hasCredential: await context.contracts.gate.isVerified(context.account),
    };
  });
  const { loan, unit } = data?.proposal ?? {};
  const hints: Record<string, string | number | bigint | undefined> = {
    amount: loan && unit && loan.principalAssets / 10n ** BigInt(unit.decimalCount),
    months: loan?.monthCount,
    coupon: loan && loan.couponBps / 100,
    powerPrice: loan?.operatingCosts?.powerPerKWh,
    colocationPrice: loan?.operatingCosts?.colocationPerKWMonth,
  };
  const inputs = Object.entries(ESTIMATE_FIELDS).map(([name, { label }]) => (
    <TextInput
      key={name}
      type={name === "start" ? "date" : "text"}
      label={label[language]}
      placeholder={hints[name]?.toString()}
      value={typed[name] ?? ""}
      onChange={(event) => setTyped({ ...typed, [name]: event.currentTarget.value })}
    />
  ));
  return (
    <>
      {!isLeased && (
        <Group align="end">
          <Text w="100%">{words.noLease}</Text>
          {inputs[0]}
          <Button component={Link} href={`/operator/leases?lot=${lotId}`}>
            {words.toLease}
          </Button>
        </Group>
      )}
      <Fold title={words.changeTerms}>
        <SimpleGrid cols={{ base: 1, xs: 2, md: 3 }} mt="xs">
          {inputs.slice(1)}
        </SimpleGrid>
      </Fold>
      {error instanceof Refusal && language in error.facts ? (
        <Alert color="yellow">{sentence(String(error.facts[language]))}</Alert>
      ) : error !== null ? (
        <WalletFailure error={error} />
      ) : data === undefined ? (
        <Loading />
      ) : (
        data && <TermSheet {...data} isStale={typed !== texts} />
      )}
    </>
  );
}

interface TermSheetProps {
  proposal: Proposal;
  missing: readonly Texts[];
  /** What applying pays into the performance deposit. */
  deposit: string | undefined;
  hasCredential: boolean;
  isStale: boolean;
}

function TermSheet({ proposal, missing, deposit, hasCredential, isStale }: TermSheetProps) {
  const sentence = useSentence();
  const { priceDates, saveDeal, applyHint, paysDeposit, needsCredential } = useWords(financingWords);
  const { language } = useLanguage();
  const { symbol, decimalCount } = proposal.unit;
  const caption = priceDates(useUnitText()(symbol));
  const format = usePriceFormatter({ unit: symbol, decimalCount });
  const words = LOAN_WORDS[language];
  const { figures, terms, warnings } = termSheetOf(proposal, language, format);
  const { dates } = proposal.loan;
  const apply = planned(APPLY, (context) => planApply(context, proposal, format));
  const save = () => saveFile(new File([dealTextOf(proposal)], `loan-on-lot-${proposal.leased.lotId}.json`));
  if (proposal.leased.leaseId === 0n) return <LoanFigures figures={figures} />;
  return (
    <>
      <LoanFigures figures={figures} />
      <Obstacles lines={missing.map((one) => one[language])}>
        {proposal.obstacles.some(({ code }) => code === "NeverReported") && <SkipToReport />}
      </Obstacles>
      {warnings.map((line) => (
        <Alert key={line} color="yellow" role="note">
          {sentence(line)}
        </Alert>
      ))}
      <Group className="surface" p="md" justify="space-between">
        <Text flex="1 1 20rem" maw={760}>
          {applyHint(format.day(String(proposal.loan.closingAt)))} {deposit !== undefined && paysDeposit(deposit)}{" "}
          {!hasCredential && <Link href="/start">{needsCredential}</Link>}
        </Text>
        <ActionButton
          size="md"
          action={{ ...apply, closesWhenDone: true, onDone: () => forgetKept(`loan/${proposal.leased.lotId}`) }}
          disabled={missing.length > 0 || isStale}
        />
      </Group>
      <div>
        <Fold title={words.terms}>
          <List size="sm" spacing={4} maw={860} pe="md">
            {terms.map((line) => (
              <List.Item key={line}>{sentence(line)}</List.Item>
            ))}
          </List>
          <Button variant="default" size="xs" my="sm" onClick={save}>
            {saveDeal}
            <InEnglish />
          </Button>
        </Fold>
        <Fold title={caption}>
          <DataTable<(typeof dates)[number]>
            caption={caption}
            rows={dates}
            rowKey={({ dueAt }) => String(dueAt)}
            columns={[
              { key: "date", title: words.date, cell: ({ dueAt }) => format.day(String(dueAt)) },
              ...LOAN_COLUMNS.map((column) => ({
                key: column,
                title: words.columns[column],
                isFigure: true,
                cell: (date: (typeof dates)[number]) => amountText(date[column], decimalCount, language),
              })),
            ]}
          />
        </Fold>
      </div>
    </>
  );
}
