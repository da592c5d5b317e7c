import { join } from "node:path";

import { ROOT } from "./files.ts";
import { buildPlatform } from "./platform.ts";

// Builds what `npm pack` ships. The contracts and the portal must be built already.

buildPlatform(join(ROOT, "dist", "rackbond"));
