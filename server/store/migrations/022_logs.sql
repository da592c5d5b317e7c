-- What an event's log has beyond its decoded arguments, so that searches can be answered without the node.
-- Both are null in events that an earlier version stored, until `rackbond api rebuild`.
alter table events
  add column tx_index int4,
  add column log_data bytea; -- only for events with a text, whose bytes JSON cannot always hold
