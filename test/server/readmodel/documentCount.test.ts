import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import { readModel } from "../../../server/readmodel/readmodel.ts";
import { openStoreIn } from "../../worlds/database.ts";
import { silentParts } from "./silent.ts";

describe("the count of documents, by which answers are cached", () => {
  it("grows at once when another program stores a prospectus or the text of a statement", async () => {
    const folder = mkdtempSync(join(tmpdir(), "rackbond-documents-"));
    const store = await openStoreIn(join(folder, "data"));
    try {
      const model = readModel({ ...silentParts, store, deployment: { chainId: 1, addresses: {} } as Deployment });
      const counts = [await model.documentCount()];
      for (const row of ["prospectuses values ('0x', 1, $1, '{}', '', 0)", "findings values ($1, '')"]) {
        await store.db.query(`insert into ${row}`, [Buffer.alloc(32)]);
        counts.push(await model.documentCount());
      }
      expect(counts).to.deep.equal([0n, 1n, 2n]);
    } finally {
      await store.close();
      rmSync(folder, { recursive: true });
    }
  });
});
