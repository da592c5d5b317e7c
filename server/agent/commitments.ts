import { Failure, codeOf, messageOf } from "../base/failure.ts";
import { readJsonFile } from "../base/jsonFile.ts";
import { parseWindows, type CommittedWindow } from "../protocol/power/windows.ts";

/** The windows in a file of committed hours. A file that is not there has none. */
export function readWindows(file: string): CommittedWindow[] {
  try {
    return parseWindows(readJsonFile(file));
  } catch (error) {
    if (codeOf(error) === "ENOENT") return [];
    throw new Failure("Config_Windows", `${file}: ${messageOf(error)}`, { cause: error });
  }
}

/**
 * Says whether a device is committed in an hour. The file is read again for every question, so a new commitment needs
 * no restart. A bad file is refused at the start. Later it must not hold up a reading, so the last good one counts.
 */
export function followWindows(file: string, log: (line: string) => void) {
  let windows = readWindows(file);
  let fault: string | undefined;
  return (lotId: bigint, epoch: bigint, deviceIndex = 0): boolean => {
    try {
      windows = readWindows(file);
      fault = undefined;
    } catch (error) {
      if (fault !== messageOf(error)) log(`${messageOf(error)}; until then, the hours that it had before count`);
      fault = messageOf(error);
    }
    return windows.some(
      (one) =>
        one.lotId === lotId &&
        one.startEpoch <= epoch &&
        epoch < one.endEpoch &&
        !one.firmDevices?.some(([first, last]) => first <= deviceIndex && deviceIndex <= last),
    );
  };
}
