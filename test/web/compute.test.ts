import { expect } from "chai";
import { accessKeyIn } from "../../server/actions/compute/accessKey.ts";
import { INTERFACES } from "../../server/protocol/contracts.ts";
import { COMPUTE_REFUSALS } from "../../server/wording/refusals/compute.ts";
import { sentenceOf } from "../../server/wording/refusals/telling.ts";
import { typedCount } from "../../server/wording/typedAmount.ts";
import { JAPANESE_COMPUTE_REFUSALS } from "../../web/words/computeRefusals.ts";

const KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl";

describe("the compute market's forms", () => {
  it("read a count from digits only, so that no separator makes it wrong by a thousand", () => {
    expect(["8", " 1000 ", "１６"].map((text) => typedCount(text, 1, 4096))).to.deep.equal([8, 1000, 16]);
    for (const text of ["1.000", "1,000", "1 000", "1e3", "-1", "0", "4097", ""])
      expect(typedCount(text, 1, 4096), text).to.equal(undefined);
  });

  it("publish a public key without its comment, and nothing else", () => {
    expect(accessKeyIn(` ${KEY} somebody@example.com\n`)).to.deep.equal({ key: KEY });
    expect(accessKeyIn("-----BEGIN OPENSSH PRIVATE KEY-----\nb3Bl")).to.deep.equal({ fault: "Private" });
    expect(accessKeyIn(`ssh-rsa AAAA${"B".repeat(1024)}`)).to.deep.equal({ fault: "TooLong" });
    for (const text of [`0x${"1".repeat(64)}`, `command="sh" ${KEY}`, ""])
      expect(accessKeyIn(text), text).to.deep.equal({ fault: "Malformed" });
  });

  it("read a key with a tab, one that is broken into lines, and the file that PuTTYgen saves", () => {
    const [type, data] = KEY.split(" ") as [string, string];
    const pieces = [data.slice(0, 56), data.slice(56)];
    const header = ["---- BEGIN SSH2 PUBLIC KEY ----", 'Comment: "work \\', 'laptop"'];
    const texts = [
      `\ufeff${type}\t${data}\twork`,
      `${type}\n${pieces.join("\r\n")} work`,
      `${type} ${pieces.join(" ")} work`,
      [...header, ...pieces, "---- END SSH2 PUBLIC KEY ----"].join("\r\n"),
    ];
    for (const text of texts) expect(accessKeyIn(text), text).to.deep.equal({ key: KEY });
  });

  it("name the true cause for a key that cannot be used", () => {
    const texts = {
      Several: `${KEY} work\n${KEY}`,
      Damaged: KEY.slice(0, -4),
      OtherType: KEY.replace(" ", "-cert-v01@openssh.com "),
      Pem: "-----BEGIN PUBLIC KEY-----",
    };
    for (const [fault, text] of Object.entries(texts)) expect(accessKeyIn(text)).to.deep.equal({ fault });
  });

  it("tell each refusal in Japanese too, from the facts that its error has", () => {
    const asset = { symbol: "tUSD", decimalCount: 6 };
    for (const code of Object.keys(COMPUTE_REFUSALS)) {
      const [error] = Object.values(INTERFACES).flatMap((contract) => contract.getError(code) ?? []);
      const facts = Object.fromEntries((error?.inputs ?? []).map(({ name }) => [name, "1"]));
      if (error !== undefined)
        expect(sentenceOf(JAPANESE_COMPUTE_REFUSALS, { code, facts }, { asset }), code).to.match(/。$/);
    }
  });
});
