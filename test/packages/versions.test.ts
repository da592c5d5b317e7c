import { execFileSync } from "node:child_process";

import { expect } from "chai";
import { parse } from "yaml";

import { ROOT, fileText, pathsOf } from "../../scripts/packages/files.ts";

describe("the version number in package.json", () => {
  const { version } = JSON.parse(fileText("package.json")) as { version: string };

  for (const program of [...pathsOf("packages/*/program.ts"), "server/cli/rackbond.ts"])
    it(`is what ${program} prints`, () => {
      const printed = execFileSync(process.execPath, [program, "--version"], { cwd: ROOT, encoding: "utf8" });
      expect(printed).to.equal(`${version}\n`);
    });

  it("is in no other manifest, because the build writes it there", () => {
    for (const path of pathsOf("packages/*/package.json"))
      expect(JSON.parse(fileText(path)), path).not.to.have.property("version");
  });

  it("is that of the lock file, the chart and the changelog's first section", () => {
    expect(JSON.parse(fileText("package-lock.json"))).to.include({ version });
    expect(parse(fileText("packages/hosting/chart/Chart.yaml"))).to.include({ version, appVersion: version });
    expect(/^## ([\d.]+)/m.exec(fileText("CHANGELOG.md"))?.[1]).to.equal(version);
  });

  it("is chosen by no wildcard in a container recipe, where an earlier archive could win", () => {
    for (const path of pathsOf("packages/*/Containerfile")) expect(fileText(path), path).not.to.match(/^COPY .*[*?]/m);
  });

  it("is that of every image and archive that a manifest or a page names", () => {
    const named = pathsOf("{docs,packages}/**/{*.md,*.yaml,Containerfile}").flatMap((path) =>
      [...fileText(path).matchAll(/rackbond[a-z-]*[:-](\d+\.\d+\.\d+)/g)].map(([, number]) => ({ path, number })),
    );
    expect(named.map(({ path }) => path)).to.include.members([
      "packages/hosting/compose.yaml",
      "packages/hosting/Containerfile",
    ]);
    expect(named.filter(({ number }) => number !== version)).to.deep.equal([]);
  });
});
