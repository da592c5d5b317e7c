import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { toQuantity } from "ethers";

import { pagesDownFrom, topicOfIds } from "../../../server/actions/ids.ts";
import { explainCertificate } from "../../../server/base/certificates.ts";
import { Failure, codeOf, messageOf } from "../../../server/base/failure.ts";
import { auditFailureOf, demandHttp } from "../../../server/chain/auditNode.ts";
import { keptAnswers } from "../../../server/chain/keptAnswers.ts";
import { Unreachable } from "../../../server/chain/rpc.ts";
import { idsUpTo, readInPages } from "../../../server/protocol/pages.ts";
import { portalParts } from "../../../server/protocol/portalParts.ts";

describe("a list that strangers can lengthen", () => {
  it("is read whole and in order, 200 items at a time", async () => {
    let [openCount, mostCount] = [0, 0];
    const read = async (item: bigint) => {
      mostCount = Math.max(mostCount, ++openCount);
      await Promise.resolve();
      openCount--;
      return item;
    };
    expect(await readInPages(idsUpTo(401), read)).to.deep.equal(idsUpTo(401n));
    expect([mostCount, idsUpTo(2)]).to.deep.equal([200, [1n, 2n]]);
  });

  it("has each id once in the pages from its end", () => {
    for (const count of [0, 200, 401]) {
      const pages = [...pagesDownFrom(BigInt(count))];
      expect(pages.flat()).to.deep.equal(idsUpTo(count).toReversed());
      expect(pages).to.have.length(Math.ceil(count / 200));
    }
  });

  it("is searched without a topic above 500 ids", () => {
    expect(topicOfIds(new Set(idsUpTo(500)))).to.have.length(500);
    expect(topicOfIds(new Set(idsUpTo(501)))).to.equal(null);
  });
});

describe("the parts of a portal's answer for blocks 10 to 19", () => {
  /** `findEnd` gives the end that the portal names for a search that is too large. */
  async function listParts(findEnd: (from: number, to: number) => unknown, code = "Chain_SearchTooLarge") {
    const ask = ({ fromBlock, toBlock }: { fromBlock: string; toBlock: string }) => {
      const end = findEnd(Number(fromBlock), Number(toBlock));
      const refusal = Object.assign(new Error("refused"), { code, facts: { toBlock: end } });
      return end === false ? Promise.resolve([]) : Promise.reject(refusal);
    };
    const parts = [];
    for await (const part of portalParts(ask, { fromBlock: toQuantity(10), toBlock: toQuantity(19) }))
      parts.push(`${Number(part.fromBlock)}-${Number(part.toBlock)}`);
    return parts.join(" ");
  }

  it("have each block once", async () => {
    expect(await listParts((from, to) => to - from > 3 && from + 3)).to.equal("10-13 14-17 18-19");
    expect(await listParts((from, to) => from === 10 && to > 10 && 10)).to.equal("10-10 11-19");
  });

  it("are refused if their end is not inside the search, or for any other reason", async () => {
    const once = (end: unknown) => (from: number, to: number) => from === 10 && to === 19 && end;
    for (const end of [9, 19, 12.5, undefined])
      expect(await listParts(once(end)).catch(messageOf), String(end)).to.equal("refused");
    expect(await listParts(once(12), "Chain_BudgetSpent").catch(messageOf)).to.equal("refused");
  });
});

describe("the answers that are kept of old blocks", () => {
  let folder: string;
  beforeEach(() => (folder = mkdtempSync(join(tmpdir(), "rackbond-kept-"))));
  afterEach(() => rmSync(folder, { recursive: true }));

  /** One run that asks for a key in each of these parts. The node has no answer to `none`. */
  async function run(...questions: [part: number, key: string][]) {
    const [asked, said, answers] = [[], [], []] as [string[], string[], unknown[]];
    const kept = keptAnswers(join(folder, "part"), "filings", (line) => said.push(line));
    const ask = (key: string) => (asked.push(key), Promise.resolve(key === "none" ? undefined : key.toUpperCase()));
    for (const [part, key] of questions) answers.push(...(await kept.answersTo(part, [key], ask)));
    await kept.save();
    return { asked, answers, said: said.map((line) => /earlier run|is damaged|cannot be kept/.exec(line)![0]) };
  }

  it("spare the node a second question, unless it had no answer", async () => {
    expect(await run([1, "a"], [1, "a"], [1, "none"], [2, "b"])).to.deep.include({
      asked: ["a", "none", "b"],
      said: [],
    });
    expect(await run([2, "b"], [1, "none"], [1, "a"], [1, "b"])).to.deep.equal({
      asked: ["none", "b"],
      answers: ["B", undefined, "A", "B"],
      said: ["earlier run"],
    });
  });

  it("are asked again if their file is damaged", async () => {
    writeFileSync(join(folder, "part1"), '0\n[["a","forged"]]');
    expect(await run([1, "a"])).to.deep.equal({ asked: ["a"], answers: ["A"], said: ["is damaged"] });
  });

  it("are still given if they cannot be written, which is said once", async () => {
    rmSync(folder, { recursive: true });
    expect(await run([1, "a"], [2, "b"])).to.deep.include({ answers: ["A", "B"], said: ["cannot be kept"] });
    mkdirSync(folder);
  });
});

describe("the failures of an audit's node", () => {
  const away = (fault: Unreachable["fault"]) => new Unreachable({ where: "node" } as never, "why", true, fault);
  const saying = (message: string) => Object.assign(new Error(message), { error: { code: -32_000, message } });
  for (const [title, error, expected] of [
    ["silence", away("silent"), "Url_NoAnswer"],
    ["a certificate that is not trusted", away("untrusted"), "Url_NoAnswer"],
    ["an answer that is too long", away("tooLong"), "Url_TooLong"],
    ["an answer that is no JSON", away("noJson"), "Audit_BadRpc"],
    ["a refusal", away("refused"), "Audit_RpcError"],
    ["a refusal by all nodes", new Failure("Chain_Unreachable", "busy; wait"), "Audit_RpcError"],
    ["a node's own error", saying("invalid params"), "Audit_RpcError"],
    ["pruned history", saying("pruned history unavailable"), "Chain_NoHistory"],
    ["a node that is late", saying("header not found"), "Chain_NoHistory"],
    ["a failure with another code", new Failure("Chain_Rejected", "no", { cause: saying("no") }), "Chain_Rejected"],
    ["a fault of the program", new TypeError("no"), undefined],
  ] as const)
    it(`give ${title} the code ${expected ?? "that it has"}`, () =>
      expect(codeOf(auditFailureOf(error, "eth_call"))).to.equal(expected));

  it("begin with an address that is not HTTP", () => {
    for (const address of ["http://localhost", "https://localhost"]) demandHttp(address);
    expect(() => demandHttp("localhost")).to.throw("is not a URL");
    expect(() => demandHttp("ws://localhost")).to.throw("must begin with https://");
  });
});

describe("the refusal of a server's certificate", () => {
  for (const [code, message, remedy] of [
    ["UNABLE_TO_VERIFY_LEAF_SIGNATURE", "unable to verify the first certificate", "set NODE_EXTRA_CA_CERTS"],
    ["UNABLE_TO_GET_ISSUER_CERT_LOCALLY", "unable to get local issuer certificate", "set NODE_EXTRA_CA_CERTS"],
    ["DEPTH_ZERO_SELF_SIGNED_CERT", "self-signed certificate", "set NODE_EXTRA_CA_CERTS"],
    ["CERT_HAS_EXPIRED", "certificate has expired", "renew it"],
    ["CERT_NOT_YET_VALID", "certificate is not yet valid", "wait until it is"],
    ["ERR_TLS_CERT_ALTNAME_INVALID", "Hostname/IP does not match certificate's altnames", "use a name that it lists"],
  ] as const)
    it(`is explained by the code ${code}, or by its message alone`, () => {
      const explained = explainCertificate(new Error(message));
      expect(explained).to.contain(remedy);
      expect(explainCertificate(Object.assign(new Error("failed"), { code }))).to.equal(`${code}: ${explained}`);
    });

  it("names a connection's own file of authorities, and explains no other error", () => {
    expect(explainCertificate(new Error("self-signed certificate"), "ca.pem")).to.contain(
      "add its certificate to ca.pem",
    );
    expect(
      [new Error("connection refused"), "certificate has expired"].map((error) => explainCertificate(error)),
    ).to.deep.equal([undefined, undefined]);
  });
});
