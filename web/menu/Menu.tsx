import { ActionIcon, Menu as Dropdown, UnstyledButton } from "@mantine/core";
import { lazy, Suspense, useRef, useState, type MouseEvent, type ReactNode } from "react";
import { Link, useLocation } from "wouter";
import { Glyph } from "../components/Glyph.tsx";
import { WalletMenu } from "../components/WalletMenu.tsx";
import { DemoBanner } from "../demo/DemoBanner.tsx";
import { TryRole } from "../demo/TryRole.tsx";
import { useWords } from "../language.tsx";
import { MAIN_ROLES, MENU, menuHrefOf, PORTAL_ROLES, type PortalRole } from "./entries.ts";
import { shellWords } from "../words/shell.ts";
import { MenuLinks, useMenu } from "./links.tsx";
import { useRoles } from "./roles.ts";

// The menu stands outside the page's fence, so it does without the step if that cannot be loaded.
const NextStep = lazy(() => import("./NextStep.tsx").catch(() => ({ default: () => null })));

const isMain = (role: PortalRole): role is keyof typeof MAIN_ROLES => role in MAIN_ROLES;

/** The header's two rows: the main roles and the account's own, then the pages of one role and the next step. */
export function Menu({ brand, switches }: { brand: ReactNode; switches: ReactNode }) {
  const words = useWords(shellWords);
  const [path] = useLocation();
  const { roles: own, isLoading } = useRoles();
  const { linksOf, isLoading: lacksModules } = useMenu();
  const roles = PORTAL_ROLES.filter((role) => linksOf(role).length > 0);
  // Some pages of the auditor and of the operator are listed under More.
  const ofPage = path.startsWith("/audit/")
    ? "auditor"
    : path.startsWith("/operator/")
      ? "operator"
      : roles.find((role) => MENU[role].some(({ href }) => href === menuHrefOf(path)));
  const isBorrower = path.startsWith("/sponsor/") && own.includes("operator") && !own.includes("sponsor");
  const shown = isBorrower ? "operator" : (ofPage ?? own[0] ?? "investor");
  const unfolded = roles.filter((role) => isMain(role) || role === shown || own.includes(role));
  const folded = roles.filter((role) => !unfolded.includes(role)).map((name) => ({ ...linksOf(name)[0]!, name }));
  const acting = own.includes(shown) ? shown : own[0];
  const next = acting ? (
    <Suspense>
      <NextStep role={acting} />
    </Suspense>
  ) : (
    <Link href="/start" className="link">
      {words.start} <Glyph name="arrow" />
    </Link>
  );
  return (
    <div className="wrap" aria-busy={isLoading || lacksModules} data-testid="menu">
      <div className="frame-top">
        {brand}
        <nav className="frame-roles wide-only" aria-label={words.roles}>
          {unfolded.map((role) => (
            <Link key={role} href={linksOf(role)[0]!.href} aria-current={role === shown || undefined}>
              {isMain(role) && <Glyph name={MAIN_ROLES[role]} />}
              {words[role]}
            </Link>
          ))}
          <Dropdown position="bottom-start" width={200}>
            <Dropdown.Target>
              <UnstyledButton data-testid="more">
                {words.more} <Glyph name="down" />
              </UnstyledButton>
            </Dropdown.Target>
            <Dropdown.Dropdown>
              {[...folded, ...linksOf("more")].map(({ href, name }) => (
                <Dropdown.Item key={href} component={Link} href={href}>
                  {words[name]}
                </Dropdown.Item>
              ))}
            </Dropdown.Dropdown>
          </Dropdown>
        </nav>
        <DemoBanner isCrowded={unfolded.length > 4} />
        <div className="row wide-only">{switches}</div>
        <WalletMenu />
        <Drawer switches={switches}>
          {next}
          {roles.map((role) => (
            <details key={role} open={role === shown || own.includes(role)}>
              <summary>{words[role]}</summary>
              <MenuLinks links={linksOf(role)} />
            </details>
          ))}
          <MenuLinks links={linksOf("more")} />
        </Drawer>
      </div>
      <div className="frame-pages">
        <nav className="tabs grow wide-only" aria-label={words.pages}>
          <MenuLinks links={linksOf(shown)} />
        </nav>
        {shown !== "investor" && !own.includes(shown) && <TryRole of={shown} size="xs" my={6} />}
        <div className="row wide-only frame-next">{next}</div>
      </div>
    </div>
  );
}

/** The menu of a narrow screen. The browser's dialog holds the focus, closes on Escape and gives the focus back. */
function Drawer({ switches, children }: { switches: ReactNode; children: ReactNode }) {
  const words = useWords(shellWords);
  const [isOpen, setOpen] = useState(false);
  const drawer = useRef<HTMLDialogElement>(null);
  const show = (dialog: HTMLDialogElement | null) => {
    drawer.current = dialog;
    if (dialog === null || dialog.open) return;
    dialog.showModal();
    dialog.querySelector<HTMLElement>("[aria-current]")?.focus();
  };
  const close = () => {
    drawer.current?.close();
    setOpen(false);
  };
  const onClick = ({ target }: MouseEvent) => {
    if (target === drawer.current || (target as Element).closest("a") !== null) close();
  };
  const icon = { variant: "subtle", color: "gray", size: 44, me: -10, "aria-label": words.openNavigation };
  return (
    <>
      <ActionIcon
        {...icon}
        className="phone-only"
        data-testid="burger"
        aria-expanded={isOpen}
        onClick={() => setOpen(true)}
      >
        <Glyph name="menu" size={22} />
      </ActionIcon>
      {isOpen && (
        <dialog
          ref={show}
          className="frame-drawer"
          aria-label={words.navigation}
          onCancel={close}
          onClose={close}
          onClick={onClick}
        >
          <nav>
            <div className="row">
              {switches}
              <ActionIcon {...icon} ms="auto" onClick={close}>
                <Glyph name="close" size={22} />
              </ActionIcon>
            </div>
            {children}
          </nav>
        </dialog>
      )}
    </>
  );
}
