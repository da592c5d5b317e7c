import {
  chmodSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { readCard } from "../../../server/base/cardFiles.ts";
import { readFolderSettings } from "../../../server/oracle/folder.ts";
import { runHere, type Variables } from "../../worlds/commands.ts";

const NODE = "http://127.0.0.1:9/v2/CANARY";
const FIRM = ["--name", "Firm A", "--chain-id", "84532", "--rpc", NODE];
const URLS = ["--url", "https://oracle.example.org", "--peer-url", "https://peers.example.org"];

describe("rackbond oracle init", () => {
  let root: string;
  const run = (args: string[], variables: Variables = {}) => runHere(root, variables, args);
  const init = (...args: string[]) => run(["oracle", "init", "oracle", ...args]);
  const cardIn = (folder = "oracle") => readCard(join(root, folder, "card.json"), 84_532);
  const settings = () => readFolderSettings(join(root, "oracle"))!;
  const contents = () =>
    globSync("**/*.*", { cwd: root })
      .sort()
      .map((name) => [name, readFileSync(join(root, name), "utf8")]);

  beforeEach(() => void (root = mkdtempSync(join(tmpdir(), "rackbond-init-"))));
  afterEach(() => rmSync(root, { recursive: true }));

  it("makes keys that only their owner reads, settings for production, and a card without a secret", async () => {
    const { code, out, said } = await init(...FIRM, ...URLS, "--portal-url", "https://portal.example.org");
    expect(code, said).to.equal(0);
    const keeper = readFileSync(join(root, "oracle/keeper.address"), "utf8").trim();
    expect(out).to.contain(cardIn().reportAddress).and.contain(keeper);
    expect(out + JSON.stringify(cardIn())).not.to.contain("CANARY");
    const secrets = globSync(["oracle/keys/*", "oracle/settings.json"], { cwd: root });
    expect(secrets.map((name) => statSync(join(root, name)).mode & 0o777)).to.deep.equal(Array(8).fill(0o600));
    expect(settings().all).to.include({ RACKBOND_MODE: "production" });
    expect(settings().oracle).to.include({ RACKBOND_PROXIES: "1", RACKBOND_PRIVATE_PEERS: "off" });
    expect(settings().api).to.include({ RACKBOND_DATA: "api", RACKBOND_FILES: "data/files", RACKBOND_PROXIES: "1" });
  });

  it("leaves the settings open to the group of the API's user, but never to others", async () => {
    await init(...FIRM, ...URLS);
    const file = join(root, "oracle/settings.json");
    chmodSync(file, 0o666);
    await init("--port", "3011");
    expect(statSync(file).mode & 0o777).to.equal(0o640);
  });

  it("changes nothing when it is repeated, and after a change keeps the rest and dates the card later", async () => {
    await init(...FIRM, ...URLS);
    const edited = { ...settings(), oracle: { ...settings().oracle, RACKBOND_PROXIES: 2, RACKBOND_LOG: "info" } };
    writeFileSync(join(root, "oracle/settings.json"), `${JSON.stringify(edited, null, 2)}\n`);
    const [before, card] = [contents(), cardIn()];
    expect((await run(["oracle", "init", "oracle"], { RACKBOND_RPC_URL: "http://other" })).code).to.equal(0);
    expect(contents()).to.deep.equal(before);
    await init("--peer-url", "https://moved.example.org");
    const { reportAddress, gasAddress, url } = card;
    expect(cardIn()).to.include({ reportAddress, gasAddress, url, peerUrl: "https://moved.example.org" });
    expect(cardIn().issuedAt).to.be.above(card.issuedAt);
    expect(settings()).to.deep.equal(edited);
  });

  it("writes keystores with the field that Foundry reads", async () => {
    await init(...FIRM, ...URLS);
    await run(["operator", "key", "--out", "key.json", "--password-file", "key.password"]);
    for (const file of ["oracle/keys/report.json", "oracle/keys/gas.json", "key.json"])
      expect(JSON.parse(readFileSync(join(root, file), "utf8"))).to.have.keys("address", "id", "version", "crypto");
  });

  it("leaves a folder whose passwords can be systemd's credentials", async () => {
    await init(...FIRM, ...URLS);
    mkdirSync(join(root, "credentials"));
    for (const name of ["report.password", "gas.password"]) {
      renameSync(join(root, "oracle/keys", name), join(root, "credentials", name));
      chmodSync(join(root, "credentials", name), 0o440);
    }
    const before = contents();
    expect((await init()).said).to.contain("cannot read the password file");
    const { code, said } = await run(["oracle", "init", "oracle"], {
      CREDENTIALS_DIRECTORY: join(root, "credentials"),
    });
    expect(code, said).to.equal(0);
    expect(contents()).to.deep.equal(before);
  });

  it("leaves a folder whose services warn of a field outside the sections", async () => {
    await init(...FIRM, ...URLS);
    const write = (json: object) => writeFileSync(join(root, "oracle/settings.json"), JSON.stringify(json));
    const start = async () => (await run(["oracle", "--folder", "oracle"])).said;
    expect(await start()).not.to.contain("warning");
    write({ ...settings(), RACKBOND_MAX_FEE_GWEI: "CANARY", Keeper: {}, note: "", PGPASSFILE: "file" });
    expect(await start())
      .to.match(/warning: .*"RACKBOND_MAX_FEE_GWEI" is outside the sections.*section of its service/)
      .and.match(/"Keeper" .*into the section "keeper"/)
      .and.match(/"note" .*remove it/)
      .and.match(/"PGPASSFILE" .*environment/)
      .and.contain("deployment.json is missing")
      .and.not.contain("CANARY");
    write({ ...settings(), all: { NODE_EXTRA_CA_CERTS: "file" } });
    expect(await start()).to.match(/"NODE_EXTRA_CA_CERTS" is not a setting; .*environment/);
  });

  it("leaves nothing behind when it refuses", async () => {
    for (const [wrong, text] of [
      [["--url", "http://oracle.example.org"], "HTTPS"],
      [["--name", "Firm\u0007<b>"], "name must"],
      [["--peer-port", "3010"], "two services"],
      [["--database-url", "postgres://u:CANARY/CANARY@a/d"], "write / as %2F"],
      [
        [
          "--portal-url",
          "https://portal.example.org",
          "--database-url=postgres://u@a,b/d",
          "--portal-database-url=postgres://u@b,a/d",
        ],
        "would share a database",
      ],
      [["--rpc", "CANARY"], "RACKBOND_RPC_URL"],
      [["--gas-key", "keystore:none.json?password-file=none"], "cannot read the keystore"],
      [["--gas-key", `plain:0x${"1".repeat(64)}`], "production"],
    ] as const) {
      const { code, said } = await init(...FIRM, ...URLS, ...wrong);
      expect(code).not.to.equal(0);
      expect(said).to.contain(text).and.not.contain("CANARY");
      expect(readdirSync(root)).to.deep.equal([]);
    }
  });

  it("signs with existing keys and makes none, and ignores the shell's gas key", async () => {
    const uriOf = (name: string) => `keystore:${name}.json?password-file=${name}.password`;
    await run(["oracle", "init", "first", ...FIRM, ...URLS], { RACKBOND_GAS_KEY: uriOf("none") });
    const keys = ["--report-key", uriOf("first/keys/report"), "--gas-key", uriOf("first/keys/gas")];
    for (const data of [[], ["--data", "first/data"]])
      expect((await init(...FIRM, ...URLS, ...keys, ...data)).said).to.contain("add --accept-no-mark");
    expect(readdirSync(root)).to.deep.equal(["first"]);
    expect((await run(["oracle", "init", "new", ...FIRM, ...URLS, ...keys, "--accept-no-mark"])).code).to.equal(0);
    mkdirSync(join(root, "first/data"));
    writeFileSync(join(root, "first/data/report.mark"), "");
    await init(...FIRM, ...URLS, ...keys, "--data", "first/data");
    expect(cardIn()).to.include({ reportAddress: cardIn("first").reportAddress });
    expect(readdirSync(join(root, "oracle"))).to.have.members(["card.json", "settings.json"]);
  });

  it("neither replaces a lost key, nor takes another report key, nor leaves the mark behind", async () => {
    await init(...FIRM, ...URLS);
    await run(["oracle", "init", "other", ...FIRM, ...URLS]);
    mkdirSync(join(root, "oracle/data"));
    writeFileSync(join(root, "oracle/data/report.mark"), "");
    const other = "keystore:other/keys/report.json?password-file=other/keys/report.password";
    expect((await init("--report-key", other)).said).to.contain("give a new key a new folder");
    expect((await init("--data", "elsewhere")).said).to.contain("move that folder");
    rmSync(join(root, "oracle/keys/gas.json"));
    const before = contents();
    expect((await init()).said).to.contain("cannot read the keystore");
    expect(contents()).to.deep.equal(before);
  });

  it("does not let the environment part the report key from its mark", async () => {
    await init(...FIRM, ...URLS);
    const saidWith = async (data: string) =>
      (await run(["oracle", "--folder", "oracle"], { RACKBOND_DATA: data })).said;
    expect(await saidWith("elsewhere")).to.contain("could sign an hour twice");
    expect(await saidWith("oracle/data/")).to.contain("copy the platform's deployment.json");
  });

  it("names what a folder lacks for a service, and never quotes damaged settings", async () => {
    await init(...FIRM, ...URLS);
    const saidBy = async (name: string) => (await run([name, "--folder", "oracle"])).said;
    expect(await saidBy("oracle")).to.contain("copy the platform's deployment.json");
    expect(await saidBy("api")).to.contain("--portal-url");
    writeFileSync(join(root, "oracle/settings.json"), '{ "all": { "RACKBOND_RPC_URL": CANARY } }');
    expect(await saidBy("oracle"))
      .to.contain("not JSON")
      .and.not.contain("CANARY");
  });
});
