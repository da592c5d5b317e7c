import { expect } from "chai";
import { ROOT, bytesOf, paths, read } from "./project.ts";
import * as rules from "./rules/files.ts";

// Samples that a rule must catch are put together here, so that this file does not break the rule itself.
const HOME = ["", "home", "user"].join("/");

describe("files", () => {
  describe("git", () => {
    it("holds only sources: nothing built, recorded or secret", () =>
      expect(rules.strayFiles(paths.map((path) => ({ path, bytes: bytesOf(path) })))).to.deep.equal([]));

    it("fails on artefacts, data, secrets and big files", () => {
      const bad = ["artifacts/contracts/A.json", "types/A.ts", "docs/trace.csv", ".env.local", "node.key"];
      const files = [...bad, "docs/a.md"].map((path) => ({ path, bytes: 10 }));
      expect(rules.strayFiles([...files, { path: "docs/b.md", bytes: 200_001 }])).to.have.length(bad.length + 1);
    });
  });

  describe("text", () => {
    const text = read("", ".sol", ".ts", ".tsx", ".js", ".mjs", ".md", ".json", ".yml", ".sh", ".ci/run");

    it("names no path of one machine", () => expect(rules.machinePaths(text, ROOT)).to.deep.equal([]));

    it("fails on a machine's path, not on a path in the project or an address", () => {
      const sample = `from ${HOME}/a and "${HOME}"; not ..${HOME}, ./home/a, https://a.org/home/b or net${HOME}`;
      expect(rules.machinePaths([{ path: "a.md", text: sample }], ROOT)).to.have.length(2);
    });

    it("fails on the checkout's own path, unless the project could be installed there", () => {
      const findIn = (checkout: string) =>
        rules.machinePaths([{ path: "a.md", text: `${checkout}/a and ${checkout}. Not ${checkout}-2` }], checkout);
      const counts = ["/example/checkout", "/srv/rackbond", "/rackbond"].map((checkout) => findIn(checkout).length);
      expect(counts).to.deep.equal([2, 0, 0]);
    });
  });
});
