import { Button, Group, TextInput } from "@mantine/core";
import { useState } from "react";
import { Link, useParams } from "wouter";
import { APPLYING, planClosing } from "../../../server/actions/sponsor/applying.ts";
import { rulesOf } from "../../../server/model/deal/application.ts";
import { PAYING_STATES } from "../../../server/protocol/deal.ts";
import { MAX_REASON_LENGTH, type Application } from "../../../server/schemas/applications.ts";
import { shownName } from "../../../server/wording/givenNames.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { useApiQuery } from "../../api/api.tsx";
import { useIsOlderSystem } from "../../api/olderSystem.ts";
import { AddressText } from "../../components/AddressText.tsx";
import { Fold } from "../../components/Fold.tsx";
import { InEnglish } from "../../components/InEnglish.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Answered } from "../../components/States.tsx";
import { useLanguage, useWords } from "../../language.tsx";
import { saveFile } from "../../save.ts";
import { ProgressPart } from "./ProgressPart.tsx";
import { ServicingPart } from "./servicing/ServicingPart.tsx";
import { SimulationPart } from "./SimulationPart.tsx";
import { sponsorWords } from "./sponsorWords.ts";

/** One application, the same for its sponsor, its operator and the offices. Each gets the buttons of its own turn. */
export default function ApplicationPage() {
  const words = useWords(sponsorWords);
  const { language } = useLanguage();
  const { applicationId = "" } = useParams();
  const isOlderSystem = useIsOlderSystem();
  const answer = useApiQuery("/v1/applications/:applicationId", { params: { applicationId } });
  const known = answer.data;
  return (
    <>
      <PageHead
        above={<Link href="/sponsor">{words.applications}</Link>}
        title={shownName(known?.title ?? words.application(applicationId), language)}
        lead={
          known && (
            <>
              {words.application(applicationId)} · {words.sponsor}: <AddressText value={known.sponsor} /> ·{" "}
              {APPLYING.operator[language]}: <AddressText value={known.operator} />
            </>
          )
        }
        actions={
          known && (
            <>
              <Button variant="default" onClick={() => saveFile(new File([known.deal], `deal-${applicationId}.json`))}>
                {words.save}
                <InEnglish />
              </Button>
              {known.facility !== null && (
                <Button variant="default" component={Link} href={`/facilities/${known.facility}`}>
                  {words.toFacility}
                </Button>
              )}
            </>
          )
        }
      />
      <Answered of={answer}>
        {(application) => (
          <>
            {application.facility !== null && <Running address={application.facility} />}
            {(application.facility !== null || !isOlderSystem) && <ProgressPart application={application} />}
            <SimulationPart key={applicationId} text={application.deal} rules={rulesOf(application)} />
            {application.facility === null && application.closing === null && <Closing application={application} />}
          </>
        )}
      </Answered>
    </>
  );
}

/** Once the draws have ended, the facility matters more than the way to it. */
function Running({ address }: { address: string }) {
  const answer = useApiQuery("/v1/facilities/:address", { params: { address } });
  return (
    <Answered of={answer}>
      {(facility) =>
        (PAYING_STATES.includes(facility.state) || facility.state === "Closed") && <ServicingPart facility={facility} />
      }
    </Answered>
  );
}

function Closing({ application: { applicationId } }: { application: Application }) {
  const words = useWords(sponsorWords);
  const { language } = useLanguage();
  const [reason, setReason] = useState("");
  return (
    <Fold title={words.closing} isSection>
      <Group align="flex-end" gap="sm">
        <TextInput
          label={APPLYING.reason[language]}
          maxLength={MAX_REASON_LENGTH}
          value={reason}
          onChange={(event) => setReason(event.currentTarget.value)}
          style={{ flex: "1 1 14rem" }}
        />
        <ActionButton
          variant="default"
          disabled={reason.trim() === ""}
          action={planned(APPLYING.close, (context) => planClosing(context, applicationId, reason))}
        />
      </Group>
    </Fold>
  );
}
