import { expect } from "chai";
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { devicesOf } from "../../server/cli/agent/command.ts";
import { readDeployment } from "../../server/cli/commandContext.ts";
import { readJsonFile } from "../../server/base/jsonFile.ts";

describe("files of people: settings and identities", () => {
  let folder: string;
  let file: string;
  before(() => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-json-"));
    file = join(folder, "given.json");
  });
  after(() => rmSync(folder, { recursive: true, force: true }));

  it("are refused by the command line with file, line and cause", () => {
    writeFileSync(file, '\ufeff{\n  "chainId": 1\n  "addresses": {}\n}');
    expect(() => readDeployment(file)).to.throw(`cannot read the deployment file ${file}: line 3: this is not JSON`);
    writeFileSync(file, "PK\u0003\u0004");
    expect(() => readDeployment(file)).to.throw("this is a workbook");
  });

  it("are refused for their size before they are read", () => {
    writeFileSync(file, "");
    truncateSync(file, 3 * 2 ** 30); // takes no room on disk
    expect(() => readJsonFile(file)).to.throw("it has 3221225472 bytes; at most 67108864 are allowed");
  });

  it("of an agent's devices are read with the mark and the line ends of Windows", async () => {
    const lines = ["SN-000001", "SN-000002"].map((name, at) => `{"name":"${name}","nodeId":"${at + 1}"}\r\n`);
    writeFileSync(file, `\ufeff${lines.join("")}`);
    expect([...(await devicesOf(file, 2n)).deviceIndex]).to.deep.equal([["SN-000002", 1]]);
    const missing = await devicesOf(join(folder, "none"), 2n).catch((error: unknown) => error);
    expect(missing).to.have.property("code", "Config_Devices");
  });
});
