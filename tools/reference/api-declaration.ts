// Renders one API declaration. TypeDoc's Markdown plugin formats the types. The plugin's page
// layout is not used, because it gives every method, parameter list and return type a heading.

import type { DeclarationReflection, Reflection, SignatureReflection, SomeType } from 'typedoc';
import { Comment, ReflectionKind } from 'typedoc';
import type { MarkdownThemeContext } from 'typedoc-plugin-markdown';
import { code, paragraphs, section, table } from './markdown.ts';

type Partials = MarkdownThemeContext['partials'];

const summary = ({ comment }: Reflection): string => Comment.combineDisplayParts(comment?.summary);

const labeledSummary = (reflection: Reflection): string =>
  `${code(reflection.name)}: ${summary(reflection)}`;

/** Renders tags such as `@example` and `@returns` as labeled paragraphs. */
export const blockTags = ({ comment }: Reflection): string =>
  paragraphs(
    ...(comment?.blockTags ?? []).map(({ tag, content }) =>
      section(
        `${tag.charAt(1).toUpperCase()}${tag.slice(2)}:`,
        Comment.combineDisplayParts(content),
      ),
    ),
  );

/**
 * Puts a type on one line. TypeDoc's Markdown plugin wraps each token in backticks, so adjacent
 * tokens other than links are merged into one code span.
 */
function compact(markdown: string): string {
  return markdown
    .replaceAll(/\s+/g, ' ')
    .replaceAll(/(^|[:<(]|=\\?>)( ?) ?\\\| /g, '$1$2')
    .replaceAll('; \\}', ' }')
    .split(/(\[`\w+`\]\([^)]+\))/)
    .map((part, index) =>
      index % 2 === 1
        ? part
        : part
            .replaceAll(/\[(`\w+`)\]\(\)/g, '$1')
            .replaceAll(/[`\\]|\*(\w+)\*/g, '$1')
            .replace(/\S(.*\S)?/, code),
    )
    .join('')
    .trim();
}

function typeParameters({
  typeParameters: list,
}: DeclarationReflection | SignatureReflection): string {
  return list?.length ? `<${list.map(({ name }) => name).join(', ')}>` : '';
}

function signatureText(partials: Partials, signature: SignatureReflection, arrow: string): string {
  const parameters = (signature.parameters ?? []).map(({ name, flags, type, defaultValue }) => {
    const label = (flags.isRest ? '...' : '') + name.replace('__namedParameters', 'options');
    return `${label}${flags.isOptional || defaultValue ? '?' : ''}: ${partials.someType(type)}`;
  });
  return `${typeParameters(signature)}(${parameters.join(', ')})${arrow} ${partials.someType(signature.type)}`;
}

/** Returns the properties of an inline object type that have a description. */
function documentedProperties(type: SomeType | undefined): DeclarationReflection[] {
  if (type?.type === 'typeOperator') return documentedProperties(type.target);
  if (type?.type === 'array') return documentedProperties(type.elementType);
  if (type?.type === 'union' || type?.type === 'intersection')
    return type.types.flatMap(documentedProperties);
  const properties = type?.type === 'reflection' ? (type.declaration.children ?? []) : [];
  return properties.filter((property) => property.hasComment());
}

function memberRows(partials: Partials, member: DeclarationReflection, prefix = ''): string[][] {
  const name = code(`${prefix}${member.name}${member.flags.isOptional ? '?' : ''}`);
  if (member.signatures) {
    return member.signatures.map((signature) => [
      name,
      compact(signatureText(partials, signature, ' =>')),
      [
        summary(signature) || summary(member),
        ...(signature.parameters ?? []).filter(summary).map(labeledSummary),
      ].join(' '),
    ]);
  }
  const value = member.getSignature ?? member;
  return [
    [name, compact(partials.someType(value.type)), summary(value)],
    ...documentedProperties(value.type).flatMap((property) =>
      memberRows(partials, property, `${prefix}${member.name}.`),
    ),
  ];
}

const memberTable = (partials: Partials, members: readonly DeclarationReflection[]): string =>
  table(
    ['Name', 'Type', 'Description'],
    members.flatMap((member) => memberRows(partials, member)),
  );

function parameterTable({ parameters = [] }: SignatureReflection): string {
  const rows = parameters
    .filter(summary)
    .map((parameter) => [code(parameter.name), summary(parameter)]);
  return table(['Parameter', 'Description'], rows);
}

function definition(partials: Partials, declaration: DeclarationReflection): string {
  const { type, name } = declaration;
  const head = name + typeParameters(declaration);
  if (!type) return head === name ? '' : code(head);
  if (!declaration.kindOf(ReflectionKind.TypeAlias))
    return compact(`const ${name}: ${partials.someType(type)}`);
  if (
    type.type !== 'union' ||
    !(
      type.elementSummaries ||
      type.types.some((member) => ['reflection', 'intersection'].includes(member.type))
    )
  ) {
    return compact(`type ${head} = ${partials.someType(type)}`);
  }
  const rows = type.types.map((member, index) => [
    compact(partials.someType(member)),
    [
      Comment.combineDisplayParts(type.elementSummaries?.[index]),
      ...documentedProperties(member).map(labeledSummary),
    ]
      .join(' ')
      .trim(),
  ]);
  return table([`${code(head)} is one of`, 'Description'], rows);
}

/** Renders only the heading and the doc comment. */
export const renderOutline = (declaration: DeclarationReflection): string =>
  paragraphs(`### ${declaration.name}`, summary(declaration), blockTags(declaration));

export function renderDeclaration(partials: Partials, declaration: DeclarationReflection): string {
  const { name, type, children = [], signatures = [], indexSignatures = [] } = declaration;
  return paragraphs(
    `### ${name}`,
    summary(declaration),
    definition(partials, declaration),
    ...signatures.flatMap((signature) => [
      compact(name + signatureText(partials, signature, ':')),
      summary(signature),
      parameterTable(signature),
      memberTable(
        partials,
        (signature.parameters ?? []).flatMap((parameter) => documentedProperties(parameter.type)),
      ),
      blockTags(signature),
    ]),
    memberTable(partials, [
      ...children,
      ...(type?.type === 'union' ? [] : documentedProperties(type)),
    ]),
    ...indexSignatures.map(
      (index) => `Other properties: ${compact(partials.someType(index.type))}`,
    ),
    blockTags(declaration),
  );
}
