import { byPart, isStatement, MACHINE_PARTS, type Machine } from "../../protocol/compute/machine.ts";
import { badValue } from "../../wording/typed.ts";
import type { Effect } from "../action.ts";
import { optional } from "../fields.ts";
import type { Text } from "../figures.ts";

// The fields in which a seller describes its hosts, and the text that buyers see.

export const MACHINE_WORDS = {
  cpu: { en: "CPU", ja: "CPU", example: "2x Xeon 8480C, 112 cores" },
  memory: { en: "Memory", ja: "メモリ", example: "2 TB" },
  disk: { en: "Disk", ja: "ディスク", example: "30 TB NVMe" },
  driver: { en: "Driver", ja: "ドライバー", example: "570.86.15" },
  cuda: { en: "CUDA", ja: "CUDA", example: "12.8" },
};

export const AS_STATED = { en: "Each host, as stated by the seller", ja: "各ホストの仕様（売り手の申告）" };

const UNSTATED = { en: "not stated", ja: "申告なし" };

export const MACHINE_FIELDS = byPart((part) => {
  const { example, ...label } = MACHINE_WORDS[part];
  return optional<string>({
    kind: "text",
    label,
    about: `what buyers are told of each host, such as "${example}"`,
    read(typed) {
      const text = typed.trim().replace(/\s+/g, " ");
      if (isStatement(part, text)) return text;
      throw badValue(typed, `Write it briefly, like "${example}".`, `「${example}」のように短く入力してください。`);
    },
  });
});

export function machineText(machine: Machine): Text {
  const stated = MACHINE_PARTS.filter((part) => machine[part] !== null);
  const textIn = (language: keyof Text) =>
    stated.map((part) => `${MACHINE_WORDS[part][language]} ${machine[part]!}`).join(" · ");
  return stated.length === 0 ? UNSTATED : { en: textIn("en"), ja: textIn("ja") };
}

export function machineEffects(machine: Machine): Effect[] {
  return MACHINE_PARTS.map((part) => ({ label: MACHINE_FIELDS[part].label, after: machine[part] ?? UNSTATED }));
}
