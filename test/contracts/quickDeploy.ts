import { Contract, Interface, resolveAddress, type Addressable, type InterfaceAbi } from "ethers";
import { artifacts } from "hardhat";
import type { HardhatEthers } from "@nomicfoundation/hardhat-ethers/types";

// For worlds that hundreds of tests set up anew. Hardhat's `deployContract` reads the artifact and parses its ABI each
// time, and ethers turns the code from text to bytes and back many times. This sends the same transaction without that.

type Libraries = Record<string, string>;

const compiled = new Map<string, ReturnType<typeof artifacts.readArtifact>>();
const interfaces = new Map<string, Interface>();

async function artifactOf(name: string) {
  if (!compiled.has(name)) compiled.set(name, artifacts.readArtifact(name));
  return await compiled.get(name)!;
}

async function interfaceOf(name: string): Promise<Interface> {
  if (!interfaces.has(name)) interfaces.set(name, new Interface((await artifactOf(name)).abi as InterfaceAbi));
  return interfaces.get(name)!;
}

/** Deploys the code of a contract or library from the first account, and returns its address. */
export async function deployCode(ethers: HardhatEthers, name: string, libraries: Libraries = {}, encodedArgs = "0x") {
  const { bytecode, linkReferences } = await artifactOf(name);
  let code = bytecode;
  for (const [library, places] of Object.values(linkReferences).flatMap((inFile) => Object.entries(inFile)))
    for (const { start } of places)
      code = code.slice(0, 2 + 2 * start) + libraries[library]!.slice(2) + code.slice(42 + 2 * start);
  const [from] = (await ethers.provider.send("eth_accounts", [])) as string[];
  const hash: unknown = await ethers.provider.send("eth_sendTransaction", [
    { from, data: code + encodedArgs.slice(2) },
  ]);
  const receipt = (await ethers.provider.send("eth_getTransactionReceipt", [hash])) as { contractAddress: string };
  return ethers.getAddress(receipt.contractAddress);
}

/** `deployContract` and `getContractAt` for contracts that are given by their names. */
export function quick(ethers: HardhatEthers): Pick<HardhatEthers, "deployContract" | "getContractAt"> {
  const getContractAt = async (name: string, address: string) =>
    new Contract(address, await interfaceOf(name), await ethers.provider.getSigner());
  const deployContract = async (name: string, args: unknown[] = [], { libraries }: { libraries?: Libraries } = {}) => {
    const isAddressable = (arg: unknown): arg is Addressable => typeof arg === "object" && "getAddress" in arg!;
    const values = await Promise.all(args.map(async (arg) => (isAddressable(arg) ? await resolveAddress(arg) : arg)));
    const encoded = (await interfaceOf(name)).encodeDeploy(values);
    return await getContractAt(name, await deployCode(ethers, name, libraries, encoded));
  };
  return { deployContract, getContractAt } as unknown as HardhatEthers;
}
