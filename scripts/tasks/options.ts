/** The options that a task was given, by their names in camel case. A flag has the value true. */
export type TaskOptions = Readonly<Record<string, string | true>>;

/** The same options as the arguments of a command. */
export function argumentsOf(options: TaskOptions): string[] {
  return Object.entries(options).map(([name, value]) => {
    const flag = `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
    return value === true ? flag : `${flag}=${value}`;
  });
}
