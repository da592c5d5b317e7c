import { createPublicKey } from "node:crypto";
import { expect } from "chai";
import { nodeKeyOf } from "../../../world/cast.ts";
import { replaceBoard } from "../../../server/protocol/hardware/replacement.ts";
import { headOfTable, type ColumnChoice } from "../../../server/protocol/telemetry/deviceTable.ts";
import { readListFile } from "../../../web/pages/operator/register/readList.ts";

const bytesOf = (text: string) => new TextEncoder().encode(text);
const uuid = (digit: number) => `GPU-12345678-1234-1234-1234-00000000000${digit}`;

describe("the columns of an export", () => {
  const pem = createPublicKey(nodeKeyOf("page", "a").key).export({ type: "spki", format: "pem" }) as string;
  const file = bytesOf(
    "Device;Part no;Server;Serial\nH100;SN-000001;rack-a;chassis-9\nH100;SN-000002;rack-a;chassis-9\n",
  );
  const read = (columns: ColumnChoice, bytes = file) =>
    readListFile(bytes, new Map([["rack-a.pem", bytesOf(pem)]]), undefined, columns);
  const columns = { serial: "Part no", hostname: "server", node_key: "server" };

  it("are refused with a UUID that lacks a digit", () => {
    const rows = [uuid(1), uuid(2).slice(0, -1), uuid(3).slice(5)].map((name) => `${name},rack-a`);
    const { faults } = read({ node_key: "hostname" }, bytesOf(["uuid,hostname", ...rows].join("\n")));
    expect(faults.map(({ line, code }) => `${line} ${code}`)).to.deep.equal(["3 Device_BadName", "4 Device_BadName"]);
  });

  it("are shown with an example, those that were recognised under the list's own names", () => {
    expect(headOfTable(file)).to.deep.equal({
      header: ["hostname", "part no", "server", "serial"],
      example: ["H100", "SN-000001", "rack-a", "chassis-9"],
    });
    expect(headOfTable(Uint8Array.of(0x50, 0x4b, 3, 4))).to.equal(undefined);
  });

  it("are taken as chosen, also against their names, and the host column can name the key files", () => {
    expect(read({}).faults.map(({ code }) => code)).to.deep.equal(["DeviceList_BadHeader"]);
    const { faults, names, hosts } = read(columns);
    expect([faults, names, hosts.map(({ hostname }) => hostname)]).to.deep.equal([
      [],
      ["SN-000001", "SN-000002"],
      ["rack-a"],
    ]);
  });

  it("a column that the file lacks, or a row that is too short, is named", () => {
    expect(read({ ...columns, uuid: "GUID" }).faults[0]!.what).to.contain('the file has no column "GUID"');
    const short = read(columns, Buffer.concat([file, bytesOf("H100;SN-000003\n")]));
    expect(short.faults.map(({ line, code }) => [line, code])).to.deep.equal([[4, "DeviceList_BadRow"]]);
  });
});

describe("one replaced board", () => {
  const boards = [1, 2, 3].map((digit) => ({
    name: uuid(digit),
    uuid: uuid(digit),
    serial: `SN-00000${digit}`,
    nodeId: BigInt(digit),
  }));

  it("is found by any of its names, and takes the index and the host of the old one", () => {
    expect(replaceBoard(boards, { old: " sn-000002", uuid: uuid(9).toLowerCase(), serial: "" })).to.deep.equal({
      deviceIndex: 1,
      boards: [boards[0], { name: uuid(9), uuid: uuid(9), nodeId: 2n }, boards[2]],
    });
  });

  it("is refused with the name that is wrong", () => {
    const fault = (old: string, newUuid: string, serial = "") => replaceBoard(boards, { old, uuid: newUuid, serial });
    expect(fault(uuid(8), uuid(9))).to.deep.equal({ code: "NotInLot", name: uuid(8) });
    expect(fault(uuid(8), uuid(3))).to.deep.equal({ code: "NotInLot", name: uuid(8) });
    expect(fault(uuid(1), uuid(2))).to.deep.equal({ code: "InLot", name: uuid(2) });
    expect(fault(uuid(1), uuid(9), "SN-000003")).to.deep.equal({ code: "InLot", name: "SN-000003" });
    expect(fault(uuid(1), "")).to.deep.equal({ code: "NoName", name: uuid(1) });
    expect(fault(uuid(1), "", "1.65E+12")).to.deep.equal({ code: "BadName", name: '"1.65E+12"' });
    const short = uuid(9).slice(0, -1);
    expect(fault(uuid(1), short)).to.deep.equal({ code: "BadUuid", name: short });
    expect(fault(uuid(1), "", short)).to.deep.equal({ code: "BadUuid", name: short });
  });
});
