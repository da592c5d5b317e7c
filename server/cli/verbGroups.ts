/** The headings under which a command with many verbs lists them in its help. A verb that is missing here comes last. */
export const VERB_GROUPS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  invest: {
    "Read offers and holdings:": "facilities listing positions portfolio tax",
    "Hold shares:": "subscribe refund claim transfer free-seat",
    "Trade shares:": "book buy sell order orders fill cancel",
    "Borrow against shares:": "supply-collateral borrow repay withdraw-collateral claim-income repay-from-income",
    "Lend:": "supply withdraw",
    "Set up an account:": "mint recover",
  },
  operator: {
    "Register GPUs:": "key site models register publish agents names hosts",
    "Lease and watch a lot:": "lease status compare collect",
    "Change a lot:": "replace swap correct move pass revoke-host retire",
    "Keep the performance deposit:": "bond unbond rebond",
    "Finance a lot:": "borrow advance price pledge start-funding draw start-performing withdraw",
    "Take or end a lien:": "take-lien release allow-move buy",
  },
  "operator lease": {
    "Make a lease:": "draft drafts sign withdraw open show",
    "Invoice and pay:": "settle pay prepay declare-related",
    "Plan downtime:": "agree announce agree-curtailment",
    "Renew or end a lease:": "renew terminate default purchase hand-over end-purchase",
  },
  lessee: {
    "Make a lease:": "drafts sign withdraw show",
    "Pay:": "invoices pay prepay",
    "Allow downtime:": "agree agree-curtailment",
    "Renew or end a lease:": "renew terminate purchase end-purchase collect",
  },
  compute: {
    "Find GPU-hours:": "list quote match",
    "Rent a host:": "rent ssh watch extend stop",
    "Buy and trade hours:": "buy order bid cancel split resell transfer use",
    "Follow what you bought:": "positions allocations prove refund",
    "Sell hours:": "offer floor bond bastion buyers pause resume collect",
    "Take GPUs out of service:": "maintenance mark unmark reclaim waive",
    "Do the keeper's work:": "fill assign settle",
  },
  power: {
    "Earn from a programme:": "list join leave commit uncommit windows report settle",
    "Agree as a lessee:": "allow",
    "Pay for a programme:": "open announce reclaim",
    "Use idle power:": "dispatch compare",
  },
  govern: {
    "Make and propose calls:": "functions call propose list show execute cancel",
    "Give and take roles:": "offices grant revoke replace renounce handover",
    "Change the platform's settings:": "list-currency publish-rate list-publisher",
    "Work with a multisig:": "decode send",
  },
};
