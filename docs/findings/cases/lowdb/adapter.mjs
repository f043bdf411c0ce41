import { JSONFile } from 'lowdb/node';

export const start = async ({ directory }) => new JSONFile(`${directory}/db.json`);
