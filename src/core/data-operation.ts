/** The operation that returns how the tables of a service differ from their state after a reset. */
export const dataName = '(data)';
