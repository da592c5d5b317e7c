/** The functions of an older factory that declare no owner of the lots. They are the issuer's. */
export const OWNERLESS_CREATIONS = ["create", "createWithLetting", "createWithTerms", "createWithDebtTerms"] as const;
