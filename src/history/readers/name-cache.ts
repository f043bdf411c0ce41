/** Every record repeats the same few names of fields, operations and nodes, so what follows from a name is computed once. */

const namesMax = 1000;

/** V8 copies a substring up to this length. A longer one would keep its whole record in memory. */
export const copiedLengthMax = 12;

/** `compute` has to depend on nothing but the name. */
export function cachedByName<Result extends string | boolean>(
  compute: (name: string) => Result,
): (name: string) => Result {
  const results = new Map<string, Result>();
  return (name) => {
    const known = results.get(name);
    if (known !== undefined) return known;
    const result = compute(name);
    if (results.size < namesMax && name.length <= copiedLengthMax) results.set(name, result);
    return result;
  };
}
