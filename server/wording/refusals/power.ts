import { counted } from "../../protocol/plural.ts";
import type { Sentences } from "./telling.ts";

/** The refusals of the power programmes in English, for the portal and the command line. */
export const POWER_REFUSALS = {
  Power_NotAllowed: (f) => `Only ${f.text("allowed")} may do this. Use that account.`,
  Power_UnknownSite: (f) => `There is no site ${f.text("siteId")}. Ask its operator for the site's id.`,
  Power_BadTerms: (f) => `The price cap must be above 0, and at most ${f.amount("maxAssetsPerMWh", "down")} a MWh.`,
  Power_NameTooLong: (f) =>
    `The name has ${counted(f.text("byteCount"), "byte")}. Shorten it to ${f.text("maxCount")}.`,
  Power_NotJoined: (f) => `The site is not in programme ${f.text("programmeId")}. Its operator has to join first.`,
  Power_Joined: (f) => `The site is in programme ${f.text("programmeId")} already. No action is needed.`,
  Power_BadHours: (f) =>
    `An event has 1 to 24 whole hours that have not begun, and starts by ${f.time("latestAt")}. Choose other hours.`,
  Power_BadPrice: (f) => `The price must be above 0, and at most ${f.amount("capAssetsPerMWh", "down")} a MWh.`,
  Power_BadEnergy: (f) =>
    f.text("maxWh") === "0"
      ? "The event takes no more lots. Wait for another one."
      : `The energy must be above 0, and at most ${f.text("maxWh")} Wh.`,
  Power_OtherSite: (f) =>
    `Lot ${f.text("lotId")} is not at site ${f.text("siteId")}. Only lots of that site take part. Choose one of them.`,
  Power_EvidenceLow: (f) =>
    `Lot ${f.text("lotId")} has evidence class ${f.text("evidenceClass")}, and the programme needs ${f.text("minEvidenceClass")}. Ask an auditor to attest it.`,
  Power_HoursNotAllowed: (f) =>
    `The event has ${counted(f.text("hourCount"), "hour")}, and the lessee of lease ${f.text("leaseId")} allows ${f.text("allowedCount")}. Ask the lessee to allow more.`,
  Power_HourTaken: (f) =>
    `Lot ${f.text("lotId")} is committed to a power event for ${f.time("hourAt")}. Choose other hours or another lot.`,
  Power_NothingIdle: (f) =>
    `Lot ${f.text("lotId")} is leased or sold out, so it has no power to offer. Choose another lot.`,
  Power_TooEarly: (f) => `The hours that are measured end at ${f.time("earliestAt")}. Try again when they are Final.`,
  Power_TooLate: (f) => `This was possible only before ${f.time("latestAt")}. Choose an event that has not begun.`,
  Power_NotOpen: (f) =>
    `Commitment ${f.text("commitmentId")} is settled already, or was withdrawn. No action is needed.`,
  Power_SettleFirst: (f) =>
    `What commitment ${f.text("commitmentId")} earns is part of this one's baseline. Settle that one first.`,
  Power_NothingLeft: (f) =>
    `Event ${f.text("eventId")} has nothing to reclaim. Committed money waits for its settlement. Settle any open commitments first.`,
} satisfies Sentences;
