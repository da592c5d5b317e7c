import "./mantine.css";
import "./tokens.css";
import "./controls.css";
import "./portal.css";
import "./menu/frame.css";
import { MantineProvider } from "@mantine/core";
import { QueryClientProvider } from "@tanstack/react-query";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { queryClient } from "./api/api.tsx";
import { FreshnessProvider } from "./api/freshness.tsx";
import { LanguageProvider } from "./language.tsx";
import { openPage } from "./opening.ts";
import { IS_MONITOR, Shell } from "./shell.tsx";
import { SignsProvider } from "./signs.tsx";
import { theme } from "./theme.ts";
import { WalletProvider } from "./wallet/wallet.tsx";

const place = document.getElementById("portal");
if (place === null) throw new Error("the page has no place for the portal");

// A browser reports no change if a file is chosen again after it was corrected. So each chooser forgets its files, once
// React has passed them on.
document.addEventListener("change", ({ target }) => {
  if (target instanceof HTMLInputElement && target.type === "file") target.value = "";
});

const portal = (
  <StrictMode>
    <MantineProvider theme={theme} defaultColorScheme="auto">
      <LanguageProvider>
        <QueryClientProvider client={queryClient}>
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
  </StrictMode>
);
const opening = IS_MONITOR ? Promise.resolve() : openPage(location.pathname);
void opening.then(() => createRoot(place).render(portal));
