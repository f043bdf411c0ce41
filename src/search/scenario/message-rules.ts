/** Rules for single messages. The first rule that matches a message decides; other messages pass. */

import type { Json, MessageSummary, NodeId } from '../../definitions/protocol.ts';

/** A rule matches the messages that have all given fields. */
export interface Messages {
  readonly from?: readonly NodeId[];
  readonly to?: readonly NodeId[];
  readonly kind?: string;
  /** Looks at the message itself, in the protocol's own form. */
  readonly where?: (message: Json) => boolean;
}

/** A rule in force. */
export interface MessageRule {
  /** How many messages the rule has matched. */
  taken(): number;
  /** Ends the rule. */
  end(): void;
}

/** A rule that keeps messages back. */
export interface HeldMessages extends MessageRule {
  /** How many messages are held now. */
  held(): number;
  /** Sends the held messages on, in order. The rule stays in force. */
  release(): void;
}

export type Fate = 'drop' | 'double' | 'hold';

interface Rule extends Messages {
  readonly fate: Fate;
  taken: number;
  waiting: {
    readonly from: NodeId;
    readonly to: NodeId;
    readonly summary: MessageSummary;
    readonly send: () => void;
  }[];
}

export interface MessageRules {
  /** How many copies of a message to send now. */
  copies(from: NodeId, to: NodeId, message: Json, send: () => void): number;
  add(fate: Fate, messages: Messages): HeldMessages;
}

export interface MessageRulesOptions {
  readonly summarise: (message: Json) => MessageSummary;
  /** Called for each message that a rule matches or releases. */
  readonly happened: (what: Fate | 'release', from: NodeId, to: NodeId, summary: MessageSummary) => void;
}

const copiesOf: Readonly<Record<Fate, number>> = { drop: 0, hold: 0, double: 2 };

export function messageRules({ summarise, happened }: MessageRulesOptions): MessageRules {
  let rules: readonly Rule[] = [];

  return {
    copies(from, to, message, send) {
      const summary = summarise(message);
      const rule = rules.find(
        (each) =>
          (each.from?.includes(from) ?? true) &&
          (each.to?.includes(to) ?? true) &&
          (each.kind === undefined || each.kind === summary.kind) &&
          (each.where?.(message) ?? true),
      );
      if (rule === undefined) return 1;
      rule.taken++;
      if (rule.fate === 'hold') rule.waiting.push({ from, to, summary, send });
      happened(rule.fate, from, to, summary);
      return copiesOf[rule.fate];
    },
    add(fate, messages) {
      const rule: Rule = { ...messages, fate, taken: 0, waiting: [] };
      rules = [...rules, rule];
      return {
        taken: () => rule.taken,
        held: () => rule.waiting.length,
        end() {
          rules = rules.filter((other) => other !== rule);
        },
        release() {
          const { waiting } = rule;
          rule.waiting = [];
          for (const { from, to, summary, send } of waiting) {
            happened('release', from, to, summary);
            send();
          }
        },
      };
    },
  };
}
