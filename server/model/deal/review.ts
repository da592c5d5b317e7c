import { yieldToWorstOf } from "../call/dealWorst.ts";
import { parseDeal } from "../dealFile.ts";
import type { Bilingual, YieldToWorst } from "../risk/reportData.ts";
import { startOf } from "../risk/start.ts";
import { listAcceptedRisks } from "./acceptedRisks.ts";
import { assumptionsOf } from "./assumptions.ts";
import { baseCaseOf, realCoverLines } from "./baseCase.ts";
import { exposureNotesOf } from "./exposures.ts";
import { applying } from "./figureTexts.ts";
import type { IssueNotes } from "./knownIssues.ts";
import { buyOutNote, noteBalloon } from "./ownership.ts";
import { NEW_DEAL, type ReadingRules } from "./reading.ts";
import { listRefusals } from "./refusals.ts";
import { readWritten, resolveDeal } from "./resolve.ts";
import { summaryLines } from "./summary.ts";
import type { Deal, DealFault } from "./types.ts";

export interface Review {
  readonly faults: readonly DealFault[];
  /** Undefined if there are faults. The summary and the notes are empty then. */
  readonly deal: Deal | undefined;
  readonly summary: readonly string[];
  readonly notes: readonly string[];
  /** Why no facility may be created from the deal, and what its prospectus must state first. */
  readonly refusals?: readonly (Bilingual & { readonly code: string })[];
  readonly acceptedRisks?: readonly Bilingual[];
  /** Those of the notes that are about a known issue. */
  readonly issueNotes?: IssueNotes;
  /** Only a purchase with a call date has it. The summary ends with its text. */
  readonly yieldToWorst?: YieldToWorst;
}

/** As `parseDeal`, but with the notes of the check, and with the paths of what the file states as a fact. */
export function reviewedDeal(
  file: string,
  json: unknown,
  rules?: ReadingRules,
): ReturnType<typeof parseDeal> & { stated: Set<string> } {
  const parsed = parseDeal(file, json, rules);
  const accepted = listAcceptedRisks(parsed.content).map(({ en }) => en);
  const notes = [...accepted, ...reviewOf(json, rules).notes];
  return { ...parsed, notes, stated: statedPathsOf(json, rules) };
}

/** A lease has its path in the deal, whose list begins with the leases that the file writes in their lots. */
function statedPathsOf(json: unknown, rules?: ReadingRules): Set<string> {
  const { file, reading } = readWritten(json, rules);
  const places = [
    ...file.lots.flatMap(({ lease }, lot) => (lease ? `/lots/${lot}/lease` : [])),
    ...file.leases.map((_, index) => `/leases/${index}`),
  ];
  const inDeal = (path: string) =>
    path.replace(/^\/(lots\/\d+\/lease|leases\/\d+)/, (place) => `/leases/${places.indexOf(place)}`);
  return new Set(reading.statedPaths().map(inDeal));
}

/** The check of a deal file, as the command line and the portal show it. */
export function reviewOf(json: unknown, rules = NEW_DEAL): Review {
  const resolved = resolveDeal(json, rules);
  const { deal, reading, timetable } = resolved;
  if (reading.faults.length > 0) return { faults: reading.faults, deal: undefined, summary: [], notes: [] };
  const start = startOf(deal);
  const { line, notes } = baseCaseOf(start.deal, timetable, start);
  const opening = assumptionsOf(deal).length > 0 ? "By the contracts' rules alone: " : "";
  const yieldToWorst = yieldToWorstOf(deal, start);
  const { credits, deposit, idleLot } = exposureNotesOf(start, timetable);
  return {
    faults: [],
    deal,
    summary: [
      ...summaryLines(resolved),
      ...realCoverLines(deal),
      line,
      ...(yieldToWorst ? [yieldToWorst.text.en] : []),
    ],
    ...(yieldToWorst && { yieldToWorst }),
    refusals: listRefusals(deal).map(({ code, facts }) => ({ code, en: String(facts["en"]), ja: String(facts["ja"]) })),
    acceptedRisks: listAcceptedRisks(deal),
    notes: [...reading.notes, ...notes.map((note) => opening + note), ...applying(credits, deposit, idleLot)],
    issueNotes: {
      4: idleLot,
      5: noteBalloon(deal),
      6: credits,
      15: buyOutNote(deal),
    },
  };
}
