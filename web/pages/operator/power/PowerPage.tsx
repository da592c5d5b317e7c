import { useApiQuery } from "../../../api/api.tsx";
import { IfOpen } from "../../../components/IfOpen.tsx";
import { PageHead } from "../../../components/PageHead.tsx";
import { Answered, Empty, Loading } from "../../../components/States.tsx";
import { useWords } from "../../../language.tsx";
import { useWallet } from "../../../wallet/wallet.tsx";
import { WhoseSwitch } from "../WhoseSwitch.tsx";
import { useMoney } from "../../../parts/fleet/money.ts";
import { useWhose } from "../../../parts/fleet/whose.ts";
import { ConsentPart } from "./ConsentPart.tsx";
import { EventsPart } from "./EventsPart.tsx";
import { powerWords } from "./powerWords.ts";
import { ProgrammesPart } from "./ProgrammesPart.tsx";
import { ResultsPart } from "./ResultsPart.tsx";

/** Power programmes, from joining one to what a lot was paid. */
export default function PowerPage() {
  const words = useWords(powerWords);
  const { account } = useWallet();
  const { isMine, operator, choose } = useWhose();
  const money = useMoney();
  const deployment = useApiQuery("/v1/deployment");
  const sites = useApiQuery("/v1/sites", account === undefined ? null : { query: { operator: account, limit: 200 } });
  const ownSiteIds = sites.data?.items.map(({ siteId }) => siteId) ?? [];
  return (
    <>
      <PageHead
        title={words.title}
        lead={words.lead}
        actions={account !== undefined && <WhoseSwitch words={words} isMine={isMine} onChoose={choose} />}
      />
      <Answered
        of={deployment}
        isEmpty={({ addresses }) => addresses.power === undefined}
        empty={<Empty title={words.noContract}>{words.noContractHint}</Empty>}
      >
        {() =>
          money === undefined ? (
            <Loading />
          ) : (
            <>
              <IfOpen module="power" />
              <ProgrammesPart operator={operator} ownSiteIds={ownSiteIds} money={money} />
              <EventsPart operator={operator} ownSiteIds={ownSiteIds} money={money} />
              <ResultsPart operator={operator} money={money} />
              {account !== undefined && <ConsentPart account={account} />}
            </>
          )
        }
      </Answered>
    </>
  );
}
