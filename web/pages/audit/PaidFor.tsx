import { Text } from "@mantine/core";
import { Link, useSearchParams } from "wouter";
import { shownName } from "../../../server/wording/givenNames.ts";
import { useApiQuery } from "../../api/api.tsx";
import { amountText, timeText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useSentence } from "../../signs.tsx";
import { proofWords } from "../../parts/fleet/auditProofWords.ts";

/** The payout from which the visitor came, as long as the proof is of the hour that the payout names. */
export function PaidFor({ lotId, epoch }: { lotId: string; epoch: string }) {
  const words = useWords(proofWords);
  const { language } = useLanguage();
  const sentence = useSentence();
  const [asked] = useSearchParams();
  const [address, paymentIndex] = [asked.get("facility"), asked.get("date")];
  const route = address === null || paymentIndex === null ? null : { params: { address, paymentIndex } };
  const facility = useApiQuery("/v1/facilities/:address", route).data;
  const flow = useApiQuery("/v1/facilities/:address/payments/:paymentIndex/flow", route).data;
  const rent = flow?.sources.find((source) => source.lotId === lotId && source.epoch === epoch);
  if (facility === undefined || flow === undefined || rent === undefined) return null;
  const amount = sentence(`${amountText(rent.assets, facility.assetDecimalCount, language)} ${facility.assetSymbol}`);
  return (
    <Text size="sm">
      {words.paidFor(lotId, amount, shownName(facility.name, language), timeText(flow.dueAt, language, true))}{" "}
      <a href={`/facilities/${facility.address}#/collateral`}>{words.invoices}</a> ·{" "}
      <Link href={`/audit/waterfall?facility=${facility.address}&date=${flow.paymentIndex}`}>{words.payout}</Link>
    </Text>
  );
}
