-- A day on which the vault had no price keeps the reason in place of the price.

alter table vault_prices alter column exit_wad drop not null, add column gap text;
