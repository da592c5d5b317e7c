import { ActionIcon, CopyButton, Tooltip } from "@mantine/core";
import { shortHex } from "../format.ts";
import { useWords } from "../language.tsx";
import { useProfile } from "../api/profiles.ts";
import { partsWords } from "../words/parts.ts";
import { Glyph } from "./Glyph.tsx";

interface AddressTextProps {
  /** An address or a hash. */
  value: string;
  /** A name that is shown instead of the value. */
  name?: string;
  isWhole?: boolean;
}

/**
 * A shortened address or hash, with a button that copies all of it. The name that an account gave itself stands before
 * its address, never instead of it, and is marked.
 */
export function AddressText({ value, name, isWhole = false }: AddressTextProps) {
  const words = useWords(partsWords);
  const profile = useProfile(name === undefined ? value : "");
  const address = (
    <span style={{ whiteSpace: isWhole ? "normal" : "nowrap", display: isWhole ? "inline" : "inline-block" }}>
      <span
        className={name === undefined ? "mono" : ""}
        title={value}
        style={isWhole ? { wordBreak: "break-all" } : {}}
      >
        {name ?? (isWhole ? value : shortHex(value))}
      </span>
      <CopyButton value={value}>
        {({ copied, copy }) => (
          <Tooltip label={copied ? words.copied : words.copy}>
            <ActionIcon
              variant="subtle"
              c="dimmed"
              size={24}
              ml={2}
              style={{ verticalAlign: "middle" }}
              onClick={copy}
              aria-label={`${words.copy} ${value}`}
            >
              <Glyph name={copied ? "check" : "copy"} size={14} />
            </ActionIcon>
          </Tooltip>
        )}
      </CopyButton>
    </span>
  );
  if (profile === undefined) return address;
  return (
    <span>
      <span title={[words.selfDeclaredHint, profile.website].join(" ").trim()}>
        <bdi style={{ overflowWrap: "anywhere" }}>{profile.name}</bdi>
        <span className="unit">{words.selfDeclared}</span>
      </span>{" "}
      {address}
    </span>
  );
}
