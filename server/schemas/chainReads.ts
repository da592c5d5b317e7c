import { Type, type Static, type TSchema } from "typebox";
import { strict } from "../protocol/schemaTypes.ts";

// The JSON-RPC requests that the API passes to its node, for a visitor who has no wallet and therefore no node.

const hex = (count: string) => Type.String({ pattern: `^0x[0-9a-fA-F]${count}$` });
const [Account, Word, Data] = [hex("{40}"), hex("{64}"), hex("*")];
const Block = Type.Union([Type.Literal("latest"), hex("{1,16}")]);
const Call = Type.Object({ from: Type.Optional(Account), to: Account, data: Data }, strict);
const CodeOverrides = Type.Record(Account, Type.Object({ code: hex("{0,2000}") }, strict), strict);
const Topic = Type.Union([Type.Null(), Word, Type.Array(Word, { maxItems: 1000 })]);
const Filter = Type.Object(
  { address: Account, topics: Type.Optional(Type.Array(Topic, { maxItems: 4 })), fromBlock: Block, toBlock: Block },
  strict,
);

const read = <Method extends string, Params extends TSchema[]>(method: Method, ...params: Params) =>
  Type.Object({ method: Type.Literal(method), params: Type.Tuple<Params>(params) }, strict);

export const ChainReadSchema = Type.Union([
  read("eth_blockNumber"),
  read("eth_call", Call, Block),
  read("eth_call", Call, Block, CodeOverrides),
  read("eth_getBlockByNumber", Block, Type.Literal(false)),
  read("eth_getCode", Account, Block),
  read("eth_getLogs", Filter),
  read("eth_getTransactionByBlockNumberAndIndex", Block, hex("{1,8}")),
  read("eth_getTransactionByHash", Word),
  read("eth_getTransactionReceipt", Word),
]);

export type ChainRead = Static<typeof ChainReadSchema>;
export type LogSearch = Static<typeof Filter>;
