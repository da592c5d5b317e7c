import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";

import { HOUR_SEC } from "../../server/protocol/seconds.ts";
import { startJob, type Job } from "../../world/job.ts";
import { launch } from "../../world/launch.ts";
import { readOptions } from "../../world/options.ts";
import { letRun } from "../../world/running.ts";
import { takeTimeline } from "../../world/timeline.ts";
import { until } from "../../world/until.ts";
import { ROOT } from "../architecture/project.ts";
import { blocks } from "../docs/markdown.ts";
import { copyMonth } from "../worlds/month.ts";

// The tutorial's commands in one real shell, beside a demo that runs as under `npm start`.

const PAGE = readFileSync(join(ROOT, "docs/guide/tutorial.md"), "utf8");
const END_OF_STEP = "--- end of step ---";

/** Each block of commands, with the output that the page shows below it. */
const STEPS = blocks(PAGE).flatMap(({ info, code }, index, all) => {
  const next = all[index + 1];
  return info === "sh" ? [{ commands: code, shown: next?.info === "text" ? next.code : "" }] : [];
});

/** An output without what the page says will differ. Counts stay, such as those of GPUs and of differences. */
function withoutFigures(output: string): string {
  return output
    .replace(/0x[\da-f]+(\.{3}[\da-f]{4})?/gi, "0x…")
    .replace(/127\.0\.0\.1:\d+|\d{4}-\d\d-\d\d \d\d:\d\d|(?<=repays it by +)\w+ \d{4}/g, "…")
    .replace(/\d[\d,]*\.\d+|(?<=(?:lotId:|lot|gas used:|allocated|% ×) )\d+/g, "…")
    .replace(/(?<=Wh":")[1-9]\d*/g, "…")
    .replace(/ +/g, " ");
}

/** The claimed amount, and the holder's part of what the senior shares were paid, by the page's formula. */
function payoutIn(output: string) {
  const figure = (pattern: RegExp) => Number(pattern.exec(output)![1]!.replaceAll(",", ""));
  const paid = figure(/Interest of RB1A:.* (\S+) paid/) + figure(/Principal of RB1A:.* (\S+) paid/);
  const shareCount = figure(/Interest of RB1A: (\S+)/);
  return { claimed: figure(/Ready to claim +(\S+)/), computed: (paid * 10_000) / shareCount, shareCount };
}

describe("the tutorial", function () {
  this.timeout(1_200_000);
  const folder = mkdtempSync(join(tmpdir(), "rackbond-tutorial-"));
  let job: Job;
  let running: Promise<void>;
  let isOver = false;

  before(async () => {
    const data = join(folder, "data");
    mkdirSync(data);
    await copyMonth(data);
    // A minute after a full hour, the hour before is not reported yet. That is the hardest time for the page's skip.
    const wallAt = takeTimeline(data, undefined).firstPaymentAt + HOUR_SEC + 60;
    const say = () => undefined;
    job = await startJob(readOptions(["--data", data, "--port", "0", "--rpc-port", "0"]), say, () => wallAt);
    let isSteady = false;
    running = letRun(job, { factor: 0, isOver: () => isOver, onHour: say, onSteady: () => (isSteady = true), say });
    await until(() => isSteady, "the demo to catch up");
  });
  after(async () => {
    isOver = true;
    await running;
    await job.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  it("prints what the page shows, and pays what the page's formula gives", async () => {
    const script = STEPS.map(({ commands }) => `${commands}echo '${END_OF_STEP}'\n`)
      .join("")
      .replaceAll("http://127.0.0.1:3000", job.program.apiUrl)
      .replaceAll("http://127.0.0.1:8545", job.chainUrl);
    const shell = ["bash", "--norc", "-euo", "pipefail", "-c", `exec 2>&1\n${script}`];
    const output = await launch(shell, { folder: ROOT, variables: { TMPDIR: folder } }).output();

    const shown = STEPS.map((step) => `${step.shown}${END_OF_STEP}\n`).join("");
    expect(withoutFigures(output)).to.equal(withoutFigures(shown));
    const [real, onPage] = [payoutIn(output), payoutIn(shown)];
    for (const { claimed, computed } of [real, onPage]) expect(computed).to.be.within(claimed, claimed + 0.01);
    const cashIn = (pattern: RegExp) => Number(pattern.exec(output)![1]!.replaceAll(",", ""));
    const paidOut = cashIn(/has (\S+) tUSD in its wallet/) - cashIn(/Ready to claim.*\n.* (\S+) tUSD\n/);
    expect(paidOut, "the loan's money").to.be.closeTo(400, 0.005);
    expect(real.shareCount).to.equal(onPage.shareCount);
    expect(PAGE).to.contain(`× 10,000 / ${onPage.shareCount.toLocaleString("en")} = ${onPage.claimed} tUSD`);
  });
});
