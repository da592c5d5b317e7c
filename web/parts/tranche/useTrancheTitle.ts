import { useCoins } from "../../api/coins.ts";
import { useLanguage } from "../../language.tsx";
import { fullName } from "./trancheTexts.ts";

/** Names a token as "Rackbond One · Senior"; undefined if it is not known as a tranche. */
export function useTrancheTitle(): (token: string | undefined) => string | undefined {
  const { facilityOf } = useCoins();
  const { language } = useLanguage();
  return (token) => {
    const facility = facilityOf(token);
    const of = facility?.classes.find((one) => one.token === token);
    return facility && of && fullName({ facility, language }, of);
  };
}
