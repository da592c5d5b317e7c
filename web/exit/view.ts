import { getAddress } from "ethers";

import type { Holding } from "../../server/exit/holdings.ts";
import type { Choice } from "../../server/exit/places.ts";

// Draws the exit page. Whatever comes from a file, a wallet or the chain is added as text, never as HTML.

/** An element of page.html. */
export function part(id: string): HTMLElement {
  return document.getElementById(id)!;
}

export function element<Tag extends keyof HTMLElementTagNameMap>(tag: Tag, ...children: (Node | string)[]) {
  const made = document.createElement(tag);
  made.append(...children);
  return made;
}

export function button(label: string, onClick: () => void): HTMLButtonElement {
  const made = element("button", label);
  made.addEventListener("click", onClick);
  return made;
}

/** The facility, lease and market that the visitor has entered, if any. */
export function chosen(): Choice {
  const [facility, lease, market] = ["facility", "lease", "market"].map((id) => {
    const input = part(id) as HTMLInputElement;
    input.value = input.value.trim().toLowerCase();
    if (!input.checkValidity()) throw new Error(`What you entered is no ${id}. Correct the field, or empty it.`);
    return input.value === "" ? undefined : input.value;
  });
  return { facility: facility && getAddress(facility), lease: lease === undefined ? undefined : BigInt(lease), market };
}

export function showHoldings(account: string, holdings: readonly Holding[]): void {
  part("account").textContent = holdings.length === 0 ? `${account} has nothing here.` : account;
  const rows = holdings.map(({ place, what, shown }) => [place, what, shown].map((text) => element("td", text)));
  part("holdings").replaceChildren(...rows.map((cells) => element("tr", ...cells)));
  part("connected").hidden = false;
}

/** Adds a line to the list of steps. */
export function showLine(text: string, ...details: Node[]): void {
  const line = element("li", `${text.charAt(0).toUpperCase()}${text.slice(1)}.`, ...details);
  part("steps").append(line);
  line.scrollIntoView({ block: "nearest" });
}

/** Asks inside an element whether a step is to be sent. */
export function confirmStep(place: HTMLElement): Promise<boolean> {
  return new Promise((resolve) => {
    place.replaceChildren(
      button("Send", () => resolve(true)),
      button("Skip", () => resolve(false)),
    );
    place.scrollIntoView({ block: "nearest" });
  });
}
