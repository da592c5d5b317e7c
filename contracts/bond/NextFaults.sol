// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Faults} from "./Faults.sol";

/// @title Creates the Faults that takes the place of an older one, and does nothing afterwards.
contract NextFaults {
    constructor(Faults older) {
        new Faults(older.telemetry(), older.registry(), older.bonds()).replace(older);
    }
}
