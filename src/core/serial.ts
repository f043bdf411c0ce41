/** Runs asynchronous actions one after another. */
export type Serial = <T>(action: () => Promise<T>) => Promise<T>;

/** A new queue. Each action starts when the actions before it have settled, even if they failed. */
export function serial(): Serial {
  let last: Promise<unknown> = Promise.resolve();
  return (action) => {
    const result = last.then(action);
    last = result.catch(() => undefined);
    return result;
  };
}
