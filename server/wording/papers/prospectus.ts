import type { Facility } from "../../schemas/api.ts";
import type { Prospectus, SignedProspectus } from "../../schemas/prospectus.ts";
import type { Hex } from "../../protocol/bytes.ts";
import type { TypedSigner } from "../../protocol/order.ts";
import { demand } from "../../protocol/refusal.ts";
import { structDigest, typedStruct, type Domain } from "../../protocol/typed.ts";
import { formatAssets } from "../../protocol/units.ts";
import { demandPlainText } from "./plainText.ts";

// The sponsor signs a prospectus as typed data, so a wallet shows its words, and anyone can check who wrote them.

const members = (fields: Record<string, string>) => Object.entries(fields).map(([name, type]) => ({ name, type }));

const PROSPECTUS = typedStruct("Prospectus", {
  Prospectus: members({
    version: "uint32",
    summary: "string",
    gpus: "PlannedGpus[]",
    uses: "UseOfMoney[]",
    risks: "Risk[]",
    dates: "PlannedDate[]",
  }),
  PlannedGpus: members({ model: "string", gpuCount: "uint32", country: "string" }),
  UseOfMoney: members({ purpose: "string", assets: "uint256" }),
  Risk: members({ title: "string", text: "string" }),
  PlannedDate: members({ what: "string", at: "uint64" }),
});

const WITH_ANNEXES = typedStruct("Prospectus", {
  ...PROSPECTUS.types,
  Prospectus: [...PROSPECTUS.types["Prospectus"]!, ...members({ documents: "Document[]", budgets: "LotBudget[]" })],
  Document: members({ title: "string", url: "string", hash: "bytes32" }),
  LotBudget: members({
    lotId: "uint64",
    model: "string",
    gpuCount: "uint32",
    itW: "uint64",
    pueE4: "uint32",
    mwhPriceAssets: "uint256",
    colocationAssets: "uint256",
    otherAssets: "uint256",
    feeIndex: "uint8",
  }),
});

const WITH_TIES = typedStruct("Prospectus", {
  ...WITH_ANNEXES.types,
  Prospectus: [...WITH_ANNEXES.types["Prospectus"]!, ...members({ vendorTies: "VendorTie[]" })],
  VendorTie: members({ vendor: "string", kind: "string", isDisclosed: "bool", assets: "uint256", note: "string" }),
});

/** A wallet shows the members in their order, so these come first. */
const WITH_ACCEPTED_RISKS = typedStruct("Prospectus", {
  ...WITH_TIES.types,
  Prospectus: [...members({ acceptedRisks: "AcceptedRisk[]" }), ...WITH_TIES.types["Prospectus"]!],
  AcceptedRisk: members({ en: "string", ja: "string" }),
});

/** A prospectus is signed under the shortest type that holds it, so those of earlier releases keep their digests. */
function typedOf(prospectus: Prospectus) {
  const annexes = { documents: prospectus.documents ?? [], budgets: prospectus.budgets ?? [] };
  const vendorTies = (prospectus.vendorTies ?? []).map((tie) => ({
    isDisclosed: tie.assets !== undefined,
    assets: "0",
    note: "",
    ...tie,
  }));
  const whole = { ...prospectus, ...annexes, vendorTies };
  if ((prospectus.acceptedRisks ?? []).length > 0) return { struct: WITH_ACCEPTED_RISKS, value: whole };
  if (vendorTies.length > 0) return { struct: WITH_TIES, value: whole };
  return Object.values(annexes).some((rows) => rows.length > 0)
    ? { struct: WITH_ANNEXES, value: { ...prospectus, ...annexes } }
    : { struct: PROSPECTUS, value: prospectus };
}

/** The facility that a prospectus is of. */
export interface ProspectusPlace {
  readonly chainId: number;
  readonly facility: string;
}

function prospectusDomain({ chainId, facility }: ProspectusPlace): Domain {
  return { name: "Rackbond Prospectus", version: "1", chainId: BigInt(chainId), verifyingContract: facility };
}

export function prospectusDigest(place: ProspectusPlace, prospectus: Prospectus): Hex {
  const { struct, value } = typedOf(prospectus);
  return structDigest(struct, prospectusDomain(place), value);
}

export async function signProspectus(
  signer: TypedSigner,
  place: ProspectusPlace,
  prospectus: Prospectus,
): Promise<SignedProspectus> {
  const { struct, value } = typedOf(prospectus);
  return { prospectus, signature: await signer.signTypedData(prospectusDomain(place), struct.types, value) };
}

/** What a facility raises, and in which token. */
export interface Raise extends Pick<Facility, "assetDecimalCount"> {
  readonly classes: readonly { readonly targetAssets: string }[];
  readonly assetSymbol?: string;
}

/** What all classes of a facility are to raise. */
export function targetAssetsOf({ classes }: Pick<Raise, "classes">): bigint {
  return classes.reduce((sum, { targetAssets }) => sum + BigInt(targetAssets), 0n);
}

/** Refuses a prospectus whose texts are not plain, or that does not say where all the money goes. */
export function checkProspectus(
  { summary, gpus, uses, risks, dates, documents = [], budgets = [], vendorTies = [] }: Prospectus,
  facility: Raise,
): void {
  demandPlainText(summary, "summary");
  for (const [part, rows] of Object.entries({ gpus, uses, risks, dates, budgets, vendorTies }))
    for (const [index, row] of rows.entries())
      for (const [name, value] of Object.entries(row))
        if (typeof value === "string") demandPlainText(value, `${part}/${index}/${name}`);
  for (const [index, { title }] of documents.entries()) demandPlainText(title, `documents/${index}/title`);
  const subjects = budgets.map(({ lotId, model }) => (lotId === "0" ? model : `lot ${lotId}`));
  const twice = subjects.find((subject, index) => subjects.indexOf(subject) < index);
  demand(twice === undefined, "Prospectus_BudgetTwice", {
    of: twice ?? "",
    remedy: "name each lot of the budget by its own id, with --lots",
  });
  const usedAssets = uses.reduce((sum, { assets }) => sum + BigInt(assets), 0n);
  const targetAssets = targetAssetsOf(facility);
  demand(usedAssets === targetAssets, "Prospectus_UsesNotTarget", {
    uses: formatAssets(usedAssets, facility.assetDecimalCount),
    target: formatAssets(targetAssets, facility.assetDecimalCount),
    remedy: "let the uses of money add up to the target of all tranches",
  });
}
