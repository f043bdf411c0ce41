/** What the reference of `clew/clients` has listed. This only has to type-check. */

export {
  Barrier, ConfigStore, ConfigWatcher, Face, GCounter, GSet, InDoubt, Item, Leased, Lock, LwwRegister, Mutex,
  MvRegister, OrSet, PnCounter, Refused, ReplicatedMap, ReplicatedText, Saga, Semaphore, TaskQueue, Transactions,
  TwoPhaseSet,
} from 'clew/clients';

export type {
  Answer, ConfigChange, ConfigEntry, ConfigNews, GuardedValue, Holder, LeaseOptions, Scope, ServiceClient, Step, Stock,
  Task, TaskQueueOptions,
} from 'clew/clients';
