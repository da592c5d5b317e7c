import { readFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { parse } from "yaml";

import { VERSION } from "../../server/base/version.ts";

describe("the project's version number", () => {
  const packageFile = (path: string) => readFileSync(join(import.meta.dirname, "../../packages", path), "utf8");

  it("is that of the exit package, the chart and the image of the compose file", () => {
    expect(JSON.parse(packageFile("exit/package.json"))).to.include({ version: VERSION });
    expect(parse(packageFile("hosting/chart/Chart.yaml"))).to.include({ version: VERSION, appVersion: VERSION });
    expect(packageFile("hosting/compose.yaml")).to.contain(`image: rackbond:${VERSION}\n`);
  });
});
