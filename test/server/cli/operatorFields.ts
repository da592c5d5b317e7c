import { expect } from "chai";

// The JSON fields that the verbs of `rackbond operator` promise. A field is a string unless its type is named.

const ENROLLED =
  "deviceCount:number hostCount:number identityRoot lotId registeredHostCount:number gasUsed handedTo:number";

const FIELDS: Readonly<Record<string, string>> = {
  site: "siteId country gridZone isNew:boolean",
  register: ENROLLED,
  swap: ENROLLED,
  names: "lotId identityRoot deviceCount:number uuidCount:number serialCount:number ueidCount:number file",
  publish: "lotId identityRoot handedTo:number",
  correct: "lotId costAssets retiredLotId",
  replace: "lotId deviceIndex:number name nodeId identityRoot handedTo:number",
  retire: "lotId retired:boolean",
  bond: "lotId bondId requiredAssets postedAssets standingAssets",
  unbond: "lotId step",
  pledge: "lotId facility pledged:boolean",
  "pledge --withdraw": "lotId withdrawnFrom",
  draw: "lotId facility drawnAssets withdrawnAssets paidAssets",
  "start-performing": "facility started:boolean",
  release: "lotId released:boolean",
  collect: "asset waitingAssets collected:boolean",
  "lease draft": "draftId terms:object",
  "lease sign": "draftId terms:object openingAssets signed:boolean",
  "lease open": "draftId leaseId",
  "lease withdraw": "draftId withdrawn:boolean",
  "lease pay": "leaseId dueAssets paid:boolean",
  "lease terminate": "leaseId terminated:boolean",
  "lease agree": "leaseId agreedHourCount:number",
  "lease agree-curtailment": "leaseId curtailedHourCount:number",
  "lease announce": "leaseId from until",
};

/** Checks the result of a verb that was carried out. `args` are the words after `rackbond operator`. */
export function expectPromisedFields(args: readonly string[], json: Readonly<Record<string, unknown>>): void {
  const verb =
    args.slice(0, args[0] === "lease" ? 2 : 1).join(" ") + (args.includes("--withdraw") ? " --withdraw" : "");
  expect(FIELDS).to.have.property(verb);
  for (const [name = "", type = "string"] of FIELDS[verb]!.split(" ").map((field) => field.split(":")))
    expect(json[name], `${name} of ${verb}`).to.be.a(type);
}
