import { SegmentedControl } from "@mantine/core";

interface WhoseSwitchProps {
  words: { whose: string; mine: string; everyone: string };
  isMine: boolean;
  onChoose: (isMine: boolean) => void;
}

/** Switches a page between what the connected account has and what every operator has. */
export function WhoseSwitch({ words, isMine, onChoose }: WhoseSwitchProps) {
  return (
    <SegmentedControl
      bg="var(--line)"
      aria-label={words.whose}
      value={isMine ? "mine" : "everyone"}
      onChange={(value) => onChoose(value === "mine")}
      data={[
        { value: "mine", label: words.mine },
        { value: "everyone", label: words.everyone },
      ]}
    />
  );
}
