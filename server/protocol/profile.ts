import { Refusal } from "./refusal.ts";

// The names that accounts give themselves. Anyone can write anything to the contract, so a name is cleaned before it is
// shown, and one that is made to deceive is not shown at all.

/** As in contracts/registry/Profiles.sol. */
export const MAX_NAME_BYTE_COUNT = 96;
export const MAX_WEBSITE_BYTE_COUNT = 256;

/** Characters that cannot be seen, or that turn the direction of the text. */
const HIDDEN = /[\p{C}\p{Default_Ignorable_Code_Point}\u2800\ufffd]/gu;
/** Marks beyond the second on one letter reach into other lines. */
const PILED = /(\p{M}{2})\p{M}+/gu;
/**
 * A name may contain only letters, marks, digits and this punctuation. So it cannot show a tick, a badge, or the
 * ellipsis of a shortened address.
 */
const PLAIN = /^[\p{L}\p{M}\p{Nd} .,&'’()/+!・、-]+$/u;
const ADDRESS_LIKE = /0x[0-9a-f]{3}|ox(?=[a-f]*\d)[0-9a-f]{4}/i;
const LATIN = /\p{Script=Latin}/u;
/** Letters of the scripts that are not written together with Latin (Unicode TS 39, "highly restrictive"). */
const APART = /[^\P{L}\p{Script=Latin}\p{scx=Han}\p{scx=Hiragana}\p{scx=Katakana}\p{scx=Hangul}\p{scx=Bopomofo}]/u;
/** Cyrillic and Greek letters, and whole scripts, that look like Latin ones. */
const LOOK_ALIKE = /[аеорсухіјѕһӏԁԛԝАВЕКМНОРСТУХІЈЅӀԚԜαικνορυϲϳΑΒΕΖΗΙΚΜΝΟΡΤΥΧϹ\p{Script=Cherokee}\p{Script=Lisu}]/u;
/** Latin letters of phonetics and other rare ones, among them small capitals and strokes that pass for l or !. */
const RARE_LATIN = /[\u01c0-\u01c3\u0251\u0261\u0269\u026a\u1d00-\u1dbf\ua720-\ua7ff\uab30-\uab6f]/u;

/** A name as it may be shown; undefined if nothing is left of it, or if it imitates other letters or an address. */
export function shownName(given: string): string | undefined {
  const name = given
    .replace(/\s+/g, " ")
    .replace(HIDDEN, "")
    .normalize("NFKC")
    .replace(PILED, "$1")
    .replace(/ +/g, " ")
    .trim();
  const letters = name.match(/\p{L}/gu) ?? [];
  const imitates = LATIN.test(name) ? APART.test(name) : letters.every((letter) => LOOK_ALIKE.test(letter));
  const isPlain = PLAIN.test(name) && name.length <= MAX_NAME_BYTE_COUNT;
  return isPlain && !imitates && !RARE_LATIN.test(name) && !ADDRESS_LIKE.test(name) ? name : undefined;
}

/** A website as it may be shown: https, without a user, and with its host in ASCII. Undefined for anything else. */
export function shownWebsite(given: string): string | undefined {
  if (!URL.canParse(given)) return undefined;
  const { protocol, username, password, href } = new URL(given);
  return protocol === "https:" && username === "" && password === "" ? href : undefined;
}

/** What an account may set as its profile. Refuses what would not be shown. An empty name removes the profile. */
export function profileOf(givenName: string, givenWebsite: string): { name: string; website: string } {
  if (givenName.trim() === "") return { name: "", website: "" };
  demandShort(givenName, MAX_NAME_BYTE_COUNT);
  const name = shownName(givenName);
  if (name === undefined) throw new Refusal("Profile_BadName", {});
  const website = givenWebsite.trim() === "" ? "" : shownWebsite(givenWebsite.trim());
  if (website === undefined) throw new Refusal("Profile_BadWebsite", {});
  demandShort(name, MAX_NAME_BYTE_COUNT);
  demandShort(website, MAX_WEBSITE_BYTE_COUNT);
  return { name, website };
}

function demandShort(text: string, maxCount: number): void {
  const byteCount = new TextEncoder().encode(text).length;
  if (byteCount > maxCount) throw new Refusal("Profile_TooLong", { byteCount, maxCount });
}
