import { statSync } from "node:fs";
import { dirname, resolve } from "node:path";

import { Type, type Static } from "typebox";
import { Compile } from "typebox/compile";

import { Failure } from "../base/failure.ts";
import { readSettingsFile } from "../base/jsonFile.ts";
import { isOpenToOthers, readSecret } from "../keys/secrets.ts";
import { outboundUrl } from "../base/outbound.ts";
import { strict } from "../protocol/schemaTypes.ts";
import { shellWord } from "../protocol/shellWord.ts";
import { ROLE_FILTERS, type RoleFilter } from "../schemas/deadlines.ts";
import type { Target } from "../status/checks.ts";
import { typedAddress } from "../wording/typedAddress.ts";
import type { GasKeys } from "./gas.ts";
import { mailRecipient } from "./mail.ts";
import { SUBJECTS, type Subject } from "./notice.ts";
import type { Recipient } from "./outbox.ts";
import { SERVICES, type Service } from "./services.ts";
import { webhookRecipient } from "./webhook.ts";

const Text = Type.String({ minLength: 1, maxLength: 2048 });
const listOf = (maxItems: number) => Type.Optional(Type.Array(Text, { maxItems }));

/** Subjects and roles of earlier versions. A file may name them, and nothing is sent for them. */
const RETIRED_SUBJECTS = ["redemptionready", "vaultsuspended", "coverexpiring", "losshearing", "loanliquidated"];
const RETIRED_ROLES = ["insurer"];
const Subjects = listOf(SUBJECTS.length + RETIRED_SUBJECTS.length);

/** The settings file. Its paths are relative to its folder. docs/guide/running/notices.md describes it. */
const NotifyFile = Type.Object(
  {
    api: Type.Optional(Text),
    account: Type.Optional(Text),
    facilities: listOf(100),
    roles: listOf(ROLE_FILTERS.length + RETIRED_ROLES.length),
    rpc: Type.Optional(Text),
    sessionFile: Type.Optional(Text),
    agents: listOf(10_000),
    oracles: listOf(100),
    gasKeys: listOf(100),
    network: Type.Optional(
      Type.Object(
        {
          deployment: Type.Optional(Text),
          onlyOracle: Type.Optional(Text),
          allowPrivate: Type.Optional(Type.Boolean()),
        },
        strict,
      ),
    ),
    covenantMarginPercent: Type.Optional(Type.Number({ minimum: 0, maximum: 100 })),
    remindHours: Type.Optional(Type.Integer({ minimum: 1, maximum: 8760 })),
    recipients: Type.Array(
      Type.Object(
        {
          webhook: Type.Optional(Text),
          service: Type.Optional(Text),
          secretFile: Type.Optional(Text),
          routingKeyFile: Type.Optional(Text),
          email: Type.Optional(Text),
          subjects: Subjects,
          except: Subjects,
        },
        strict,
      ),
      { minItems: 1, maxItems: 32 },
    ),
    smtp: Type.Optional(
      Type.Object(
        {
          host: Text,
          port: Type.Optional(Type.Integer({ minimum: 1, maximum: 65_535 })),
          from: Text,
          name: Type.Optional(Type.String({ pattern: "^[A-Za-z0-9.-]{1,253}$" })),
          user: Type.Optional(Text),
          passwordFile: Type.Optional(Text),
          dkim: Type.Optional(Type.Object({ domain: Text, selector: Text, keyFile: Text }, strict)),
        },
        strict,
      ),
    ),
  },
  strict,
);
type NotifyFile = Static<typeof NotifyFile>;
const validator = Compile(NotifyFile);

/** What is watched. */
export interface Watched {
  /** The portal's address in messages. It has no query, because a monitor's link has its token there. */
  readonly api: URL;
  /** The address that is asked, if that is another. No message may have it. */
  readonly link?: string;
  /** An operator, sponsor, lessee, investor, lien holder or holder of an office. */
  readonly account: string | undefined;
  readonly facilities: readonly string[];
  /** Roles whose deadlines are told, whoever holds them. */
  readonly roles?: readonly RoleFilter[];
  readonly rpc: string | undefined;
  /** The file in which commands with `--as` keep the account's sign-in. */
  readonly sessionFile?: string | undefined;
  readonly agents: readonly URL[];
  /** Oracles whose archives are watched. */
  readonly oracles?: readonly URL[];
  /** Gas keys whose balances are watched. They need `rpc`. */
  readonly gasKeys?: readonly GasKeys[];
  readonly marginBps: number;
}

/** The network whose faults are told. */
export interface WatchedNetwork extends Pick<Target, "api" | "rpc" | "allowPrivate" | "onlyOracle"> {
  readonly deploymentFile: string | undefined;
}

/** What a program knows by itself, or from an oracle's folder. The file's own settings win. */
export interface NotifyDefaults extends Pick<NotifyFile, "api" | "account"> {
  readonly network?: Omit<WatchedNetwork, "api">;
}

export interface NotifySettings {
  readonly watched: Watched;
  readonly network: WatchedNetwork | undefined;
  readonly remindHours: number;
  readonly recipients: readonly Recipient[];
  /** What the user should mend, although the program can run. */
  readonly warning: string | undefined;
}

export function readNotifySettings(
  file: string,
  { network: ofFolder, ...defaults }: NotifyDefaults = {},
): NotifySettings {
  const given = { ...defaults, ...readSettingsFile(file, validator) };
  const invalid = (why: string) => new Failure("Config_Invalid", `${file}: ${why}`);
  if (given.api === undefined) throw invalid('"api" is missing; add the address of the portal');
  const secretIn = (path: string, what: string) => readSecret(resolve(dirname(file), path), what);
  const addressOf = (text: string) => {
    const { value, fault } = typedAddress(text);
    if (fault !== undefined) throw invalid(`${JSON.stringify(text)}: ${fault.en}`);
    return value;
  };
  const subjectOf = (text: string): Subject => {
    const subject = SUBJECTS.find((name) => name.toLowerCase() === text.toLowerCase());
    if (subject !== undefined) return subject;
    throw invalid(
      `${JSON.stringify(text)} is not a subject; the subjects are ${SUBJECTS.join(", ")}; choose one of them`,
    );
  };
  const readSubjects = (texts: readonly string[]) =>
    texts.filter((text) => !RETIRED_SUBJECTS.includes(text.toLowerCase())).map(subjectOf);
  const roleOf = (text: string): RoleFilter => {
    const role = ROLE_FILTERS.find((name) => name === text.toLowerCase());
    if (role !== undefined) return role;
    throw invalid(
      `${JSON.stringify(text)} is not a role; the roles are ${ROLE_FILTERS.join(", ")}; choose one of them`,
    );
  };
  const serviceOf = (text: string): Service => {
    const service = SERVICES.find((name) => name.toLowerCase() === text.toLowerCase().replace(/[ _-]/g, ""));
    if (service !== undefined) return service;
    throw invalid(
      `${JSON.stringify(text)} is not a service; the services are ${SERVICES.join(", ")}; choose one of them`,
    );
  };
  const recipientOf = (recipient: NotifyFile["recipients"][number]): Recipient => {
    const { webhook, service, secretFile, routingKeyFile, email, subjects, except = [] } = recipient;
    const wanted = new Set<Subject>(subjects === undefined ? SUBJECTS : [...readSubjects(subjects), "Unwatched"]);
    for (const subject of readSubjects(except)) wanted.delete(subject);
    if (!wanted.has("Unwatched")) throw invalid('every recipient gets Unwatched; take it out of "except"');
    const fromChain = (["ClaimReady", "LoanAtRisk", "LoanChanged", "DepositAtRisk"] as const).find((subject) =>
      wanted.has(subject),
    );
    if (fromChain !== undefined && subjects !== undefined && (given.rpc === undefined || given.account === undefined))
      throw invalid(`${fromChain} needs "account" and "rpc"`);
    if (webhook !== undefined && email === undefined) {
      const channel = webhookRecipient(webhook, secretFile && secretIn(secretFile, "the webhook's secret"), {
        service: service === undefined ? undefined : serviceOf(service),
        routingKey: routingKeyFile && secretIn(routingKeyFile, "the routing key"),
      });
      return { ...channel, subjects: wanted };
    }
    if (email === undefined || webhook !== undefined)
      throw invalid('each recipient has either "webhook" or "email"; give exactly one');
    if (given.smtp === undefined)
      throw invalid('e-mail needs "smtp", with the "host" of a mail server and "from"; add it');
    const { user, passwordFile, dkim, ...server } = given.smtp;
    if ((user === undefined) !== (passwordFile === undefined))
      throw invalid('"smtp" needs both "user" and "passwordFile", or neither');
    const login = user === undefined ? undefined : { user, pass: secretIn(passwordFile!, "the mail password") };
    const signing = dkim && { ...dkim, privateKey: secretIn(dkim.keyFile, "the DKIM key") };
    return { ...mailRecipient(email, { ...server, login, signing }), subjects: wanted };
  };

  const { account, facilities = [], roles = [], agents = [], oracles = [], gasKeys = [] } = given;
  const link = outboundUrl(given.api.replace(/\/?(\?|$)/, "/$1"), `${file}: api`);
  const api = new URL(link.origin + link.pathname);
  const readNetwork = (): WatchedNetwork | undefined => {
    if (given.network === undefined && ofFolder === undefined) return undefined;
    if (defaults.account !== undefined) throw invalid('only `rackbond notify` watches a network; remove "network"');
    const rpc = given.rpc ?? ofFolder?.rpc;
    if (rpc === undefined) throw invalid('"network" needs "rpc"; add the address of a node');
    const { deployment, onlyOracle, allowPrivate } = given.network ?? { onlyOracle: ofFolder?.onlyOracle };
    return {
      api: api.href,
      rpc,
      deploymentFile: deployment === undefined ? ofFolder?.deploymentFile : resolve(dirname(file), deployment),
      onlyOracle: onlyOracle && addressOf(onlyOracle),
      allowPrivate: allowPrivate ?? ofFolder?.allowPrivate,
    };
  };
  const network = readNetwork();
  const listedCount = facilities.length + roles.length + agents.length + oracles.length + gasKeys.length;
  if (account === undefined && network === undefined && listedCount === 0)
    throw invalid(
      'nothing is watched; give an "account", "facilities", "roles", "agents", "oracles", "gasKeys" or "network"',
    );
  if (gasKeys.length > 0 && given.rpc === undefined) throw invalid('"gasKeys" needs "rpc"; add the address of a node');
  const groups = (["oracles", "keeper"] as const).filter((group) =>
    gasKeys.some((text) => text.toLowerCase() === group),
  );
  const named = gasKeys.filter((text) => !groups.some((group) => text.toLowerCase() === group)).map(addressOf);
  const recipients = given.recipients.map(recipientOf);
  if (new Set(recipients.map(({ key }) => key)).size < recipients.length)
    throw invalid("a recipient is listed twice; list it once, with all its subjects");
  const hasSecrets =
    link.search !== "" || given.rpc !== undefined || given.recipients.some(({ webhook }) => webhook !== undefined);
  const isOpen = process.platform !== "win32" && isOpenToOthers(file, statSync(file).mode);
  return {
    warning:
      hasSecrets && isOpen
        ? `other users can read ${file}, and addresses of webhooks and nodes are often secret; run: chmod 600 ${shellWord(file)}`
        : undefined,
    watched: {
      api,
      link: link.href,
      account: account === undefined ? undefined : addressOf(account),
      facilities: facilities.map(addressOf),
      roles: roles.filter((text) => !RETIRED_ROLES.includes(text.toLowerCase())).map(roleOf),
      rpc: given.rpc,
      sessionFile: given.sessionFile && resolve(dirname(file), given.sessionFile),
      agents: agents.map((url) => outboundUrl(url, `${file}: an agent's address`, true)),
      oracles: oracles.map((url) => outboundUrl(url.replace(/\/?$/, "/"), `${file}: an oracle's address`, true)),
      gasKeys: named.length === 0 ? groups : [...groups, [...new Set(named)]],
      marginBps: Math.round((given.covenantMarginPercent ?? 10) * 100),
    },
    network,
    remindHours: given.remindHours ?? 12,
    recipients,
  };
}
