import "./mantine.css";
import "./tokens.css";
import "./controls.css";
import "./portal.css";
import "./menu/frame.css";
import { MantineProvider } from "@mantine/core";
import { QueryClient, QueryClientProvider } from "@tanstack/react-query";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { FreshnessProvider } from "./api/freshness.tsx";
import { LanguageProvider } from "./language.tsx";
import { Shell } from "./shell.tsx";
import { SignsProvider } from "./signs.tsx";
import { theme } from "./theme.ts";
import { WalletProvider } from "./wallet/wallet.tsx";

const client = new QueryClient();
const place = document.getElementById("portal");
if (place === null) throw new Error("the page has no place for the portal");

createRoot(place).render(
  <StrictMode>
    <MantineProvider theme={theme} defaultColorScheme="auto">
      <LanguageProvider>
        <QueryClientProvider client={client}>
          <FreshnessProvider>
            <WalletProvider>
              <SignsProvider>
                <Shell />
              </SignsProvider>
            </WalletProvider>
          </FreshnessProvider>
        </QueryClientProvider>
      </LanguageProvider>
    </MantineProvider>
  </StrictMode>,
);
