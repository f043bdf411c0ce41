/** `--rename`: gives operations other names, before any reader interprets them. */

import { isFields, type Json } from '../../core/json.ts';
import { keyText } from '../statements.ts';
import { nameFields, requestNames } from './calls.ts';
import { Fields } from './fields.ts';
import { plainName } from './record-layout.ts';

interface Rename {
  readonly from: string;
  readonly to: string;
  isUsed: boolean;
}

export class Renames {
  /** By the plain form of the old name, as `--ignore` compares names. */
  readonly #renames = new Map<string, Rename>();

  constructor(names: Readonly<Record<string, string>> = {}) {
    for (const [from, to] of Object.entries(names)) this.#renames.set(plainName(from), { from, to, isUsed: false });
  }

  /** The new name, or else `name`. */
  of(name: string): string {
    return this.#newName(name) ?? name;
  }

  /** The same for a name that may be a number or a boolean. */
  ofCode(code: Json): Json {
    return typeof code === 'object' ? code : (this.#newName(keyText(code)) ?? code);
  }

  /** A record with a start and an end, whose name may also be a code, or be in its request. */
  ofRecord(record: Fields): Fields {
    if (this.#renames.size === 0) return record;
    const [place = -1] = record.layout.placesOf(requestNames);
    const { value = null, at = 0 } = record.list[place] ?? {};
    const request = isFields(value) ? Fields.ofObject(value, at) : null;
    for (const names of nameFields) {
      const inRequest = request && this.#renamed(request, names);
      if (inRequest === request && request !== null) return record;
      if (inRequest !== null) return record.with([record.names[place] as string, { value: inRequest.toObject(), at }]);
      const inRecord = this.#renamed(record, names);
      if (inRecord !== null) return inRecord;
    }
    return record;
  }

  /** A sentence for each rename that no operation needed. */
  notes(source: string): readonly string[] {
    const unused = [...this.#renames.values()].filter(({ isUsed }) => !isUsed);
    return unused.map(({ from, to }) => `${source}: --rename ${from}=${to} has no effect: no operation has that name.`);
  }

  /** Null if none of these fields names an operation. */
  #renamed(fields: Fields, names: (typeof nameFields)[number]): Fields | null {
    for (const place of fields.layout.placesOf(names)) {
      const { value = null, at = 0 } = fields.list[place] ?? {};
      if (typeof value === 'object') continue;
      const name = this.ofCode(value);
      return name === value ? fields : fields.with([fields.names[place] as string, { value: name, at }]);
    }
    return null;
  }

  #newName(name: string): string | undefined {
    const rename = this.#renames.size === 0 ? undefined : this.#renames.get(plainName(name));
    if (rename !== undefined) rename.isUsed = true;
    return rename?.to;
  }
}
