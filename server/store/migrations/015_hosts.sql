-- The names that operators give their nodes. They are private, and not on the chain.
create table hosts (
  operator text not null, -- with its checksum
  node_id int8 not null,
  hostname text not null,
  primary key (operator, node_id)
);

-- When one of its two parties withdrew a draft.
alter table lease_drafts add column withdrawn_at int8;
