/** What each command does. The texts are kept apart from the commands, so that `rackbond --help` loads none of those. */
export const DESCRIPTIONS = {
  agent: "run on a GPU host: collect the GPUs' metrics, sign one reading per hour and send it to every oracle",
  api: "serve the API and the portal without running an oracle",
  archive: "check an oracle's archive, a backup or an auditor's copy",
  attest: "check NVIDIA's attestation of all GPUs of a lot, and attest evidence level 2 of the lot",
  audit:
    "recompute every report, meter and income from the chain's events and the published files, and show what differs",
  auditor: "attest inventories, check hours, payments and reserves, record statements, save working papers",
  backup: "save and restore what an oracle or the API cannot read from the chain again",
  compute: "buy, resell and use GPU-hours, and sell those of your lots",
  credential: "ask for, sign, present and revoke permission to hold shares",
  deadlines: "list who must act by when, what happens otherwise, and the command; needs no key",
  deal: "write or check a deal file, and compute its credit report (docs/reference/deal-file.md)",
  deploy: "deploy the contracts to a network, compare their code with the build, hand the roles over",
  dispute: "dispute an hour of a lot, or answer a dispute as its operator",
  document: "hash a legal document, or check your copy of one",
  exit: "get your money out with the chain and the deployment file alone",
  facility:
    "create a facility from a deal file, with its prices, and add it and its market to the deployment file. Run the same command again after an interruption, a delay, or the signature of another role",
  gateway:
    "pull or receive the metrics of several hosts from Prometheus, sign one reading per host and hour, and send it to every oracle",
  govern: "make, propose, read, execute and cancel the calls of the roles, with a key or for a multisig",
  index: "quote, fix and show the daily price of a GPU-hour",
  intake: "accept readings for an oracle, without its keys; several can share the oracle's database",
  invest: "invest in the tranches of facilities: buy, trade, lend and borrow",
  keeper:
    "run everything that is due: record hours, invoice and collect rent, settle the compute market, pay investors, update values, test covenants, pay out and sweep loans against shares",
  lessee: "sign a lease, get its invoices and pay them, also as a paying agent",
  measure: "measure how fast this machine is as an oracle; prints one JSON object per line",
  monitor: "record a fleet from its Prometheus, and make a monthly collateral report for its lender",
  multisig: "check what a multisig or a custodian has executed, and sign out",
  notify: "watch deadlines, invoices, nodes, covenants and money to claim, and tell by webhook or e-mail",
  operator: "register GPUs, lease them, and have them financed",
  oracle: "run one oracle: it accepts readings, agrees on reports with the other oracles and sends them to the chain",
  power: "earn from a site's power: demand response, energy sales, and mining with idle power",
  profile: "give your account a name, which is shown beside its address as self-declared",
  prospectus: "sign and publish the prospectus of a facility; needs the key of its sponsor",
  prove: "find slashable faults and build fraud proofs; with a gas key, send them",
  provider: "let the buyers of your GPU-hours onto their hosts, and off again",
  seal: "make the keys that hide a lot's hosts, and share them",
  sponsor:
    "submit a deal, follow its approval and its raise, draw, and watch its payments; also for its operator and the staff",
  staff: "see what waits for the staff; rate lessees, set value curves and rule on disputes",
  workout: "handle a deal in trouble: give it time, pay it off, offer its lots, accelerate it, or settle a lost lot",
};

export type CommandName = keyof typeof DESCRIPTIONS;

/** The commands that are scripts for a local chain, and their heading in `--help`. */
export const SCRIPT_DESCRIPTIONS = {
  start: "run the whole system on a local chain, from simulated GPUs to the payout of their rent",
  trial: "prepare and start a network of separate services on a local chain",
  "trial prepare": "make keys, a chain with the contracts and settings in a folder, and print the settings for a shell",
  "trial start": "run the folder's chain, four oracles, keeper and API until Ctrl-C",
  simulate: "simulate a deal over its years, on the contracts or on random paths",
};
export const SCRIPTS_HEADING = "For trying it on a local chain:";
