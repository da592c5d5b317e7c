import { crc32 } from "node:zlib";

/** One message of a scrape, as it is stored in the journal. */
export interface JournalRecord {
  readonly hostname: string;
  readonly atMilliSec: bigint;
  readonly wallEnergyMJ: bigint | undefined;
  /** Lines of the text format, only those that count. */
  readonly text: string;
}

/** A record's position in a segment file. */
export interface RecordPlace {
  readonly offset: number;
  readonly length: number;
}

// A segment file has eight bytes of magic, then records. A record has the length of its payload and the payload's
// CRC-32, four bytes each, then the payload: time (8), whether there is a wall meter (1) and its energy (8), length of
// the hostname (2), hostname, text.
export const SEGMENT_MAGIC = Buffer.from("RBJRNL1\n");
const HEADER_BYTES = 8;
const FIXED_BYTES = 19;
/** The largest payload of a record. */
export const MAX_RECORD_BYTES = 16 * 1024 * 1024;

export function encodeRecord({ hostname, atMilliSec, wallEnergyMJ, text }: JournalRecord): Buffer {
  const host = Buffer.from(hostname);
  const body = Buffer.from(text);
  const bytes = Buffer.alloc(HEADER_BYTES + FIXED_BYTES + host.length + body.length);
  const payload = bytes.subarray(HEADER_BYTES);
  payload.writeBigUInt64BE(atMilliSec, 0);
  payload.writeUInt8(wallEnergyMJ === undefined ? 0 : 1, 8);
  payload.writeBigUInt64BE(wallEnergyMJ ?? 0n, 9);
  payload.writeUInt16BE(host.length, 17);
  host.copy(payload, FIXED_BYTES);
  body.copy(payload, FIXED_BYTES + host.length);
  bytes.writeUInt32BE(payload.length, 0);
  bytes.writeUInt32BE(crc32(payload), 4);
  return bytes;
}

/** The record at an offset of a segment; undefined if there is no complete and undamaged one. */
export function decodeRecord(segment: Buffer, offset: number): (JournalRecord & RecordPlace) | undefined {
  if (segment.length < offset + HEADER_BYTES) return undefined;
  const payloadLength = segment.readUInt32BE(offset);
  if (payloadLength < FIXED_BYTES || payloadLength > MAX_RECORD_BYTES) return undefined;
  const end = offset + HEADER_BYTES + payloadLength;
  if (segment.length < end) return undefined;
  const payload = segment.subarray(offset + HEADER_BYTES, end);
  if (crc32(payload) !== segment.readUInt32BE(offset + 4)) return undefined;
  const hostEnd = FIXED_BYTES + payload.readUInt16BE(17);
  if (hostEnd > payload.length) return undefined;
  return {
    offset,
    length: HEADER_BYTES + payloadLength,
    atMilliSec: payload.readBigUInt64BE(0),
    wallEnergyMJ: payload.readUInt8(8) === 0 ? undefined : payload.readBigUInt64BE(9),
    hostname: payload.toString("utf8", FIXED_BYTES, hostEnd),
    text: payload.toString("utf8", hostEnd),
  };
}
