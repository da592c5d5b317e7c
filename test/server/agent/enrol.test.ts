import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import { deviceRows, findNodeId } from "../../../server/agent/enrol.ts";
import type { Source } from "../../../server/agent/source.ts";
import { makeNodeKey, openNodeSigner } from "../../../server/keys/nodeSigner.ts";
import { canonicalDeviceName } from "../../../server/protocol/telemetry/identity.ts";
import { readDeviceTable } from "../../../server/protocol/telemetry/deviceTable.ts";
import { POINT, UUIDS, newFolder, scrapeOf } from "./bench.ts";

const source = (text: string): Source => ({ name: "the exporter", read: () => Promise.resolve(text) });
const NVIDIA = source(scrapeOf({ gpu: 0, powerW: 700 }, { gpu: 1, powerW: 300 }));
const AMD = source('gpu_package_power{serial_number="692251001124",card_model="MI300X"} 700\n');
const PRODUCTION = { isProduction: true };
const faultOf = (work: Promise<unknown>) =>
  work.then(
    () => "none",
    (error: unknown) => (error as Error).message,
  );

describe("a host before its agent runs", () => {
  const names = UUIDS.map(canonicalDeviceName);
  const boards = names.map((name) => ({ name, nodeId: 3n }));

  it("prints its rows for the list of devices, which can be joined with those of other hosts", async () => {
    const lists = [await deviceRows([NVIDIA], "gpu-a-01", POINT), await deviceRows([NVIDIA, AMD], "gpu-a-01", POINT)];
    // As `LC_ALL=C sort -ru` joins them: each row once, the header first.
    const joined = [...new Set(lists.join("").trimEnd().split("\n"))].sort().reverse();
    const list = readDeviceTable(Buffer.from(joined.join("\n")), { pointOfFile: () => POINT });
    expect(list.faults).to.deep.equal([]);
    expect(list.names).to.have.members([...names, "692251001124"]);
    expect(list.hosts).to.have.length(1);
    expect(list.hosts[0]).to.deep.include({ hostname: "gpu-a-01", point: POINT });
  });

  it("does not enrol an id of zeros", async () => {
    const zeros = source('gpu_package_power{gpu_uuid="00000000-0000-0000-0000-000000000000"} 700\n');
    expect(await faultOf(deviceRows([zeros], "a", POINT))).to.contain("an id of zeros");
  });

  it("names each GPU's model, and leaves out what is not a whole GPU", async () => {
    const logged: string[] = [];
    const memory = { folder: newFolder(), isWritten: false, log: (line: string) => logged.push(line) };
    const rowsOf = (...models: string[]) => {
      const lines = models.map(
        (model, at) => `DCGM_FI_DEV_POWER_USAGE{UUID="${UUIDS[0].slice(0, -1)}${at}",modelName="${model}"} 60\n`,
      );
      return deviceRows([source(lines.join(""))], "a", POINT, memory);
    };
    const rows = await rowsOf("NVIDIA L4", "NVIDIA DGX Display", "=NVIDIA,T400");
    expect(rows.match(/[^,]*(?=\n)/g)!.filter(Boolean)).to.deep.equal(["model", "NVIDIA L4", "NVIDIA T400"]);
    expect(logged.join())
      .to.contain('"NVIDIA DGX Display" is a display')
      .and.contain("1 × NVIDIA L4 and 1 × NVIDIA T400");
    expect(await faultOf(rowsOf("GRID A100D-40C"))).to.contain("is a virtual GPU");
  });

  it("says that its exporter shows no GPU", async () => {
    expect(await faultOf(deviceRows([source("up 1\n")], "a", POINT))).to.contain("the exporter shows no GPU");
  });

  it("finds its node by its boards, under any of their names", async () => {
    expect(await findNodeId([NVIDIA], [{ name: "1654923000999", nodeId: 2n }, ...boards])).to.equal(3n);
    const bySerial = names.map((uuid, index) => ({ name: `165492300010${index}`, uuid, nodeId: 4n }));
    expect(await findNodeId([NVIDIA], bySerial)).to.equal(4n);
  });

  it("finds no node if the lot has none of its boards, or has them under several nodes", async () => {
    expect(await faultOf(findNodeId([NVIDIA], [{ name: "1654923000999", nodeId: 2n }]))).to.contain(
      "newest identities",
    );
    const apart = boards.map((board, index) => ({ ...board, nodeId: BigInt(index) }));
    expect(await faultOf(findNodeId([NVIDIA], apart))).to.contain("several nodes");
  });

  it("goes by the boards of the agent's last start while the exporter is away, and says so", async () => {
    const away: Source = { name: "the exporter", read: () => Promise.reject(new Error("no answer")) };
    const logged: string[] = [];
    const asked = { folder: join(newFolder(), "data"), isWritten: false, log: (line: string) => logged.push(line) };
    const running = { ...asked, isWritten: true };
    const rows = await deviceRows([NVIDIA], "a", POINT, asked);
    expect(await faultOf(findNodeId([away], boards, running))).to.equal("no answer");
    await findNodeId([NVIDIA], boards, running);
    expect(logged).to.deep.equal([]);

    expect(await findNodeId([away], boards, running)).to.equal(3n);
    expect(await deviceRows([source("")], "a", POINT, asked)).to.equal(rows);
    expect(logged).to.have.length(2);
    expect(logged[0]).to.equal("no answer; going by the GPUs that this host had at the agent's last start");
    expect(await faultOf(findNodeId([AMD], boards, running))).to.contain("none of this host's GPUs");
  });

  it("makes its key once, for its owner only, encrypted if there is a password", async () => {
    const folder = newFolder();
    const file = join(folder, "new", "node.pem");
    makeNodeKey(`pem:${file}`, PRODUCTION);
    const { point } = await openNodeSigner(`pem:${file}`, PRODUCTION);
    makeNodeKey(`pem:${file}`, PRODUCTION);
    expect((await openNodeSigner(`pem:${file}`, PRODUCTION)).point).to.deep.equal(point);
    expect(statSync(file).mode & 0o777).to.equal(0o600);

    const passwordFile = `${file}.password`;
    makeNodeKey(`pem:${passwordFile}`, PRODUCTION); // any private file will do as a password
    const secret = { ...PRODUCTION, passwordFile };
    expect(() => makeNodeKey(`pem:${file}.secret`, secret)).to.not.throw();
    expect(readFileSync(`${file}.secret`, "utf8")).to.contain("ENCRYPTED");
    await openNodeSigner(`pem:${file}.secret`, secret);
  });
});
