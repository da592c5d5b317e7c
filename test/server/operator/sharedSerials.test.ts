import { expect } from "chai";
import { concat } from "ethers";

import { evidenceMadeAt } from "../../../server/audit/attestation.ts";
import { compareInventory, readInventory } from "../../../server/audit/inventory.ts";
import { withNames } from "../../../server/protocol/hardware/addedNames.ts";
import { replaceBoard, type Replacement } from "../../../server/protocol/hardware/replacement.ts";
import type { Board } from "../../../server/protocol/telemetry/boardNames.ts";
import { readDeviceTable, type ColumnChoice } from "../../../server/protocol/telemetry/deviceTable.ts";
import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import { nodeKeyOf } from "../../../world/cast.ts";

const uuid = (digit: number) => `GPU-0B200000-1234-4234-8234-00000000000${digit}`;
const [LEFT, RIGHT, SPARE] = ["1782425000310", "1782425000311", "1782425000312"];
/** A tray with two superchips of two GPUs each. */
const TRAY: Board[] = [LEFT, LEFT, RIGHT, RIGHT].map((serial, at) => ({
  name: uuid(at),
  nodeId: 1n,
  uuid: uuid(at),
  serial,
}));
const ROWS = TRAY.map(({ name, serial = "" }) => `${name},${serial},a`);
const BY_UUID = TRAY.map(({ name, nodeId }) => ({ name, nodeId }));

const bytesOf = (...rows: string[]) => Buffer.from(rows.join("\n"));
const pointOfFile = (hostname: string) => nodeKeyOf("trays", hostname);
const listOf = (rows: readonly string[], header = "uuid,serial,hostname") => {
  const withKey = (row: string) => {
    const { x, y } = pointOfFile(row.slice(-1));
    return `${row},${concat([x, y])}`;
  };
  return readDeviceTable(bytesOf(`${header},node_point`, ...rows.map(withKey)), { pointOfFile });
};

describe("GPUs that share their board's serial", () => {
  it("are listed with it, under the root that they have without it", () => {
    const list = listOf(ROWS);
    expect(list.faults).to.deep.equal([]);
    expect(list.boards.map(({ serial }) => serial)).to.deep.equal([LEFT, LEFT, RIGHT, RIGHT]);
    const without = listOf(
      TRAY.map(({ name }) => `${name},a`),
      "uuid,hostname",
    );
    expect(list.identityRoot).to.equal(without.identityRoot);
  });

  const doubled = {
    "one UUID twice": [ROWS[0]!, ROWS[0]!],
    "the second UUID twice": [ROWS[0]!, ROWS[1]!, ROWS[1]!],
    "one serial in two hosts": [ROWS[0]!, `${uuid(1)},${LEFT},b`],
    "a GPU, then its whole board": [ROWS[0]!, `,${LEFT},a`],
    "a whole board, then a GPU of it": [`,${LEFT},a`, ROWS[0]!],
    "a text that is no UUID": [ROWS[0]!, `NO-UUID,${LEFT},a`],
  };
  for (const [what, rows] of Object.entries(doubled))
    it(`are refused by the list and by the auditor with ${what}`, () => {
      const line = rows.length + 1;
      expect(listOf(rows).faults.map((fault) => [fault.line, fault.code])).to.deep.equal([
        [line, "DeviceList_Doubled"],
      ]);
      const { differences } = compareInventory(readInventory(bytesOf("uuid,serial,host", ...rows)), BY_UUID);
      expect(differences[0]).to.include({ kind: "repeated", line });
    });

  describe("in an auditor's inventory", () => {
    const seen = readInventory(bytesOf("uuid,serial", ...ROWS.map((row) => row.slice(0, -2))));
    const named = (...names: string[]) => names.map((name) => ({ name, nodeId: 1n }));
    const kindsOf = (...given: [Board[], { lotId: bigint; boards: Board[] }[]?]) =>
      compareInventory(seen, ...given).differences.map(({ kind, name }) => `${kind} ${name}`);

    it("are found one by one, or as the board that is registered by its serial", () => {
      expect(compareInventory(seen, BY_UUID)).to.deep.include({ foundCount: 4, differences: [] });
      expect(compareInventory(seen, named(LEFT, RIGHT))).to.deep.include({ foundCount: 2, differences: [] });
    });

    it("count neither beside their board, nor in two nodes, nor if another lot has one", () => {
      expect(kindsOf(named(LEFT, uuid(1), RIGHT))).to.deep.equal([`registeredTwice ${uuid(1)}`]);
      expect(kindsOf(named(uuid(1), LEFT, RIGHT))).to.deep.equal([`registeredTwice ${LEFT}`]);
      expect(kindsOf(BY_UUID.with(1, { name: uuid(1), nodeId: 2n }))).to.deep.equal([`repeated ${LEFT}`]);
      const other = { lotId: 9n, boards: named(uuid(1)) };
      expect(kindsOf(named(LEFT, RIGHT), [other])).to.deep.equal([`elsewhere ${uuid(1)}`]);
    });
  });

  it("get it as a further name, also twice, but not in two nodes or as one registered board", () => {
    const list = listOf(ROWS);
    expect(withNames(BY_UUID, list, 1n)).to.deep.equal(TRAY);
    expect(withNames(TRAY, list, 1n)).to.deep.equal(TRAY);
    const apart = BY_UUID.with(1, { name: uuid(1), nodeId: 2n });
    expect(() => withNames(apart, list, 1n)).to.throw("Operator_OtherBoards");
    const whole = [LEFT, RIGHT].map((name) => ({ name, nodeId: 1n }));
    expect(() => withNames(whole, list, 1n)).to.throw("that of line 2 as one GPU");
  });

  it("are attested by their vendor with a token each", () => {
    const tokenOf = (ueid: string) => ({ ueid, anchor: identityAnchor(ueid), model: "", madeAt: 5n });
    const boards = TRAY.map((board, at) => ({ ...board, ueid: `UEID-${at}` }));
    const tokens = boards.map(({ ueid }) => tokenOf(ueid));
    expect(evidenceMadeAt(boards, tokens)).to.equal(5n);
    for (const change of [{ nodeId: 2n }, { ueid: "UEID-0" }, { name: LEFT }])
      expect(() => evidenceMadeAt(boards.with(1, { ...boards[1]!, ...change }), tokens)).to.throw("DeviceTwice");
    expect(() => evidenceMadeAt(TRAY.slice(0, 2), [tokenOf(LEFT)])).to.throw("Attestation_DeviceTwice");
    expect(() => evidenceMadeAt([boards[0]!], [tokens[0]!], [boards[1]!])).to.throw("Attestation_OtherLot");
  });

  it("are replaced one by one, by UUID", () => {
    const row = { old: uuid(0), uuid: uuid(8), serial: SPARE };
    expect(replaceBoard(TRAY, { ...row, old: LEFT })).to.deep.equal({ code: "SharedSerial", name: LEFT });
    const half = (replaceBoard(TRAY, row) as Replacement).boards;
    const second = { old: uuid(1), uuid: uuid(9), serial: SPARE };
    const { boards } = replaceBoard(half, second) as Replacement;
    expect(boards.map(({ serial }) => serial)).to.deep.equal([SPARE, SPARE, RIGHT, RIGHT]);
    const apart = half.with(1, { ...half[1]!, nodeId: 2n });
    expect(replaceBoard(apart, second)).to.deep.equal({ code: "InLot", name: SPARE });
  });
});

describe("the columns that are not used", () => {
  const file = bytesOf("Rack,GPU UUID,,Server,Host,Key file", `A1,${uuid(0)},x,b,a,a`);

  it("are named for a list of devices, as the file has them, also after a choice", () => {
    const unusedOf = (columns: ColumnChoice) => readDeviceTable(file, { pointOfFile, columns }).unusedColumns;
    expect(unusedOf({})).to.deep.equal(["Rack", "#3", "Server"]);
    expect(unusedOf({ hostname: "Server" })).to.deep.equal(["Rack", "#3", "Host"]);
    expect(listOf(ROWS).unusedColumns).to.deep.equal([]);
  });

  it("are named for an inventory", () => {
    const told: (readonly string[])[] = [];
    for (const bytes of [file, bytesOf("uuid", uuid(0))]) readInventory(bytes, (titles) => told.push(titles));
    expect(told).to.deep.equal([["Rack", "#3", "Server", "Key file"]]);
  });
});
