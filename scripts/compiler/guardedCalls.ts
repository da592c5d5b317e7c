// A small WebAssembly module that makes the compiler's calls that may throw. It is written as bytes, by the binary format
// of the WebAssembly specification. Each of its functions is, in the text format:
//
//   (func (param $callee i32) (param $argument i32)… (result i32)? (local $stack i32)
//     (local.set $stack (call_indirect $stackSave (i32.const 0)))
//     (try (do (return (call_indirect $functions (local.get $argument)… (local.get $callee))))
//       (catch $thrown (call $caught (local.get $stack))))
//     (return (i32.const 0)))

type Bytes = number[];

const HEADER = [0x00, 0x61, 0x73, 0x6d, 1, 0, 0, 0];
const SECTION = { types: 1, imports: 2, functions: 3, exports: 7, code: 10 };
const KIND = { function: 0, table: 1, tag: 4 };
const TYPE = { none: 0x40, function: 0x60, externref: 0x6f, funcref: 0x70, i32: 0x7f };
const OP = { try: 6, catch: 7, end: 11, return: 15, call: 16, callIndirect: 17, get: 32, set: 33, const: 65 };

/** An unsigned number as LEB128. */
const numberOf = (value: number): Bytes => (value < 128 ? [value] : [(value & 127) | 128, ...numberOf(value >> 7)]);
const sized = (bytes: Bytes): Bytes => [...numberOf(bytes.length), ...bytes];
const nameOf = (text: string): Bytes => sized([...Buffer.from(text)]);
const sectionOf = (id: number, items: Bytes[]): Bytes => [id, ...sized([...numberOf(items.length), ...items.flat()])];
const importOf = (name: string, ...what: Bytes): Bytes => [...nameOf("env"), ...nameOf(name), ...what];

/**
 * The module, which exports a function under each signature. A signature is Emscripten's: "v" for no result or "i" for
 * an integer, then an "i" for each argument.
 */
export function guardedCallsModule(signatures: readonly string[]): Uint8Array {
  const types: Bytes[] = [];
  const addType = (params: Bytes, results: Bytes) =>
    numberOf(types.push([TYPE.function, ...sized(params), ...sized(results)]) - 1);
  const typeOf = (signature: string) =>
    addType(Array<number>(signature.length - 1).fill(TYPE.i32), signature.startsWith("v") ? [] : [TYPE.i32]);

  // Tables, tags and functions are each numbered from 0, in this order.
  const imports = [
    importOf("functions", KIND.table, TYPE.funcref, 0, 0),
    importOf("stackSave", KIND.table, TYPE.funcref, 0, 1),
    importOf("thrown", KIND.tag, 0, ...addType([TYPE.externref], [])),
    importOf("caught", KIND.function, ...addType([TYPE.externref, TYPE.i32], [])),
  ];
  const functions = signatures.map((signature) => typeOf(`${signature}i`));
  const exported = signatures.map((signature, index) => [...nameOf(signature), KIND.function, ...numberOf(index + 1)]);
  const code = signatures.map((signature) => {
    const stack = signature.length;
    const lines = [
      [1, 1, TYPE.i32], // one local variable, after the parameters
      [OP.const, 0, OP.callIndirect, ...typeOf("i"), 1, OP.set, stack],
      [OP.try, TYPE.none],
      ...Array.from({ length: signature.length - 1 }, (_, index) => [OP.get, index + 1]),
      [OP.get, 0, OP.callIndirect, ...typeOf(signature), 0, OP.return],
      [OP.catch, 0, OP.get, stack, OP.call, 0, OP.end],
      [OP.const, 0, OP.return, OP.end],
    ];
    return sized(lines.flat());
  });
  return Uint8Array.from([
    ...HEADER,
    ...sectionOf(SECTION.types, types),
    ...sectionOf(SECTION.imports, imports),
    ...sectionOf(SECTION.functions, functions),
    ...sectionOf(SECTION.exports, exported),
    ...sectionOf(SECTION.code, code),
  ]);
}
