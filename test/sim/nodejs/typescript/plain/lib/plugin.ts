import { deep } from './deep';
import { greeting } from './greeting.js';

console.log(greeting, deep);
