import { expect } from "chai";
import { parquetMetadata } from "hyparquet";

import type { ObjectSource } from "../../../server/store/archive/objects.ts";
import { groupsOf, parquetOf } from "../../../server/store/archive/parquet.ts";

const TABLE = { groupCount: 2_048, columns: { index: "rising", seconds: "u32", energy: "u64" } } as const;
const VALUES = {
  index: Int32Array.of(0, 1, 5, 3),
  seconds: Uint32Array.of(3_600, 0, 2 ** 32 - 1, 7),
  energy: BigUint64Array.of(2n ** 64n - 1n, 0n, 2n ** 63n, 9n),
};
/** These values as 0.3.0 wrote them. */
const OLDER_FILE = Buffer.from(
  "UEFSMRUGFSwVPlwVCBUAFQgVChUAFQAAACi1L/0kFpUAAGCAAQQEAAMDAAAAMwABABtIAgPwFjYVBhUgFTpcFQgVABUIFRIVABUAAAAotS/9" +
    "JBCBAAAQAP8HDgD/AAAA/wAAAP8AWSERrhUGFUAVOlwVCBUAFQgVEhUAFQAAACi1L/0kIIUAAFD/AAAJ/wAAAIAAAQArjgsVV6q1FQQZTEgE" +
    "cm9vdBUGABUCJQAYBWluZGV4ABUCJQAYB3NlY29uZHMlGgAVBCUAGAZlbmVyZ3klHAAWCBkcGTwmCBwVAhkVChkYBWluZGV4FQwWCBZWFmgm" +
    "CAAAJnAcFQIZFRIZGAdzZWNvbmRzFQwWCBZKFmQmcAAAJtQBHBUEGRUSGRgGZW5lcmd5FQwWCBZqFmQm1AEAABaKAhYINrACACgJaHlwYXJx" +
    "dWV0GTwcAAAcAAAcAAAAtwAAAFBBUjE=",
  "base64",
);

function read(file: Buffer) {
  const objects: ObjectSource = {
    name: "test",
    get: (_, range) => Promise.resolve(file.subarray(range?.[0], range?.[1])),
  };
  return groupsOf(TABLE, objects, "table", { rowCount: 4, byteCount: file.length, sha256: "" })(0);
}

const encodingsOf = (file: Buffer) =>
  parquetMetadata(new Uint8Array(file).buffer).row_groups[0]!.columns.flatMap((column) => column.meta_data!.encodings);

describe("a table of the archive", () => {
  it("has only encodings that DuckDB 1.x and Spark read, and keeps the largest values", async () => {
    const file = await parquetOf(TABLE, VALUES, Uint32Array.of(0, 1, 2, 3));
    expect(["PLAIN", "DELTA_BINARY_PACKED"]).to.include.members(encodingsOf(file));
    expect(await read(file)).to.deep.equal(VALUES);
  });

  it("is still read in the encoding of 0.3.0", async () => {
    expect(encodingsOf(OLDER_FILE)).to.include("BYTE_STREAM_SPLIT");
    expect(await read(OLDER_FILE)).to.deep.equal(VALUES);
  });
});
