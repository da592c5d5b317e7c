// Why the fields of a draft cannot be read, and why the contract would refuse its terms. The portal has this in Japanese
// too.

export const DRAFT_FAULT_WORDS = {
  number: "Enter an amount",
  whole: "Enter a whole number",
  address: "Enter an address",
  day: "Enter a day",
  country: "Enter countries by name or code, separated by commas",
  hash: "Enter 0x and 64 hexadecimal digits",
  steps: "Enter pairs of month and percent, such as 1:0, 2:100, 13:90. The first month is 1",
  Lease_BadSteps:
    "Steps need a fixed rent. Enter at most 10, in rising months of the lease. Only the first six months can be free, and a step can change the rent by 2.5% for each month since the one before",
  Lease_StepsUnderLien: "A pledged lot cannot be let in steps. Leave them out, or choose a lot without a lien",
  Lease_WrongPayee: "The rent must go to the holder of the lot's lien, or without a lien to the operator",
  Lease_LotRetired: "The lot is retired",
  Lease_NoAsset: "Choose the token for payments",
  Lease_BadPeriods: "Enter 1 to 240 months",
  Lease_NotMidnight: "The lease must start at midnight UTC",
  Lease_StartPassed: "The start is in the past",
  Lease_StartTooFar: "The start is more than a year away",
  Lease_BadRent: "Enter a rent above zero",
  Lease_BadIndex: "Enter a share, and a highest rate that is not below the lowest rate",
  Lease_BadEfficiency: "Enter target, share, limit and price above zero, and at most 100%",
  Lease_BadPayment:
    "At most 91 days to pay, a late fee of at most 100%, and no more months in advance than the lease has",
  Lease_BadExit: "At most a year of notice. A renewal needs a rent, and the lease can have at most 240 months in all",
  Lease_TooLarge: "The amount is too large",
  Lease_NotNet: "Triple net is possible only with a fixed rent, without service levels and efficiency target",
  Lease_TooManyCountries: "Enter at most 16 countries",
  Lease_WrongCountry: "Add the country where the lot is",
  Lease_SlaTooLong: "Enter at most 8 limits",
  Lease_SlaUnsorted:
    "Start with the highest availability. Each further limit needs a lower availability and a higher credit, both at most 100%",
};
