/**
 * Whether a server's challenge is a sign-in of this account at this host (ERC-4361). Otherwise a server could have anything
 * signed, such as a permit or a sign-in to another server.
 */
export function isSignInMessage(message: unknown, host: string, account: string): message is string {
  const firstLines = `${host} wants you to sign in with your Ethereum account:\n${account}\n`.toLowerCase();
  return (
    typeof message === "string" &&
    message
      .replace(/^https?:\/\//, "")
      .toLowerCase()
      .startsWith(firstLines)
  );
}
