/** Services on Spring Boot, built by Maven or Gradle. Variables override their configuration files. */

import { basename, join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { fieldsOf, isObject, type Json } from '../../../core/json.ts';
import type { Env } from '../environment.ts';
import { namesIn, textOf } from '../files.ts';
import { configuredPort, guessPort, type Project, type ServerKind, type Service, type Stack } from '../project.ts';

const resources = 'src/main/resources';

/** A campaign starts the JVM often, and its runs are too short for the optimising compiler to pay. */
const quickStart = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'];

interface Build {
  readonly packages: readonly string[];
  /** Whether it makes an archive that `java -jar` runs. */
  readonly isExecutable: boolean;
  readonly folder: string;
  /** The name of the archive. It has a `$` if only the build tool knows it. */
  readonly archive: string;
  readonly command: string;
}

function maven({ read, files }: Project): Build {
  const pom = read('pom.xml').replaceAll(/<!--[^]*?-->/g, '');
  const own = pom.replaceAll(/<(parent|dependencies|plugins|extensions|profiles)>[^]*?<\/\1>/g, '');
  const element = (name: string, text = own): string | undefined =>
    new RegExp(`<${name}>\\s*([^<\\s]+)`).exec(text)?.[1];
  const version = element('version') ?? element('version', pom) ?? '$';
  const name = element('finalName') ?? `\${project.artifactId}-${version}`;
  const packaging = element('packaging') ?? 'jar';
  return {
    packages: pom.match(/(?<=<artifactId>)[^<]+/g) ?? [],
    isExecutable: packaging !== 'pom' && pom.includes('spring-boot-maven-plugin'),
    folder: 'target',
    archive: `${name.replaceAll(/\$\{(?:project\.)?([\w.-]+)\}/g, (match, key: string) => element(key) ?? match)}.${packaging}`,
    command: `${files.includes('mvnw') ? './mvnw' : 'mvn'} package -DskipTests`,
  };
}

function gradle({ read, files, directory }: Project): Build {
  const script = (name: string): string =>
    (read(`${name}.gradle`) + read(`${name}.gradle.kts`)).replaceAll(/^\s*\/\/.*/gm, '');
  const build = script('build');
  const name = /rootProject\.name *= *["']([^"']+)/.exec(script('settings'))?.[1] ?? basename(directory);
  const version = /^version *=? *["']([^"']+)/m.exec(build)?.[1] ?? '$';
  return {
    packages: build.match(/(?<=["'][\w.-]+:)[\w.-]+/g) ?? [],
    isExecutable: /(?:org\.springframework\.boot["']|plugins\.spring\.boot)(?!.*apply\W+false)/.test(build),
    folder: 'build/libs',
    archive: /archive\w*Name/.test(build) ? '$' : `${name}-${version}.jar`,
    command: `${files.includes('gradlew') ? './gradlew' : 'gradle'} bootJar`,
  };
}

const flattened = (value: Json | undefined, path: readonly string[]): readonly (readonly [string, string])[] =>
  isObject(value)
    ? Object.entries(fieldsOf(value)).flatMap(([name, inner]) => flattened(inner, [...path, name]))
    : [[path.join('.'), Array.isArray(value) ? value.join() : textOf(value)]];

/** The properties outside of profiles. A placeholder counts as its default. */
function propertiesOf({ read }: Project): Env {
  const [document] = parseAllDocuments(read(`${resources}/application.yml`) || read(`${resources}/application.yaml`));
  const lines = read(`${resources}/application.properties`).matchAll(/^([\w.-]+) *[=:] *(.*)/gm);
  const entries = [
    ...flattened(document?.toJS() as Json | undefined, []),
    ...Array.from(lines, ([, name = '', value = '']) => [name, value] as const),
  ];
  return Object.fromEntries(entries.map(([name, value]) => [name, value.replaceAll(/\$\{[^:}]*:?([^}]*)\}/g, '$1')]));
}

const connections: Readonly<Record<ServerKind, Env>> = {
  postgres: {
    SPRING_DATASOURCE_URL: 'jdbc:postgresql://db',
    SPRING_DATASOURCE_USERNAME: 'postgres',
    SPRING_DATASOURCE_PASSWORD: 'postgres',
  },
  mysql: { SPRING_DATASOURCE_URL: 'jdbc:mysql://db', SPRING_DATASOURCE_USERNAME: 'root' },
  // Spring Boot 3 renamed the first property, and Spring Boot 4 the second.
  redis: { SPRING_REDIS_HOST: 'redis', SPRING_DATA_REDIS_HOST: 'redis' },
  mongodb: { SPRING_DATA_MONGODB_URI: 'mongodb://mongo', SPRING_MONGODB_URI: 'mongodb://mongo' },
};

/** If the project has a profile for the chosen database, that replaces the profiles of other databases. */
function profilesFor({ files }: Project, active: string, kinds: readonly ServerKind[]): Env {
  const profile = files
    .flatMap((file) => /^src\/main\/resources\/application-(postgres(?:ql)?|mysql)\./.exec(file)?.[1] ?? [])
    .find((name) => kinds.some((kind) => name.startsWith(kind)));
  if (profile === undefined) return {};
  const others = active.split(/\s*,\s*/).filter((name) => !/^(?:$|h2|hsql|mysql|mariadb|postgres)/.test(name));
  return { SPRING_PROFILES_ACTIVE: [profile, ...others].join() };
}

function startOf({ directory }: Project, { folder, archive, command }: Build): Pick<Service, 'command' | 'setUp'> {
  const java = (name: string): readonly string[] => ['java', ...quickStart, '-jar', `${folder}/${name}`];
  const built = namesIn(join(directory, folder)).filter((name) =>
    /(?<!-plain|-sources|-javadoc|-tests)\.[jw]ar$/.test(name),
  );
  const found = built.find((name) => name === archive || built.length === 1);
  if (found !== undefined) return { command: { value: java(found) } };
  return {
    command: archive.includes('$')
      ? { value: null, todo: `build the project, and start its jar in ${folder} with "java -jar"` }
      : { value: java(archive), todo: 'build the project first' },
    setUp: [command],
  };
}

function inspect(project: Project): Service {
  const build = project.files.includes('pom.xml') ? maven(project) : gradle(project);
  const { packages } = build;
  if (!build.isExecutable)
    return { runtime: 'linux', isServer: false, command: { value: null }, port: guessPort(project, []), packages };
  const properties = propertiesOf(project);
  const port = configuredPort(project) ?? (Number(properties['server.port']) || 8080);
  const createsTables =
    packages.some((name) => /flyway|liquibase/.test(name)) ||
    properties['spring.sql.init.mode'] === 'always' ||
    /create|update/.test(properties['spring.jpa.hibernate.ddl-auto'] ?? '');
  return {
    runtime: 'linux',
    isServer: true,
    ...startOf(project, build),
    port: { value: port },
    packages,
    migration: createsTables ? 'itself' : undefined,
    env: (kinds) => ({
      SERVER_PORT: String(port),
      ...profilesFor(
        project,
        project.env['SPRING_PROFILES_ACTIVE'] ?? properties['spring.profiles.active'] ?? '',
        kinds,
      ),
      ...Object.fromEntries(kinds.flatMap((kind) => Object.entries(connections[kind]))),
      // MariaDB's driver refuses the scheme of MySQL.
      ...(kinds.includes('mysql') &&
        packages.includes('mariadb-java-client') && { SPRING_DATASOURCE_URL: 'jdbc:mariadb://db' }),
    }),
  };
}

export const springBoot: Stack = { manifest: /^(?:pom\.xml|build\.gradle(?:\.kts)?)$/, inspect };
