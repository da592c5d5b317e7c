const FORMAT = "Use `rackbond agent`, or follow the route's description at /docs.";

/** Agents, gateways, and the readings that they send. */
export const READINGS = {
  "Agent_UnknownHost Gateway_UnknownHost":
    "The host {hostname} is not configured here. Add it to the gateway's file, or correct the host name that the sender gives.",
  "Agent_BadTime Gateway_BadTime":
    "The sample's time is not valid. Give milliseconds since 1970, and check the sender's clock.",
  Agent_BadWallEnergy: "The wall meter's energy is negative. Check --wall-metric and --wall-unit.",
  Agent_SettingMissing: "The agent's settings are incomplete. Give a value for {env}.",
  Agent_SettingNotPlain:
    "The value of {env} cannot be written safely into a settings file. Remove spaces, quotes and other special characters.",
  Accumulator_BadGap: "The longest gap between scrapes is zero. Give --max-gap-sec above 0.",
  Gateway_TimeAhead: "The sample is dated in the future. Synchronise the clocks of the sender and the gateway.",
  Gateway_TimeBehind: "The sample's hour is closed already. Send samples sooner, and check the sender's clock.",
  Gateway_UnsupportedType:
    "The gateway does not read this content type or encoding. Send the exporter's text as text/plain, or use Prometheus remote write.",
  Exposition_TooLong: "The exporter's output is too large. Export only one host's GPU metrics at this address.",
  Exposition_Malformed:
    "Line {line} is not in Prometheus's text format. Check that the address is the exporter's /metrics.",
  RemoteWrite_OtherMessage:
    "The body is another version of remote write than its header says. Check the sender's protobuf_message, and that no proxy changes the content type.",
  "RemoteWrite_Malformed Snappy_Malformed":
    "The body is not a valid remote write request. Send protobuf in Snappy's block format, and check that no proxy changes it.",
  RemoteWrite_BadLabels:
    "A series repeats a label or refers to one that is missing. Check the sender's relabelling rules.",
  Snappy_TooLarge: "The request is too large when unpacked. Lower the sender's max_samples_per_send.",
  Batch_TooMany: "The batch has too many readings. Send at most {maxCount} in a request.",
  Batch_Empty: "The batch is empty. Send at least one reading.",
  "Batch_NotArray Batch_TooDeep": `The body is not a plain JSON array of readings. ${FORMAT}`,
  "Batch_NotPacked Packed_Malformed": `The packed reading is cut off or has the wrong length. ${FORMAT}`,
  Packed_TooWide: "The reading's {name} does not fit the packed format. Check its unit at the exporter.",
  Ingest_Behind:
    "This oracle is behind the chain and cannot judge the reading yet. Send it again later, as the agent does by itself.",
  Ingest_SealingOff:
    "This deployment does not accept sealed readings yet. Ask the platform to turn sealing on, or run the agent without --seal.",
  Reading_Equivocation:
    "The node has signed two different readings for one hour. Run only one agent with each key, and keep its data folder.",
  Reading_BadSignature:
    "The reading is not signed by the node's registered key. Check the agent's key, --node-id, --chain-id and --telemetry with `rackbond agent check`.",
  Reading_UnknownNode:
    "The node is not registered for this hour, or its key is revoked. Check --node-id, or enrol the host again.",
  Reading_WrongLot: "The reading names an unknown lot, or not the node's own. Check the agent's --lot-id.",
  Reading_LotNotInForce:
    "The lot is not counted in this hour, for example because it is new or retired. Check it with `rackbond operator status`.",
  Reading_LotWaits:
    "The lot is attested, but waits for room in the hourly reports, and its readings do not count meanwhile. A place becomes free 32 days after another lot is retired. A lot of more than 1,048,576 GPUs never gets one. Keep the agent running, or register the GPUs on another deployment or in smaller lots.",
  "Reading_WrongDevice Reading_IndexBeyondLot":
    "The reading has a GPU that is not registered for this node at that place. Give the agent the lot's current GPU list, and register a new board with `rackbond operator replace`.",
  Reading_TooLarge: "The reading is larger than this oracle accepts. Put only one host's GPUs in each reading.",
  Reading_TooOften: "The node has sent too many readings. Try again later, and check that only one agent uses its key.",
  Reading_TooManyFailures:
    "Too many readings from this address had false signatures. Check its agents with `rackbond agent check`, then send again.",
  "Reading_TooEarly Reading_Future":
    "The reading's hour has not ended. Check the host's clock, and send it after the hour.",
  "Reading_TooLate Reading_TooOld":
    "The reading came too late to be counted. Check the host's clock and its connection to the oracles, so that later hours count.",
  Reading_NotJson: `The reading is not JSON. ${FORMAT}`,
  Reading_Malformed: `A field of the reading is missing, unknown or of the wrong type. ${FORMAT}`,
  Reading_Unsigned: "The reading has no signature. Sign it with the node's key.",
  Reading_NegativeZero: "The reading contains the number -0. Write it as 0.",
  Reading_HalfItEnergy: "The reading has only one end of the wall meter's counter. Give both, or neither.",
  Reading_PlaceTooLarge: "The reading's {name} is too large. Keep it below 2^63.",
  "Reading_CounterFell Reading_ItCounterFell":
    "An energy counter runs backwards. Keep the agent's data folder across restarts; it carries the counters over resets.",
  Reading_TimeBeyondPeriod:
    "Available and curtailed time add up to more than the hour. Count each second as at most one of them.",
  "Reading_AllocatedBeyondAvailable Reading_ActiveBeyondAvailable":
    "A GPU is reported as allocated or active for longer than it was available. Count only the time in which it was available.",
  Reading_WorkImplausible:
    "The reading reports more work than a GPU can do in an hour. Check the unit of the work counter.",
  Reading_EnergyImplausible:
    "A GPU reports more energy than its model can use in an hour. Check the exporter's energy unit and the lot's model.",
  Reading_ItBelowGpu:
    "The wall meter shows less energy than the GPUs alone. Check --wall-unit, and that the meter covers every power supply.",
  "Reading_WrongEpoch Reading_WrongPeriod Packed_OtherPeriod":
    "The reading does not cover exactly the expected hour. Let it start at its epoch times 3,600 seconds, and end an hour later.",
  "Reading_DuplicateIndex Reading_IndexOutOfOrder Reading_DuplicateDevice":
    "The reading has a GPU twice or out of order. List each once, by rising index.",
  "Reading_OtherNode Reading_WrongSequence Reading_WrongPrevHash Reading_NotLater":
    "The reading does not follow the node's previous one. Run one agent for each key, and do not replace its data folder with an older copy.",
  Seal_NoKey:
    "The sealed reading came without the key that an oracle needs to check it. Send the key beside the reading, as `rackbond agent --seal` does.",
  Seal_NotBlank:
    "The sealed reading shows figures that it should hide. Leave them blank, as `rackbond agent --seal` does.",
  "Seal_NotAPoint Seal_WrongSize":
    "The seal's commitment or ciphertext is malformed. Build it as docs/rules/sealed.md describes, or use `rackbond agent --seal`.",
  "Signature_Malformed Signature_OutOfRange":
    "The signature is not a valid pair of r and s. Give each as 32 bytes, together in lower-case hex after 0x, and not as DER.",
  Signature_HighS: "The signature's s is in the upper half of its range. Replace it with the curve's order minus s.",
};
