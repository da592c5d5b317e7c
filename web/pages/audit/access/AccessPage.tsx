import { Stack, TextInput } from "@mantine/core";
import { useInputState } from "@mantine/hooks";
import { ADMIN_ROLE_ID } from "../../../../server/protocol/restricted.ts";
import type { Access, Operation, Role } from "../../../../server/schemas/access.ts";
import { hrefOf, useWholeList, type ListAnswer } from "../../../api/api.tsx";
import { useIsOlderSystem } from "../../../api/olderSystem.ts";
import { AddressText } from "../../../components/AddressText.tsx";
import { DataTable } from "../../../components/DataTable.tsx";
import { Fold } from "../../../components/Fold.tsx";
import { noted } from "../../../components/Grid.tsx";
import { PageHead } from "../../../components/PageHead.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered, Empty, Problem } from "../../../components/States.tsx";
import { When } from "../../../components/When.tsx";
import { countText, spanText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { Equation, Verdict } from "../Verdict.tsx";
import { accessWords } from "./accessWords.ts";

const LISTED = { query: { limit: 200 } };
/** The roles that wait after the hand-over of a deployment. */
const ANNOUNCING = ["admin", "risk", "rater", "curator", "compliance", "issuer", "lister"];

export default function AccessPage() {
  const words = useWords(accessWords);
  const roles = useWholeList("/v1/access/roles", "after", LISTED);
  const operations = useWholeList("/v1/access/operations", "before", LISTED);
  const waiting = operations.hasMore
    ? undefined
    : operations.data?.filter(({ state }) => state === "Waiting" || state === "Ready");
  return (
    <>
      <PageHead title={words.title} lead={words.lead} />
      <Answered of={roles}>
        {(all) => (
          <>
            <Answer roles={all} waiting={waiting} />
            {operations.problem && <Problem problem={operations.problem} onRetry={operations.retry} />}
            {waiting !== undefined && waiting.length > 0 && <Waiting operations={waiting} />}
            <Roles roles={all} />
          </>
        )}
      </Answered>
      <Fold title={words.functions} lead={words.functionsLead} isSection>
        <Functions />
      </Fold>
    </>
  );
}

/** The text for a role; undefined for a role that the portal does not know. */
function textOf(texts: Record<string, string>, { role }: Role): string | undefined {
  return Object.hasOwn(texts, role.toLowerCase()) ? texts[role.toLowerCase()] : undefined;
}

/** The administrator can take every other role, so its notice leads. */
function Answer({ roles, waiting }: { roles: readonly Role[]; waiting: readonly Operation[] | undefined }) {
  const words = useWords(accessWords);
  const { language } = useLanguage();
  const admins = roles.find(({ roleId }) => BigInt(roleId) === ADMIN_ROLE_ID)?.members ?? [];
  const noticeSec = Math.min(...admins.map(({ delaySec }) => delaySec));
  const notice = admins.length === 0 ? "—" : noticeSec === 0 ? words.none : spanText(noticeSec, language);
  const hasty = roles.filter(
    ({ role, members }) => ANNOUNCING.includes(role.toLowerCase()) && members.some(({ delaySec }) => delaySec === 0),
  );
  const finding = (): Parameters<typeof Verdict>[0] => {
    if (hasty.length > 0)
      return {
        tone: "warn",
        title: words.noNotice,
        detail: words.hasty(hasty.map((role) => textOf(words.name, role)!)),
      };
    if (admins.length === 0) return { tone: "warn", title: words.noAdmin, detail: words.noAdminHint };
    return { tone: waiting?.length === 0 ? "good" : "open", title: words.announced, detail: words.announcedHint };
  };
  return (
    <Verdict {...finding()}>
      <Equation
        left={{ label: words.notice, figure: notice }}
        right={{ label: words.waiting, figure: waiting === undefined ? "—" : countText(waiting.length, language) }}
      />
    </Verdict>
  );
}

function Waiting({ operations }: { operations: Operation[] }) {
  const words = useWords(accessWords);
  return (
    <Section title={words.waiting} lead={words.waitingLead}>
      <DataTable
        caption={words.waiting}
        rows={operations}
        rowKey={({ eventId }) => eventId}
        listHref={hrefOf("/v1/access/operations", LISTED)}
        columns={[
          {
            title: words.function,
            wraps: true,
            cell: (one) => <Signature text={one.signature ?? one.callData.slice(0, 10)} />,
          },
          { title: words.contract, cell: ({ contract, target }) => noted(contract, <AddressText value={target} />) },
          { title: words.announcedBy, cell: ({ caller }) => <AddressText value={caller} /> },
          { title: words.readyAt, cell: ({ readyAt }) => <When at={readyAt} /> },
          { title: words.expiresAt, cell: ({ expiresAt }) => <When at={expiresAt} /> },
        ]}
      />
    </Section>
  );
}

function Roles({ roles }: { roles: readonly Role[] }) {
  const words = useWords(accessWords);
  const powers = { ...words.power, ...(useIsOlderSystem() && words.olderPower) };
  const nameOf = (role: Role) => textOf(words.name, role) ?? role.role;
  const vacant = roles.filter(({ members }) => members.length === 0).map(nameOf);
  const footer = (
    <small>
      {vacant.length > 0 && words.vacant(vacant)}
      {words.limits}
    </small>
  );
  return (
    <Section title={words.roles} footer={footer}>
      <DataTable
        caption={words.roles}
        rows={roles.filter(({ members }) => members.length > 0)}
        rowKey={({ roleId }) => roleId}
        columns={[
          { title: words.role, cell: (role) => <b>{nameOf(role)}</b> },
          { title: words.may, wraps: true, cell: (role) => textOf(powers, role) ?? words.otherPower },
          { title: words.holders, wraps: true, cell: ({ members }) => <Members members={members} /> },
        ]}
      />
    </Section>
  );
}

/** The accounts that hold a role, and the notice that each must give. */
function Members({ members }: Pick<Role, "members">) {
  const words = useWords(accessWords);
  const { language } = useLanguage();
  if (members.length === 0) return <span className="dim">{words.nobody}</span>;
  return (
    <Stack gap={2}>
      {members.map(({ account, name, delaySec }) => (
        <span key={account}>
          <AddressText value={account} {...(name !== null && { name: words.systemContract(name) })} />{" "}
          <span className="unit">{delaySec === 0 ? words.atOnce : words.after(spanText(delaySec, language))}</span>
        </span>
      ))}
    </Stack>
  );
}

function Functions() {
  const words = useWords(accessWords);
  const [text, setText] = useInputState("");
  const access: ListAnswer<Access> = useWholeList("/v1/access", "after", LISTED);
  const wanted = text.trim().toLowerCase();
  return (
    <>
      <TextInput label={words.filter} value={text} onChange={setText} w={{ base: "100%", xs: 360 }} mb="md" />
      <Answered of={access}>
        {(rows) => (
          <DataTable
            caption={words.functions}
            rows={rows.filter((row) => searchText(row).includes(wanted))}
            rowKey={({ target, selector }) => `${target} ${selector}`}
            empty={<Empty title={words.noMatch} />}
            listHref={hrefOf("/v1/access", LISTED)}
            columns={[
              {
                title: words.contract,
                sortBy: ({ contract }) => contract,
                cell: ({ contract, target }) => noted(contract, <AddressText value={target} />),
              },
              {
                title: words.function,
                wraps: true,
                sortBy: ({ signature }) => signature,
                cell: ({ signature }) => <Signature text={signature} />,
              },
              { title: words.role, sortBy: ({ role }) => role, cell: ({ role }) => role },
              {
                title: words.holders,
                wraps: true,
                cell: ({ members, isTargetClosed }) =>
                  isTargetClosed ? <span className="warn">{words.closed}</span> : <Members members={members} />,
              },
            ]}
          />
        )}
      </Answered>
    </>
  );
}

function Signature({ text }: { text: string }) {
  return (
    <span className="mono" style={{ wordBreak: "break-word" }}>
      {text}
    </span>
  );
}

function searchText({ contract, signature, role, members, target }: Access): string {
  return [contract, signature, role, target, ...members.flatMap(({ account, name }) => [account, name ?? ""])]
    .join(" ")
    .toLowerCase();
}
