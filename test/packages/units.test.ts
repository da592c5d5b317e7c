import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";

import { expect } from "chai";

import { SERVICES } from "../../server/oracle/folder.ts";
import { needs } from "../needs.ts";

const fileOf = (service: string) => `packages/hosting/systemd/rackbond-${service}.service`;
const linesOf = (service: string) => readFileSync(fileOf(service), "utf8").split("\n");

describe("the systemd units of a firm's services", () => {
  it("are accepted by systemd without a remark", function () {
    needs(this, spawnSync("systemd-analyze", ["--version"]).status === 0, "install Debian's systemd");
    const { status, stderr } = spawnSync("systemd-analyze", ["verify", ...SERVICES.map(fileOf)], { encoding: "utf8" });
    // An unknown setting is only a warning, and the machine's own units may cause others.
    const remarks = stderr.split("\n").filter((line) => line.includes("rackbond"));
    expect([status, remarks], stderr).to.deep.equal([0, []]);
  });

  it("run each service from the folder, with the PATH of the manual's crontab", () => {
    const [path] = /^PATH=.*/m.exec(readFileSync("docs/guide/running/hosting.md", "utf8"))!;
    for (const service of SERVICES)
      expect(linesOf(service)).to.include.members([
        `Environment=${path}`,
        `ExecStart=/usr/bin/env rackbond ${service} --folder oracle`,
      ]);
  });

  const valuesOf = (service: string, name: string) =>
    linesOf(service).flatMap((line) => (line.startsWith(`${name}=`) ? line.slice(name.length + 1).split(" ") : []));

  it("give each service a user that the manual makes, and only its own data to write", () => {
    const guide = readFileSync("docs/guide/running/hosting.md", "utf8");
    for (const service of SERVICES) {
      expect(valuesOf(service, "User")).to.deep.equal([`rackbond-${service}`]);
      expect(guide).to.match(new RegExp(`useradd .* rackbond-${service}$`, "m"));
    }
    const written = SERVICES.map((service) => valuesOf(service, "ReadWritePaths"));
    expect(written).to.deep.equal([["/srv/rackbond/oracle/data"], ["/srv/rackbond/oracle/api"], []]);
  });

  it("give the API and the keeper their own keys alone, and hide those from the oracle", () => {
    const keys = "/srv/rackbond/oracle/keys";
    for (const [service, names] of Object.entries({
      api: ["session.key"],
      keeper: ["keeper.json", "keeper.password"],
    })) {
      expect(valuesOf(service, "LoadCredential")).to.deep.equal(names.map((name) => `${name}:${keys}/${name}`));
      expect(valuesOf(service, "InaccessiblePaths")).to.deep.equal([keys]);
      expect(valuesOf("oracle", "InaccessiblePaths")).to.include.members(names.map((name) => `-${keys}/${name}`));
    }
  });

  it("leave the embedded database to the program that started it", () => {
    for (const service of ["oracle", "api"])
      expect(linesOf(service)).to.include.members(["KillMode=mixed", "OOMPolicy=continue"]);
  });
});
