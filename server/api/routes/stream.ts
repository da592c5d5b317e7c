import { NoQuerySchema } from "../../schemas/api.ts";
import { HappeningSchema } from "../../schemas/stream.ts";
import type { Api } from "../http.ts";
import { answers } from "../openapi.ts";
import type { Streams } from "../stream.ts";

/** Server-sent events of what happens on the chain. */
export function streamRoutes(app: Api, streams: Streams): void {
  const shown = { description: "text/event-stream; the data of each event is JSON", ...HappeningSchema };
  app.get(
    "/v1/stream",
    {
      schema: {
        operationId: "openStream",
        summary: "New events as they happen (server-sent events); send `last-event-id` to get those you missed",
        description:
          "Each group of events ends with `head`, which has blockNumber, blockHash and lastEventBlock, the newest block " +
          "with any event of the deployment, also one that is not sent. If `head` has readAgain, events are " +
          "missing because the chain was reorganised or there were too many: read the data again. Offered orders have no id.",
        tags: ["service"],
        querystring: NoQuerySchema,
        response: answers({ 200: { content: { "text/event-stream": { schema: shown } }, description: "Events" } }),
      },
    },
    async (request, reply) => {
      const lastEventId = request.headers["last-event-id"];
      await streams.open(request, reply, typeof lastEventId === "string" ? lastEventId : undefined);
      return reply;
    },
  );
}
