/** Services on Django, FastAPI or Flask. */

import { existsSync } from 'node:fs';
import { join, posix, relative, sep } from 'node:path';
import { parseEnv } from 'node:util';
import { configuredPort, guessPort, sourcesOf, type Project, type Service, type Stack } from '../project.ts';

const manifest = /^(?:requirements(?:[/_.-]\w+)?\.txt|pyproject\.toml|Pipfile)$/;

interface Application {
  readonly file: string;
  /** A variable of the module, or a function without required parameters that returns the application. */
  readonly name: string;
  readonly isFactory: boolean;
}

/** Finds what calls `framework` at the top level of a module, directly or through a function. */
function findApplication({ read }: Project, sources: readonly string[], framework: string): Application | undefined {
  const factories = sources
    .flatMap((file) =>
      read(file)
        .split(/^(?=[\w@])/m)
        .filter((block) => block.startsWith('def ') && new RegExp(`\\b${framework}\\(`).test(block))
        .map((block) => {
          const [, name = '', firstParameter = ''] = /^def +(\w+)\(\s*([^,)]*)/.exec(block) ?? [];
          return { file, name, isFactory: true, isCallable: /^$|=|^\*\*?\w/.test(firstParameter) };
        }),
    )
    .filter(({ name }) => name !== '');
  const makers = [framework, ...factories.map(({ name }) => name)].join('|');
  const assignment = new RegExp(`^(\\w+)(?: *: *[\\w.]+)? *= *(?:\\w+\\.)?(?:${makers})\\(`, 'm');
  const variables = sources.flatMap((file) => {
    const name = assignment.exec(read(file))?.[1];
    return name === undefined ? [] : [{ file, name, isFactory: false }];
  });
  const usual = variables.find(({ file }) => /(?:^|\/)(?:main|app|[aw]sgi)\.py$/.test(file));
  return usual ?? variables[0] ?? factories.find(({ isCallable }) => isCallable);
}

function uvicornArguments({ files, read }: Project, { file, name, isFactory }: Application): readonly string[] {
  const parts = file.replace(/(?:\/__init__)?\.py$/, '').split('/');
  const [folder = ''] = parts;
  // The first folder belongs on the import path if the module imports from it without naming it.
  const imports: readonly string[] = read(file).match(/(?<=^(?:from|import) )\w+/gm) ?? [];
  const isImportRoot =
    !imports.includes(folder) &&
    (parts.length > 2 || !/^from \./m.test(read(file))) &&
    ((folder === 'src' && parts.length > 2) ||
      imports.some((module) =>
        files.some((one) => one === `${folder}/${module}.py` || one.startsWith(`${folder}/${module}/`)),
      ));
  const path = parts.length > 1 && isImportRoot ? ['--app-dir', ...parts.splice(0, 1)] : [];
  return [`${parts.join('.')}:${name}`, ...path, ...(isFactory ? ['--factory'] : [])];
}

/** The value of Flask's `--app`. */
function flaskApplication(project: Project, sources: readonly string[]): string | undefined {
  const found = findApplication(project, sources, 'Flask');
  if (found === undefined) return undefined;
  const configured = project.env['FLASK_APP'] ?? parseEnv(project.read('.flaskenv'))['FLASK_APP'] ?? '';
  if (configured !== '') return configured;
  const path = found.file.replace(/\/__init__\.py$/, '');
  return ['app', 'create_app'].includes(found.name) ? path : `${path}:${found.name}`;
}

/** The arguments of Python that start the service, and those that migrate its database. */
interface Commands {
  readonly run?: readonly string[];
  readonly migrate?: readonly string[] | undefined;
}

function commandsOf(project: Project, packages: readonly string[], port: number): Commands {
  const sources = sourcesOf(project, /\.py$/, manifest);
  const manage = sources.find((file) => posix.basename(file) === 'manage.py');
  if (manage !== undefined && (packages.includes('django') || project.read(manage).includes('django')))
    return { run: [manage, 'runserver', '--noreload', `0.0.0.0:${port}`], migrate: [manage, 'migrate'] };

  const address = ['--host', '0.0.0.0', '--port', String(port)];
  const alembic = project.files.includes('alembic.ini') ? ['-m', 'alembic', 'upgrade', 'head'] : undefined;
  const fastApi = findApplication(project, sources, 'FastAPI');
  if (fastApi !== undefined)
    return { run: ['-m', 'uvicorn', ...uvicornArguments(project, fastApi), ...address], migrate: alembic };

  const application = flaskApplication(project, sources);
  if (application === undefined) return { migrate: alembic };
  const flask = ['-m', 'flask', '--app', application];
  const hasMigrations = packages.includes('flask-migrate') && project.files.includes('migrations/env.py');
  return {
    run: [...flask, 'run', '--no-reload', ...address],
    migrate: hasMigrations ? [...flask, 'db', 'upgrade'] : alembic,
  };
}

/** Simulated programs don't see the packages in the home directory, so they need a virtual environment. */
function findVirtualEnvironment({ directory, root }: Project): string | undefined {
  const found = [directory, root]
    .flatMap((folder) => ['.venv', 'venv', 'env'].map((name) => join(folder, name)))
    .find((folder) => ['pyvenv.cfg', 'conda-meta'].some((marker) => existsSync(join(folder, marker))));
  return found && relative(directory, found).replaceAll(sep, '/');
}

function inspect(project: Project): Service {
  // A requirement begins a line or a string. Other words that do so are harmless.
  const packages = project.files
    .filter((file) => manifest.test(file))
    .flatMap(
      (file) =>
        project
          .read(file)
          .toLowerCase()
          .replaceAll('_', '-')
          .match(/(?<=^|["'])[a-z][\w-]*/gm) ?? [],
    );
  const port = configuredPort(project) ?? 8000;
  const { run, migrate } = commandsOf(project, packages, port);
  const environment = findVirtualEnvironment(project);
  const python = `${environment ?? '.venv'}/bin/python`;
  const needsInstall = run !== undefined && environment === undefined;
  return {
    runtime: 'linux',
    isServer: run !== undefined,
    command: {
      value: run === undefined ? null : [python, ...run],
      ...(needsInstall && { todo: 'install the requirements in .venv' }),
    },
    port: run === undefined ? guessPort(project, []) : { value: port },
    packages,
    migration: migrate && [python, ...migrate],
    setUp:
      needsInstall && project.files.includes('requirements.txt')
        ? ['python3 -m venv .venv && .venv/bin/pip install -r requirements.txt']
        : [],
  };
}

export const python: Stack = { manifest, inspect };
