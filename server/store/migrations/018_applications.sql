-- A sponsor's application for a facility. The offices' approvals are on the chain.
create table applications (
  application_id int8 primary key, -- a part of the class symbols, so a restored row keeps it
  sponsor text not null, -- addresses with their checksum
  operator text not null,
  title text not null,
  symbol text not null, -- of the first class; the facility is found by it
  content jsonb not null,
  lot_ids jsonb not null default '[]',
  submitted_at int8 not null,
  closing jsonb
);
create index applications_by_sponsor on applications (sponsor);
create index applications_by_operator on applications (operator);
