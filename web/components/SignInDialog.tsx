import { Button, getDefaultZIndex, Modal } from "@mantine/core";
import { inBoth, useWords } from "../language.tsx";
import { shellWords } from "../words/shell.ts";
import { SignInButton } from "./SignInButton.tsx";

const signInWords = inBoth({
  en: {
    lead: "Sign a message to go on. This sends no transaction and costs nothing. What you have entered stays as it is.",
    decline: "Not now",
  },
  ja: {
    lead: "続けるには、メッセージに署名してください。トランザクションは送信されず、費用もかかりません。入力した内容はそのまま残ります。",
    decline: "今はしない",
  },
});

/** Asks for the session that requests wait for. It lies above the dialog of an action. */
export function SignInDialog({ onDecline }: { onDecline: () => void }) {
  const { signIn } = useWords(shellWords);
  const words = useWords(signInWords);
  return (
    <Modal
      opened
      centered
      title={signIn}
      withCloseButton={false}
      onClose={onDecline}
      zIndex={getDefaultZIndex("modal") + 1}
    >
      <p>{words.lead}</p>
      <SignInButton variant="filled" size="sm" fullWidth />
      <Button mt="xs" variant="default" fullWidth onClick={onDecline}>
        {words.decline}
      </Button>
    </Modal>
  );
}
