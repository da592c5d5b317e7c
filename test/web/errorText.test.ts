import { expect } from "chai";
import { AbiCoder, makeError } from "ethers";

import { FileFault } from "../../server/protocol/files/text.ts";
import { Refusal } from "../../server/protocol/refusal.ts";
import { explained } from "../../server/wording/refusals/explain.ts";
import { sentenceText } from "../../web/format.ts";
import { failureOf } from "../../web/wallet/chain.ts";
import { buildPortal, readText, type Drawing } from "./rendering.ts";

const SOURCE = `
import { Failure } from "/web/action/Failure.tsx";
import { Problem } from "/web/components/States.tsx";
export { fetchAnswer, problemOf } from "/web/api/api.tsx";
export const failure = (failure) => h(Failure, { failure });
export const problem = (problem) => h(Problem, { problem });`;

interface Parts {
  failure(failure: unknown): unknown;
  problem(problem: unknown): unknown;
  fetchAnswer(path: string): Promise<unknown>;
  problemOf(error: unknown): unknown;
}

function catchError(work: () => unknown): unknown {
  try {
    return work();
  } catch (error) {
    return error;
  }
}

describe("portal: an error", () => {
  let portal: Drawing & Parts;
  before(async () => void (portal = await buildPortal(SOURCE)));

  const inDialog = (error: unknown, language = "en") =>
    readText(portal.html(portal.failure(failureOf(error)), language));
  async function onPage(body: object, language = "en") {
    const realFetch = globalThis.fetch;
    globalThis.fetch = () => Promise.resolve(Response.json(body, { status: 400 }));
    const problem = await portal.fetchAnswer("/v1/lots").catch((error: unknown) => error);
    globalThis.fetch = realFetch;
    return readText(portal.html(portal.problem(problem), language));
  }

  it("of the API's validation is a sentence in the page's language", async () => {
    const rule = 'must match pattern "^(0|[1-9][0-9]*)$"';
    for (const [at, english, japanese] of [
      ["params/epoch", "There are no records for this date", "この日時の記録はありません"],
      ["params/lotId", "This is not a valid number", "有効な番号ではありません"],
      ["params/address", "This is not an address", "アドレスの形式"],
      ["body/terms/0/rent", "A value is not valid", "無効な値があります"],
    ] as const) {
      const body = { code: "Request_Invalid", detail: `${at} ${rule}`, faults: [{ at, rule }] };
      expect(await onPage(body))
        .to.contain(english)
        .and.not.match(/pattern|\//);
      expect(await onPage(body, "ja")).to.contain(japanese);
    }
  });

  it("that the API refuses has its explanation without Unix seconds", async () => {
    const facts = { finalAt: "1799177985" };
    const detail = explained(new Refusal("Disputes_Final", facts));
    expect(await onPage({ code: "Disputes_Final", detail, facts }))
      .to.match(/\| The time to dispute this hour ended at Jan [56], 2027/)
      .and.not.contain(facts.finalAt);
  });

  it("of the portal's own code is not blamed on the server", () => {
    const text = readText(portal.html(portal.problem(portal.problemOf(catchError(() => BigInt("abc")))), "en"));
    expect(text)
      .to.contain("unexpected error")
      .and.not.match(/BigInt|cannot be reached/);
  });

  it("of a contract has its times as dates", () => {
    expect(inDialog(new Refusal("Queue_Early", { readyAt: 1_799_177_985n, toEpoch: 499_700n })))
      .to.match(/ready at: Jan [56], 2027.*to hour: Jan [23], 2027/)
      .and.not.match(/1799177985|499700/);
  });

  it("is not blamed on the wallet unless the wallet reported it", () => {
    const changed = new DOMException("The requested file could not be read", "NotReadableError");
    const negative = catchError(() => AbiCoder.defaultAbiCoder().encode(["uint64"], [-1]));
    for (const [error, sentence] of [
      [changed, "A file was changed or moved after you chose it"],
      [new DOMException("It is gone", "NotFoundError"), "A file was changed or moved after you chose it"],
      [new FileFault("list.csv:2: the amount is empty"), "list.csv:2: the amount is empty"],
      [negative, "A value is not valid"],
      [new TypeError("x is undefined"), "unexpected error"],
    ] as const) {
      expect(failureOf(error).code).to.equal("Portal_Failed");
      expect(inDialog(error))
        .to.contain(sentence)
        .and.not.match(/wallet|INVALID_ARGUMENT/i);
    }
    expect(inDialog(changed, "ja")).to.contain("もう一度選択してください");
    expect(failureOf({ code: -32_000, message: "underpriced" })).to.include({
      code: "Wallet_Failed",
      message: "underpriced",
    });
  });

  it("never shows a transaction's bytes", () => {
    const payload = { method: "eth_sendRawTransaction", params: [`0x02${"f8".repeat(300)}`] };
    for (const error of [{}, { message: `Request failed: ${payload.params[0]}` }])
      expect(inDialog(makeError("could not coalesce error", "UNKNOWN_ERROR", { error, payload }))).not.to.contain(
        "f8f8",
      );
  });
});

describe("portal: a period in a plan's sentence", () => {
  it("has both of its ends in the same form and zone", () => {
    expect(sentenceText("For 2027-01-12 05:00 – 2027-01-12 09:00 UTC.", "en", new Map(), "Asia/Tokyo")).to.equal(
      "For Jan 12, 2027, 14:00 – Jan 12, 2027, 18:00 GMT+9.",
    );
  });
});
