import { Text } from "@mantine/core";
import { useState, type ReactNode } from "react";
import "./fold.css";

interface FoldProps {
  title: ReactNode;
  /** What is inside, dimmed beside the title. */
  hint?: string;
  /** The fold stands for a whole part of a page, and forms one card with such folds beside it. */
  isSection?: boolean;
  /** A sentence above the details. */
  lead?: ReactNode;
  /** Opens the fold, which the visitor can still close. */
  isOpen?: boolean;
  id?: string;
  children: ReactNode;
}

/** Details that the visitor can unfold. They are not rendered before that, so they send no requests. */
export function Fold({ title, hint, lead, isSection = false, isOpen = false, id, children }: FoldProps) {
  const [wasOpened, setOpened] = useState(false);
  return (
    <details
      id={id}
      className={isSection ? "card fold fold-section" : "fold"}
      open={isOpen}
      onToggle={() => setOpened(true)}
    >
      <summary onClick={() => setOpened(true)}>
        {hint === undefined ? (
          title
        ) : (
          <span>
            {title} <span className="dim fold-hint">{hint}</span>
          </span>
        )}
      </summary>
      {(isOpen || wasOpened) && (
        <div>
          {lead !== undefined && (
            <Text size="sm" c="dimmed" mb="sm" maw={720}>
              {lead}
            </Text>
          )}
          {children}
        </div>
      )}
    </details>
  );
}
