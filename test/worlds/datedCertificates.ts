import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { connect, type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import tls from "node:tls";

// TLS proxies on loopback whose certificates have chosen dates. This process trusts their authority until `close`.

const DAY_MS = 86_400_000;
const NEW_KEY = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";
const SETTINGS = `[ca]
default_ca = own
[own]
database = index
serial = serial
new_certs_dir = .
default_md = sha256
unique_subject = no
copy_extensions = copy
policy = any
[any]
commonName = supplied
`;

export function openDatedCertificates() {
  const folder = mkdtempSync(join(tmpdir(), "rackbond-dated-"));
  const openssl = (line: string) => execFileSync("openssl", line.split(" "), { cwd: folder, stdio: "pipe" });
  const read = (name: string) => readFileSync(join(folder, name), "utf8");
  for (const [name, text] of Object.entries({ settings: SETTINGS, index: "", serial: "01\n" }))
    writeFileSync(join(folder, name), text);
  openssl(`req -x509 ${NEW_KEY} -keyout ca.key -out ca -subj /CN=authority`);
  openssl(`req ${NEW_KEY} -keyout key -out request -subj /CN=proxy -addext subjectAltName=IP:127.0.0.1`);
  const authorities = tls.getCACertificates();
  tls.setDefaultCACertificates([read("ca")]);
  const servers: tls.Server[] = [];
  const dateText = (days: number) => new Date(Date.now() + days * DAY_MS).toISOString().replace(/[-:T]|\.\d+/g, "");

  return {
    /** For NODE_EXTRA_CA_CERTS of another process. */
    authorityFile: join(folder, "ca"),

    /** A certificate that was issued so many days ago, and has so many left. */
    issue(ageDays: number, leftDays: number) {
      const dates = `-startdate ${dateText(-ageDays)} -enddate ${dateText(leftDays)}`;
      openssl(`ca -batch -notext -config settings -cert ca -keyfile ca.key -in request -out cert ${dates}`);
      return { key: read("key"), cert: read("cert") };
    },

    /** Puts TLS in front of a plain address on loopback. */
    async openProxy(target: string, context: tls.SecureContextOptions) {
      const server = tls.createServer(context, (socket) => {
        const behind = connect(Number(new URL(target).port), "127.0.0.1");
        socket.on("error", () => undefined).on("close", () => behind.destroy());
        behind.on("error", () => socket.destroy());
        socket.pipe(behind).pipe(socket);
      });
      servers.push(server.listen(0, "127.0.0.1"));
      await once(server, "listening");
      return { server, url: `https://127.0.0.1:${(server.address() as AddressInfo).port}` };
    },

    close() {
      for (const server of servers) server.close();
      tls.setDefaultCACertificates(authorities);
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
