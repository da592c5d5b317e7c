import { concat, dataLength, dataSlice, getBytes, toBeHex, zeroPadValue } from "ethers";

// Runs several calls in one eth_call. A state override supplies the program, which exists only during that request.

/** Reads (target, length, data) records, and returns a (success, length, data) record for each. Its stack is `out, in`. */
function runnerCode(isStatic: boolean): string {
  return concat([
    "0x600080", // out = in = 0
    "0x5b368110600e57", // loop: if in < calldatasize, go to body
    "0x506000f3", // return(0, out)
    "0x5b6000808260200135", // body: length = calldataload(in + 32)
    "0x80846040018637", // calldatacopy(out, in + 64, length)
    isStatic
      ? "0x8484355afa" // success = staticcall(gas, calldataload(in), out, length, 0, 0)
      : "0x84600085355af1", // success = call(gas, calldataload(in), 0, out, length, 0, 0)
    "0x8252", // mstore(out, success)
    "0x3d8260200152", // mstore(out + 32, returndatasize)
    "0x3d6000836040013e", // returndatacopy(out + 64, 0, returndatasize)
    "0x806020013501604001", // in += 64 + length
    "0x903d0160400190", // out += 64 + returndatasize
    "0x600356", // go to loop
  ]);
}
const RUNNER = "0x00000000000000000000000000000000000f0ca5";

/** Replaces the access manager, and answers `canCall` with "at once": mstore(0, 1) return(0, 64). */
export const PERMITTING_CODE = "0x600160005260406000f3";

interface Run {
  readonly block: string | { readonly blockHash: string };
  /** No call may change anything. Otherwise each sees what those before it changed. */
  readonly isStatic: boolean;
  /** Other code to put in place, by address. */
  readonly overrides: Readonly<Record<string, { readonly code: string }>>;
}

/**
 * What each call returns, or null if it reverts. `ethCall` sends the parameters to a node. The whole result is undefined
 * if the node refuses or ignores state overrides.
 */
export async function runCalls(...asked: Parameters<typeof runForOutcomes>): Promise<(string | null)[] | undefined> {
  return (await runForOutcomes(...asked))?.map(({ isSuccess, data }) => (isSuccess ? data : null));
}

/** Like `runCalls`, with the data of reverts too. */
export async function runForOutcomes(
  ethCall: (params: unknown[]) => Promise<unknown>,
  calls: readonly { readonly to: string; readonly data: string }[],
  { block, isStatic, overrides }: Run,
): Promise<{ readonly isSuccess: boolean; readonly data: string }[] | undefined> {
  const data = concat(
    calls.flatMap((call) => [zeroPadValue(call.to, 32), toBeHex(dataLength(call.data), 32), call.data]),
  );
  const params = [{ to: RUNNER, data }, block, { [RUNNER]: { code: runnerCode(isStatic) }, ...overrides }];
  const answer = (await ethCall(params).catch(() => "0x")) as string;
  if (answer === "0x") return undefined;
  const bytes = getBytes(answer);
  let end = 0;
  return calls.map(() => {
    const isSuccess = BigInt(dataSlice(bytes, end, end + 32)) === 1n;
    const start = end + 64;
    end = start + Number(dataSlice(bytes, end + 32, start));
    return { isSuccess, data: dataSlice(bytes, start, end) };
  });
}
