import { existsSync, globSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";

import { freePort } from "../../server/base/freePort.ts";
import { scaledMs } from "../../server/base/timeLimit.ts";
import { launch } from "../../world/launch.ts";
import { load } from "./packages.ts";

// Debian's Firefox and WebKitGTK. Playwright drives only builds of its own, so these are driven by WebDriver. Whatever
// they ask of another host than 127.0.0.1 goes to a proxy of the test, which drops it.

export interface Browser {
  open(url: string): Promise<unknown>;
  /** Runs the body of a function in the page, and returns its result. */
  run<Result>(body: string): Promise<Result>;
  close(): Promise<void>;
}

const FIREFOX = "/usr/bin/firefox-esr";
const [MINI_BROWSER] = globSync("/usr/lib/*/webkit2gtk-4.*/MiniBrowser");
const SIZE = { width: 1440, height: 1000 };
const START_MS = 120_000;

/** Each with the packages that it lacks, if any. */
export const BROWSERS = {
  Firefox: { start: startFirefox, missing: existsSync(FIREFOX) ? undefined : "firefox-esr" },
  WebKit: {
    start: startWebKit,
    missing: MINI_BROWSER !== undefined && existsSync("/usr/bin/Xvfb") ? undefined : "webkit2gtk-driver and xvfb",
  },
};

/** The port of a proxy that drops every connection. */
async function deadProxy(): Promise<number> {
  const server = createServer((socket) => socket.destroy()).unref();
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return (server.address() as AddressInfo).port;
}

interface Puppeteer {
  launch(options: object): Promise<{
    newPage(): Promise<Record<"goto" | "evaluate" | "setViewport", (...given: unknown[]) => Promise<never>>>;
    close(): Promise<void>;
  }>;
}

async function startFirefox(): Promise<Browser> {
  const port = await deadProxy();
  const proxy = { type: 1, http: "127.0.0.1", http_port: port, ssl: "127.0.0.1", ssl_port: port };
  const prefs = Object.entries({ ...proxy, failover_direct: false, allow_bypass: false });
  const extraPrefsFirefox = {
    ...Object.fromEntries(prefs.map(([name, value]) => [`network.proxy.${name}`, value])),
    "network.dns.disabled": true,
    "network.trr.mode": 5,
    "network.captive-portal-service.enabled": false,
    "network.connectivity-service.enabled": false,
  };
  const timeout = scaledMs(START_MS);
  const options = { browser: "firefox", executablePath: FIREFOX, extraPrefsFirefox, timeout };
  const browser = await load<Puppeteer>("puppeteer-core").launch(options);
  const page = await browser.newPage();
  await page.setViewport(SIZE);
  return {
    open: (url) => page.goto(url, { timeout }),
    run: (body) => page.evaluate(`(() => { ${body} })()`),
    close: () => browser.close(),
  };
}

async function startWebKit(): Promise<Browser> {
  const screen = launch(["Xvfb", "-displayfd", "1", "-nolisten", "tcp", "-screen", "0", "1600x1200x24"]);
  const display = await screen.ready(/^(\d+)\n/m);
  const port = await freePort();
  // In this locale WebKit gives the page a language that is no language tag.
  const variables = { DISPLAY: `:${display}`, LANG: "C", LANGUAGE: undefined, LC_ALL: undefined };
  const driver = launch(["WebKitWebDriver", `--port=${port}`, "--host=127.0.0.1"], { variables });
  const ask = async <Value>(method: string, path: string, body?: object): Promise<Value> => {
    const response = await fetch(`http://127.0.0.1:${port}${path}`, { method, body: JSON.stringify(body) });
    const { value } = (await response.json()) as { value: Value };
    if (!response.ok) throw new Error(`WebKit refused ${path}: ${JSON.stringify(value)}`);
    return value;
  };
  const stop = () => Promise.all([driver.stop(), screen.stop()]);
  try {
    await driver.ready(() => ask("GET", "/status").then(() => true));
    const args = ["--automation", `--proxy=http://127.0.0.1:${await deadProxy()}`, "--ignore-host=127.0.0.1"];
    const capabilities = { alwaysMatch: { "webkitgtk:browserOptions": { binary: MINI_BROWSER, args } } };
    const session = `/session/${(await ask<{ sessionId: string }>("POST", "/session", { capabilities })).sessionId}`;
    await ask("POST", `${session}/window/rect`, SIZE);
    return {
      open: (url) => ask("POST", `${session}/url`, { url }),
      run: (script) => ask("POST", `${session}/execute/sync`, { script, args: [] }),
      close: async () => {
        await ask("DELETE", session).catch(() => undefined);
        await stop();
      },
    };
  } catch (error) {
    await stop();
    throw error;
  }
}
