import { Type, type Static } from "typebox";
import { Compile } from "typebox/compile";

import {
  DOCUMENT_URL,
  ProspectusSchema,
  TIE_KINDS,
  type VendorTie,
  type LegalDocument,
  type Prospectus,
} from "../../schemas/prospectus.ts";
import { jsonOf } from "../../protocol/files/json.ts";
import { FileFault } from "../../protocol/files/text.ts";
import { strict } from "../../protocol/schemaTypes.ts";
import { amountFault, amountIn } from "../typedAmount.ts";
import { typedDayStart } from "../typedTime.ts";
import { joinDocuments } from "./documents.ts";
import { checkProspectus, type Raise } from "./prospectus.ts";

// A prospectus as its sponsor writes it: JSON, with amounts in whole tokens and dates as in a calendar.

export const MAX_PROSPECTUS_BYTES = 256 * 1024;

const { summary, gpus, uses, risks, dates } = ProspectusSchema.properties;
const UseSchema = Type.Object({ purpose: uses.items.properties.purpose, amount: Type.String() }, strict);
const DateSchema = Type.Object({ what: dates.items.properties.what, date: Type.String() }, strict);
const DocumentSchema = Type.Object(
  { title: Type.String(), url: Type.Optional(Type.String()), hash: Type.String() },
  strict,
);
const TieSchema = Type.Object(
  {
    vendor: Type.String(),
    kind: Type.String(),
    amount: Type.Optional(Type.String()),
    note: Type.Optional(Type.String()),
  },
  strict,
);
const FileSchema = Type.Object(
  {
    summary,
    gpus,
    risks,
    uses: Type.Array(UseSchema, { minItems: 1 }),
    dates: Type.Array(DateSchema),
    documents: Type.Optional(Type.Array(DocumentSchema)),
    vendorTies: Type.Optional(Type.Array(TieSchema)),
  },
  strict,
);
const [file, whole] = [Compile(FileSchema), Compile(ProspectusSchema)];

/** What a version has besides its file. */
export interface BesideFile {
  /** The version before. Its documents and vendors' ties stay listed, unless the file has a list of its own. */
  readonly last?: Prospectus | undefined;
  readonly added?: readonly LegalDocument[];
  /** A new operating budget. Without it, that of the version before stays. */
  readonly budgets?: Prospectus["budgets"];
}

/** Reads a version of a facility's prospectus. Throws a `FileFault` or a `Refusal` that names the place. */
export function readProspectus(
  bytes: Uint8Array,
  facility: Raise,
  version: number,
  { last, added = [], budgets = last?.budgets }: BesideFile = {},
): Prospectus {
  if (bytes.length > MAX_PROSPECTUS_BYTES)
    throw new FileFault(`a prospectus has at most ${MAX_PROSPECTUS_BYTES} bytes`);
  const json = jsonOf(bytes);
  if (!file.Check(json)) throw faultOf(file.Errors(json));
  const { documents: written, vendorTies: declared, ...words } = json;
  const inAssets = (amount: string) => assetsOf(amount, facility.assetDecimalCount, facility.assetSymbol);
  const vendorTies = declared?.map((tie, index) => tieIn(tie, index, inAssets)) ?? last?.vendorTies ?? [];
  const documents = joinDocuments(written?.map(documentIn) ?? last?.documents ?? [], added);
  const prospectus = {
    ...words,
    ...(documents.length > 0 && { documents }),
    ...(budgets && { budgets }),
    ...(vendorTies.length > 0 && { vendorTies }),
    version,
    uses: json.uses.map(({ purpose, amount }) => ({ purpose, assets: inAssets(amount) })),
    dates: json.dates.map(({ what, date }) => ({ what, at: timeOf(date) })),
  };
  const errors = whole.Errors(prospectus);
  if (errors.length > 0) throw faultOf(errors);
  checkProspectus(prospectus, facility);
  return prospectus;
}

function documentIn({ title, url = "", hash }: Static<typeof DocumentSchema>, index: number): LegalDocument {
  if (!/^0x(?!0+$)[0-9a-f]{64}$/i.test(hash))
    throw new FileFault(`documents/${index}/hash must be the hash that \`rackbond document hash\` prints`);
  if (url !== "" && !DOCUMENT_URL.test(url))
    throw new FileFault(`documents/${index}/url must be an https:// address in ASCII, without spaces or a user name`);
  return { title, url, hash: hash.toLowerCase() };
}

function tieIn(
  { amount, ...tie }: Static<typeof TieSchema>,
  index: number,
  inAssets: (amount: string) => string,
): VendorTie {
  const kind = TIE_KINDS.find((one) => one === tie.kind.trim().toLowerCase());
  if (kind === undefined) throw new FileFault(`vendorTies/${index}/kind must be one of ${TIE_KINDS.join(", ")}`);
  const assets = amount === undefined ? undefined : inAssets(amount);
  if (assets === "0")
    throw new FileFault(`vendorTies/${index}/amount must be above 0; leave it out if it is not disclosed`);
  return { ...tie, kind, ...(assets !== undefined && { assets }) };
}

function faultOf([first]: readonly { instancePath: string; message: string }[]): FileFault {
  const at = first?.instancePath.slice(1, 80) ?? "";
  return new FileFault(`${at === "" ? "the prospectus" : at} ${first?.message ?? ""}`);
}

function assetsOf(amount: string, decimalCount: number, symbol?: string): string {
  const typed = amountIn(amount, decimalCount, undefined, symbol);
  if (typed.kind === "amount") return String(typed.units);
  throw new FileFault(
    `${JSON.stringify(amount.slice(0, 40))} is no amount. ${amountFault(typed, decimalCount, symbol).en}`,
  );
}

function timeOf(date: string): string {
  const { value, fault } = typedDayStart(date);
  if (fault === undefined) return String(value);
  throw new FileFault(`${JSON.stringify(date.slice(0, 40))} is no date. ${fault.en}`);
}
