export const first = 7;
