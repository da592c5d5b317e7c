import { expect } from "chai";

import { read } from "./project.ts";
import {
  ASKING_COUNT,
  callsIn,
  countAsking,
  findJudges,
  findQuestioners,
  findSigners,
  QUESTIONERS,
  SIGNERS,
} from "./rules/signing.ts";

describe("what is signed", () => {
  const files = read("", ".ts", ".tsx");
  let calls: ReturnType<typeof callsIn>;
  before(() => (calls = callsIn(files)));

  it("is judged in one place", () => expect(findJudges(files)).to.deep.equal(["server/actions/risks.ts"]));

  it("meets no further question at a terminal", () => {
    expect(countAsking(calls), "a new risk is a note, or it stops the plan").to.equal(ASKING_COUNT);
    expect(findQuestioners(calls)).to.have.members(QUESTIONERS);
  });

  it("comes from a plan, unless its file is listed", () =>
    expect(findSigners(calls)).to.have.members(Object.values(SIGNERS).flat()));

  it("is found in each form", () => {
    const form = { path: "server/protocol/a.ts", text: "function signA(key) { return key.signTypedData(b); }" };
    const found = (text: string, path = "web/b.tsx") => findSigners(callsIn([form, { path, text }]));
    for (const text of ["signA(key)", "a.signTypedData(b)", "a.sendTransaction(b)", "context.sender!.send(b)"])
      expect(found(text), text).to.deep.equal(["web/b.tsx"]);
    expect(found("api.signIn(key); provider.send(a)")).to.deep.equal([]);
    expect(found("signA(key)", "server/actions/b.ts")).to.deep.equal([]);
    expect(findJudges([{ path: "web/b.tsx", text: 'if (warning.level === "asks") a();' }])).to.have.length(1);
  });
});
