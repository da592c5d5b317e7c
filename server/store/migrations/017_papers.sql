-- What holders, KYC providers and sponsors hand to each other through the API. The chain has none of it.

-- A holder's request to a KYC provider, and the provider's answer. A credential that nobody asked for has no contact.
create table credential_requests (
  holder text not null, -- addresses with their checksum
  provider text not null,
  place int8 not null generated always as identity,
  contact text,
  country text not null,
  category text not null,
  requested_at int8 not null,
  credential jsonb,
  signature bytea,
  declined_for text,
  primary key (holder, provider),
  check ((credential is null) = (signature is null) and (credential is null or declined_for is null))
);
create index credential_requests_by_provider on credential_requests (provider, place);

-- Every version of a facility's prospectus, as its sponsor signed it.
create table prospectuses (
  facility text not null,
  version int4 not null,
  digest hash not null,
  content jsonb not null,
  signature bytea not null,
  received_at int8 not null,
  primary key (facility, version)
);
