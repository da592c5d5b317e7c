import { expect } from "chai";

import type { PortalApi } from "../../../server/actions/action.ts";
import { allDeadlines } from "../../../server/schemas/allDeadlines.ts";
import { Failure } from "../../../server/base/failure.ts";

describe("asking for the deadlines of all kinds", () => {
  const refusing = (code: string) =>
    ({
      list: (_path, _cursor, query = {}) =>
        "allKinds" in query ? Promise.reject(new Failure(code, "refused")) : Promise.resolve([query]),
    }) as Pick<PortalApi, "list">;

  it("leaves the parameter out for an older portal, but not after another error", async () => {
    expect(await allDeadlines(refusing("Request_Invalid"), { role: "staff" })).to.deep.equal([{ role: "staff" }]);
    expect(await allDeadlines(refusing("Api_Failed"), {}).catch(String)).to.contain("refused");
  });
});
