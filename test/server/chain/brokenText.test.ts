import { expect } from "chai";
import { AbiCoder, ZeroHash, toUtf8Bytes } from "ethers";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import { jsonFields } from "../../../server/protocol/eventJson.ts";
import { plainEvent } from "../../../server/protocol/plainEvent.ts";

describe("finding: a stranger's text that is not UTF-8", () => {
  it("is read as empty, and stops nobody who follows the chain", () => {
    const log = {
      topics: [INTERFACES.profiles.getEvent("ProfileSet").topicHash, ZeroHash],
      data: AbiCoder.defaultAbiCoder().encode(["bytes", "bytes"], ["0xc328", toUtf8Bytes("site")]),
    };
    const { fragment, args } = INTERFACES.profiles.parseLog(log)!;
    expect(jsonFields(fragment.inputs, args)).to.include({ name: "", website: "site" });
    expect(plainEvent({}, "profiles", log)?.args).to.include({ name: "", website: "site" });
  });
});
