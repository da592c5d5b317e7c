/** What the portal and the commands call the cause of a breach or a default. */
export const TRIGGER_WORDS = {
  Dscr: "Debt service coverage",
  Ltv: "Loan to value",
  Coverage: "Telemetry coverage",
  Country: "Country of a lot not allowed",
  Interest: "Interest not paid",
  Maturity: "Principal not repaid",
};
