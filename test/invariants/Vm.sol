// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {AccessManager} from "@openzeppelin/contracts/access/manager/AccessManager.sol";
import {IMarkets} from "../../contracts/credit/IMarkets.sol";

/// @title The cheat codes that the Solidity tests use, at the address where the test runner provides them.
interface Vm {
    function getBlockTimestamp() external view returns (uint256);

    function warp(uint256 newTimestamp) external;
    function chainId(uint256 newChainId) external;
    function prank(address msgSender) external;
    function getCode(string calldata contractName) external view returns (bytes memory creationCode);
    function addr(uint256 privateKey) external pure returns (address);
    function sign(uint256 privateKey, bytes32 digest) external pure returns (uint8 v, bytes32 r, bytes32 s);
}

Vm constant vm = Vm(0x7109709ECfa91a80626fF3989D68f67F5b1DD12D);

/// @dev Deploys the built `Markets`. With `new Markets`, a test would have to be compiled with the settings of that
/// contract, which takes a minute.
function deployMarkets(address admin) returns (IMarkets markets) {
    address authority = address(new AccessManager(admin));
    bytes memory code = abi.encodePacked(vm.getCode("contracts/credit/Markets.sol:Markets"), abi.encode(authority));
    assembly ("memory-safe") {
        markets := create(0, add(code, 32), mload(code))
    }
}
