import { ZeroHash, id } from "ethers";

import type { ActionContext } from "../../../server/actions/action.ts";
import type { Text } from "../../../server/actions/figures.ts";
import {
  checkDraftOfLot,
  markWithdrawn,
  rememberDraft,
  rememberSignature,
} from "../../../server/actions/operator/seenDrafts.ts";
import {
  bindApplication,
  compareLots,
  demandShownLots,
  rememberLots,
  bindSubmission,
  warnIfUnread,
} from "../../../server/actions/sponsor/seenApplications.ts";
import { checkShown, forgetRequest, rememberRequests } from "../../../server/cli/papers/shownRequests.ts";
import type { CredentialRequest } from "../../../server/schemas/credentials.ts";
import { DEAL_RULES, type Application } from "../../../server/schemas/applications.ts";
import { termsFromFields, USUAL as USUAL_FIELDS } from "../../../server/wording/draftFields.ts";
import { DAY, NOW, at, casesOf, openMemory, type Answers } from "../../worlds/scripted.ts";

type Command = (context: ActionContext) => unknown;

const KNOWN: Record<string, RegExp> = {
  unseen: /nothing to compare/,
  moved: /were 1,2 on this machine, and are now 1,3/,
  noted: /was for Japan, Professional/,
};

/** Runs commands on one machine. The outcome is that of the last. */
function check(title: string, commands: Command[], expected: string, changes: Answers = {}) {
  casesOf({ "leases.leaseByTerms": 0n }, async ({ context }) => {
    const machine = { ...context, memory: openMemory() };
    let warnings;
    for (const command of commands) warnings = (await command(machine)) as Text[] | undefined;
    return (warnings ?? []).map(({ en }) => Object.keys(KNOWN).find((name) => KNOWN[name]!.test(en)) ?? "other");
  })(title, changes, expected);
}
const CHANGED = "Seen_Changed";

describe("the draft that a lot stands for", () => {
  function makeDraft(baseRent: string, lotId = "1") {
    const terms = termsFromFields(
      { ...USUAL_FIELDS, lotId, lessee: at("me"), startDay: "2026-01-01", months: "12", baseRent },
      { payee: at("operator"), asset: at("asset"), indexSource: at("index"), assetDecimalCount: 6, salt: ZeroHash },
    );
    if (Array.isArray(terms)) throw new Error(JSON.stringify(terms));
    return { draftId: id(`${baseRent} ${lotId}`), terms: { ...terms, startAt: String(NOW) } };
  }
  const using =
    (command: (context: ActionContext, draft: ReturnType<typeof makeDraft>) => unknown) =>
    (...given: Parameters<typeof makeDraft>): Command =>
    (context) =>
      command(context, makeDraft(...given));
  const [make, sign, withdraw, open] = [
    using(rememberDraft),
    using(rememberSignature),
    using(markWithdrawn),
    using(checkDraftOfLot),
  ];

  check("is unknown at first", [open("1")], "unseen");
  check("is any that was made", [make("1"), make("2"), open("1")], "");
  check("is no other", [make("1"), open("2")], CHANGED);
  check("binds no other lot", [make("1"), open("2", "2")], "unseen");
  check("binds no longer once it is opened", [make("1"), open("2")], "unseen", { "leases.leaseByTerms": 1n });
  check("still binds if its lessee has voided it", [make("1"), open("2")], CHANGED, {
    "leases.leaseByTerms": 2n ** 64n - 1n,
  });
  check("still binds its maker after its first day", [make("1"), open("2")], CHANGED, { nowAt: NOW + DAY });
  check("binds its signer to the end of that day", [sign("1"), open("2")], CHANGED, { nowAt: NOW + DAY - 1n });
  check("does not afterwards", [sign("1"), open("2")], "unseen", { nowAt: NOW + DAY });
  check("is not one that was withdrawn", [make("1"), withdraw("1"), open("1")], CHANGED);
  check("stays one that was not", [make("1"), make("2"), withdraw("2"), open("1")], "");
});

describe("the application that an id stands for", () => {
  const parties = {
    asset: at("asset"),
    sponsor: at("me"),
    operator: at("operator"),
    lessees: [at("lessee")],
    payees: [],
  };
  const USUAL = {
    applicationId: "1",
    title: "Deal",
    deal: "{}",
    dealRules: DEAL_RULES,
    submittedAt: "5",
    lotIds: ["1", "2"],
    ...parties,
  };
  const using =
    (command: (context: ActionContext, application: Application) => unknown) =>
    (changes: object = {}): Command =>
    (context) =>
      command(context, { ...USUAL, ...changes } as unknown as Application);
  const [submit, read, compare, approve] = [
    using(bindSubmission),
    using(bindApplication),
    using(compareLots),
    using(demandShownLots),
  ];
  const name = using((context, { applicationId, lotIds }) => rememberLots(context, applicationId, lotIds));
  const warn: Command = (context) => warnIfUnread(context, "1");
  const [other, otherLots] = [at("other"), { lotIds: ["1", "3"] }];

  check("is unknown at first", [warn], "unseen");
  check("is the one that was first read", [read(), read(), warn], "");
  for (const [field, value] of Object.entries({
    title: "Other",
    deal: "{ }",
    dealRules: 1,
    asset: other,
    sponsor: other,
    operator: other,
    lessees: [other],
    payees: [other],
    submittedAt: "6",
  }))
    check(`is refused if its field ${field} has changed`, [read(), read({ [field]: value })], CHANGED);
  const older = { dealRules: undefined };
  check("is read by today's rules, whatever the portal answers to a submission", [submit(older), read(older)], CHANGED);
  check("tells no edition of its rules from edition 0", [read(older), read({ dealRules: 0 })], CHANGED);
  check("is the same with other lots", [submit(), read(otherLots)], "");
  check("binds no other id", [submit(), read({ applicationId: "2", title: "Other" })], "");
  check("is not replaced by the answer to another submission", [submit(), submit({ title: "Other" })], CHANGED);
  check("may be submitted again", [submit(), submit(), read()], "");

  check("has the lots that were first shown", [compare({ lotIds: [] }), compare(), compare(), approve()], "");
  check("does not warn of them", [compare(), compare()], "");
  check("does not warn at first", [compare()], "");
  check("warns of others", [compare(), compare(otherLots)], "moved");
  check(
    "refuses to approve others, also after that warning",
    [compare(), compare(otherLots), approve(otherLots)],
    CHANGED,
  );
  check("has only the lots that were named last", [name(), name(otherLots), approve()], CHANGED);
});

describe("the request for a credential that a holder stands for", () => {
  const REQUEST = { holder: at("holder"), country: "JP", category: "Professional" };
  const list =
    (changes: object = {}): Command =>
    (context) =>
      rememberRequests(context, [{ ...REQUEST, ...changes } as CredentialRequest]).then((notes) =>
        notes.map((en) => ({ en })),
      );
  const approve =
    (changes: object, stated: object = {}): Command =>
    (context) =>
      checkShown(context, { ...REQUEST, ...changes } as CredentialRequest, stated);
  const [abroad, retail] = [{ country: "SG" }, { category: "Retail" }];
  const answered = (provider: string, issuedAt: bigint) => ({
    "gate.holderOf": { provider: at(provider) },
    "gate.lastIssuedAt": issuedAt,
  });
  const open = answered("me", NOW - 1n);

  check("is unknown at first", [approve({})], "unseen", open);
  check("is the one that was listed", [list(), list(), approve({})], "", open);
  check("is listed again without a note", [list(), list()], "");
  check(
    "is forgotten once it is decided",
    [list(), (context) => forgetRequest(context, REQUEST.holder), approve(abroad)],
    "unseen",
    open,
  );
  for (const changes of [abroad, retail]) {
    const [word] = Object.keys(changes);
    check(`is refused with another ${word}`, [list(), approve(changes)], CHANGED, open);
    check(`is taken if the provider has stated that ${word}`, [list(), approve(changes, changes)], "", open);
    check(`is listed with a note after a change of its ${word}`, [list(), list(changes)], "noted", open);
  }
  check("is refused if it has stated only the other fact", [list(), approve(abroad, retail)], CHANGED, open);
  check("needs no list if it has stated both", [approve({}, REQUEST)], "", open);
  check("ends once the provider has answered it", [list(), approve(abroad)], "unseen", answered("me", NOW));
  check("does not end by another provider's answer", [list(), approve(abroad)], CHANGED, answered("other", NOW));
  const waiting =
    (sec: bigint): Command =>
    (context) => {
      const provider = { getBlock: () => Promise.resolve({ timestamp: Number(NOW + sec) }) };
      return approve(abroad)({ ...context, provider } as never);
    };
  check("lasts for 90 days", [list(), waiting(90n * DAY - 1n)], CHANGED, open);
  check("lapses then", [list(), waiting(90n * DAY)], "unseen", open);
});
