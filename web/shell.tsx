import {
  ActionIcon,
  Alert,
  Button,
  Group,
  MantineThemeProvider,
  useComputedColorScheme,
  useMantineColorScheme,
} from "@mantine/core";
import { lazy, Suspense, useEffect, useMemo, useRef, useSyncExternalStore } from "react";
import { Link, Route, Switch, useLocation } from "wouter";
import { DialogPlace } from "./components/DialogPlace.tsx";
import { Glyph } from "./components/Glyph.tsx";
import { InEnglish } from "./components/InEnglish.tsx";
import { OlderSystemNotice } from "./components/OlderSystemNotice.tsx";
import { Loading } from "./components/States.tsx";
import { PageFence } from "./components/PageFence.tsx";
import { PageHead } from "./components/PageHead.tsx";
import { WrongChain } from "./components/WrongChain.tsx";
import { useDemo } from "./demo/useDemo.ts";
import { countText } from "./format.ts";
import { useApiQuery } from "./api/api.tsx";
import { useFreshness } from "./api/freshness.tsx";
import { isApiBehind, watchApiBehind } from "./api/ownBlock.ts";
import { claimKept } from "./kept.ts";
import { useLanguage, useWords } from "./language.tsx";
import { Menu } from "./menu/Menu.tsx";
import { MONITOR_ROUTES, ROUTES } from "./routes.tsx";
import { useWallet } from "./wallet/wallet.tsx";
import { shellWords } from "./words/shell.ts";

/** The server marks the page of `rackbond monitor`, which shows the fleet at every address and needs no wallet. */
export const IS_MONITOR = document.documentElement.hasAttribute("data-monitor");
const PAGES = IS_MONITOR ? MONITOR_ROUTES : ROUTES;
const RefillNotice = lazy(async () => ({ default: (await import("./demo/RefillNotice.tsx")).RefillNotice }));
const SignInDialog = lazy(async () => ({ default: (await import("./components/SignInDialog.tsx")).SignInDialog }));

/**
 * The frame around every page: name, navigation by role, language, colours, wallet, and whether the figures are up to
 * date.
 */
export function Shell() {
  const words = useWords(shellWords);
  const [location] = useLocation();
  const { account, isOnChain, isReconnecting, declineSignIn, refill } = useWallet();
  const formsKey = claimKept(useApiQuery("/v1/deployment").data?.id, account);
  const content = useRef<HTMLElement>(null);
  const shownLocation = useRef(location);
  useEffect(() => {
    window.scrollTo(0, 0);
    if (shownLocation.current !== location) content.current?.focus({ preventScroll: true });
    shownLocation.current = location;
  }, [location]);
  const translated = useMemo(() => {
    const defaultProps = { placeholder: words.chooseFile, leftSection: <Glyph name="paper" /> };
    return { components: { FileInput: { defaultProps: { ...defaultProps, leftSectionPointerEvents: "none" } } } };
  }, [words]);
  const brand = (
    <Link href="/" className="row brand">
      <img src="/rackbond.svg" width={28} height={28} alt="" />
      Rackbond
    </Link>
  );
  return (
    <MantineThemeProvider theme={translated}>
      <a className="skip" href="#content">
        {words.skip}
      </a>
      <header className="frame no-print">
        {IS_MONITOR ? (
          <div className="wrap frame-top">
            {brand}
            <Switches />
          </div>
        ) : (
          <Menu brand={brand} switches={<Switches />} />
        )}
        <div className="wrap frame-alerts">
          {!IS_MONITOR && <OlderSystemNotice />}
          <LostContact />
          {!IS_MONITOR && account !== undefined && isOnChain === false && <WrongChain />}
          <Suspense>{refill && <RefillNotice {...refill} />}</Suspense>
        </div>
      </header>
      <main ref={content} className="takes-focus" id="content" tabIndex={-1}>
        <DialogPlace>
          <PageFence key={`${location} ${formsKey}`}>
            <Suspense fallback={<Loading lineCount={6} />}>
              {isReconnecting ? (
                <Loading lineCount={6} />
              ) : (
                <Switch>
                  {PAGES.map(({ path, page }) => (
                    <Route key={path} path={path} component={page} />
                  ))}
                  <Route>
                    <PageHead title={words.notFound} lead={words.notFoundHint} />
                    <Link href="/">{words.toOverview}</Link>
                  </Route>
                </Switch>
              )}
            </Suspense>
          </PageFence>
        </DialogPlace>
        {declineSignIn && (
          <PageFence>
            <Suspense>
              <SignInDialog onDecline={declineSignIn} />
            </Suspense>
          </PageFence>
        )}
      </main>
      <Footer />
    </MantineThemeProvider>
  );
}

/** The buttons for the other language and the other colours. */
function Switches() {
  const words = useWords(shellWords);
  const { language, choose } = useLanguage();
  const { setColorScheme } = useMantineColorScheme();
  const isDark = useComputedColorScheme("light") === "dark";
  const other = language === "en" ? "ja" : "en";
  return (
    <>
      <Button variant="subtle" c="dimmed" fw={400} px={6} lang={other} onClick={() => choose(other)}>
        {other === "en" ? "English" : "日本語"}
      </Button>
      <ActionIcon
        variant="subtle"
        c="dimmed"
        size="lg"
        aria-label={isDark ? words.toLight : words.toDark}
        onClick={() => setColorScheme(isDark ? "light" : "dark")}
      >
        <Glyph name={isDark ? "sun" : "moon"} />
      </ActionIcon>
    </>
  );
}

function Footer() {
  const words = useWords(shellWords);
  const { language } = useLanguage();
  const { contact, headBlock } = useFreshness();
  const isDemo = useDemo() !== undefined;
  const background = { live: "var(--good)", polled: "var(--control)", lost: "var(--loss)" }[contact];
  return (
    <footer style={{ borderTop: "1px solid var(--line)" }}>
      <Group className="wrap" justify="space-between" py="xl">
        <small>
          {isDemo && words.sample}
          {!IS_MONITOR && words.unaudited}
        </small>
        <small className="row">
          <i className="dot" style={{ background }} />
          <span role="status">{words[contact]}</span>
          {headBlock !== undefined && <span>· {words.block(countText(headBlock, language))}</span>}
          <a href="/docs">
            {words.apiExplorer}
            <InEnglish />
          </a>
        </small>
      </Group>
    </footer>
  );
}

function LostContact() {
  const words = useWords(shellWords);
  const { contact } = useFreshness();
  const isBehind = useSyncExternalStore(watchApiBehind, isApiBehind);
  return (
    (contact === "lost" || isBehind) && (
      <Alert color="yellow" icon={<Glyph name="warn" />} mb="md">
        {contact === "lost" ? words.lostHint : words.behindHint}
      </Alert>
    )
  );
}
