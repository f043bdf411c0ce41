/** Counts the calls of a definition's callbacks in this thread, so that a run can tell which of them it has not used. */

/** By the path of the callback, such as `roles.broker.ready`. */
export type CallbackCalls = Map<string, { count: number }>;

/** An enumerable key, so that the copies of a definition keep it. */
const callsKey = Symbol('calls of callbacks');

/** For `InputOptions.watchCallback`. */
export const countingIn = (calls: CallbackCalls) => (path: string) => {
  const counter = calls.getOrInsertComputed(path, () => ({ count: 0 }));
  return (): void => {
    counter.count++;
  };
};

/** `checked` is the copy that `checkInput` has made. */
export const withCallbackCalls = <Checked extends object>(checked: Checked, calls: CallbackCalls): Checked =>
  Object.assign(checked, { [callsKey]: calls });

/** Returns a function that says for each callback whether it has been called since now. */
export function watchCallbacks(system: { readonly [callsKey]?: CallbackCalls; readonly name: string }) {
  const calls: CallbackCalls = system[callsKey] ?? new Map();
  const before = new Map([...calls].map(([path, { count }]) => [path, count]));
  return (): ReadonlyMap<string, boolean> =>
    new Map([...calls].map(([path, { count }]) => [path, count > (before.get(path) ?? 0)]));
}
