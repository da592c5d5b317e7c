import { LTV } from "../../contracts/facilityWorld.ts";
import { Agent } from "../agent/agent.ts";
import { Office } from "../agent/office.ts";
import type { Character } from "../agent/tally.ts";
import { hold, money } from "../violation.ts";
import { appraise } from "./covenants.ts";
import type { Life } from "./life.ts";

/** The agent of a life. Whatever its character, it acts in no standstill, and accelerates only for a lasting breach. */
export function appointAgent(life: Life, character: Character): Agent {
  return new Agent(life.stage, new Office(life.stage), character, {
    auctions: life.auctions,
    listLots: () => Promise.resolve(life.pledged.map(({ lotId }) => lotId)),
    wake: (timeAt) => life.wake(timeAt),
    note: (feat) => life.feats.push(feat),
    async watch(verb, _, send) {
      const isDone = verb === "accelerate" ? await watchAcceleration(life, send) : await send();
      hold(!isDone || verb === "releaseLost" || !life.isStandingStill, `${verb} took effect in a standstill`);
      return isDone;
    },
  });
}

async function watchAcceleration(life: Life, send: () => Promise<boolean>): Promise<boolean> {
  const { facility, funded, stage } = life;
  const openedAt = Number(await facility.breachedAt(LTV, 0));
  if (openedAt > 0) await appraise(life);
  if (!(await send())) return false;
  const isLasting = life.isRentLost || (openedAt > 0 && life.nowAt >= openedAt + life.cureSec);
  hold(isLasting, "a loan was accelerated although its rent was paid and no breach of the LTV had lasted");
  let spareAssets = (await facility.cashAssets()) + (await stage.leases.collectableAssets(facility, stage.asset));
  for (const i of funded.deal.classes.keys()) spareAssets -= await facility.claimAssets(i);
  hold(spareAssets < 0n, `a loan was accelerated although its cash exceeded the debt by ${money(spareAssets)}`);
  return true;
}
