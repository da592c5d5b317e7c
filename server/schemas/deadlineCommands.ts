import { invoiceNamed, invoiceNumber } from "../protocol/leasing/invoiceNumber.ts";
import type { Deadline } from "./deadlines.ts";

// A person or a script runs a deadline's command, and the portal supplies it. So whoever shows a deadline takes only ids
// from the portal, and only in a form of the deadline's own kind.

const STATUS = "sponsor status --facility <facility> --api <portal>";
const PAY_OFF = "workout pay-off --facility <facility>";
const STANDSTILL = "workout standstill --facility <facility> --days DAYS";
const KEEPER = "keeper --once";
const RESOLVE = "govern call|propose telemetry.resolve ROLL_BACK";
const REQUEST = "--contact CONTACT --country COUNTRY --category CATEGORY --api <portal>";

/** `<lot>`, `<lease>`, `<facility>` and `<target>` must be the deadline's own, and `<id>` can be any value. */
const FORMS: Readonly<Record<Exclude<Deadline["kind"], "InvoiceDue">, readonly string[]>> = {
  LeaseDefault: [STANDSTILL],
  LeaseEnding: ["lessee renew|purchase --lease <lease>"],
  HandOver: [KEEPER, "operator lease hand-over --lease <lease>", "lessee end-purchase --lease <lease>"],
  RatingExpiring: ["staff rate --lessee <target>"],
  RatingMissing: ["staff rate --lessee <target> --grade GRADE"],
  CurveExpiring: ["staff curve --model <model>"],
  CurveMissing: ["staff curve --model <model> --values VALUES"],
  IndexStale: ["index fix --quotes FOLDER"],
  FixingDue: ["govern publish-rate <target> --file|--rate FILE|PERCENT"],
  OracleSetExpiring: ["govern call|propose telemetry.setConfig <id> <id> <id>"],
  ProposalReady: ["govern execute <target>", "staff execute --proposal <target>"],
  ProposalLapsed: ["govern show <target>"],
  EvidenceExpiring: [
    "auditor inventory --lot <lot> --list FILE --api <portal>",
    "attest --lot <lot> --identities FILE --files <portal>",
    "govern call registry.renewSeen <lot> <id> DATE HASH SEEN --api <portal>",
  ],
  Dispute: [
    "dispute close --dispute <target>",
    "dispute answer --dispute <target> --evidence FILE",
    "staff rule --dispute <target> --winner WINNER",
  ],
  BondUnlocked: ["operator unbond --lot <lot>"],
  RaiseEnding: [
    "sponsor start-funding --facility <facility>",
    "invest subscribe --facility <facility> --class CLASS --amount AMOUNT",
  ],
  FundingEnding: ["sponsor start-performing --facility <facility>", "sponsor draw --lot <id> --facility <facility>"],
  PaymentDate: [KEEPER],
  PaymentStuck: [],
  CurePeriod: [STATUS, "operator status --api <portal>", "operator move --lot <lot> --site SITE"],
  LowDscr: [STATUS],
  PaymentMissed: [STATUS],
  StandstillEnding: [STANDSTILL],
  CallDate: [PAY_OFF],
  AnticipatedRepayment: [PAY_OFF, STATUS],
  Maturity: [STATUS],
  CredentialExpiring: [`credential request --provider <id> ${REQUEST}`, "credential present --api <portal>"],
  CredentialRequests: ["credential list --api <portal>"],
  RentStalled: [KEEPER, RESOLVE],
  OracleSilence: [],
  TelemetryHalted: [RESOLVE],
  FaultSearch: ["prove --files <portal> --dry-run"],
  LotRelease: ["operator release --lot <lot>"],
  PauseBorrowing: ["govern call|propose markets.pauseBorrowing <id>"],
  LoanHeld: [KEEPER],
  IncomeUnswept: [KEEPER],
  OracleBondShort: [],
  ListedLeaseEnd: ["workout offer --lot <lot> --floor FLOOR"],
  Acceleration: ["workout accelerate --facility <facility>"],
  AuctionEnding: ["workout offer --lot <lot>"],
  Casualty: ["workout release-lost --lot <lot>"],
  CallScheduled: ["govern show <target>"],
  CallToCancel: ["govern cancel <target>"],
};

const LEFT_OUT = {
  en: "The portal's command is left out, because this version does not know it for such a deadline.",
  ja: "ポータルが示したコマンドは、このバージョンではこの期限のものと確認できないため、表示していません。",
};

/** What the user has named itself. */
export interface Asker {
  /** The portal's address. */
  readonly portal: string;
  readonly account?: string | undefined;
}

/** The deadline with a command that fits its subject, or with none. */
export function checkCommand(deadline: Deadline, { portal, account }: Asker): Deadline {
  const { kind, command: given, accounts, otherwise } = deadline;
  if (given === null) return deadline;
  const without = { ...deadline, command: null, blanks: [] };
  // Anybody can make itself a debt of any size, and a portal can say that it concerns the account.
  if (kind === "InvoiceDue" && account !== undefined && !accounts.some((one) => isSame(one, account))) return without;
  if (isClearingStock(deadline, given)) return deadline;
  const command =
    kind === "InvoiceDue" ? buildPayment(deadline, account) : fitForm(deadline, given, portal.replace(/\/$/, ""));
  if (command === undefined)
    return { ...without, otherwise: { en: `${otherwise.en} ${LEFT_OUT.en}`, ja: otherwise.ja + LEFT_OUT.ja } };
  // The signers and their term are no ids, so the command itself must compare them with the chain's.
  return { ...deadline, command: kind === "OracleSetExpiring" ? [...command, "--renewal"] : command };
}

const isSame = (one: string, other: string) => one.toLowerCase() === other.toLowerCase();

/** Whether a command takes a word as a plain value, and not as a flag or as the name of a file. */
const isValue = (word: unknown): word is string => typeof word === "string" && /^[^-@]/.test(word);

/** The deadline of a whole stock of calls has no single target. Its command can only cancel. */
function isClearingStock({ kind, target }: Deadline, [group, verb, ...ids]: readonly string[]): boolean {
  const isCancelling = kind === "CallToCancel" && target === null && group === "govern" && verb === "cancel";
  return isCancelling && ids.length > 0 && ids.every((id) => /^0x[0-9a-f]{64}$/.test(id));
}

/** Pays the invoice that the deadline shows. It names only a lessee that the user has named, never the portal's. */
function buildPayment({ role, accounts, leaseId, target, what }: Deadline, account?: string): string[] | undefined {
  const [invoice, [lessee, ...others]] = [invoiceNamed(String(target)), accounts];
  if (invoice === undefined || role !== "lessee" || !isValue(lessee) || others.length > 0) return undefined;
  const number = invoiceNumber(invoice.leaseId, invoice.periodIndex);
  if (String(invoice.leaseId) !== leaseId || !what.en.includes(number)) return undefined;
  return [
    "lessee",
    "pay",
    "--lease",
    leaseId,
    "--invoice",
    number,
    ...(account === undefined ? [] : ["--lessee", lessee]),
  ];
}

function fitForm(deadline: Deadline, given: readonly string[], portal: string): string[] | undefined {
  const { deadlineId, kind, lotId, leaseId, facilities, target } = deadline;
  const subjects = new Map<string, readonly (string | null)[]>([
    ["<lot>", [lotId]],
    ["<lease>", [leaseId]],
    ["<facility>", facilities],
    ["<target>", [target]],
    ["<model>", [target, deadlineId.replace("curve/", "")]],
  ]);
  const fits = (part: string, word: string) =>
    part.startsWith("<")
      ? isValue(word) && (subjects.get(part)?.includes(word) ?? true)
      : part.split("|").includes(word);
  // A newer portal can have kinds that this program does not know.
  const forms = Object.hasOwn(FORMS, kind) ? FORMS[kind as keyof typeof FORMS] : [];
  return forms
    .map((form) => form.split(" "))
    .find((parts) => parts.length === given.length && parts.every((part, at) => fits(part, given[at]!)))
    ?.map((part, at) => (part === "<portal>" ? portal : given[at]!));
}
