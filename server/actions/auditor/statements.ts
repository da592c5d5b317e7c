import { ZeroHash } from "ethers";

import type { Statement } from "../../schemas/access.ts";
import { OPINIONS, signStatement, statementCall, statementHash, type Opinion } from "../../protocol/auditStatement.ts";
import { max, min } from "../../protocol/bigints.ts";
import { utcText } from "../../protocol/calendar.ts";
import { answerOr, answerOrRefusal } from "../../protocol/contracts.ts";
import { filingAt } from "../../protocol/filingAt.ts";
import { keccakText } from "../../protocol/keccak.ts";
import { demand, Refusal } from "../../protocol/refusal.ts";
import { HOUR_SEC } from "../../protocol/seconds.ts";
import { untilRead } from "../../protocol/serverLag.ts";
import { domainOf } from "../../protocol/typed.ts";
import { epochStartAt } from "../../protocol/units.ts";
import {
  chainTimeAt,
  pinned,
  defineAction,
  stepOf,
  type ActionContext,
  type LateStep,
  type Plan,
  type PortalApi,
} from "../action.ts";
import { textField } from "../fields.ts";
import { sentence, time, type Figure } from "../figures.ts";
import { payeeText } from "../lessee/payee.ts";
import { findCreation } from "../operator/lenders.ts";
import { folded } from "../ranks.ts";
import { auditorRefusal } from "./role.ts";

// An auditor's statements: one is signed and recorded, its text is published, and it can be withdrawn.

const DAY_HOURS = 24n;

const WORDS = {
  subject: { en: "Contract", ja: "対象" },
  fromHour: { en: "First hour", ja: "最初の時刻" },
  toHour: { en: "Last hour", ja: "最後の時刻" },
  opinion: { en: "Opinion", ja: "結論" },
  unqualified: { en: "Unqualified", ja: "無限定" },
  qualified: { en: "Qualified", ja: "限定付き" },
  adverse: { en: "Adverse", ja: "否定的" },
  disclaimer: { en: "Disclaimer", ja: "結論不表明" },
  head: { en: "Last report", ja: "最後の報告" },
  uncheckedHead: {
    en: "Your node did not give the last hour's report, so its hash is the portal's and was not checked.",
    ja: "ノードから最後の時刻の報告を取得できなかったため、そのハッシュはポータルの値であり、確認されていません。",
  },
  uncheckedStart: {
    en: "Your node did not give the facility's creation. Check yourself that it existed in the first hour.",
    ja: "ノードから案件の作成記録を取得できませんでした。最初の時刻に案件が存在していたことを、ご自身で確認してください。",
  },
  findingsHash: { en: "Hash of the findings", ja: "所見のハッシュ" },
  sign: { en: "Sign the statement", ja: "検証報告に署名" },
  send: { en: "Record it on the chain", ja: "チェーンに記録" },
  publish: { en: "Publish its text", ja: "所見を公開" },
  unpublished: {
    en: "The statement is recorded. Only its text still has to be published.",
    ja: "検証報告は記録済みです。残るのは所見の公開だけです。",
  },
  badHours: {
    en: "The first hour must not be later than the last.",
    ja: "最初の時刻は、最後の時刻以前にしてください。",
  },
  statement: { en: "Statement", ja: "検証報告" },
  state: { en: "State", ja: "状態" },
  standing: { en: "valid", ja: "有効" },
  withdrawn: { en: "withdrawn", ja: "撤回済み" },
  withdraw: { en: "Withdraw", ja: "撤回" },
  withdrawWarning: {
    en: "This cannot be undone. The same statement can never be recorded again.",
    ja: "元に戻せません。同じ検証報告を再び記録することはできません。",
  },
};

export interface Stating {
  /** The address of the contract that it is about, and how that is shown if it is the telemetry or an older vault. */

  readonly subject: string;
  readonly subjectName: Figure;
  /** By default the statement covers 24 hours, or all since the subject's first hour if those are fewer. */
  readonly fromEpoch?: bigint | undefined;
  readonly toEpoch: bigint;
  /** The hash of the last hour's report. It counts only if the node refuses to search for that report. */
  readonly headHash?: string | undefined;
  readonly opinion: Opinion;
  readonly findings: string;
  /** Called when the statement is on the chain, before its text is published. */
  readonly onRecorded?: () => void;
}

/** Signs a statement, records it, and publishes its text. */
export async function planStatement(context: ActionContext, stating: Stating): Promise<Plan> {
  const { contracts, account, api } = context;
  const { statements } = contracts;
  const { subject, toEpoch, opinion, findings } = stating;
  const firstEpoch = await readFirstEpoch(context, subject);
  const { fromEpoch = min(toEpoch, max(toEpoch - DAY_HOURS + 1n, firstEpoch ?? 0n)) } = stating;
  demand(fromEpoch <= toEpoch, "Config_Hours", WORDS.badHours);
  const first = utcText(epochStartAt(firstEpoch ?? 0n));
  demand(fromEpoch >= (firstEpoch ?? 0n), "Statement_TooEarly", {
    en: `The subject of this statement has no history before the hour from ${first}. Choose that hour or a later one as the first.`,
    ja: `この検証報告の対象には、${first}からの1時間より前の履歴がありません。最初の時刻には、それ以降を選択してください。`,
  });
  const ownHash = await reportHashOf(context, toEpoch).catch((error: unknown) => {
    const isUnreported = error instanceof Refusal && ["Statement_NoReport", "Telemetry_NotFiled"].includes(error.code);
    if (isUnreported || stating.headHash === undefined) throw error;
    return undefined;
  });
  const statement = {
    auditor: account,
    subject,
    fromEpoch,
    toEpoch,
    headHash: ownHash ?? stating.headHash!,
    findingsHash: keccakText(findings),
    opinion: BigInt(OPINIONS.indexOf(opinion)),
    signedAt: pinned(context, "signedAt", await chainTimeAt(context)),
  };
  // Anyone who sees a signature can record it, so the trial has none: the contract checks the signature last.
  const answer = await answerOrRefusal(statements.record.staticCall(statement, "0x", { from: account }));
  if (answer instanceof Refusal && answer.code !== "AuditStatements_BadSignature")
    throw auditorRefusal(answer, account);
  const domain = domainOf(await statements.eip712Domain());
  let signature = "0x";
  const sign: LateStep = {
    label: WORDS.sign,
    asks: "signature",
    async run(signer) {
      signature = await signStatement(signer, domain, statement);
      return undefined;
    },
  };
  const publish: LateStep = {
    label: WORDS.publish,
    asks: "nothing",
    command: "rackbond auditor publish --findings FILE --api URL",
    async run(_signer, [receipt]) {
      stating.onRecorded?.();
      await publishFindings(api!, findings).catch((error: unknown) => {
        const why = error instanceof Error ? error.message : String(error);
        throw new Refusal("Findings_NotPublished", {
          en: `The statement was recorded in ${receipt!.hash}, but its text was not taken (${why}). Hand it in on the portal's page of statements, or with: rackbond auditor publish`,
          ja: `検証報告は${receipt!.hash}で記録されましたが、所見は受理されませんでした（${why}）。所見をもう一度提出してください。`,
        });
      });
      return undefined;
    },
  };
  const hash = statementHash(domain, statement);
  // A page has a facility's name from the API.
  const { telemetry, vault } = context.deployment.addresses;
  const subjectName = [telemetry, vault].includes(subject) ? stating.subjectName : await payeeText(context, subject);
  return {
    done: sentence(
      "You recorded your statement, and published its findings.",
      "検証報告を記録し、所見を公開しました。",
    ),
    steps: [
      sign,
      { label: WORDS.send, run: () => statements.record.populateTransaction(statement, signature) },
      publish,
    ],
    effects: [
      { label: WORDS.subject, after: subjectName },
      { label: WORDS.fromHour, after: time(epochStartAt(fromEpoch)) },
      { label: WORDS.toHour, after: time(epochStartAt(toEpoch)) },
      { label: WORDS.opinion, after: WORDS[opinion], tone: opinion === "unqualified" ? undefined : "warn" },
      ...folded(
        { label: WORDS.head, after: statement.headHash },
        { label: WORDS.findingsHash, after: statement.findingsHash },
      ),
    ],
    warnings: [
      ...(ownHash === undefined ? [WORDS.uncheckedHead] : []),
      ...(firstEpoch === undefined ? [WORDS.uncheckedStart] : []),
    ],
    preview: { statementHash: hash, ...statement, opinion },
    outcome: () => ({ statementHash: hash }),
  };
}

/** Publishes the text of a statement that is recorded already. */
export function planPublishing({ api }: ActionContext, findings: string): Plan {
  const run = () => publishFindings(api!, findings).then(() => undefined);
  return { steps: [{ label: WORDS.publish, asks: "nothing", run }], effects: [], warnings: [WORDS.unpublished] };
}

/** Hands the text of a recorded statement to the server, which keeps and serves it. */
export async function publishFindings(api: PortalApi, text: string, patienceMs?: number): Promise<void> {
  const mayPass = (error: unknown) => (error as { code?: unknown }).code === "Findings_NotRecorded";
  await untilRead(
    () => api.request("PUT", `v1/findings/${keccakText(text)}`, { text }),
    { error: mayPass },
    patienceMs,
  );
}

/** The hour in which a facility was created, or else the first reported one. Undefined if the node does not tell. */
async function readFirstEpoch(context: ActionContext, subject: string): Promise<bigint | undefined> {
  const { facilities, telemetry } = context.contracts;
  if (!(await facilities.isFacility(subject))) return await answerOr(telemetry.startEpoch(), 0n);
  const block = await findCreation(context, subject)
    .then(({ blockNumber }) => context.provider.getBlock(blockNumber))
    .catch(() => null);
  return block === null ? undefined : BigInt(Math.floor(block.timestamp / HOUR_SEC));
}

/** The hash of an hour's report, or of its skip, from the chain's own events. */
async function reportHashOf({ contracts: { telemetry } }: ActionContext, epoch: bigint): Promise<string> {
  const reportHash = epoch > (await telemetry.lastEpoch()) ? ZeroHash : (await filingAt(telemetry, epoch)).reportHash;
  const hour = utcText(epochStartAt(epoch));
  demand(reportHash !== ZeroHash, "Statement_NoReport", {
    en: `The last hour must be a reported one; there is no report for ${hour}.`,
    ja: `${hour}の報告はありません。別の時間を選択してください。`,
  });
  return reportHash;
}

export const withdrawStatement = defineAction({
  group: "auditor",
  name: "withdraw",
  title: { en: "Withdraw a statement", ja: "検証報告を撤回" },
  about: "withdraw one of your statements; this cannot be undone",
  fields: { statement: textField(WORDS.statement, "hash of the statement", "hash") },
  api: "required",
  async plan({ contracts: { statements }, account, api }, { statement: hash }) {
    const own = await api!.list<Statement>("v1/statements", "before", { auditor: account });
    const domain = domainOf(await statements.eip712Domain());
    const statement = own.map(statementCall).find((one) => statementHash(domain, one) === hash.toLowerCase());
    demand(statement !== undefined, "Statement_Unknown", {
      en: `${account} has recorded no statement with this hash. List them with: rackbond auditor statements`,
      ja: `${account}は、このハッシュの検証報告を記録していません。`,
    });
    const step = await stepOf(WORDS.withdraw, statements.withdraw.populateTransaction(statement, ZeroHash));
    const answer = await answerOrRefusal(statements.withdraw.staticCall(statement, ZeroHash, { from: account }));
    if (answer instanceof Refusal) throw auditorRefusal(answer, account);
    return {
      done: sentence("You withdrew your statement.", "検証報告を撤回しました。"),
      steps: [step],
      effects: [
        { label: WORDS.statement, after: hash },
        { label: WORDS.state, before: WORDS.standing, after: WORDS.withdrawn, tone: "bad" },
      ],
      warnings: [WORDS.withdrawWarning],
      preview: { statementHash: hash },
    };
  },
});
