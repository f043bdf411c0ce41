/** Renders a page of the reference as Markdown that also reads well as plain text. */

import {
  Comment,
  makeRecursiveVisitor,
  ReflectionKind,
  type CommentDisplayPart,
  type DeclarationReflection,
  type Reflection,
  type SignatureReflection,
  type TypeParameterReflection,
} from 'typedoc';
import { anchorOf, read } from '../repository.ts';
import { keywordOf, membersOf, originalOf, type Layout, type Page } from './pages.ts';

/** Undefined for a type that is not exported. */
type Link = (target: Reflection, name?: string) => string | undefined;

const code = (text: string): string => (text.includes('`') ? `\`\` ${text} \`\`` : `\`${text}\``);

/** Turns a path such as `docs/reference/faults.md#held-calls` into a link with the text of its heading. */
function manualLink(_: string, page: string, anchor = ''): string {
  const headings = read(`docs/${page}`).match(/(?<=^#+ ).+/gm) ?? [];
  const heading = headings.find((one) => anchor === '' || `#${anchorOf(one)}` === anchor);
  if (heading === undefined) throw new Error(`a docstring names docs/${page}${anchor}, which does not exist`);
  return `[${heading}](../${page}${anchor})`;
}

const prose = (parts: readonly CommentDisplayPart[] = []): string =>
  parts
    .map(({ kind, text }) =>
      kind === 'text' ? text.replaceAll('<', '\\<').replaceAll(/\bdocs\/([\w/-]+\.md)(#[\w-]+)?/g, manualLink) : text,
    )
    .join('')
    .trim();

function signaturesOf({ signatures, type }: DeclarationReflection): readonly SignatureReflection[] {
  return signatures ?? (type?.type === 'reflection' ? type.declaration.signatures : undefined) ?? [];
}

/** TypeDoc may put a function's comment on its signatures, or divide it between the two. */
function commentOf(declaration: DeclarationReflection): Comment {
  const all = [declaration, declaration.getSignature, ...signaturesOf(declaration)].flatMap(
    (one) => one?.comment ?? [],
  );
  return new Comment(
    all.find(({ summary }) => summary.length > 0)?.summary,
    all.find(({ blockTags }) => blockTags.length > 0)?.blockTags,
  );
}

const typeParameters = (all: readonly TypeParameterReflection[] = []): string =>
  all.length === 0 ? '' : `<${all.map(({ name }) => name).join(', ')}>`;

function signatureText(signature: SignatureReflection): string {
  const parameters = (signature.parameters ?? []).map(({ name, flags, defaultValue, type }) => {
    const shown = name === '__namedParameters' ? 'options' : name;
    return `${flags.isRest ? '...' : ''}${shown}${flags.isOptional || defaultValue !== undefined ? '?' : ''}: ${type}`;
  });
  return `${typeParameters(signature.typeParameters)}(${parameters.join(', ')}) => ${signature.type}`;
}

/** One for each overload; none for a type whose fields have their own sections. */
function typesOf(declaration: DeclarationReflection): readonly string[] {
  const signatures = signaturesOf(declaration);
  if (signatures.length > 0) return signatures.map(signatureText);
  const type = declaration.type ?? declaration.getSignature?.type;
  return type === undefined ? [] : [type.toString()];
}

/** The named types within a declaration's type, and the fields of the object types that it spells out. */
function partsOf(declaration: DeclarationReflection) {
  const named = new Set<Reflection>();
  const fields: DeclarationReflection[] = [];
  const visitor = makeRecursiveVisitor({
    reference({ reflection }) {
      if (reflection !== undefined && reflection !== declaration) named.add(reflection);
    },
    reflection({ declaration: literal }) {
      fields.push(...(literal.children ?? []));
      for (const one of [literal, ...(literal.children ?? [])]) visit(one);
    },
  });
  function visit(one: DeclarationReflection): void {
    const typed = [one, ...one.getAllSignatures().flatMap((signature) => [...(signature.parameters ?? []), signature])];
    for (const { type } of typed) type?.visit(visitor);
  }
  visit(declaration);
  return { named, fields };
}

function describe(declaration: DeclarationReflection, link: Link): readonly string[] {
  const comment = commentOf(declaration);
  const tagged = (tag: `@${string}`) => comment.getTags(tag).map(({ content }) => prose(content));
  const { named, fields } = partsOf(declaration);
  // TypeDoc merges several `@see` into one list.
  const pages = tagged('@see').flatMap((text) => text.split('\n').map((line) => line.replace(/^ *- /, '')));
  const related = [...[...named].flatMap((type) => link(type) ?? []), ...pages];
  const { isOptional } = declaration.flags;
  const facts = [
    ...(declaration.typeParameters ? [`Type parameters: ${code(typeParameters(declaration.typeParameters))}`] : []),
    ...typesOf(declaration).map((type) => `Type: ${code(type)}${isOptional ? ', optional' : ''}`),
    ...(isOptional ? tagged('@defaultValue').map((text) => `Default: ${text}`) : []),
    ...tagged('@deprecated').map((text) => `Deprecated: ${text}`),
    ...fields.flatMap((field) => {
      const text = prose(commentOf(field).summary);
      return text === '' ? [] : `${code(field.name)}: ${text}`;
    }),
    ...(related.length > 0 ? [`See: ${related.join(', ')}`] : []),
  ];
  const list = [...new Set(facts)].map((fact) => `- ${fact.replaceAll('\n', ' ')}`).join('\n');
  return [prose(comment.summary), list, ...tagged('@example')];
}

/** A paragraph of links for each label that some item has. */
function index<Item>(
  items: readonly Item[],
  labels: readonly string[],
  entryOf: (item: Item) => readonly [label: string, link: string | undefined],
): readonly string[] {
  const groups = Map.groupBy(items.map(entryOf), ([label]) => label);
  return labels.flatMap((label) => {
    const links = groups.get(label)?.map(([, link]) => link);
    return links === undefined ? [] : `**${label}:**\n${links.join(',\n')}`;
  });
}

/** Below this, a type's own fields fit on a screen or two, and need no list. */
const fieldsForIndex = 8;

function section(declaration: DeclarationReflection, { addresses }: Layout, link: Link): readonly string[] {
  const members = membersOf(declaration);
  const own = members.filter((member) => addresses.get(member)?.owner === member);
  const hasOptional = !declaration.kindOf(ReflectionKind.Class) && members.some(({ flags }) => flags.isOptional);
  const listed = own.length < members.length || own.length >= fieldsForIndex ? members : [];
  return [
    `## ${addresses.get(declaration)?.heading}`,
    ...describe(declaration, link),
    ...index(listed, ['Members', 'Required', 'Optional'], (member) => [
      hasOptional ? (member.flags.isOptional ? 'Optional' : 'Required') : 'Members',
      link(member),
    ]),
    ...own.flatMap((member) => [`### ${addresses.get(member)?.heading}`, ...describe(member, link)]),
  ];
}

export function renderPage({ file, title, introduction, exports }: Page, layout: Layout): string {
  const link: Link = (target, name = target.name) => {
    const address = layout.addresses.get(originalOf(target));
    return address && `[${code(name)}](${address.file === file ? '' : address.file}#${anchorOf(address.heading)})`;
  };
  const described = [...new Set(exports.map(({ declaration }) => declaration))].filter(
    (declaration) => layout.addresses.get(declaration)?.file === file,
  );
  const paragraphs = [
    `# ${title}`,
    '<!-- Generated from the docstrings by: npm run docs:reference -->',
    introduction,
    ...index(exports, ['Values', 'Types'], ({ name, declaration }) => [
      keywordOf(declaration) === 'type' ? 'Types' : 'Values',
      link(declaration, name),
    ]),
    ...described.flatMap((declaration) => section(declaration, layout, link)),
  ];
  return `${paragraphs.filter((text) => text !== '').join('\n\n')}\n`;
}
