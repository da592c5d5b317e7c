import { Type, type TSchema } from "typebox";

// The types of the values in the REST API's requests and answers.

export const strict = { additionalProperties: false };

export const Amount = Type.String({
  pattern: "^(0|[1-9][0-9]{0,77})$",
  description: "amount in the token's smallest unit",
});
export const SignedAmount = Type.String({
  pattern: "^(0|-?[1-9][0-9]{0,77})$",
  description: "amount in the token's smallest unit; negative amounts start with a minus",
});
export const U64 = Type.String({ pattern: "^(0|[1-9][0-9]{0,19})$", description: "unsigned 64-bit integer" });
export const UnixTime = Type.String({ pattern: "^(0|[1-9][0-9]{0,19})$", description: "Unix time in seconds" });
export const Address = Type.String({ pattern: "^0x[0-9a-fA-F]{40}$" });
export const Hash = Type.String({ pattern: "^0x[0-9a-f]{64}$" });
export const COUNT = { minimum: 0, maximum: 0xffff_ffff };
export const Count = Type.Integer(COUNT);
export const Wad = Type.String({
  pattern: "^(0|[1-9][0-9]{0,77})$",
  description: "fixed-point number: divide by 10^18",
});
export const Signature = Type.String({
  pattern: "^0x([0-9a-fA-F]{2}){0,4096}$",
  description: "signature of an account, or one that a contract wallet accepts; 0x if it has signed on the chain",
});
/** The number of items on a page. Query parameters are text, so numbers are checked by a pattern. */
export const PageLimit = Type.String({
  pattern: "^([1-9]|[1-9][0-9]|1[0-9]{2}|200)$",
  default: "50",
  description: "items per page, 1 to 200",
});
export const CountryCode = Type.String({ pattern: "^[A-Z]{2}$" });
export const Bps = Type.Integer({ minimum: 0, maximum: 0xffff_ffff, description: "hundredths of a percent" });
export const SignedBps = Type.Integer({
  minimum: -10_000,
  maximum: 0xffff_ffff,
  description: "hundredths of a percent",
});
export const Month = Type.String({
  pattern: "^(19[7-9][0-9]|[2-9][0-9]{3})-(0[1-9]|1[0-2])$",
  description: "YYYY-MM, in UTC",
});

export const orNull = <T extends TSchema>(schema: T) => Type.Union([schema, Type.Null()]);
export const oneOf = <const T extends readonly string[]>(names: T) =>
  Type.Unsafe<T[number]>({ type: "string", enum: [...names] });

/** The fields of an answer that its server cannot know. They keep their type, so they hold null, false, 0 or []. */
export const unknownOf = <const T extends readonly string[]>(names: T) =>
  Type.Optional(
    Type.Array(oneOf(names), {
      description: "fields whose values this server cannot know, and which say nothing; absent if there are none",
    }),
  );

/** Like `oneOf`, but for a query parameter: parameters are text that is checked by a pattern. */
export const queryChoice = <const T extends readonly string[]>(names: T) =>
  Type.Unsafe<T[number]>({ type: "string", pattern: `^(${names.join("|")})$` });
export const Flag = queryChoice(["true", "false"]);
