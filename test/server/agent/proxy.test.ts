import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";

import { expect } from "chai";

import { bundle } from "../../../scripts/packages/bundle.ts";
import { demandNodeProxy } from "../../../server/base/outbound.ts";
import { needs } from "../../needs.ts";

const BAD = /HTTPS_PROXY cannot be used for prom.corp.test: .*; correct it, or add this host to NO_PROXY$/;
const OLD = /^Node 20.* cannot reach prom.corp.test through HTTPS_PROXY; use Node 24/;
const NAMES = ["*", "prom.corp.test", "corp.test", ".corp.test", "*.corp.test", "CORP.TEST", ".prom.corp.test"];

/** Makes every name resolve to this machine. */
const LOOPBACK_NAMES = `require("node:dns").lookup = (_, options, done = options) =>
  options.all ? done(null, [{ address: "127.0.0.1", family: 4 }]) : done(null, "127.0.0.1", 4);`;

const CASES: readonly (readonly [proxy: string, noProxy: string, way: string | RegExp])[] = [
  ...["http://PLAIN", "PLAIN", "HTTP://PLAIN/", "https://TLS"].map((proxy) => [proxy, "", "proxy"] as const),
  ["http://me:p%40ss@PLAIN", "", "proxy me:p@ss"],
  ...["http://CORP%5Cme:100%@PLAIN", "http://me:se#cret@PLAIN", "socks5://PLAIN", "socks5h://PLAIN"].map(
    (proxy) => [proxy, "", BAD] as const,
  ),
  ...[...NAMES, "prom.corp.test:PORT", "corp.test:PORT", "a.test corp.test"].map(
    (names) => ["http://PLAIN", names, "direct"] as const,
  ),
  ...["orp.test", "corp.test:1"].map((names) => ["http://PLAIN", names, "proxy"] as const),
  ["socks5://PLAIN", "corp.test", "direct"],
];

describe("Finding: a query went around HTTPS_PROXY without a word", () => {
  let folder: string;

  before(async function () {
    folder = mkdtempSync(join(tmpdir(), "rackbond-proxy-"));
    needs(this, spawnSync("openssl", ["version"]).status === 0, "install openssl");
    const words = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=store -keyout -
      -addext subjectAltName=DNS:prom.corp.test,IP:127.0.0.1`;
    writeFileSync(join(folder, "pem"), execFileSync("openssl", words.split(/\s+/), { stdio: "pipe" }));
    writeFileSync(join(folder, "names.cjs"), LOOPBACK_NAMES);
    const program = JSON.stringify(join(import.meta.dirname, "proxyCases.ts"));
    const cases = JSON.stringify(CASES.map((one) => one.slice(0, 2)));
    writeFileSync(join(folder, "entry.js"), `import { printWays } from ${program}; printWays("pem", ${cases});`);
    writeFileSync(join(folder, "main.cjs"), (await bundle(process.cwd(), join(folder, "entry.js"), [])).code);
  });
  after(() => rmSync(folder, { recursive: true, force: true }));

  const expectWays = (node: string, wayOf: (way: string | RegExp) => string | RegExp) => {
    const env = { NODE_EXTRA_CA_CERTS: join(folder, "pem") };
    const ways = JSON.parse(
      execFileSync(node, ["-r", "./names.cjs", "main.cjs"], { cwd: folder, env, encoding: "utf8" }),
    ) as string[];
    for (const [place, [proxy, noProxy, given]] of CASES.entries()) {
      const way = wayOf(given);
      if (typeof way === "string") expect(ways[place], `${proxy} ${noProxy}`).to.equal(way);
      else expect(ways[place], `${proxy} ${noProxy}`).to.match(way);
    }
  };

  it("goes through it, is named in NO_PROXY, or is refused with a remedy", () => {
    expectWays(process.execPath, (way) => way);
  });

  it("is refused on Node 20, which has no proxies, unless NO_PROXY names it", function () {
    const node = process.env["PATH"]!.split(delimiter)
      .map((path) => join(path, "node"))
      .find((file) => existsSync(file) && execFileSync(file, ["-v"], { encoding: "utf8" }).startsWith("v20."));
    needs(this, node !== undefined, "put Node 20 on the PATH");
    expectWays(node!, (way) => (typeof way === "string" && way.startsWith("proxy") ? OLD : way));
  });

  it("is refused for the chain's node and an oracle's peers too, if Node's own agent would pass the proxy over", () => {
    const demand = (HTTPS_PROXY: string) => () =>
      demandNodeProxy(new URL("https://prom.corp.test"), { NODE_USE_ENV_PROXY: "1", HTTPS_PROXY });
    for (const proxy of ["socks5://proxy.test", "HTTP://proxy.test", "proxy.test:3128"])
      expect(demand(proxy)).to.throw(BAD);
    expect(demand("http://proxy.test")).to.not.throw();
  });
});
