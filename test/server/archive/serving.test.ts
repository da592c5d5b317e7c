import { globSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import type { EpochDetail } from "../../../server/schemas/api.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { openArchive } from "../../../server/store/archive/archive.ts";
import { filesIn } from "../../../server/store/files.ts";
import { startJob, type Job } from "../../../world/job.ts";
import { until } from "../../../world/until.ts";
import { runHere } from "../../worlds/commands.ts";
import { optionsIn } from "../../worlds/month.ts";
import { all, damage, filesBelow } from "./hours.ts";

describe("the main job with an archive", function () {
  this.timeout(1_800_000);
  let folder: string;
  let job: Job | undefined;
  const at = (path: string) => join(folder, path);
  const get = (path: string, coding = "identity") =>
    fetch(`${job!.program.apiUrl}${path}`, { headers: { "accept-encoding": coding } });

  async function restart(archiveSec: string): Promise<void> {
    await job?.stop();
    process.env["RACKBOND_ARCHIVE_SEC"] = archiveSec;
    job = await startJob(optionsIn(folder), () => undefined).finally(() => delete process.env["RACKBOND_ARCHIVE_SEC"]);
  }

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-serving-"));
    // A report is Final after a day. Its readings are kept until eight days after they were archived.
    await restart("1");
    for (let day = 0; day < 2; day++) await job!.passInBulk(Infinity);
    await until(() => globSync(at("files/archive/tops/*")).length > 6, "the first hours", { limitMs: 300_000 });
    await restart("0");
    for (let day = 0; day < 9; day++) await job!.passInBulk(Infinity);
  });
  after(async () => {
    await job?.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  it("answers for a pruned hour as before, goes on reporting, and has the hour in its backup", async () => {
    const { telemetry } = job!.program.contracts;
    const epoch = (await telemetry.queryFilter(telemetry.filters.Opened()))[0]!.args.epoch + 5n;
    const hashOf = async (one: bigint) =>
      ((await (await get(`/v1/epochs/${one}`)).json()) as EpochDetail).report!.dataHash as Hex;
    const [dataHash, unread, files] = [await hashOf(epoch), await hashOf(epoch - 1n), filesIn(at("files"))];
    const text = `${(await all(files.open("readings", dataHash))).join("\n")}\n`;
    const detail: unknown = await (await get(`/v1/epochs/${epoch}`)).json();
    const isWaiting = async () => /^rackbond_unarchived_epochs [1-9]/m.test(await (await get("/metrics")).text());
    await until(isWaiting, "hours that are not archived yet");
    await restart("1");
    await until(async () => !(await files.has("readings", dataHash)), "the hour's pruning", { limitMs: 300_000 });

    await job!.passHour();
    expect(await (await get(`/v1/epochs/${epoch}`)).json()).to.deep.equal(detail);
    for (const coding of ["identity", "zstd"]) {
      const answer = await get(`/v1/files/readings/${dataHash}`, coding);
      expect([answer.headers.get("etag"), await answer.text()]).to.deep.equal([`"${dataHash}"`, text]);
    }
    const deviceId = /"deviceId":"(\w+)"/.exec(text)![1]!;
    for (const path of [`devices/${deviceId}/proof`, "lots/1/proof"])
      expect(await (await get(`/v1/epochs/${epoch}/${path}`)).text()).to.contain(deviceId);

    rmSync(filesBelow(at("files/archive/devices")).find((path) => path.includes(unread))!);
    const { status, headers } = await get(`/v1/files/readings/${unread}`, "zstd");
    expect([status, headers.get("cache-control")?.includes("immutable") ?? false]).to.deep.equal([500, false]);

    await job!.stop();
    job = undefined;
    // Two hours are enough for the backup: a whole one and the damaged one.
    for (const path of [...filesBelow(at("files/readings")), ...filesBelow(at("files/archive/tops"))])
      if (!path.includes(dataHash) && !path.includes(unread)) rmSync(path);
    const env = { PATH: process.env["PATH"], RACKBOND_DEPLOYMENT: at("deployment.json"), RACKBOND_DATA: folder };
    expect((await runHere(folder, env, ["backup", "save", at("saved")])).said).to.contain(unread);
    damage(at("files/archive/readings"));
    expect(await runHere(folder, env, ["backup", "restore", at("saved")])).to.include({ code: 0 });
    const set = await openArchive({ filesFolder: at("files") }).setOf(dataHash);
    expect(`${(await all(set!.lines())).join("\n")}\n`).to.equal(text);
  });
});
