// Makes Hardhat compile files with equal settings in one job. By itself it gives each file with settings of its own a
// job, which reads and analyses all that the file imports again.
import type { SolidityCompilerConfig } from "hardhat/types/config";
import type { ConfigHooks } from "hardhat/types/hooks";

/**
 * The same overrides, with one object for equal settings: Hardhat joins the jobs that share it. A file that is compiled
 * through the intermediate language stays alone, because there the other files of a job can change its code.
 */
export function shared(overrides: Record<string, SolidityCompilerConfig>): Record<string, SolidityCompilerConfig> {
  const firsts = new Map<string, SolidityCompilerConfig>();
  const firstLike = (config: SolidityCompilerConfig) => {
    if ((config.settings as { viaIR?: boolean }).viaIR === true) return config;
    const text = JSON.stringify(config);
    if (!firsts.has(text)) firsts.set(text, config);
    return firsts.get(text)!;
  };
  return Object.fromEntries(Object.entries(overrides).map(([file, config]) => [file, firstLike(config)]));
}

/** Hardhat takes a plugin's hooks from the default export. */
export default function configHooks(): Promise<Partial<ConfigHooks>> {
  return Promise.resolve({
    async resolveUserConfig(given, resolveVariable, next) {
      const config = await next(given, resolveVariable);
      for (const profile of Object.values(config.solidity.profiles)) profile.overrides = shared(profile.overrides);
      return config;
    },
  });
}
