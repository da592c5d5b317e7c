-- The texts of auditors' statements, in UTF-8. The chain has only their keccak256.
create table findings (
  findings_hash hash primary key,
  text bytea not null
);
