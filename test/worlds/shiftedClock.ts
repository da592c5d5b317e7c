import { readFileSync } from "node:fs";

// A process that starts with `--import` of this file takes the offset of `Date.now` from the file that CLOCK_FILE names.
// So a test can let hours pass for agents and oracles. `new Date()` stays true, which the signatures of S3 need.

const file = process.env["CLOCK_FILE"];
const trueNow = Date.now.bind(Date);
let [readMs, aheadMs] = [0, 0];
if (file !== undefined)
  Date.now = () => {
    if (trueNow() > readMs + 100) [readMs, aheadMs] = [trueNow(), Number(readFileSync(file, "utf8"))];
    return trueNow() + aheadMs;
  };
