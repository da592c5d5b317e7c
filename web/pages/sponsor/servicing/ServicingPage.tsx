import { Button } from "@mantine/core";
import { useState } from "react";
import { Link, useParams } from "wouter";
import { rulesOf } from "../../../../server/model/deal/application.ts";
import { shownName } from "../../../../server/wording/givenNames.ts";
import { useApiQuery, useWholeList } from "../../../api/api.tsx";
import { FileChooser } from "../../../components/FileChooser.tsx";
import { PageHead } from "../../../components/PageHead.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered } from "../../../components/States.tsx";
import { WalletFailure } from "../../../components/WalletFailure.tsx";
import { useLanguage, useWords } from "../../../language.tsx";
import { useOwnViewer } from "../../../wallet/ownViewer.ts";
import { useAttempt } from "../../../action/useAttempt.ts";
import { fileText, readText } from "../dealText.ts";
import { SimulationPart } from "../SimulationPart.tsx";
import { sponsorWords } from "../sponsorWords.ts";
import { ServicingPart } from "./ServicingPart.tsx";

/** Any facility as its sponsor sees it, whether or not it came from an application. */
export default function ServicingPage() {
  const words = useWords(sponsorWords);
  const { language } = useLanguage();
  const { address = "" } = useParams();
  const answer = useApiQuery("/v1/facilities/:address", { params: { address } });
  return (
    <>
      <PageHead
        above={<Link href="/sponsor">{words.facilities}</Link>}
        title={shownName(answer.data?.name ?? words.facilities, language)}
        actions={
          <Button variant="default" component={Link} href={`/facilities/${address}`}>
            {words.toFacility}
          </Button>
        }
      />
      <Answered of={answer}>
        {(facility) => (
          <>
            <ServicingPart facility={facility} />
            <CreditReport key={address} address={facility.address} />
          </>
        )}
      </Answered>
    </>
  );
}

/** The credit report needs the deal file, which only an application keeps. Without one, the visitor brings the file. */
function CreditReport({ address }: { address: string }) {
  const words = useWords(sponsorWords);
  const applications = useWholeList(
    "/v1/applications",
    "before",
    useOwnViewer() ? { query: { state: "Created" } } : null,
  ).data;
  const { applicationId } = applications?.find(({ facility }) => facility === address) ?? {};
  const applied = useApiQuery("/v1/applications/:applicationId", applicationId ? { params: { applicationId } } : null);
  const [loaded, setLoaded] = useState<string>();
  const { attempt, failure } = useAttempt();
  if (applied.data !== undefined)
    return <SimulationPart key={applicationId} text={applied.data.deal} rules={rulesOf(applied.data)} />;

  const load = (chosen: File) =>
    attempt("load", async () => {
      setLoaded(undefined);
      const text = await fileText(chosen, words.tooLong);
      const { faults } = readText(text);
      if (faults.length > 0) throw new Error(faults.join(" "));
      setLoaded(text);
    });
  return (
    <>
      <Section title={words.creditReport} lead={words.needsFile}>
        <FileChooser label={words.load} accept=".json" onFile={load} />
        {failure !== undefined && <WalletFailure error={failure.error} />}
      </Section>
      {loaded !== undefined && <SimulationPart key={loaded} text={loaded} />}
    </>
  );
}
