import type { Command } from "commander";

// Takes from the real command tree which verbs read a portal, and what each verb that can sign may be handed by somebody
// else. This file has no test.

const KEYS = /^--(gas-key|as|key|report-key)$/;
const PLACE = /[<[].*(file|folder|url|source|program\b)/;
/** The user's own node, deployment file and records, and the files that a verb writes. */
const OWN = /^--(deployment|rpc|rpc-url|network|state|session|safe-file|out|save)$/;
/** These name further sources of the device lists that `--api` serves, and one function reads them all. */
const LIKE_API = ["--publish", "--oracles"];
/** The inputs by which a verb without a key reaches a portal, besides `--api`. */
const OTHER_PORTALS = ["notify --config", "provider run --config", "audit --files"];

/** Each option or argument that names a file or a server, as "invest fill --order". */
export function listInputs(command: Command, path: readonly string[] = []): string[] {
  // An `--api` whose value is called `portal` never reaches its verb. It only supplies the deployment file.
  const options = command.options.filter((one) => PLACE.test(one.flags) && one.attributeName() !== "portal");
  const names = [
    ...command.registeredArguments.map((one) => `<${one.name()}>`).filter((name) => PLACE.test(name)),
    ...options.map(({ long }) => (LIKE_API.includes(long!) ? "--api" : long!)).filter((flag) => !OWN.test(flag)),
  ];
  const canSign = command.options.some(({ long }) => KEYS.test(long!));
  const inputs = [...new Set(names)].map((name) => [...path, name].join(" "));
  return [
    ...inputs.filter((input) => canSign || input.endsWith(" --api") || OTHER_PORTALS.includes(input)),
    ...command.commands.flatMap((verb) => listInputs(verb, [...path, verb.name()])),
  ];
}

/** The inputs that need no case, by their reason. */
export const EXEMPT_INPUTS: Readonly<Record<string, readonly string[]>> = {
  "The user writes the file, and it is the statement that the user means to sign.": [
    "sponsor submit --deal",
    "facility --deal",
    "deploy facility --deal",
    "prospectus --file",
    "prospectus --budget",
    "operator register --devices",
    "operator swap --devices",
    "operator hosts --devices",
    "auditor inventory --list",
    "auditor statement --findings",
    "facility --seats",
    "deploy facility --seats",
    "deploy oracles --seats",
    "deploy handover --seats",
    "govern handover --seats",
  ],
  "The user vouches for the document, and signs its hash or the sums that it shows.": [
    "sponsor submit --contracts",
    "sponsor submit --documents",
    "sponsor prospectus --documents",
    "prospectus --documents",
    "operator lease draft --contract",
    "auditor inventory --invoices",
    "auditor statement --invoices",
    "dispute open --evidence",
    "dispute answer --evidence",
  ],
  "It is only compared with what is signed, so it can do no more than stop the verb.": [
    "lessee sign --contract",
    "operator lease sign --contract",
    "attest --others",
  ],
  "It holds the user's own keys, secrets or records.": [
    "compute rent --folder",
    "compute rent --identity",
    "compute watch --folder",
    "compute watch --identity",
    "compute watch --alert",
    "compute order --key",
    "compute use --key",
    "compute offer --host-key",
    "compute bastion --host-key",
    "power commit --windows",
    "power uncommit --windows",
    "power announce --client-secret-file",
    "prove --folder",
    "oracle bond --folder",
  ],
  "The address is typed by the user, and nothing that is read there is signed.": [
    "profile --website",
    "power announce --token-url",
    "operator publish --api",
    "attest --issuer",
  ],
  "The user names whose keys to trust, and the case of --tokens changes what these keys have signed.": [
    "attest --jwks",
  ],
  "Each file is checked against a hash or a key on the chain, as test/server/cli/evidence.test.ts and prove.ts show.": [
    "attest --files",
    "prove --files",
    "audit --files",
  ],
  "It shows the portal's figures and papers, and prints no command that pays. The user types any amount that follows.":
    [
      "invest listing --api",
      "lessee show --api",
      "auditor search --api",
      "auditor payments --api",
      "auditor access --api",
      "auditor statements --api",
      "auditor papers --api",
    ],
  "Its lines are its own, with an id of the portal. They end a raise or refund it where the chain allows that.": [
    "invest facilities --api",
  ],
  "Its line is its own, with a lot of the portal. The auditor's guide says to check the lot before revoking its evidence.":
    ["auditor reserves --api"],
  "It checks what it reads against the chain or a signature, and prints nothing to sign.": [
    "document check --api",
    "auditor hour --api",
    "auditor energy --api",
    "deploy status --api",
    "operator names --api",
  ],
  "One function finds and checks a match, and the case of compute buy changes its answer.": ["compute match --api"],
  "Only cards that the chain's signers have signed count, and the case of operator register changes them.": [
    "operator agents --api",
  ],
  "It signs nothing. The portal says which node a host or a GPU is, and so can choose another host of the same lot, or hide a change of its lessee.":
    ["seal share --api", "seal reading --api"],
  "It hands over a text whose hash is on the chain already, and signs nothing.": ["auditor publish --api"],
  "The portal's answers lead only to alerts.": ["provider run --config"],
};

/** These verbs sign what their own machine measures or is set up with. */
export const OWN_MACHINE_VERBS = ["agent", "oracle init"];
