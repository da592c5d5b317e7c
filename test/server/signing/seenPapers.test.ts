import type { ActionContext } from "../../../server/actions/action.ts";
import type { Text } from "../../../server/actions/figures.ts";
import { compareLots, demandShownLots, rememberLots } from "../../../server/actions/sponsor/seenApplications.ts";
import { casesOf, openMemory } from "../../worlds/scripted.ts";

type Command = (context: ActionContext) => unknown;
type Listing = Parameters<typeof compareLots>[1];

/** Runs commands on one machine. The outcome is that of the last. */
function check(title: string, commands: Command[], expected: string) {
  casesOf({}, async ({ context }) => {
    const machine = { ...context, memory: openMemory() };
    let warnings;
    for (const command of commands) warnings = (await command(machine)) as Text[] | undefined;
    return (warnings ?? []).map(({ en }) => (en.includes("were 1,2 on this machine, and are now 1,3") ? "moved" : en));
  })(title, {}, expected);
}
const CHANGED = "Seen_Changed";

describe("an application on one machine", () => {
  const using =
    (command: (context: ActionContext, listing: Listing) => unknown) =>
    (changes: object = {}): Command =>
    (context) =>
      command(context, { applicationId: "1", lotIds: ["1", "2"], ...changes });
  const [compare, approve] = [using(compareLots), using(demandShownLots)];
  const name = using((context, { applicationId, lotIds }) => rememberLots(context, applicationId, lotIds));
  const otherLots = { lotIds: ["1", "3"] };

  check("has the lots that were first shown", [compare({ lotIds: [] }), compare(), compare(), approve()], "");
  check("does not warn of them", [compare(), compare()], "");
  check("does not warn at first", [compare()], "");
  check("warns of others", [compare(), compare(otherLots)], "moved");
  check(
    "refuses to approve others, also after that warning",
    [compare(), compare(otherLots), approve(otherLots)],
    CHANGED,
  );
  check("has only the lots that were named last", [name(), name(otherLots), approve()], CHANGED);
});
