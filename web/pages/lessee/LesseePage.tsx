import { Button, Stack, Text, TextInput } from "@mantine/core";
import { useState, type SyntheticEvent } from "react";
import { Link, useSearchParams } from "wouter";
import { invoiceNamed } from "../../../server/protocol/leasing/invoiceNumber.ts";
import { wholeIn } from "../../../server/wording/typedAmount.ts";
import { useApiQuery } from "../../api/api.tsx";
import { Deadlines } from "../../components/Deadlines.tsx";
import { Fold } from "../../components/Fold.tsx";
import { Opened } from "../../components/Opened.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { SignInButton } from "../../components/SignInButton.tsx";
import { Answered, Empty, Loading } from "../../components/States.tsx";
import { useWords } from "../../language.tsx";
import { useOwnViewer } from "../../wallet/ownViewer.ts";
import { useWallet } from "../../wallet/wallet.tsx";
import { InvoicesPart } from "../../parts/leases/InvoicesPart.tsx";
import { LeasePart } from "../../parts/leases/LeasePart.tsx";
import { LeasesPart } from "../../parts/leases/LeasesPart.tsx";
import { useMoney, type Money } from "../../parts/fleet/money.ts";
import { RentPart } from "../../parts/leases/RentPart.tsx";
import { lesseeWords } from "./lesseeWords.ts";
import { Offers } from "./Offers.tsx";

interface Choosing {
  onChoose: (leaseId: string) => void;
}

/** A lessee's offers, invoices and leases. With `?lease=` it shows one lease, to anybody who wants to pay for it. */
export default function LesseePage() {
  const words = useWords(lesseeWords);
  const { account } = useWallet();
  const money = useMoney();
  const [search, setSearch] = useSearchParams();
  const leaseId = search.get("lease");
  const choose = (lease: string) => setSearch({ lease });
  const back = (
    <Button component={Link} href="/lessee" variant="default">
      {words.overview}
    </Button>
  );
  return (
    <>
      <PageHead title={words.title} lead={words.lead} actions={leaseId !== null && back} />
      {money === undefined && <Loading />}
      {money !== undefined && leaseId !== null && (
        <Opened key={leaseId}>
          <LeasePart leaseId={leaseId} />
        </Opened>
      )}
      {money !== undefined && leaseId === null && (
        <>
          {account === undefined ? (
            <div className="section card">
              <Empty title={words.connect}>{words.connectHint}</Empty>
            </div>
          ) : (
            <Own account={account} money={money} onChoose={choose} />
          )}
          <FindLease onChoose={choose} />
        </>
      )}
    </>
  );
}

function Own({ account, money, onChoose }: Choosing & { account: string; money: Money }) {
  const words = useWords(lesseeWords);
  const viewer = useOwnViewer();
  const leases = useApiQuery("/v1/leases", { query: { lessee: account, limit: 1 } });
  const profiles = useApiQuery("/v1/profiles", { query: { accounts: account } }).data?.items;
  return (
    <>
      {profiles?.length === 0 && (
        <Text size="sm" mb="lg">
          {words.noName} <Link href="/profile">{words.addName}</Link>
        </Text>
      )}
      {viewer ? (
        <Offers account={viewer.address} />
      ) : (
        <Text size="sm" mb="lg" component="div">
          {words.signIn}
          <SignInButton />
        </Text>
      )}
      <Answered of={leases}>
        {({ items }) =>
          items.length > 0 && (
            <>
              <InvoicesPart of={{ lessee: account }} />
              <LeasesPart party={account} ownLotIds={[]} chosenLeaseId={undefined} onChoose={onChoose} />
              <Deadlines account={account} role="lessee" />
            </>
          )
        }
      </Answered>
      <RentPart
        account={account}
        money={money}
        texts={{ rentTitle: words.refundTitle, rentLead: words.refundLead, collect: words.collect }}
      />
    </>
  );
}

function FindLease({ onChoose }: Choosing) {
  const words = useWords(lesseeWords);
  const [text, setText] = useState("");
  const [isRefused, setRefused] = useState(false);
  const find = (event: SyntheticEvent) => {
    event.preventDefault();
    const leaseId = invoiceNamed(text)?.leaseId ?? wholeIn(text);
    setRefused(leaseId === undefined);
    if (leaseId !== undefined) onChoose(String(leaseId));
  };
  return (
    <Fold title={words.findTitle} isSection>
      <Stack component="form" onSubmit={find} align="flex-start" gap="sm">
        <TextInput
          label={words.findLabel}
          description={words.findLead}
          placeholder="RB-7-012"
          value={text}
          onChange={(event) => setText(event.currentTarget.value)}
          error={isRefused && words.findFault}
        />
        <Button type="submit" variant="default">
          {words.find}
        </Button>
      </Stack>
    </Fold>
  );
}
