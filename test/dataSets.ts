import { join } from "node:path";

/** Public data sets that may lie beside the project. The product reads them only if an option names them. */
export const DATA_FOLDER = join(import.meta.dirname, "../../shared/data");
