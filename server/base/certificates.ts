import { codeOf } from "./failure.ts";

// Explains why Node refused a server's certificate. Every program that makes a TLS connection takes these words.

interface Fault {
  readonly codes: RegExp;
  /** nodemailer replaces an error's code, and keeps only its message. */
  readonly words: RegExp;
  readonly explain: (authorities: string) => string;
}

const FAULTS: readonly Fault[] = [
  {
    codes:
      /^(?:UNABLE_TO_(?:VERIFY_LEAF|GET_ISSUER_CERT)\w*|\w*SELF_SIGNED_CERT\w*|CERT_(?:UNTRUSTED|SIGNATURE_FAILURE))$/,
    words: /^(?:unable to (?:verify the first|get (?:local )?issuer) certificate|self.signed certificate)/,
    explain: (authorities) =>
      `no trusted authority signed the server's certificate; if its firm or your proxy has an authority of its own, ${authorities}, and otherwise ask its operator to serve the whole chain of a public one`,
  },
  {
    codes: /^CERT_HAS_EXPIRED$/,
    words: /^certificate has expired/,
    explain: () => "the server's certificate has expired; ask its operator to renew it, and check this machine's clock",
  },
  {
    codes: /^CERT_NOT_YET_VALID$/,
    words: /^certificate is not yet valid/,
    explain: () => "the server's certificate is not valid yet; check this machine's clock, or wait until it is",
  },
  {
    codes: /^ERR_TLS_CERT_ALTNAME_INVALID$/,
    words: /^Hostname\/IP does not match certificate's altnames/,
    explain: () =>
      "the server's certificate is for another name or IP address; use a name that it lists, or ask its operator to add this one",
  },
];

const EXTRA = "set NODE_EXTRA_CA_CERTS in the program's environment to a PEM file with that authority's certificate";

/**
 * The cause and the remedy if an error is the refusal of a certificate. `ownFile` names the file of authorities that
 * the connection trusts instead of Node's own, because NODE_EXTRA_CA_CERTS then has no effect.
 */
export function explainCertificate(error: unknown, ownFile?: string): string | undefined {
  if (!(error instanceof Error)) return undefined;
  const code = codeOf(error) ?? "";
  const fault = FAULTS.find(({ codes, words }) => codes.test(code) || words.test(error.message));
  if (fault === undefined) return undefined;
  const text = fault.explain(
    ownFile === undefined ? EXTRA : `add its certificate to ${ownFile}, which is used instead of NODE_EXTRA_CA_CERTS`,
  );
  return fault.codes.test(code) ? `${code}: ${text}` : text;
}
