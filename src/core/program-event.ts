/** What a trace records of a simulated program besides messages and output. Reports read the fields, and people the text. */

export type FileAccess = {
  readonly verb:
    | 'reads'
    | 'opens'
    | 'writes'
    | 'fails to write'
    | 'appends to'
    | 'cuts'
    | 'syncs'
    | 'removes'
    | 'renames'
    | 'copies'
    | 'does not find';
  /** For a rename or a copy, the new name. */
  readonly file: string;
  readonly from?: string;
  /** Which part of the file, in words. */
  readonly extent?: string;
};

/** What a power cut takes from a file, and what it leaves, in words. */
export type FileLoss = {
  readonly verb: 'loses';
  readonly file: string;
  readonly lost: string;
  readonly kept?: string;
  readonly remark?: string;
};

export type ProgramEvent =
  | FileAccess
  | FileLoss
  /** `thread` works for `client` and stops. `state` is such as `is preempted after write()`. */
  | {
      readonly verb: 'switches';
      readonly to: number;
      readonly thread: number;
      readonly client: string;
      readonly state: string;
    }
  | { readonly verb: 'stalls'; readonly ms: number }
  | { readonly verb: 'rejects' };

const inParentheses = (text: string | undefined): string => (text === undefined ? '' : ` (${text})`);

export function describeLoss({ file, lost, kept, remark }: FileLoss, tense: 'present' | 'past'): string {
  const [loses, keeps] = tense === 'past' ? ['lost', 'kept'] : ['loses', 'keeps'];
  return `${loses} ${lost} of ${file}${kept === undefined ? '' : `, but ${keeps} ${kept}`}${inParentheses(remark)}`;
}

export function describeEvent(event: ProgramEvent): string {
  switch (event.verb) {
    case 'loses':
      return describeLoss(event, 'present');
    case 'switches':
      return `switches to thread ${event.to}, while thread ${event.thread} of ${event.client} ${event.state}`;
    case 'stalls':
      return `stalls for ${event.ms.toFixed(1)} ms`;
    case 'rejects':
      return 'has an unhandled rejection';
    default:
      return `${event.verb} ${event.from === undefined ? '' : `${event.from} to `}${event.file}${inParentheses(event.extent)}`;
  }
}
