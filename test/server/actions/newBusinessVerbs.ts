// The verbs and actions that are not in the table NEW_BUSINESS, by their command. This file has no test.

function spellOut(verbs: Record<string, string>): string[] {
  return Object.entries(verbs).flatMap(([command, names]) =>
    names.split(/\s+/).map((name) => `${command} ${name}`.trim()),
  );
}

/** They can begin new business, so they or their plans call the guard themselves. */
export const GUARDED_VERBS = spellOut({
  "": "facility prospectus",
  compute: "watch",
  deploy: "system facility version",
  exit: "move",
  govern: "call propose execute send grant replace",
  lessee: "sign",
  operator: "register pledge borrow",
  "operator lease": "draft sign open",
  sponsor: "submit draft approve prospectus",
});

/** They read, serve a running deal or a monitor, or lead out. An older deployment must not refuse them. */
export const UNGUARDED_VERBS = spellOut({
  "": "attest profile deal agent gateway audit prove deadlines oracle intake keeper api notify",
  agent: "check enrol",
  api: "rebuild",
  archive: "check",
  auditor: "inventory search hour payments energy reserves access statement statements publish papers withdraw",
  backup: "save restore",
  compute: `list quote match fill allocations positions ssh stop prove cancel split resell transfer use assign refund
    collect floor bond maintenance reclaim bastion buyers pause mark unmark waive settle`,
  credential: "request status present list sign decline revoke",
  deal: "report",
  deploy: "oracles status verify adapter handover",
  dispute: "open list show answer close claim",
  document: "hash check",
  exit: "show claim redeem repay close settle hours wind-up buy allow-move",
  govern: `functions list show cancel offices revoke renounce handover list-currency publish-rate
    list-publisher decode`,
  index: "quote fix status",
  invest: `positions facilities listing portfolio tax book orders order fill cancel refund claim transfer
    free-seat buy sell withdraw withdraw-collateral repay claim-income repay-from-income
    recover mint`,
  lease: `settle pay prepay renew terminate default purchase hand-over end-purchase declare-related
    agree-curtailment agree announce`,
  lessee: `drafts withdraw show invoices pay prepay renew terminate agree agree-curtailment purchase
    end-purchase collect`,
  measure: "archive proof sealing ingest replicas epoch",
  monitor: "init start report restate replace correct debt exclude export audit backup restore",
  multisig: "check sign-out",
  operator: `key models replace swap publish agents names hosts status compare advance price draw start-funding
    start-performing retire move pass revoke-host bond unbond rebond site take-lien release allow-move buy
    withdraw collect`,
  "operator lease": `drafts withdraw show pay prepay renew terminate agree agree-curtailment settle default purchase
    hand-over end-purchase declare-related announce`,
  oracle: "init check bond",
  power: "leave allow settle uncommit reclaim windows report list dispatch compare",
  provider: "run status files",
  seal: "secret share reading",
  sponsor: "list show close start-funding start-performing draw status",
  staff: "queue rate curve execute cancel rule give-roles",
  workout: "pay-off offer accelerate release-lost standstill",
});
