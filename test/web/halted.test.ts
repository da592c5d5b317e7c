import { expect } from "chai";

import { buildPortal, readText, type Drawing } from "./rendering.ts";

const SOURCE = `
import { Halted } from "/web/action/Halted.tsx";
export const halted = (stage) => h(Halted, { stage });`;

const CALL = { to: "0x000000000000000000000000000000000000dEaD", data: "0x" };
const GRANT = { units: 5n, text: "5 tUSD" };
const PLEDGE = { ...CALL, label: "Pledge", leaves: "The lot is pledged.", undo: { ...CALL, label: "Take it back" } };

describe("portal: the dialog of an action that stopped at its second step", () => {
  let portal: Drawing & { halted(stage: object): unknown };
  before(async () => void (portal = await buildPortal(SOURCE)));

  function draw(code: string, { isApproval = true, isFollowed = false, language = "en" } = {}) {
    const prompt = { from: 1, until: 2, asks: "transaction" };
    const steps = [isApproval ? { ...CALL, label: "Approve" } : PLEDGE, { ...CALL, label: "Deposit" }];
    const run = { steps, doneCount: 1, hashes: [], open: isFollowed ? { prompt } : undefined };
    const grant = isApproval ? GRANT : undefined;
    const leftOver = isFollowed ? undefined : grant;
    const stage = {
      name: "halted",
      failure: { code, facts: {}, message: code },
      prompt,
      leftOver,
      of: { run, grants: [grant] },
    };
    const html = portal.html(portal.halted(stage), language);
    const buttons = (html.match(/<button.*?<\/button>/gs) ?? []).map((one) => readText(one).replaceAll(" | ", ""));
    return { text: readText(html), buttons };
  }

  it("offers to go on or to reverse the first step, if the second was not sent", () => {
    expect(draw("Wallet_Busy").text).to.contain("Nothing has left your wallet");
    expect(draw("Wallet_Busy").buttons).to.deep.equal(["remove it", "Stop here", "Continue with step 2"]);
    expect(draw("Wallet_Failed", { isApproval: false }).buttons).to.deep.equal([
      "Take it back",
      "Stop here",
      "Preview again",
    ]);
  });

  it("can only be closed if the step may take effect and cannot be followed", () => {
    for (const isApproval of [true, false]) {
      const { text, buttons } = draw("Wallet_Unconfirmed", { isApproval });
      expect(buttons).to.deep.equal(["Close"]);
      expect(text).to.match(/Deposit \| Not known \| The outcome is not known yet/);
      expect(text).not.to.match(/Nothing has left|permission stays|is pledged|Failed/);
    }
    expect(draw("Wallet_Unconfirmed", { language: "ja" }).buttons).to.deep.equal(["閉じる"]);
  });

  it("says that it looks for a transaction that it follows, and offers no repetition", () => {
    const { text, buttons } = draw("Transaction_Pending", { isFollowed: true });
    expect(buttons).to.deep.equal(["Close"]);
    expect(text).to.match(/Step 2 may have happened \| This window keeps asking the chain/);
  });

  it("offers only the same request again if the server did not answer", () => {
    const { text, buttons } = draw("Request_Unanswered");
    expect(buttons).to.deep.equal(["Close", "Check again"]);
    expect(text).not.to.match(/did not happen|Failed/);
  });
});
