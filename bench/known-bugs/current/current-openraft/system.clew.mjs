export { system } from './base.mjs';
