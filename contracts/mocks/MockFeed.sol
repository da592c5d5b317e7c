// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// @title A price feed for local chains, which anyone can set or break.
contract MockFeed {
    uint8 public immutable decimals;
    int256 private _answer;
    uint256 private _updatedAt;
    bool private _isBroken;

    error MockFeed_Broken();

    constructor(uint8 decimals_, int256 answer) {
        decimals = decimals_;
        set(answer);
    }

    /// @notice Makes every reading revert until the next answer is set.
    function fail() external {
        _isBroken = true;
    }

    /// @notice The answer, as Chainlink's feeds give it.
    function latestRoundData() external view returns (uint80, int256, uint256, uint256, uint80) {
        require(!_isBroken, MockFeed_Broken());
        return (1, _answer, _updatedAt, _updatedAt, 1);
    }

    /// @notice Sets the answer, dated now.
    function set(int256 answer) public {
        (_answer, _updatedAt, _isBroken) = (answer, block.timestamp, false);
    }
}
