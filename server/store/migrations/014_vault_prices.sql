-- The exit price of a share of the vault, once a day. Only the contract can compute it, and chain nodes delete the states
-- of old blocks, so these rows may be impossible to make again.
create table vault_prices (
  day_index int8 primary key,
  price_at int8 not null,
  exit_wad numeric not null
);
