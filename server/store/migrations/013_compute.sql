-- The compute market: a series' events, the series that are not over, and what one account has.
create index events_by_series on events ((args ->> 'seriesId'), name, block, log_index) where contract = 'compute';
create index events_by_window on events (((args -> 'terms' ->> 'untilAt')::int8))
  where contract = 'compute' and name = 'SeriesIssued';
create index events_by_allocation on events ((args ->> 'allocationId'), name) where contract = 'compute';
create index events_by_standing_order on events ((args ->> 'orderId'), name) where contract = 'compute';
create index events_by_ordered_series on events ((args -> 'terms' ->> 'seriesId'))
  where contract = 'compute' and name = 'OrderPlaced';
create index events_by_listing on events ((args ->> 'listingId'), name) where contract = 'compute';
create index events_by_hours_buyer on events ((args ->> 'buyer'), name, block, log_index) where contract = 'compute';
create index events_by_hours_holder on events ((args ->> 'holder'), name, block, log_index) where contract = 'compute';
create index events_by_hours_user on events ((args -> 'allocation' ->> 'user'), block, log_index)
  where contract = 'compute' and name = 'Allocated';
create index events_by_hours_sender on events ((args ->> 'from'))
  where contract = 'compute' and name in ('TransferSingle', 'TransferBatch');
create index events_by_hours_receiver on events ((args ->> 'to'))
  where contract = 'compute' and name in ('TransferSingle', 'TransferBatch');

-- A lot's and a payee's income beside rent.
create index events_by_earning_lot on events ((args ->> 'lotId')) where contract = 'leases' and name = 'Remitted';
create index events_by_earner on events ((args ->> 'payee')) where contract = 'leases' and name = 'Remitted';

-- The first block of an hour, for the history of prices.
create index blocks_by_time on blocks (time);
