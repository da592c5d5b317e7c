import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { appendFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { json } from "node:stream/consumers";

import type { Closing } from "../../../server/base/closing.ts";
import { SUBJECTS, type NoticeUpdate } from "../../../server/notify/notice.ts";
import { SIGNED_OUT } from "../../../server/notify/session.ts";
import { argv, type Stage } from "./stage.ts";

// Each party with duties runs `rackbond notify` for its own account, and gets the notices by webhook.

const READERS = ["investor", "lessee", "SPV", "staff", "agent", "auditor"] as const;
/** Every recipient gets `Unwatched`, whatever its settings say. */
export const MUTABLE_SUBJECTS = SUBJECTS.filter((subject) => subject !== "Unwatched");

export interface Letter {
  readonly to: (typeof READERS)[number];
  readonly notice: NoticeUpdate;
}

/** Returns a function that runs everybody's check, and gives the notices that are new or have changed. */
export async function openInbox(stage: Stage, closing: Closing): Promise<() => Promise<Letter[]>> {
  const { folder, api, rpc, muted } = stage;
  const received: NoticeUpdate[] = [];
  const server = createServer((request, response) => {
    json(request).then(
      (body) => {
        received.push(...(body as { data: { notices: NoticeUpdate[] } }).data.notices);
        response.end();
      },
      () => response.writeHead(400).end(),
    );
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  closing.add(() => server.close().closeAllConnections());

  const recipient = {
    webhook: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    secretFile: "webhook.secret",
    subjects: SUBJECTS.filter((subject) => !muted.includes(subject)),
  };
  const write = (name: string, text: string) => writeFileSync(join(folder, name), text, { mode: 0o600 });
  write(recipient.secretFile, randomBytes(32).toString("base64"));
  for (const reader of READERS) {
    const facilities = reader === "investor" ? [stage.facility()] : [];
    const account = stage.addressOf(reader);
    // Only the holders and their provider have to do with credentials.
    const sessionFile = ["lessee", "agent", "auditor"].includes(reader) ? undefined : `session-${account}.json`;
    const settings = { api, rpc, facilities, account, sessionFile, recipients: [recipient] };
    write(`notify-${reader}.json`, JSON.stringify(settings));
  }

  return async () => {
    const letters: Letter[] = [];
    for (const to of READERS) {
      await stage.run(argv`notify --once --config ${`notify-${to}.json`} --state ${`told-${to}.json`}`);
      for (const notice of received.splice(0)) {
        const { change, severity, subject, text } = notice;
        appendFileSync(join(folder, "notices.log"), `${to}: ${change} ${severity} ${subject}: ${text}\n`);
        // New owners end the SPV's session. Its next request for a credential signs in again.
        if (to === "SPV" && notice.id === SIGNED_OUT.id) continue;
        if (subject === "Unwatched") throw new Error(`the notices of the ${to} have stopped: ${text}`);
        if (change === "began" || change === "changed") letters.push({ to, notice });
      }
    }
    return letters;
  };
}
