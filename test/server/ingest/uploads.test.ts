import { expect } from "chai";

import { openUploads } from "../../../server/ingest/uploads.ts";

describe("slow uploads", () => {
  it("keep out another address only when 28 addresses hold them", () => {
    const uploads = openUploads();
    const running: number[] = [];
    for (let address = 0; address < 40; address++)
      for (let count = 0; count < 3; count++)
        uploads.run(String(address), () => new Promise(() => running.push(address))).catch(() => undefined);
    expect(running.slice(0, 10)).to.deep.equal([0, 0, 1, 1, 2, 2, 3, 3, 4, 5]);
    expect(new Set(running).size).to.equal(28);
  });
});
