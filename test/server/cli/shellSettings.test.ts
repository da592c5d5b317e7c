import { copyFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import pg from "pg";

import { runHere, type Variables } from "../../worlds/commands.ts";
import { databaseOf } from "../../worlds/database.ts";
import { startDeployed } from "../../worlds/deployed.ts";

describe("a firm's folder, in a shell that has another program's settings", () => {
  let world: Awaited<ReturnType<typeof startDeployed>>;
  let shop: pg.Client;
  let DATABASE_URL: string;
  const run = (line: string, variables: Variables = {}) => runHere(world.folder, variables, line.split(" "));
  const tables = async () =>
    (await shop.query<{ tablename: string }>("select tablename from pg_tables where schemaname = 'public'")).rows;

  before(async () => {
    world = await startDeployed();
    const urls = "--url https://a.example --peer-url https://peers.a.example";
    const { code, said } = await run(`oracle init firm --name A --chain-id 31337 --rpc ${world.chain.url} ${urls}`);
    expect(code, said).to.equal(0);
    copyFileSync(join(world.folder, "deployment.json"), join(world.folder, "firm/deployment.json"));
    DATABASE_URL = await databaseOf(join(world.folder, "shop"));
    shop = new pg.Client(DATABASE_URL);
    await shop.connect();
    await shop.query("drop schema public cascade; create schema public");
  });
  after(async () => {
    await shop.end();
    await world.stop();
  });

  it("says which of them are used in place of its own database, peers and files", async () => {
    const variables = {
      DATABASE_URL,
      RACKBOND_PEERS: world.chain.url,
      RACKBOND_FILES: "files",
      RACKBOND_ARCHIVE: "archive",
      RACKBOND_METHODOLOGY: "other.json",
    };
    const { said } = await run("backup save saved --folder firm", variables);
    for (const name of Object.keys(variables)) expect(said).to.contain(`${name} of the environment is used`);
    expect((await run("backup restore none --folder firm")).said).to.not.contain("of the environment");
  });

  it("is not backed up from that program's database, which gets no table", async () => {
    for (const made of ["create table orders (id int)", "create table kv (key text)"]) {
      await shop.query(made);
      const before = await tables();
      const { code, said } = await run("backup save saved --folder firm", { DATABASE_URL });
      expect(code).to.equal(1);
      expect(said).to.contain("the database has nothing of deployment");
      expect(await tables()).to.deep.equal(before);
    }
    expect(await tables()).to.have.length(2);
  });
});
