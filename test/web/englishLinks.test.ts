import { expect } from "chai";

import { markEnglish } from "../../web/format.ts";
import { read } from "../architecture/project.ts";

/** A download, a file of the API, its explorer, or another site. */
const LEAVES = /\bsaveFile\b|\sdownload[\s>=]|href=\{?["`](?:\/v1\/|\/docs|\$\{hrefOf)|target="_blank"/;
const MARKS = /<InEnglish \/>|\bmarkEnglish\(/;

/** The files whose links need no mark, with the reason. */
const UNMARKED: Record<string, string> = {
  "web/pages/audit/ProofSource.tsx": "a proof, which only programs read",
  "web/pages/audit/attest/AttestForm.tsx": "evidence, which only programs read",
  "web/pages/audit/attest/EvidenceFiles.tsx": "the same evidence",
  "web/pages/audit/payout/Lines.tsx": "an invoice in the page's language",
  "web/pages/facility/prospectus/DocumentsPart.tsx": "a sponsor's document, whose language is unknown",
  "web/pages/operator/AgentSetup.tsx": "the agent's list of GPUs",
  "web/pages/operator/sealing/SealingPart.tsx": "a key",
  "web/pages/operator/sealing/ShareForm.tsx": "keys",
  "web/parts/fleet/CopyBlock.tsx": "the settings that the page shows",
  "web/saved/SavedSteps.tsx": "transactions for a wallet",
};

describe("a link that leads to English", () => {
  it("is marked in Japanese only", () => {
    expect([markEnglish("PDF", "ja"), markEnglish("PDF", "en")]).to.deep.equal(["PDF（英語）", "PDF"]);
  });

  it("is marked in each file of the portal that offers a download or leaves the portal", () => {
    const unmarked = read("web/", ".tsx").filter(({ text }) => {
      const code = text.replace(/^import [^;]*;|<FileLink\b[^>]*>|\/\*[\s\S]*?\*\/|^\s*\/\/.*/gm, "");
      return LEAVES.test(code) && !MARKS.test(code);
    });
    const paths = unmarked.map(({ path }) => path);
    expect(paths, "use FileLink or InEnglish, or give the reason in UNMARKED").to.have.members(Object.keys(UNMARKED));
  });

  it("is marked in the Japanese README", () => {
    const { text } = read("README.ja.md", ".md")[0]!;
    expect(text.match(/(?<!!)\[[^\]]+\]\([^)]+\)(?!（英語）)/g)).to.deep.equal(["[English](README.md)"]);
  });
});
