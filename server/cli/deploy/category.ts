import { InvalidArgumentError } from "commander";

import { HOLDER_CATEGORIES, type HolderCategory } from "../../schemas/credentials.ts";

// The lowest category of investor that a deployment admits. The gate can never change it.

export function categoryIn(text: string): HolderCategory {
  const category = HOLDER_CATEGORIES.find((one) => one.toLowerCase() === text.trim().toLowerCase());
  if (category === undefined) throw new InvalidArgumentError("It must be Retail, Professional or Institutional.");
  return category;
}
