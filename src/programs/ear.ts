/** Hears what machines say to each other by TCP, for traces. Changes nothing. */

import type { Json } from '../../systems/protocol.ts';
import { fileEvent, spanEvent, type NodeEvent, type Origin } from '../cluster/cluster.ts';
import { given } from '../core/given.ts';
import { makeOrigins, type Origins } from './origins.ts';
import { exportReader } from './spans/exports.ts';
import type { Span } from './spans/formats.ts';
import { isGreeting, reader, sessionIn } from './talk.ts';

/** A machine. */
interface Place {
  readonly name: string;
  wallUs(): number;
}

/** Something that one machine says to another. */
export interface Words {
  readonly from: Place;
  readonly to: Place;
  readonly text: string;
  /** The question, where this is an answer. */
  readonly about: string | null;
  readonly saidUs: number;
  /** How long it takes to get there; null where that is not known yet. */
  takesUs: number | null;
}

/** What is said on one connection. */
export interface Talk {
  /** Nothing where there are no words for it, or none worth mentioning. */
  says(from: Place, chunk: Buffer): readonly Words[];
  /** They have come to the program that they are for, or were lost. */
  came(words: Words, isLost?: boolean): void;
  /** Does what comes of a question here: all that follows is done for whoever has asked it. */
  serve(action: () => void): void;
  /** The client that asks here, or for which somebody asks. */
  client(): string | null;
}

type Told = Omit<NodeEvent, 'node' | 'at'>;
type Tell = (node: string, told: Told) => void;

export interface Ear extends Origins {
  /** `user`: for whom a machine of many clients asks. Null for what is of no interest. */
  listen(asking: Place, asked: Place, user: string): Talk | null;
  /** A program has done something with a file: `reads seats.json`. */
  touches(host: Place, text: string): void;
  /** Tells all that was heard. Called when no program has its turn. */
  flush(tell: Tell): void;
}

export interface EarOptions {
  /** The machine that has all clients. */
  readonly isClients: (host: Place) => boolean;
  readonly nowUs: () => number;
  /** Seen from here, files of programs are named. */
  readonly directory: string;
}

/** `process 2, 0` is the first connection of process 2, and `anna, 0` that of a client in a scenario. Others only look how the services are. */
const clientIn = (user: string): string | null => /^(.+), \d+$/.exec(user)?.[1] ?? null;

const keyOf = (from: Place, to: Place, text: string): string => JSON.stringify([from.name, to.name, text]);

/** Who has asked for what. Libraries ask later, or once more on another connection, by themselves: the line is that of the same question before. */
function askersOf(origins: Origins) {
  const last = new Map<string, { readonly origin: Origin; readonly on: object; isAnswered: boolean }>();
  return {
    /** `on`: the connection. */
    of(from: Place, to: Place, text: string, on: object): Origin {
      const key = keyOf(from, to, text);
      const [own, same] = [origins.now(), last.get(key)];
      let origin = own;
      if (own.lines.length === 0 && same !== undefined) {
        const { lines, client } = same.origin;
        const isAgain = !same.isAnswered && same.on !== on;
        origin = isAgain ? { ...own, lines, ...given({ client }), isAgain } : { ...own, lines };
      }
      last.set(key, { origin, on, isAnswered: false });
      return origin;
    },
    /** An answer has come. */
    heard({ from, to, about }: Words): void {
      const question = about === null ? undefined : last.get(keyOf(to, from, about));
      if (question !== undefined) question.isAnswered = true;
    },
  };
}

interface Question {
  readonly text: string;
  readonly number: number;
}

type Fate = 'send' | 'deliver' | 'drop';
/** The line and its node. The text is made late, because only then it is known how long the message takes. */
type Note = () => readonly [node: string, told: Told] | null;

const bodyOf = ({ text, about }: Words): Json => (about === null ? text : { text, about });

/** Sessions send the same statements, such as `commit`: only the number tells whose has arrived. */
const ofStatement = ({ origin }: Pick<Told, 'origin'>): Pick<Told, 'origin'> =>
  origin?.session === undefined ? {} : { origin: { lines: [], ...given({ number: origin.number }) } };

/** Between two nodes, both tell what they do. */
function ofNodes(fate: Fate, words: Words, origin: Pick<Told, 'origin'>): Note {
  const [node, other] = fate === 'deliver' ? [words.to, words.from] : [words.from, words.to];
  return () => [node.name, { kind: fate, name: other.name, detail: bodyOf(words), ...origin }];
}

/** Clients write no lines: the server's node writes one when a request arrives, and one when the answer leaves. */
function ofClient(name: string, fate: Fate, words: Words, origin: Pick<Told, 'origin'>, nowUs: number): Note {
  const { from, to, about, saidUs } = words;
  const body = bodyOf(words);
  if (about !== null) {
    return () => {
      const latency = words.takesUs === null ? {} : { latencyMs: words.takesUs / 1000 };
      return fate === 'send' ? [from.name, { kind: 'reply', name, detail: { body, ...latency }, ...origin }] : null;
    };
  }
  const detail = { body, latencyMs: (nowUs - saidUs) / 1000 };
  return () =>
    fate === 'send' ? null : [to.name, { kind: fate === 'drop' ? 'refuse' : 'request', name, detail, ...origin }];
}

/** Traces have the true time, and the clock of a machine may be wrong: so a span says how long ago it began. */
function ofSpan(host: Place, { name, startNs, endNs, ...span }: Span): Note {
  const agoMs = (host.wallUs() - Number(startNs / 1000n)) / 1000;
  const detail = { ...span, agoMs, durationMs: Number(endNs - startNs) / 1e6 };
  return () => [host.name, { kind: spanEvent, name, detail }];
}

export function makeEar({ isClients, nowUs, directory }: EarOptions): Ear {
  const origins = makeOrigins(directory);
  const askers = askersOf(origins);
  let notes: Note[] = [];
  let count = 0;

  const listen = (asking: Place, asked: Place, client: string | null): Talk => {
    /** A connection that was made for a client waits with its first question until it stands. */
    let madeFor: Origin | null = origins.now();
    /** Those without an answer; null for what is not worth mentioning. */
    const questions: (Question | null)[] = [];
    let answered: Question | null = null;
    let askingFor = client;
    let session: number | undefined;
    const sentBy = new WeakMap<Words, Pick<Told, 'origin'>>();
    const note = (fate: Fate, words: Words): void => {
      const sent = sentBy.get(words) ?? {};
      const origin = fate === 'send' || client !== null ? sent : ofStatement(sent);
      notes.push(client === null ? ofNodes(fate, words, origin) : ofClient(client, fate, words, origin, nowUs()));
    };
    const say = (from: Place, to: Place, text: string, about: string | null, origin: Origin): Words => {
      const words: Words = { from, to, text, about, saidUs: nowUs(), takesUs: null };
      sentBy.set(words, { origin });
      note('send', words);
      return words;
    };
    const ask = (text: string): readonly Words[] => {
      const question = isGreeting(text) ? null : { text, number: ++count };
      questions.push(question);
      if (question === null) return [];
      const found = askers.of(asking, asked, text, questions);
      const hasWaited = found.lines.length === 0 && (client !== null || madeFor?.client !== undefined);
      const origin = (hasWaited ? madeFor : null) ?? found;
      madeFor = null;
      askingFor = client ?? origin.client ?? null;
      return [say(asking, asked, text, null, { ...origin, number: question.number, ...given({ session }) })];
    };
    const answer = (text: string): readonly Words[] => {
      // One of HTTP may come in several pieces.
      const question = (answered = questions.length === 0 ? answered : (questions.shift() ?? null));
      if (question === null) return [];
      return [say(asked, asking, text, question.text, { ...origins.now(), number: question.number })];
    };
    const [questionsIn, answersIn] = [reader(), reader()];
    const spansIn = exportReader();
    const whom = (): string | null => askingFor;
    return {
      says(from, chunk) {
        const spans = from === asking ? spansIn(chunk) : null;
        if (spans !== null) {
          // The export itself is no news, and neither is its answer.
          answered = null;
          notes.push(...spans.map((span) => ofSpan(from, span)));
          return [];
        }
        if (from === asking) return questionsIn(chunk).flatMap(ask);
        session ??= sessionIn(chunk);
        return answersIn(chunk).flatMap(answer);
      },
      came(words, isLost = false) {
        if (!isLost) askers.heard(words);
        note(isLost ? 'drop' : 'deliver', words);
      },
      serve: (action) => origins.arrive(whom, action),
      client: whom,
    };
  };
  return {
    ...origins,
    listen(asking, asked, user) {
      if (asking === asked || isClients(asked)) return null;
      if (!isClients(asking)) return listen(asking, asked, null);
      const client = clientIn(user);
      return client === null ? null : listen(asking, asked, client);
    },
    touches({ name: node }, text) {
      const origin = origins.now();
      // What it reads by itself, as when it starts, is no news; nor are the files of Clew's own servers, which have no lines.
      const isOwn = origin.lines.length === 0 && origin.library === undefined;
      if (origin.client !== undefined && !isOwn) notes.push(() => [node, { kind: fileEvent, name: text, origin }]);
    },
    flush(tell) {
      if (notes.length === 0) return;
      const all = notes;
      notes = [];
      for (const one of all) {
        const told = one();
        if (told !== null) tell(...told);
      }
    },
  };
}
