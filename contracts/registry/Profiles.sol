// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// @title Lets an account say what it is called.
/// @notice Nobody checks a name, and two accounts can have the same. So a name is shown only beside its address, and no
/// contract reads it. An account's newest event is its profile.
contract Profiles {
    uint256 public constant MAX_NAME_BYTE_COUNT = 96;
    uint256 public constant MAX_WEBSITE_BYTE_COUNT = 256;

    event ProfileSet(address indexed account, string name, string website);

    error Profile_TooLong(uint256 byteCount, uint256 maxCount);

    /// @notice Sets the caller's name and website. An empty name removes the profile.
    function setProfile(string calldata name, string calldata website) external {
        _checkLength(name, MAX_NAME_BYTE_COUNT);
        _checkLength(website, MAX_WEBSITE_BYTE_COUNT);
        emit ProfileSet(msg.sender, name, website);
    }

    function _checkLength(string calldata text, uint256 maxCount) private pure {
        require(bytes(text).length <= maxCount, Profile_TooLong(bytes(text).length, maxCount));
    }
}
