import { inTurn } from "../chain/events.ts";
import type { Contracts } from "../protocol/contracts.ts";
import { FACILITY_STATES } from "../protocol/deal.ts";
import { ADMIN_ROLE_ID } from "../protocol/restricted.ts";
import { findMisassigned, judgeAgentSeat, type AgentSeat } from "../protocol/securityAgent.ts";
import type { Finding } from "./findings.ts";

// Whether a deployment has a proper security agent, with its powers over each facility. For `deploy status` and `verify`.

type Chain = Parameters<typeof findMisassigned>[0] & { readonly contracts: Pick<Contracts, "facility"> };

const UNPROTECTED = "No raise starts, and the collateral of running deals is not protected";

/** The faults alone. A raise that has not got its roles yet is only a step to do, because nobody can subscribe to it. */
export async function listAgentFindings(
  chain: Chain,
  seat: AgentSeat,
  facilities: readonly string[],
): Promise<Finding[]> {
  const seatFindings = judgeAgentSeat(seat).map(({ code, facts }, place): Finding => {
    const text = String(facts["en"]).replace(/\.$/, "");
    return {
      state: "fail",
      text,
      consequence: UNPROTECTED,
      watch: { key: `${code} ${seat.hasty[place]?.account ?? ""}` },
    };
  });
  const facilityFindings = await inTurn(facilities, async (facility): Promise<Finding[]> => {
    const wrong = await findMisassigned(chain, facility);
    const state = wrong.length === 0 ? undefined : await readState(chain.contracts, facility);
    if (state === undefined || state === "Closed" || state === "Refunding") return [];
    const names = wrong.map(({ name }) => name).join(", ");
    const remedy = `The administrator runs \`rackbond staff give-roles --facility ${facility}\``;
    if (state === "Raising" && wrong.every(({ roleId }) => roleId === ADMIN_ROLE_ID))
      return [{ state: "todo", text: `the facility ${facility} waits for its roles, so nobody can subscribe`, remedy }];
    return [
      {
        state: "fail",
        text: `in the facility ${facility}, another role than the security agent's has ${names}`,
        consequence: "The agent cannot protect that deal, and its holders may not get seven days of notice",
        remedy,
        watch: { key: `roles ${facility}` },
      },
    ];
  });
  return [...seatFindings, ...facilityFindings.flat()];
}

async function readState(contracts: Pick<Contracts, "facility">, facility: string) {
  return FACILITY_STATES[Number(await contracts.facility(facility).state())]!;
}
