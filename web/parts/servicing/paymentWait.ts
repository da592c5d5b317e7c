import type { Facility } from "../../../server/schemas/api.ts";
import { useApiQuery } from "../../api/api.tsx";
import { deadlineText, epochText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { paymentWaitWords } from "./paymentWaitWords.ts";

/** A sentence about what the next payment date waits for. Undefined if it waits only for its day, or for nothing. */
export function usePaymentWait({ address }: Facility): string | undefined {
  const words = useWords(paymentWaitWords);
  const { language } = useLanguage();
  const wait = useApiQuery("/v1/facilities/:address/next-payment", { params: { address } }).data?.wait;
  if (wait === undefined || wait === null) return undefined;
  // The page already shows the date and the facility's state.
  if (wait.kind === "DateToCome" || wait.kind === "NotPaying") return undefined;
  const { epoch, untilAt, leaseId, periodIndex } = wait;
  const hour = epoch === null ? "" : epochText(epoch, language);
  const cause = words[wait.kind](hour, untilAt === null ? "" : deadlineText(untilAt, language));
  const isOfRent = leaseId !== null && periodIndex !== null;
  return words.waits(isOfRent ? words.ofRent(leaseId, periodIndex + 1, cause) : cause);
}
