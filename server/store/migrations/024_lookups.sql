-- Anyone can make these events for little gas. Without an index, each lookup would read those of all accounts.
create index if not exists events_by_profile
  on events ((lower(args ->> 'account') collate "C"), block desc, log_index desc)
  where contract = 'profiles' and name = 'ProfileSet';

create index if not exists events_by_site on events ((args ->> 'siteId'), name) where contract = 'registry';
create index if not exists events_by_operator on events ((args ->> 'operator'), name) where contract = 'registry';
-- events_by_node has the id as a number, which serves no comparison of texts.
create index if not exists events_by_node_text on events ((args ->> 'nodeId'))
  where contract = 'registry' and name = 'NodeRegistered';
create index if not exists events_by_observed_lot on events ((args ->> 'lotId'), block, log_index)
  where contract = 'valuation' and name = 'Observed';
create index if not exists events_by_dispute on events ((args ->> 'disputeId'), name) where contract = 'disputes';

create index if not exists events_by_leased_lot on events ((args ->> 'lotId'), (args -> 'terms' ->> 'salt'))
  where contract = 'leases' and name = 'Opened';
create index if not exists events_by_lessee on events ((args ->> 'lessee')) where contract = 'leases' and name = 'Opened';
create index if not exists events_by_invoice_payee on events ((args ->> 'payee'))
  where contract = 'leases' and name in ('Invoiced', 'FeeInvoiced');
create index if not exists events_by_maintained_lease on events ((args ->> 'leaseId'), name) where contract = 'maintenance';

create index if not exists events_by_credential_holder on events ((args ->> 'holder'), name, block, log_index)
  where contract = 'gate';
create index if not exists events_by_position on events ((args ->> 'onBehalf'), name) where contract = 'markets';
