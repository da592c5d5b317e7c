-- The service record of each GPU. The API fills these tables in the background from the published files, past months
-- included. All three can be emptied together: it then makes them again.
create table lot_records (
  lot_id int8 primary key,
  from_epoch int8 not null, -- the hours that the record should have, with both ends
  to_epoch int8 not null,
  version int8 not null default 0, -- raised by each change of the lot's rows
  is_full bool not null default false, -- the lot has had too many GPUs, so nothing more is added
  months text not null default '{}', -- JSON: how far each month is added
  summary text -- JSON: what the rows of gpu_records say together
);

create table gpu_months (
  lot_id int8,
  month text, -- YYYY-MM
  device_id hash,
  sums text not null, -- JSON
  primary key (lot_id, month, device_id)
);

-- The months of a GPU, joined.
create table gpu_records (
  lot_id int8,
  device_id hash,
  device_index int4 not null,
  from_at int8 not null,
  until_at int8,
  sort_keys float8[] not null,
  sums text not null,
  primary key (device_id, lot_id)
);
create index on gpu_records (lot_id, device_index);
