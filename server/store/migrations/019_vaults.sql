-- Each vault has its own prices. `vault` is null for the one in dollars.

alter table vault_prices add column vault text, drop constraint vault_prices_pkey;
create unique index vault_prices_by_day on vault_prices (day_index, coalesce(vault, ''));
