import { execFileSync } from "node:child_process";
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";

import { expect } from "chai";

import { isSignedBy, keyOf } from "../../../server/attestation/nodekey.ts";
import { scaledMs } from "../../../server/base/timeLimit.ts";
import { openNodeSigner } from "../../../server/keys/nodeSigner.ts";
import { loadPkcs11, type Handle, type Library } from "../../../server/keys/pkcs11Library.ts";
import { openSigner } from "../../../server/keys/signer.ts";
import { PRODUCTION, failureOf, keyFolder, signerOf } from "./bench.ts";
import { needs } from "../../needs.ts";

const MODULE = "/usr/lib/softhsm/libsofthsm2.so";
const PIN = "739204";
const SO_PIN = "88112233";
const PREIMAGE = new Uint8Array(66).fill(9);

describe("keys in a PKCS#11 token (SoftHSM2)", function () {
  this.timeout(120_000);
  const folder = keyFolder();
  const before_ = process.env.SOFTHSM2_CONF;
  let pinFile: string;

  const tool = (...args: string[]) => {
    execFileSync("pkcs11-tool", ["--module", MODULE, ...args], { stdio: "pipe", timeout: scaledMs(20_000) });
  };
  const generate = (label: string, id: string, curve: string) =>
    tool(
      ...["--token-label", "oracle", "--login", "--pin", PIN, "--keypairgen", "--key-type", `EC:${curve}`],
      ...["--label", label, "--id", id],
    );

  before(async function () {
    const isHere = existsSync(MODULE) && existsSync("/usr/bin/pkcs11-tool");
    needs(this, isHere, "install Debian's softhsm2 and opensc");
    needs(this, await loadPkcs11().then(Boolean, () => false), "install a C++ compiler, and run npm ci for pkcs11js");
    const tokens = join(folder.path, "tokens");
    execFileSync("mkdir", [tokens]);
    const conf = folder.write(
      "softhsm2.conf",
      `directories.tokendir = ${tokens}\nobjectstore.backend = file\nlog.level = ERROR\n`,
    );
    process.env.SOFTHSM2_CONF = conf;
    execFileSync("softhsm2-util", ["--init-token", "--free", "--label", "oracle", "--pin", PIN, "--so-pin", SO_PIN]);
    generate("report", "01", "secp256k1");
    generate("node", "02", "prime256v1");
    generate("twin", "03", "secp256k1");
    generate("twin", "04", "secp256k1");
    pinFile = folder.write("pin", `${PIN}\n`);
  });
  after(() => {
    if (before_ === undefined) delete process.env.SOFTHSM2_CONF;
    else process.env.SOFTHSM2_CONF = before_;
    folder.remove();
  });

  const uri = (place: string, pin = pinFile) => `pkcs11:${place}?module-path=${MODULE}&pin-source=file:${pin}`;
  const refusal = async (text: string) => {
    const { code, message, stack } = await failureOf(() => openSigner(text, PRODUCTION));
    expect(`${message} ${stack}`).not.to.contain(PIN);
    return `${code}: ${message}`;
  };
  /** A second handle on the module in this process. Closing sessions through it affects every user. */
  const module = () => {
    const library = createRequire(import.meta.url)("pkcs11js") as Library;
    const api = new library.PKCS11();
    api.load(MODULE);
    return { library, api, slot: api.C_GetSlotList(true)[0]! };
  };

  it("a report key signs keccak256, low s, and recovers to its address", async () => {
    const signer = await openSigner(uri("token=oracle;object=report"), PRODUCTION);
    for (let i = 0; i < 20; i++) {
      const preimage = PREIMAGE.with(0, i);
      expect(signerOf(preimage, await signer.sign(preimage))).to.equal(signer.address);
    }
    const byId = await openSigner(uri("token=oracle;id=%01"), PRODUCTION);
    expect(byId.address).to.equal(signer.address);
    await Promise.all([signer.close(), byId.close()]);
  });

  for (const [token, refusedFlag, code] of [
    ["has no read-only sessions, as AWS CloudHSM", 0, "CKR_FUNCTION_FAILED"],
    ["is write-protected", 2, "CKR_TOKEN_WRITE_PROTECTED"],
  ] as const)
    it(`a key signs on a token that ${token}, also after its session was lost`, async () => {
      const library = await loadPkcs11();
      const shared = library.PKCS11.prototype as { C_OpenSession: (slot: Handle, flags: number) => Handle };
      const open = shared.C_OpenSession;
      shared.C_OpenSession = function (asked, flags) {
        if ((flags & library.CKF_RW_SESSION) === refusedFlag) throw new Error(code);
        return open.call(this, asked, flags);
      };
      try {
        const signer = await openSigner(uri("token=oracle;object=report"), PRODUCTION);
        module().api.C_CloseAllSessions(module().slot);
        expect(signerOf(PREIMAGE, await signer.sign(PREIMAGE))).to.equal(signer.address);
        await signer.close();
      } finally {
        shared.C_OpenSession = open;
      }
    });

  it("signatures asked for at once are all made", async () => {
    const signer = await openSigner(uri("token=oracle;object=report"), PRODUCTION);
    const preimages = Array.from({ length: 16 }, (_, i) => PREIMAGE.with(0, i));
    const signatures = await Promise.all(preimages.map((preimage) => signer.sign(preimage)));
    signatures.forEach((signature, i) => expect(signerOf(preimages[i]!, signature)).to.equal(signer.address));
    await signer.close();
  });

  it("a node key signs readings that verify under its point, low s", async () => {
    const signer = await openNodeSigner(uri("token=oracle;object=node"), PRODUCTION);
    for (let i = 10; i < 30; i++) {
      const hash = `0x${i.toString(16).repeat(32)}` as const;
      expect(isSignedBy(keyOf(signer.point), hash, await signer.sign(hash))).to.equal(true);
    }
    await signer.close();
  });

  describe("a lost session", () => {
    it("is opened again after the token closed it, after a logout, and after someone else ended the module", async () => {
      const signer = await openSigner(uri("token=oracle;object=report"), PRODUCTION);
      const faults = [
        () => module().api.C_CloseAllSessions(module().slot),
        () => {
          const { api, library, slot } = module();
          const session = api.C_OpenSession(slot, library.CKF_SERIAL_SESSION);
          api.C_Logout(session);
          api.C_CloseSession(session);
        },
        () => module().api.C_Finalize(),
      ];
      for (const fault of faults) {
        fault();
        expect(signerOf(PREIMAGE, await signer.sign(PREIMAGE)), String(fault)).to.equal(signer.address);
      }
      await signer.close();
    });

    it("does not retry a PIN that is now refused, because the token would lock", async () => {
      const pin = folder.write("changing", PIN);
      const signer = await openSigner(uri("token=oracle;object=report", pin), PRODUCTION);
      writeFileSync(pin, "000000");
      module().api.C_CloseAllSessions(module().slot);
      const first = await failureOf(() => signer.sign(PREIMAGE));
      expect(first.code).to.equal("Key_PinRefused");
      writeFileSync(pin, PIN);
      expect(await failureOf(() => signer.sign(PREIMAGE))).to.equal(first);
      await signer.close();
    });

    it("that finds another key under the name signs nothing", async () => {
      generate("fleeting", "09", "secp256k1");
      const signer = await openSigner(uri("token=oracle;object=fleeting"), PRODUCTION);
      const remove = (type: string) =>
        tool(
          "--token-label",
          "oracle",
          "--login",
          "--pin",
          PIN,
          "--delete-object",
          "--type",
          type,
          "--label",
          "fleeting",
        );
      remove("privkey");
      remove("pubkey");
      generate("fleeting", "09", "secp256k1");
      module().api.C_CloseAllSessions(module().slot);
      expect((await failureOf(() => signer.sign(PREIMAGE))).code).to.equal("Key_Changed");
      await signer.close();
      remove("privkey");
      remove("pubkey");
    });

    it("that finds the token gone says so, and signs when it is back", async () => {
      const signer = await openSigner(uri("token=oracle;object=report"), PRODUCTION);
      const conf = process.env.SOFTHSM2_CONF;
      process.env.SOFTHSM2_CONF = folder.write("empty.conf", `directories.tokendir = ${folder.path}/none\n`);
      module().api.C_Finalize();
      expect((await failureOf(() => signer.sign(PREIMAGE))).code).to.match(/Key_(TokenAway|NoToken)/);
      process.env.SOFTHSM2_CONF = conf;
      try {
        module().api.C_Finalize();
      } catch {
        // It did not come up with no tokens.
      }
      expect(signerOf(PREIMAGE, await signer.sign(PREIMAGE))).to.equal(signer.address);
      await signer.close();
    });
  });

  describe("refuses", () => {
    it("a label that is not there, a token that is not there, two keys of one label", async () => {
      expect(await refusal(uri("token=oracle;object=other"))).to.match(/^Key_NotFound: .*no such private key/);
      expect(await refusal(uri("token=other;object=report"))).to.match(/^Key_NoToken/);
      expect(await refusal(uri("token=oracle;object=twin"))).to.match(/^Key_Ambiguous: .*add id=/);
      const one = await openSigner(uri("token=oracle;object=twin;id=%04"), PRODUCTION);
      await one.close();
    });

    it("a key of the other curve", async () => {
      expect(await refusal(uri("token=oracle;object=node"))).to.contain("is not on the curve secp256k1");
      const failure = await failureOf(() => openNodeSigner(uri("token=oracle;object=report"), PRODUCTION));
      expect(failure.message).to.contain("is not on the curve P-256");
    });

    it("a wrong PIN, a PIN that others may read, one in the URI, none", async () => {
      expect(await refusal(uri("token=oracle;object=report", folder.write("wrong", "111111")))).to.match(
        /^Key_PinRefused/,
      );
      expect(await refusal(uri("token=oracle;object=report", folder.write("open", PIN, 0o644)))).to.contain(
        "mode 0644",
      );
      expect(await refusal(`pkcs11:token=oracle;object=report?module-path=${MODULE}&pin-value=${PIN}`)).to.match(
        /^Config_Key/,
      );
      expect(await refusal(`pkcs11:token=oracle;object=report?module-path=${MODULE}`)).to.contain("pin-source");
    });

    it("an invalid module, and a URI without a token, a key or a module", async () => {
      const bad = folder.write("no.so", "no library");
      expect(await refusal(`pkcs11:token=a;object=b?module-path=${bad}&pin-source=file:${pinFile}`)).to.match(
        /^Key_NoModule/,
      );
      expect(await refusal(uri("object=report"))).to.contain("needs token=");
      expect(await refusal(uri("token=oracle"))).to.contain("object= or id=");
      expect(await refusal(uri("token=oracle;object=a;slot=1"))).to.contain("the attributes of a pkcs11: URI are");
      expect(await refusal(uri("token=oracle;id=01"))).to.contain("%XX");
      expect(await refusal(`pkcs11:token=oracle;object=report?pin-source=file:${pinFile}`)).to.contain("module-path");
      rmSync(bad);
    });
  });
});
