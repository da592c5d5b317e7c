import { execFileSync, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:https";
import { createServer as createPlainServer, type AddressInfo, type Server } from "node:net";
import { join } from "node:path";
import { TLSSocket } from "node:tls";

import { expect } from "chai";
import { Command } from "commander";

import { openQuery } from "../../../server/agent/prometheusQuery.ts";
import { Failure, messageOf } from "../../../server/base/failure.ts";
import { sendOutbound } from "../../../server/base/outbound.ts";
import { connectChain } from "../../../server/chain/provider.ts";
import { mailRecipient } from "../../../server/notify/mail.ts";
import { askPeer } from "../../../server/oracle/peerRequest.ts";
import { runHere } from "../../../scripts/rehearse/runHere.ts";
import { needs } from "../../needs.ts";
import { keyFolder } from "../keys/bench.ts";

const LIMITS = { timeoutMs: 10_000, limitBytes: 100, isPrivateAllowed: true };
const faultOf = (work: Promise<unknown>) => work.then(() => "none", messageOf);

describe("a certificate that is refused", () => {
  const folder = keyFolder();
  const read = (name: string) => readFileSync(join(folder.path, name));
  const servers: Server[] = [];
  const openssl = (line: string) => execFileSync("openssl", line.split(" "), { cwd: folder.path, stdio: "ignore" });
  const serve = async (name: string, dates = "-days 2") => {
    folder.write("names", `subjectAltName=${name}\n`);
    folder.write("index", "");
    openssl(`ca -batch -config ca.conf -rand_serial -in server.csr -extfile names -out server.pem ${dates}`);
    servers.push(createServer({ key: read("server.key"), cert: read("server.pem") }).listen(0, "127.0.0.1"));
    await once(servers.at(-1)!, "listening");
    return new URL(`https://127.0.0.1:${(servers.at(-1)!.address() as AddressInfo).port}`);
  };

  before(function () {
    needs(this, spawnSync("openssl", ["version"]).status === 0, "install openssl");
    const key = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";
    openssl(`req -x509 ${key} -keyout ca.key -out ca.pem -subj /CN=Firm -days 2`);
    openssl(`req -x509 ${key} -keyout other.key -out other.pem -subj /CN=Other -days 2`);
    openssl(`req ${key} -keyout server.key -out server.csr -subj /CN=server`);
    const own = "database=index\nserial=serial\nnew_certs_dir=.\ncertificate=ca.pem\nprivate_key=ca.key";
    folder.write("ca.conf", `[ca]\ndefault_ca=own\n[own]\n${own}\ndefault_md=sha256\npolicy=any\n[any]\nCN=supplied\n`);
  });
  after(() => {
    for (const server of servers) server.close();
    folder.remove();
  });

  it("for its authority gets the same remedy from every client", async () => {
    const url = await serve("IP:127.0.0.1");
    const faults = await Promise.all(
      [
        sendOutbound(url, LIMITS),
        connectChain(url.href, 84_532, { attemptCount: 1 }),
        askPeer({ base: url.origin, path: "keys", signal: AbortSignal.timeout(LIMITS.timeoutMs) }),
        openQuery({ url: url.href })("up", { time: 0 }),
      ].map(faultOf),
    );
    for (const fault of faults) expect(fault).to.match(/set NODE_EXTRA_CA_CERTS.*a public one$/);
    expect(await faultOf(sendOutbound(url, { ...LIMITS, tls: { ca: read("other.pem") } }))).to.contain(
      "the given file",
    );
  });

  it("by a mail server gets it too", async () => {
    await serve("IP:127.0.0.1");
    const server = createPlainServer((socket) => {
      socket.on("error", () => undefined).write("220 ready\r\n");
      socket.on("data", (line) => {
        if (!String(line).startsWith("STARTTLS")) return void socket.write("250-ready\r\n250 STARTTLS\r\n");
        socket.removeAllListeners("data").write("220 go\r\n");
        const own = { isServer: true, key: read("server.key"), cert: read("server.pem") };
        new TLSSocket(socket, own).on("error", () => undefined);
      });
    });
    servers.push(server.listen(0, "127.0.0.1"));
    await once(server, "listening");
    // This address leads to loopback, but the channel demands TLS for it.
    const place = { host: "0.0.0.0", port: (server.address() as AddressInfo).port };
    const channel = mailRecipient("to@example.org", {
      ...place,
      from: "from@example.org",
      login: undefined,
      signing: undefined,
    });
    const sending = channel.sendLetter!({ id: "1", madeMs: 0, subject: "", text: "" });
    expect(await faultOf(sending)).to.contain("set NODE_EXTRA_CA_CERTS");
  });

  it("by the archive's bucket is named by a command, which shows a failure's details", async () => {
    const command = new Command().action(() => {
      throw new Failure("Archive_Away", "the archive does not answer", { cause: "CERT_HAS_EXPIRED" });
    });
    const { said } = await runHere(folder.path, {}, [], () => Promise.resolve(command));
    expect(said).to.contain("(CERT_HAS_EXPIRED)");
  });

  it("for its dates or its name gets a remedy of its own", async () => {
    for (const [name, dates, remedy] of [
      ["IP:127.0.0.1", "-startdate 20000101000000Z -enddate 20010101000000Z", /CERT_HAS_EXPIRED: .*renew it/],
      ["IP:127.0.0.1", "-startdate 20900101000000Z -enddate 20910101000000Z", /not valid yet; check .* clock/],
      ["DNS:other.invalid", undefined, /for another name/],
    ] as const) {
      const fault = await faultOf(sendOutbound(await serve(name, dates), { ...LIMITS, tls: { ca: read("ca.pem") } }));
      expect(fault).to.match(remedy).and.not.contain("NODE_EXTRA_CA_CERTS");
    }
  });
});
