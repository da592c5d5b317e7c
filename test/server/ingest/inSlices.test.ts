import { randomBytes } from "node:crypto";
import { Readable } from "node:stream";

import { expect } from "chai";

import { whole } from "../../../server/ingest/uploads.ts";

describe("an upload in slices", () => {
  it("has the same bytes, and other work runs between those of a slow reader", async () => {
    const bytes = randomBytes(20_000);
    const slices: Uint8Array[] = [];
    const seen: number[] = [];
    for await (const slice of whole(Readable.from([bytes]))) {
      slices.push(slice);
      setImmediate(() => seen.push(slices.length));
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
    }
    expect(seen.slice(0, 2)).to.deep.equal([1, 2]);
    expect(Buffer.concat(slices).equals(bytes)).to.equal(true);
  });
});
