import { Button, Menu, Text } from "@mantine/core";
import { useState } from "react";
import { Link } from "wouter";
import { demoWords } from "../demo/demoWords.ts";
import { useDemo } from "../demo/useDemo.ts";
import { shortHex } from "../format.ts";
import { useWords } from "../language.tsx";
import { useWallet } from "../wallet/wallet.tsx";
import { partsWords } from "../words/parts.ts";
import { shellWords } from "../words/shell.ts";
import { Hint } from "./Hint.tsx";
import { WalletFailure } from "./WalletFailure.tsx";

type Attempt = (work: Promise<void>) => void;

/** The wallet in use, and the actions for it. */
export function WalletMenu() {
  const words = useWords(shellWords);
  const demo = useWords(demoWords);
  const { loading } = useWords(partsWords);
  const { account, demoRole, wallets, connect, isReconnecting } = useWallet();
  const hasDemo = useDemo() !== undefined;
  const [failure, setFailure] = useState<{ error: unknown }>();
  const [isBusy, setBusy] = useState(false);
  const [isOpen, setOpen] = useState(false);
  const attempt: Attempt = (work) => {
    setFailure(undefined);
    setBusy(true);
    work
      .catch((error: unknown) => {
        setFailure({ error });
        setOpen(true); // a click on an item has closed the menu
      })
      .finally(() => setBusy(false));
  };
  if (isReconnecting) return <Button variant="default" px="xl" loading aria-label={loading} />;
  const [only] = wallets;
  if (account === undefined && only !== undefined && wallets.length === 1 && failure === undefined)
    return (
      <Button variant="default" px="sm" data-testid="connect" loading={isBusy} onClick={() => attempt(connect(only))}>
        {words.connect}
      </Button>
    );
  return (
    <Menu position="bottom-end" width={300} opened={isOpen} onChange={setOpen}>
      <Menu.Target>
        <Button
          variant="default"
          px="sm"
          loading={isBusy}
          data-testid={account === undefined ? "connect" : isBusy ? "connecting" : "wallet"}
        >
          {account !== undefined && <i className="dot" />}
          {account === undefined ? (
            words.connect
          ) : demoRole === undefined ? (
            <span className="mono">{shortHex(account)}</span>
          ) : (
            demo.wallet
          )}
        </Button>
      </Menu.Target>
      <Menu.Dropdown>
        {account === undefined ? <Choices attempt={attempt} /> : <Account account={account} attempt={attempt} />}
        {account !== undefined && (
          <Menu.Item component={Link} href="/profile">
            {words.profile}
          </Menu.Item>
        )}
        <Menu.Item component={Link} href="/multisig">
          {words.multisig}
        </Menu.Item>
        {hasDemo && (
          <Menu.Item component={Link} href="/start">
            {demoRole === undefined ? demo.tryIt : demo.toSteps}
          </Menu.Item>
        )}
        {failure !== undefined && (
          <div style={{ padding: 12 }}>
            <WalletFailure error={failure.error} />
          </div>
        )}
      </Menu.Dropdown>
    </Menu>
  );
}

/** Links that open a page in the browser of a phone's wallet app. They need no relay. */
const appLinks = (href: string) => ({
  MetaMask: `https://link.metamask.io/dapp/${href.replace(/^https?:\/\//, "")}`,
  "Coinbase Wallet": `https://go.cb-w.com/dapp?cb_url=${encodeURIComponent(href)}`,
});

function Choices({ attempt }: { attempt: Attempt }) {
  const words = useWords(shellWords);
  const { wallets, connect } = useWallet();
  if (wallets.length === 0)
    return (
      <>
        <div style={{ padding: 12 }}>
          <Text fw={600} size="sm">
            {words.noWallet}
          </Text>
          <Hint>{words.noWalletHint}</Hint>
        </div>
        {matchMedia("(pointer: coarse), (width < 900px)").matches &&
          Object.entries(appLinks(location.href)).map(([name, href]) => (
            <Menu.Item key={name} component="a" href={href} rel="noreferrer">
              {words.openIn(name)}
            </Menu.Item>
          ))}
      </>
    );
  return wallets.map((wallet) => (
    <Menu.Item
      key={wallet.info.uuid}
      leftSection={wallet.info.icon !== "" && <img src={wallet.info.icon} width={20} height={20} alt="" />}
      onClick={() => attempt(connect(wallet))}
    >
      {wallet.info.name === "" ? words.unnamedWallet : wallet.info.name}
    </Menu.Item>
  ));
}

function Account({ account, attempt }: { account: string; attempt: Attempt }) {
  const words = useWords(shellWords);
  const { isOnChain, viewer, switchChain, signIn, signOut, disconnect } = useWallet();
  const isSignedIn = viewer?.address.toLowerCase() === account.toLowerCase();
  return (
    <>
      <Menu.Label>
        <span className="mono" style={{ wordBreak: "break-all" }}>
          {account}
        </span>
      </Menu.Label>
      {isSignedIn && viewer.roles.length > 0 && (
        <Menu.Label>
          {words.roles}: {viewer.roles.join(", ")}
        </Menu.Label>
      )}
      {isOnChain === false && (
        <Menu.Item className="warn" onClick={() => attempt(switchChain())}>
          {words.wrongChain}. {words.switchChain}
        </Menu.Item>
      )}
      {isSignedIn ? (
        <Menu.Item onClick={() => attempt(signOut())}>{words.signOut}</Menu.Item>
      ) : (
        <Menu.Item onClick={() => attempt(signIn())}>
          {words.signIn}
          <Hint isSmall>{words.signInHint}</Hint>
        </Menu.Item>
      )}
      <Menu.Item onClick={() => attempt(disconnect())}>{words.disconnect}</Menu.Item>
    </>
  );
}
