import { once } from "node:events";
import { createServer } from "node:net";

import { expect } from "chai";

import { freePort } from "../../server/base/freePort.ts";
import { launch } from "../../world/launch.ts";

describe("a free port", () => {
  it("is below those that systems give to other servers and to outgoing connections", async () => {
    expect(await freePort()).to.be.within(1024, 32_767);
  });

  it("is neither the last one, nor one that a server has", async () => {
    const last = await freePort();
    const server = createServer().listen(last + 1, "127.0.0.1");
    await Promise.allSettled([once(server, "listening")]); // another program may have it already
    expect(await freePort().finally(() => server.close())).not.to.be.oneOf([last, last + 1]);
  });

  it("is not given to another process that tries the same one first", async () => {
    const port = await freePort();
    const script = `
      require("node:crypto").randomInt = () => ${port - 20_000};
      import("./server/base/freePort.ts").then(({ freePort }) => freePort()).then(String).then(console.log);`;
    const other = Number(await launch([process.execPath, "-e", script]).output());
    expect((other - port + 10_000) % 10_000).to.be.within(1, 1_000);
  });
});
