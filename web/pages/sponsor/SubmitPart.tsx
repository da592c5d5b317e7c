import { FileInput, Group, SimpleGrid, TextInput } from "@mantine/core";
import { isAddress } from "ethers";
import { useLocation } from "wouter";
import type { Text as Wording } from "../../../server/actions/figures.ts";
import {
  APPLYING,
  contractLabel,
  lesseeLabel,
  payeeLabel,
  planSubmission,
} from "../../../server/actions/sponsor/applying.ts";
import { withDocuments } from "../../../server/model/deal/documents.ts";
import { defaultPayeesOf } from "../../../server/model/deal/budget.ts";
import type { Deal } from "../../../server/model/dealFile.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { DocumentsInput } from "../../components/DocumentsInput.tsx";
import { Hint } from "../../components/Hint.tsx";
import { Section } from "../../components/Section.tsx";
import { useDemo } from "../../demo/useDemo.ts";
import { readDocument } from "../../documentFile.ts";
import { forgetKept, useKept } from "../../kept.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { documentWords } from "../../words/documents.ts";
import { sponsorWords } from "./sponsorWords.ts";

/** The accounts that a deal file does not name, and the submission. `deal` is undefined while the text has faults. */
export function SubmitPart({ text, deal, isRefused }: { text: string; deal: Deal | undefined; isRefused: boolean }) {
  const words = useWords(sponsorWords);
  const { language } = useLanguage();
  const { account } = useWallet();
  const demo = useDemo();
  const [, navigate] = useLocation();
  const [typed, setTyped] = useKept<Record<string, string>>("deal/parties", {});
  const { staysHere, remove } = useWords(documentWords);
  const [contracts, setContracts] = useKept<Record<number, File | undefined>>("deal/contracts", {}, { hasFiles: true });
  const [documents, setDocuments] = useKept<File[]>("deal/documents", [], { hasFiles: true });
  const party = (key: string, label: Wording, byDefault = "") => ({ key, label, address: typed[key] ?? byDefault });
  const operator = party("operator", APPLYING.operator, demo?.operator ?? account);
  const lessees =
    deal?.leases.map(({ lot }, index) => party(`lessee ${index}`, lesseeLabel(deal.lots[lot]!.name), demo?.lessee)) ??
    [];
  const usual = deal && defaultPayeesOf(deal, account ?? "", operator.address);
  const payees = deal?.fees.map(({ name }, index) => party(`payee ${index}`, payeeLabel(name), usual![index])) ?? [];
  const parties = [operator, ...lessees, ...payees];
  const given = {
    operator: operator.address,
    lessees: lessees.map(({ address }) => address),
    payees: payees.map(({ address }) => address),
  };
  const action = planned(
    APPLYING.submit,
    async (context) => {
      const files = {
        contracts: await Promise.all(
          deal!.leases.map(async ({ lot }) => contracts[lot] && (await readDocument(contracts[lot]))),
        ),
        documents: await Promise.all(documents.map(readDocument)),
      };
      return await planSubmission(context, { ...given, deal: withDocuments(text, files) });
    },
    (outcome) => {
      forgetKept("deal");
      navigate(`/sponsor/${(outcome as { applicationId: string }).applicationId}`);
    },
  );
  return (
    <Section
      title={words.submit}
      lead={demo === undefined ? words.submitLead : `${words.submitLead} ${words.demoParties}`}
    >
      <SimpleGrid cols={{ base: 1, md: 2 }} verticalSpacing="xs">
        {parties.map(({ key, label, address }) => (
          <TextInput
            key={key}
            label={label[language]}
            value={address}
            error={address !== "" && !isAddress(address) && words.noAddress}
            onChange={(event) => setTyped({ ...typed, [key]: event.currentTarget.value.trim() })}
          />
        ))}
      </SimpleGrid>
      <SimpleGrid cols={{ base: 1, md: 2 }} verticalSpacing="xs" mt="xs">
        {deal?.leases.map(({ lot }) => (
          <FileInput
            key={lot}
            name="contract"
            label={contractLabel(deal.lots[lot]!.name)[language]}
            description={staysHere}
            clearable
            clearButtonProps={{ "aria-label": remove }}
            value={contracts[lot] ?? null}
            onChange={(file) => setContracts({ ...contracts, [lot]: file ?? undefined })}
          />
        ))}
        <DocumentsInput value={documents} onChange={setDocuments} />
      </SimpleGrid>
      <Group mt="sm" gap="sm">
        <ActionButton
          action={action}
          disabled={deal === undefined || isRefused || !parties.every(({ address }) => isAddress(address))}
        />
        {account === undefined && <Hint>{words.signInFirst}</Hint>}
      </Group>
    </Section>
  );
}
