import { expect } from "chai";

import type { SearchWatch } from "../../web/wallet/walletLogs.ts";
import { mounted, replaceModules } from "./hooks.ts";

interface LongSearches {
  hasFailed: boolean;
  isPortals: boolean;
  begin(): SearchWatch;
  choosePortal(): void;
}

describe("portal: the long searches of a dialog", () => {
  let useLongSearches: () => LongSearches;
  let replaced: ReturnType<typeof replaceModules>;
  before(async () => {
    replaced = replaceModules({});
    ({ useLongSearches } = (await import(import.meta.resolve("../../web/wallet/useLongSearches.ts"))) as {
      useLongSearches: typeof useLongSearches;
    });
  });
  after(() => replaced.deregister());

  it("take the portal's answer only after the visitor's choice, and are then marked", () => {
    const { now } = mounted(useLongSearches);
    const first = now().begin();
    first.onEnd(null);
    expect([first.isPortalChosen!(), now().hasFailed, now().isPortals]).to.deep.equal([false, true, false]);
    now().choosePortal();
    const second = now().begin();
    second.onEnd("portal");
    expect([second.isPortalChosen!(), now().hasFailed, now().isPortals]).to.deep.equal([true, false, true]);
  });

  it("end when the next preview begins, and when the dialog is closed", () => {
    const { now, leave } = mounted(useLongSearches);
    const [first, second] = [now().begin(), now().begin()];
    expect(() => first.onProgress(0.5)).to.throw();
    first.onEnd(null);
    second.onProgress(0.5);
    expect(now().hasFailed).to.equal(false);
    leave();
    expect(() => second.onProgress(0.6)).to.throw();
  });
});
