-- The keys of sealed readings that an oracle got from its peers. A key from an agent is at the end of its reading's body.

create table reading_keys (
  oracle_id int4 not null,
  epoch int8 not null,
  reading_hash bytea not null,
  key bytea not null,
  primary key (oracle_id, epoch, reading_hash)
);
