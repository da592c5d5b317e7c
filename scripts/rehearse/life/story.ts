import { openClosing, type Closing } from "../../../server/base/closing.ts";
import { groupedOf } from "../../../server/model/dealFigures.ts";
import { DAY_SEC, HOUR_SEC } from "../../../server/protocol/seconds.ts";
import { bookLines, checkBooks, readBooks, type Books } from "./books.ts";
import { monthEndAt } from "./clock.ts";
import { watchEnforcement } from "./enforcement.ts";
import { watchFailure, watchHealth } from "./health.ts";
import { openInbox } from "./inbox.ts";
import { watchLoan } from "./loanWatch.ts";
import { openDeal } from "./opening.ts";
import { answer, INCIDENTS } from "./people.ts";
import { argv, setStage, type LifeOptions, type Stage } from "./stage.ts";

// One deal from an empty chain to its close (test/README.md).

/** How long after its end a month can be invoiced. */
const INVOICE_SEC = DAY_SEC + HOUR_SEC;
/** The days until the next round. Daily rounds would take more than an hour. */
const PAUSE_DAYS = { whileLoanIsHeld: 1, afterNews: 2, whileLotIsForSale: 2, whileRentIsOpen: 4, quiet: 14 };

/** Plays the story, and prints its timeline and its accounts. Throws if anything fails, or differs from the model. */
export async function rehearseLife(options: LifeOptions): Promise<Books> {
  const closing = openClosing();
  try {
    const stage = await setStage(options, closing);
    await openDeal(stage);
    await live(stage, closing);
    const books = await readBooks(stage);
    for (const line of ["", ...bookLines(books), ""]) options.print(line);
    checkBooks(books);
    await stage.run(argv`auditor payments --facility ${stage.facility()} --api ${stage.api}`);
    await stage.run(argv`auditor reserves --api ${stage.api}`);
    options.print(`After ${books.dateCount} payment dates, every account agrees with the model to the unit.`);
    options.print(`Together they hold the $${groupedOf(books.suppliedAssets)} of test money that was supplied.`);
    return books;
  } finally {
    await closing.close();
  }
}

/** In each round the keeper takes a turn, and then everybody reads and answers their notices. */
async function live(stage: Stage, closing: Closing): Promise<void> {
  const { plot, contracts, nowAt } = stage;
  const readNotices = await openInbox(stage, closing);
  const checkHealth = plot.failMonth === undefined ? watchHealth(stage) : watchFailure(stage);
  const loan = watchLoan(stage);
  const enforcement = watchEnforcement(stage);
  const incidents = [...plot.incidents];
  while ((await nowAt()) < plot.endAt) {
    const roundAt = await nowAt();
    await stage.run(argv`keeper --once`, "keeper");
    await checkHealth();
    await loan.review();
    const isForSale = await enforcement.review();
    let hasNews = false;
    for (const letter of await readNotices()) {
      await enforcement.hear(letter);
      if ((await answer(stage, letter)) && letter.notice.subject !== "ClaimReady") hasNews = true;
    }
    if (incidents[0] !== undefined && incidents[0].at <= roundAt) {
      await INCIDENTS[incidents.shift()!.what](stage);
      hasNews = true;
    }
    if (await enforcement.isPaidOut()) break;
    const { owedAssets, isInDefault } = (await contracts.leases.lease(1)).status;
    const isRentOpen = owedAssets > 0n && !isInDefault;
    const mood = hasNews ? "afterNews" : isForSale ? "whileLotIsForSale" : isRentOpen ? "whileRentIsOpen" : "quiet";
    const pauseSec = DAY_SEC * PAUSE_DAYS[(await loan.isHeld()) ? "whileLoanIsHeld" : mood];
    const invoiceAt = monthEndAt(roundAt - INVOICE_SEC) + INVOICE_SEC;
    const eventAt = Math.min(invoiceAt, await enforcement.findDueAt(), incidents[0]?.at ?? plot.endAt);
    await stage.passUntil(Math.min((await nowAt()) + pauseSec, eventAt));
  }
  await loan.checkEnd();
  await enforcement.checkEnd();
}
