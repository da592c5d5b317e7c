import { existsSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";

// systemd puts a unit's credentials into a read-only folder that only the unit's user can enter. That user reads them
// through an access list, which appears in a file's mode as the group's right to read.

const credentialsFolder = () => process.env["CREDENTIALS_DIRECTORY"] || undefined;

/** Whether a file lies directly in the folder of this unit's credentials. */
export function isCredential(file: string): boolean {
  const folder = credentialsFolder();
  try {
    return folder !== undefined && dirname(realpathSync(file)) === realpathSync(folder);
  } catch {
    return false;
  }
}

/** The file of the credential with this name, if the unit has one. */
export function findCredential(name: string): string | undefined {
  const folder = credentialsFolder();
  return folder !== undefined && existsSync(join(folder, name)) ? join(folder, name) : undefined;
}
