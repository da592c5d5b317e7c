// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

// Stand-ins for the two largest stablecoins. Anyone may act as their issuer.
// They revert as those tokens do, with a string or without a reason.
// solhint-disable gas-custom-errors

/// @title The books of a stand-in. The first five slots are those of `TestStable`, so a test can put a stand-in's code
/// at the address of a prepared chain's token and keep all balances.
abstract contract MockIssued {
    mapping(address account => uint256) public balanceOf;
    mapping(address owner => mapping(address spender => uint256)) public allowance;
    uint256 public totalSupply;
    string public name;
    string public symbol;
    bool public paused;
    mapping(address account => bool) internal _isListed;

    event Transfer(address indexed from, address indexed to, uint256 value);
    event Approval(address indexed owner, address indexed spender, uint256 value);

    function mint(address to, uint256 assets) external {
        totalSupply += assets;
        balanceOf[to] += assets;
        emit Transfer(address(0), to, assets);
    }

    function setPaused(bool isOn) external {
        paused = isOn;
    }

    function setBlocklisted(address account, bool isOn) external {
        _isListed[account] = isOn;
    }

    function decimals() external pure returns (uint8) {
        return 6;
    }

    function _allow(address spender, uint256 assets) internal {
        allowance[msg.sender][spender] = assets;
        emit Approval(msg.sender, spender, assets);
    }

    function _move(address from, address to, uint256 assets) internal {
        balanceOf[from] -= assets;
        balanceOf[to] += assets;
        emit Transfer(from, to, assets);
    }
}

/// @title Behaves like USDT on Ethereum: no return values, no reasons, and a blocklist that stops only the sender.
/// Approvals work during a pause, but must go through zero. The issuer can destroy a blocklisted balance and set a fee.
contract MockLikeTether is MockIssued {
    address private constant ISSUER = address(0xfee);

    uint256 public basisPointsRate;
    uint256 public maximumFee;

    function setFee(uint256 rateBps, uint256 maxAssets) external {
        (basisPointsRate, maximumFee) = (rateBps, maxAssets);
    }

    function destroyBalance(address account) external {
        require(_isListed[account]);
        totalSupply -= balanceOf[account];
        delete balanceOf[account];
    }

    function approve(address spender, uint256 assets) external {
        require(assets == 0 || allowance[msg.sender][spender] == 0);
        _allow(spender, assets);
    }

    function transfer(address to, uint256 assets) external {
        _pay(msg.sender, to, assets);
    }

    function transferFrom(address from, address to, uint256 assets) external {
        uint256 allowedAssets = allowance[from][msg.sender];
        _pay(from, to, assets);
        _assertCovered(allowedAssets, assets);
        if (allowedAssets != type(uint256).max) allowance[from][msg.sender] = allowedAssets - assets;
    }

    function isBlackListed(address account) external view returns (bool) {
        return _isListed[account];
    }

    function _pay(address from, address to, uint256 assets) private {
        require(!paused && !_isListed[from]);
        _assertCovered(balanceOf[from], assets);
        uint256 feeAssets = (assets * basisPointsRate) / 1e4;
        if (feeAssets > maximumFee) feeAssets = maximumFee;
        if (feeAssets != 0) _move(from, ISSUER, feeAssets);
        _move(from, to, assets - feeAssets);
    }

    /// @dev A failed `assert` of Solidity 0.4 is an invalid instruction, not a revert.
    function _assertCovered(uint256 heldAssets, uint256 assets) private pure {
        if (heldAssets >= assets) return;
        assembly {
            invalid()
        }
    }
}

/// @title Behaves like USDC of version 2.2: it reverts with strings, and refuses a blocklisted sender, spender or
/// recipient. A pause also stops approvals.
contract MockLikeCircle is MockIssued {
    modifier whileRunning() {
        require(!paused, "Pausable: paused");
        _;
    }

    function approve(address spender, uint256 assets) external whileRunning returns (bool) {
        _allow(spender, assets);
        return true;
    }

    function transfer(address to, uint256 assets) external whileRunning returns (bool) {
        _requireUnlisted(msg.sender, to);
        return _pay(msg.sender, to, assets);
    }

    function transferFrom(address from, address to, uint256 assets) external whileRunning returns (bool) {
        _requireUnlisted(from, to);
        require(allowance[from][msg.sender] >= assets, "ERC20: transfer amount exceeds allowance");
        allowance[from][msg.sender] -= assets;
        return _pay(from, to, assets);
    }

    function isBlacklisted(address account) external view returns (bool) {
        return _isListed[account];
    }

    function _pay(address from, address to, uint256 assets) private returns (bool) {
        require(balanceOf[from] >= assets, "ERC20: transfer amount exceeds balance");
        _move(from, to, assets);
        return true;
    }

    function _requireUnlisted(address from, address to) private view {
        require(!(_isListed[msg.sender] || _isListed[from] || _isListed[to]), "Blacklistable: account is blacklisted");
    }
}
