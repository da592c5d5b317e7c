import { join } from "node:path";

/** The hook, the units and the sshd configurations that come with the program, in `bastion` and `host`. */
export const SHIPPED_FOLDER = join(import.meta.dirname, "../../packages/provider");
