import { expect } from "chai";
import { identityAnchor } from "../../server/protocol/telemetry/identity.ts";
import { boardIn } from "../../web/pages/audit/anchors.ts";

describe("a board that is typed into the portal", () => {
  const UUID = "GPU-5F2C9A10-77AA-4C1E-9D3B-1B0F6E2D4A01";
  const SERIAL = "1654923000101";

  it("is read by UUID, serial, attestation id or anchor, in any case and as a spreadsheet changed it", () => {
    const ueid = `48185831157023654${"7".repeat(31)}`;
    const cases: [string, string][] = [
      [UUID, UUID],
      [` ${UUID.toLowerCase()} `, UUID],
      [UUID.slice(4).toLowerCase(), UUID],
      [SERIAL, SERIAL],
      [`${SERIAL}.0`, SERIAL],
      ["1.654923000101E12", SERIAL],
      [`="${SERIAL}"`, SERIAL],
      ["pc-0a1b2c", "PC-0A1B2C"],
      [ueid, ueid],
    ];
    for (const [typed, name] of cases) expect(boardIn(typed), typed).to.deep.equal({ anchor: identityAnchor(name) });
    const anchor = identityAnchor(UUID);
    expect(boardIn(`0x${anchor.slice(2).toUpperCase()}`)).to.deep.equal({ anchor });
  });

  it("is refused if it is no name, or if digits were lost", () => {
    for (const typed of ["", "N/A", "a b", "MIG-5f2c9a10"])
      expect(boardIn(typed), typed).to.deep.equal({ fault: "unknown" });
    expect(boardIn("1.65E+12")).to.deep.equal({ fault: "digitsLost" });
  });
});
