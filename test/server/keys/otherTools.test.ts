import { mkdirSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { decryptKeystoreJson, encryptKeystoreJson } from "ethers";

import { encryptKeystore } from "../../../server/keys/keystore.ts";
import { readSecret } from "../../../server/keys/secrets.ts";
import { openSigner } from "../../../server/keys/signer.ts";
import { ADDRESS, KEY, PASSWORD, PRODUCTION, failureOf, keyFolder } from "./bench.ts";

const ACCOUNT = { address: ADDRESS, privateKey: KEY.privateKey };
const QUICK = { scrypt: { N: 16 } };
const WIDE = "ｐａｓｓ１２３　ｷﾝｺµ²";

describe("keys and other tools", () => {
  const folder = keyFolder();
  after(() => folder.remove());
  afterEach(() => delete process.env["CREDENTIALS_DIRECTORY"]);

  const open = (json: string, password: string) =>
    openSigner(
      `keystore:${folder.write("key.json", json)}?password-file=${folder.write("word", password)}`,
      PRODUCTION,
    );

  it("opens a keystore whether its maker normalised the password, took its bytes, or trimmed its file", async () => {
    for (const [used, file] of [
      [WIDE, `${WIDE}\n`],
      [Buffer.from(WIDE), `${WIDE}\n`],
      [Buffer.from(`${WIDE} `), `${WIDE} \n`],
      [Buffer.from(WIDE), `${WIDE}　 \n\n`],
    ] as const) {
      const json = await encryptKeystoreJson(ACCOUNT, used, QUICK);
      expect((await open(json, file)).address).to.equal(ADDRESS);
      expect((await failureOf(() => open(json, `x${file}`))).code).to.equal("Key_WrongPassword");
    }
  });

  it("writes a keystore under the bytes that cast takes from the password's file", async () => {
    const json = await encryptKeystore(ACCOUNT, `${WIDE} `, QUICK);
    expect((await decryptKeystoreJson(json, Buffer.from(WIDE))).address).to.equal(ADDRESS);
    expect((await open(json, `${WIDE} \n`)).address).to.equal(ADDRESS);
  });

  it("reads a secret of mode 0440 only directly among systemd's credentials", async () => {
    mkdirSync(join(folder.path, "credentials/below"), { recursive: true });
    process.env["CREDENTIALS_DIRECTORY"] = join(folder.path, "credentials/");
    const read = (name: string, mode: number) => readSecret(folder.write(name, PASSWORD, mode), "the password");
    expect(read("credentials/own", 0o440)).to.equal(PASSWORD);
    for (const [name, mode] of [
      ["credentials/public", 0o444],
      ["credentials/writable", 0o460],
      ["credentials/below/own", 0o440],
      ["beside", 0o440],
    ] as const)
      expect((await failureOf(() => read(name, mode))).code, name).to.equal("Key_FileOpen");
  });
});
