/** How a script was called: the command that its help shows, and the arguments after it. */
export function calledAs(name: string, byNpm: string): [args: string[], usage: string] {
  const args = process.argv.slice(2);
  return args[0] === name ? [args.slice(1), `rackbond ${name}`] : [args, byNpm];
}
