import tls from "node:tls";

import { expect } from "chai";

import { freePort } from "../../../server/base/freePort.ts";
import { checkCertificates } from "../../../server/cli/oracle/serviceCheck.ts";
import type { OracleCard } from "../../../server/protocol/oracleCards.ts";
import { judgeCertificates, readCertificates } from "../../../server/status/certificates.ts";
import { openDatedCertificates } from "../../worlds/datedCertificates.ts";

describe("the certificates of a network", () => {
  let dated: ReturnType<typeof openDatedCertificates>;
  beforeEach(() => (dated = openDatedCertificates()));
  afterEach(() => dated.close());

  const serve = async (ageDays: number, leftDays: number) =>
    (await dated.openProxy(`http://127.0.0.1:${await freePort()}`, dated.issue(ageDays, leftDays))).url;
  const judge = async (url: string, isPrivateAllowed = true) =>
    judgeCertificates(await readCertificates([{ name: "it", url, isPrivateAllowed }])).map(
      ({ state, text }) => `${state} ${text}`,
    );

  for (const [ageDays, leftDays, line] of [
    [60, 30.5, "ok the first to expire, that of it, lasts 30 days"],
    [350, 15.5, "ok the first to expire, that of it, lasts 15 days"],
    [77, 13.5, "warn the certificate of it expires in 13 days"],
    [4, 2.5, "ok the first to expire, that of it, lasts 2 days"],
    [5, 1.02, "warn the certificate of it expires in 24 hours"],
    [90, -2.5, "warn the certificate of it expired 2 days ago"],
  ] as const)
    it(`judges one that is ${ageDays} days old and has ${leftDays} left`, async () => {
      expect(await judge(await serve(ageDays, leftDays))).to.deep.equal([line]);
    });

  it("does not follow a card into a private network, and says nothing of plain http", async () => {
    expect((await judge(await serve(1, 90), false)).join()).to.match(/^warn not checked for it/);
    expect(await judge(`http://127.0.0.1:${await freePort()}`)).to.deep.equal([]);
  });

  it("fails `oracle check` if one has expired or is refused, but not before the first start", async () => {
    const card = { url: await serve(80, 10), peerUrl: await serve(90, -1) } as OracleCard;
    const check = async (isStarted: boolean) =>
      (await checkCertificates({ signer: "", card, name: "it" }, isStarted)).map((one) => `${one.state} ${one.text}`);
    expect((await check(true)).join("\n")).to.match(
      /^warn .*public port.* expires in .*\nfail .*peer port.*has expired/,
    );
    expect((await check(false)).join("\n")).to.not.match(/^fail/m);
    tls.setDefaultCACertificates(tls.rootCertificates.slice(0, 1));
    expect((await check(true))[0]).to.match(/^fail .*public port.*NODE_EXTRA_CA_CERTS/);
  });
});
