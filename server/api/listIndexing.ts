import type { Sources } from "../readmodel/readmodel.ts";
import type { Api } from "./http.ts";

const LOOK_EVERY_MS = 60_000;

/** Indexes the lists of GPUs while a server listens, so that searches find those that another process has stored. */
export function indexLists(app: Api, { indexer }: Pick<Sources, "indexer">): void {
  if (indexer === undefined) return;
  let looking: Promise<void> | undefined;
  let timer: NodeJS.Timeout | undefined;
  const look = () => {
    looking ??= indexer
      .addAll()
      .catch((error: unknown) => app.log.warn({ err: error }, "cannot index the lists of GPUs; trying again"))
      .finally(() => (looking = undefined));
  };
  app.addHook("onListen", (done) => {
    look();
    timer = setInterval(look, LOOK_EVERY_MS).unref();
    done();
  });
  app.addHook("onClose", async () => {
    clearInterval(timer);
    await Promise.all([indexer.stop(), looking]);
  });
}
