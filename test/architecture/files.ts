import { join } from "node:path";
import { expect } from "chai";
import { readTimes } from "../../scripts/checks/times.ts";
import { ROOT, bytesOf, paths, read } from "./project.ts";
import * as rules from "./rules/files.ts";

// Samples that a rule must catch are put together here, so that this file does not break the rule itself.
const WORK = ["", "work", "main"].join("/");
const LATER = ["for", "now"].join(" ");
const TASK = ["TO", "DO"].join("");

describe("files", () => {
  describe("names", () => {
    it("say what is inside", () => expect(rules.bannedNames(paths)).to.deep.equal([]));

    it("fails on a generic name", () => {
      const bad = ["server/utils/time.ts", "scripts/helpers.ts", "contracts/common/A.sol", "web/index.tsx", "misc.md"];
      expect(rules.bannedNames([...bad, "server/protocol/units.ts"])).to.have.length(bad.length);
    });
  });

  describe("source folders", () => {
    it("hold at most thirty files", () => expect(rules.fullFolders(paths)).to.deep.equal([]));

    it("fails on the thirty-first file, not on one in a folder below", () => {
      for (const [folder, ending] of [
        ["contracts/lease", "sol"],
        ["server/store", "ts"],
        ["web/pages/vault", "tsx"],
      ]) {
        const files = Array.from({ length: 30 }, (_, place) => `${folder}/F${place}.${ending}`);
        expect(rules.fullFolders([...files, `${folder}/terms/A.${ending}`])).to.deep.equal([]);
        expect(rules.fullFolders([...files, `${folder}/A.${ending}`])).to.have.length(1);
      }
    });
  });

  describe("the queue of tests", () => {
    it("has a recorded time for all but a few files", () => {
      const recorded = readTimes(join(ROOT, "test/times.json"));
      const unknown = read("test/", ".ts")
        .filter(({ path, text }) => !path.startsWith("test/e2e/") && /^describe\(/m.test(text) && !(path in recorded))
        .map(({ path }) => path);
      expect(unknown, "run npm run check, and copy cache/times.json to test/times.json").to.have.length.below(10);
    });
  });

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

    it("names no path of one machine", () => expect(rules.machinePaths(text)).to.deep.equal([]));

    it("fails on a machine's path, not on a path in the project or an address", () => {
      const sample = `from ${WORK}/a and "${WORK}"; not ..${WORK}, ./home/a, https://a.org/home/b or net${WORK}`;
      expect(rules.machinePaths([{ path: "a.md", text: sample }])).to.have.length(2);
    });

    it("has no comment that puts work off", () => {
      const own = "test/architecture/rules/files.ts"; // the list of the words
      expect(rules.putOff(text.filter(({ path }) => path !== own && path !== "package-lock.json"))).to.deep.equal([]);
    });

    it("fails on work put off", () =>
      expect(rules.putOff([{ path: "a.ts", text: `// ${LATER}\n// ${TASK}: rest` }])).to.have.length(2));

    it("opens with the licence in Solidity", () => expect(rules.missingLicence(read("", ".sol"))).to.deep.equal([]));

    it("fails on Solidity with another licence or none", () => {
      const bad = ["pragma solidity 0.8.37;\n", "// SPDX-License-Identifier: GPL-3.0\n"];
      expect(rules.missingLicence(bad.map((text) => ({ path: "A.sol", text })))).to.have.length(2);
    });
  });
});
