-- What an oracle knows of its copy of each epoch on the chain. Rows can be deleted: the oracle then looks at everything
-- again, and waits for the whole retention before it prunes.
create table archived_hours (
  epoch int8 primary key,
  report_hash hash, -- this and the next two are null for a skipped epoch
  data_hash hash,
  methodology_hash hash,
  state text not null check (state in ('skipped', 'waiting', 'archived', 'unfit', 'missing', 'damaged')),
  pruned text not null default 'nothing' check (pruned in ('nothing', 'reported', 'all')),
  copied_at int8 not null default 0, -- the retention counts from here
  checked_at int8 not null default 0, -- when the copy was last read, or the peers were last asked for it
  repaired_at int8 not null default 0
);
