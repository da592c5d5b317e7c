import { once } from "node:events";
import { createServer, type AddressInfo } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

import { expect } from "chai";

import { openClosing } from "../../../server/base/closing.ts";
import { mailRecipient } from "../../../server/notify/mail.ts";
import { timedFetch } from "../../../server/protocol/timedFetch.ts";
import { timedWallet } from "../../../web/wallet/timedWallet.ts";

describe("finding: an answer without an end was waited for", () => {
  const closing = openClosing();
  afterEach(() => closing.close());

  /** The port of a server that begins with `opening`, and then never falls silent. */
  async function trickling(opening: string): Promise<number> {
    const server = createServer((socket) => {
      socket.on("error", () => undefined).write(opening);
      const timer = setInterval(() => socket.write("2"), 20);
      socket.on("close", () => clearInterval(timer));
      closing.add(() => socket.destroy());
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    closing.add(() => server.close());
    return (server.address() as AddressInfo).port;
  }

  it("by fetch, with or without a signal of the caller", async () => {
    const url = `http://127.0.0.1:${await trickling("HTTP/1.1 200 OK\r\n\r\n")}`;
    for (const init of [{}, { signal: new AbortController().signal }]) {
      const body = timedFetch(url, init, 300).then((answer) => answer.text());
      expect(await body.catch(String)).to.contain("TimeoutError");
    }
  });

  it("from a mail server", async () => {
    const port = await trickling("220 ready\r\n");
    const server = { host: "127.0.0.1", port, from: "a@example.org", login: undefined, signing: undefined };
    const notice = { id: "1", subject: "Archive", severity: "notice", change: "began", text: "a", url: "" } as const;
    const sending = mailRecipient("b@example.org", server, 300).send({ id: "1", madeMs: 0, notices: [notice] });
    expect(await sending.catch(String)).to.contain("did not take the message within 300 ms");
  });

  it("from a wallet's node, while a person may take any time", async () => {
    const wallet = timedWallet({ request: () => sleep(100, "answered") }, 1);
    expect(await wallet.request({ method: "eth_getTransactionReceipt" }).catch(String)).to.contain("timed out");
    expect(await wallet.request({ method: "eth_sendTransaction" })).to.equal("answered");
  });
});
