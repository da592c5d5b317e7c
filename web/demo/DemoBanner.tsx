import { Badge } from "@mantine/core";
import { Link } from "wouter";
import { dateText } from "../format.ts";
import { useLanguage, useWords } from "../language.tsx";
import { useWallet } from "../wallet/wallet.tsx";
import { shellWords } from "../words/shell.ts";
import { demoWords } from "./demoWords.ts";
import { useDemo } from "./useDemo.ts";

/** Says in the demo's header that it is one, whose wallet is in use, and whether time runs fast. */
export function DemoBanner({ isCrowded }: { isCrowded: boolean }) {
  const words = useWords(demoWords);
  const shell = useWords(shellWords);
  const { language } = useLanguage();
  const { demoRole } = useWallet();
  const time = useDemo()?.time;
  if (time === undefined) return null;
  const racing =
    time.pace === "Racing" && words.racing(dateText(time.nowAt, language), dateText(time.untilAt, language));
  return (
    <aside aria-label={words.demo} className="row frame-demo" data-fits={!isCrowded && !racing}>
      <Badge component={Link} href="/start" color="gray" h={24} flex="none" style={{ cursor: "pointer" }}>
        {words.demo}
      </Badge>
      <small>
        {demoRole === undefined ? (
          words.simulated
        ) : (
          <>
            {words.inUse(shell[demoRole])} <Link href="/start">{words.toSteps}</Link>
          </>
        )}
        {racing && <div className="warn">{racing}</div>}
      </small>
    </aside>
  );
}
