import { expect } from "chai";
import { profileOf, shownName, shownWebsite } from "../../../server/protocol/profile.ts";

describe("the name of an account", () => {
  it("is shown as it is, in any one alphabet", () => {
    const names = [
      "Demo Operator",
      "Müller & Søn, Ltd.",
      "デモ・データセンター GPU 株式会社",
      "ООО Ромашка",
      "شركة",
      "Oxford",
    ];
    for (const name of names) expect(shownName(name)).to.equal(name);
  });

  it("loses invisible characters, direction marks and stacked accents", () => {
    expect(shownName("De\u200bmo\u202e \n Oper\u2066ator\u3164")).to.equal("Demo Operator");
    expect(shownName("Ｄｅｍｏ")).to.equal("Demo");
    expect(shownName(`x${"\u0301".repeat(30)}`)).to.equal("x\u0301\u0301");
  });

  it("is not shown if it imitates Latin letters, an address or a badge", () => {
    const imitations = ["Dem\u043e Operator", "\u0430\u0440\u0440\u04cf\u0435", "Demo \u039fperator", "\u1d05emo"];
    for (const name of [...imitations, "0x1234", "Demo Ox12ab", "Demo ✔", "<b>Demo</b>", "\u200b", ""])
      expect(shownName(name), name).to.equal(undefined);
  });

  it("has a website only with https, and shows a look-alike host in ASCII", () => {
    expect(shownWebsite("https://ex\u0430mple.test")).to.match(/^https:\/\/xn--/);
    for (const given of ["javascript:alert(1)", "http://example.test", "https://bank.test@example.test", "example"])
      expect(shownWebsite(given), given).to.equal(undefined);
  });

  it("is refused before it is sent if it would not be shown", () => {
    expect(profileOf(" Demo  Lessee ", "")).to.deep.equal({ name: "Demo Lessee", website: "" });
    expect(() => profileOf("0x1234", "")).to.throw("Profile_BadName");
    expect(() => profileOf("Demo", "example")).to.throw("Profile_BadWebsite");
    expect(() => profileOf("あ".repeat(33), "")).to.throw("Profile_TooLong: byteCount 99, maxCount 96");
  });
});
