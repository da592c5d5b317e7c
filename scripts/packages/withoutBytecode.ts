/** A plugin for bundlers. The contracts' factories carry bytecode, which programs that deploy nothing do not need. */
export function withoutBytecode() {
  return {
    name: "rackbond:without-bytecode",
    enforce: "pre" as const,
    transform(code: string, id: string) {
      if (!/\/types\/factories\/.*__factory\.ts$/.test(id)) return null;
      return { code: code.replace(/(const _bytecode = )"0x[^"]*"/, '$1""'), map: null };
    },
  };
}
