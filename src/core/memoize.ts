/** Memoization helpers. */

/** Memoizes a function of one object. */
export function onceEach<Key extends object, Value>(make: (key: Key) => Value): (key: Key) => Value {
  const table = new WeakMap<Key, Value>();
  return (key) => table.getOrInsertComputed(key, make);
}

/** Memoizes a function of a string or number. It forgets all results when it has `sizeMax` of them. */
export function memoized<Key extends string | number, Value>(
  make: (key: Key) => Value,
  sizeMax = 4096,
): (key: Key) => Value {
  const table = new Map<Key, { readonly value: Value }>();
  return (key) => {
    let known = table.get(key);
    if (known === undefined) {
      if (table.size >= sizeMax) table.clear();
      table.set(key, (known = { value: make(key) }));
    }
    return known.value;
  };
}
