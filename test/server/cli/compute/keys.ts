/** A public SSH key that nobody has the private half of. */
export const SSH_KEY = `ssh-ed25519 ${Buffer.concat([
  Buffer.from("\0\0\0\x0bssh-ed25519\0\0\0\x20"),
  Buffer.alloc(32, 7),
]).toString("base64")}`;
