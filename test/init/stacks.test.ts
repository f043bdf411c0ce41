/** What `clew init` concludes from the files of each stack, and what it leaves to the user. */

import { globSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { writeDefinition } from '../../src/init/existing/definition.ts';
import { isProject } from '../../src/init/existing/find-service.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const folder = temporaryFolder('stacks');

type Files = Readonly<Record<string, string | Buffer>>;

/** Returns the definition, and its folder within the project. */
async function init(files: Files) {
  const root = mkdtempSync(join(folder, 'project-'));
  for (const [path, content] of Object.entries({ '.git': '', ...files })) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), content);
  }
  expect(isProject(root)).toBe(true);
  await writeDefinition(root);
  const [path = ''] = globSync('**/*.clew.ts', { cwd: root });
  const text = readFileSync(join(root, path), 'utf8');
  const command = (field: string) =>
    new RegExp(`${field}: .*command: \\[(.*?)\\]`).exec(text)?.[1]?.replaceAll(/[',]/g, '');
  return { folder: dirname(path), text, run: command('run'), prepare: command('prepare') };
}

/** What installing Clew leaves. */
const clewInstalled = { 'package.json': '{ "main": "index.js", "devDependencies": { "clew": "0" } }' };
const frontEnd = {
  'web/package.json': '{ "scripts": { "start": "node scripts/start.js" } }',
  'web/scripts/start.js': '',
};

const pom = `<project>
  <parent><artifactId>spring-boot-starter-parent</artifactId><version>3.5.0</version></parent>
  <artifactId>shop</artifactId><version>1.2</version>
  <dependencies><dependency><artifactId>postgresql</artifactId></dependency></dependencies>
  <build><plugins><plugin><artifactId>spring-boot-maven-plugin</artifactId></plugin></plugins></build>
</project>`;
const gradle = 'plugins { id("org.springframework.boot") version "3.5.0" }\n';
const factory = (framework: string) => `def build(config=None):\n    app = ${framework}()\n    return app\n`;
const goMain = (body: string) => `package main\n\nfunc main() { ${body} }\n`;

describe.each<readonly [string, Files, string]>([
  ['Django', { 'requirements/base.txt': 'Django==5', 'src/manage.py': '' }, 'python src/manage.py runserver'],
  [
    'FastAPI in src',
    { 'pyproject.toml': '', 'src/shop/main.py': 'api: FastAPI = FastAPI()' },
    'uvicorn shop.main:api --app-dir src',
  ],
  [
    'FastAPI that imports its neighbours',
    { Pipfile: '', 'app/db.py': '', 'app/main.py': 'import db\napp = FastAPI()' },
    'uvicorn main:app --app-dir app',
  ],
  ['a factory of FastAPI', { 'pyproject.toml': '', 'shop.py': factory('FastAPI') }, 'uvicorn shop:build --factory'],
  [
    'a factory of Flask',
    { Pipfile: 'flask = "*"', 'manage.py': '', 'shop.py': factory('Flask') },
    '--app shop.py:build run',
  ],
  [
    'Flask behind wsgi.py',
    { Pipfile: '', 'shop.py': factory('Flask'), 'wsgi.py': 'app = build()' },
    '--app wsgi.py run',
  ],
  ['Maven', { 'pom.xml': pom }, '-jar target/shop-1.2.jar'],
  [
    'Gradle',
    { 'build.gradle.kts': `${gradle}version = "2"`, 'settings.gradle.kts': 'rootProject.name = "shop"' },
    '-jar build/libs/shop-2.jar',
  ],
  [
    'a built jar',
    { 'build.gradle': gradle, 'build/libs/x.jar': '', 'build/libs/x-plain.jar': '' },
    '-jar build/libs/x.jar',
  ],
  [
    'Go',
    { 'go.mod': '', 'cmd/apigen/main.go': goMain(''), 'cmd/shop/main.go': goMain('s.ListenAndServe()') },
    'go run ./cmd/shop',
  ],
  ['Node.js', { 'package.json': '{}', 'index.js': '', 'src/server.js': 'app.listen(80)' }, 'node src/server.js'],
])('the command for %s', (_, files, command) => {
  it('is found beside the package.json that installing Clew leaves', async () => {
    expect((await init({ ...clewInstalled, ...files })).run).toContain(command);
  });

  it('is found in a subfolder, beside a front end', async () => {
    const nested = Object.fromEntries(Object.entries(files).map(([path, content]) => [`api/${path}`, content]));
    for (const rootFiles of [{}, { ...clewInstalled, 'pyproject.toml': '' }]) {
      const { folder, run } = await init({ ...rootFiles, ...frontEnd, ...nested });
      expect(folder).toBe('api');
      expect(run).toContain(command);
    }
  });
});

it.each<readonly [string, Files]>([
  ['a script that does not listen', { 'index.js': '' }],
  ['another framework of Python', { 'requirements.txt': 'pyramid', 'tests/app.py': 'app = Flask(__name__)' }],
  ['a factory that needs arguments', { Pipfile: '', 'shop.py': factory('FastAPI').replace('=None', '') }],
  ['Maven without Spring Boot', { 'pom.xml': '<project><artifactId>shop</artifactId></project>' }],
  ['a jar whose name only the build knows', { 'pom.xml': pom.replace('1.2', '${revision}') }],
  ['a library in Go', { 'go.mod': '', 'examples/main.go': goMain('s.ListenAndServe()') }],
])('no command is made up for %s', async (_, files) => {
  expect((await init({ ...clewInstalled, ...files })).text).toMatch(/TODO.*\n {2}run: \(\) => \(\{ command: \[\],/);
});

it('Spring Boot gets its port, its data source and the profile for that database', async () => {
  const { text } = await init({
    'pom.xml': pom,
    'src/main/resources/application.yml':
      'server: { port: "${PORT:9000}" }\nspring:\n  profiles.active: h2,jpa\n  sql.init.mode: always',
    'src/main/resources/application-postgres.yml': '',
    'src/main/resources/schema.sql': '',
  });
  for (const part of [
    'port: 9000',
    `ACTIVE: 'postgres,jpa'`,
    `URL: 'jdbc:postgresql://db:5432/postgres`,
    'db: postgres()',
  ])
    expect(text).toContain(part);
});

it('a service in a subfolder uses the virtual environment and its own part of the compose file at the root', async () => {
  const { text, prepare } = await init({
    '.venv/pyvenv.cfg': '',
    'compose.yml': `services:
      web: { build: ./web, ports: ['80:5173'] }
      worker: { build: ./api }
      api:
        build: { context: ., dockerfile: api/Dockerfile }
        ports: ['80:8100']
        environment: { STORE: 'postgresql+asyncpg://a:b@pg/shop' }`,
    'api/pyproject.toml': '',
    'api/alembic.ini': '',
    'api/main.py': 'app = FastAPI()',
    'api/config.py': 'class Settings(BaseSettings):\n    POSTGRES_SERVER: str\n',
  });
  expect(prepare).toBe('../.venv/bin/python -m alembic upgrade head');
  for (const part of [
    'port: 8100',
    `'postgresql+asyncpg://postgres:postgres@db:5432/postgres',`,
    `POSTGRES_SERVER: 'db'`,
  ])
    expect(text).toContain(part);
});

it('of several drivers, the configured database is chosen', async () => {
  const { text } = await init({
    'package.json': '{ "dependencies": { "pg": "8", "mysql2": "3" } }',
    '.env.example': 'DATABASE_URL=mysql://me@localhost/shop\nJWT_EXPIRES=',
  });
  expect(text).toContain('needs: { db: mysql() }');
  expect(text).not.toContain('JWT_EXPIRES');
});

it.each([
  ['$APP_PORT', '4000'],
  ['$ADDRESS', 'host:4000'],
  ['ab#cd=e', 'ab#cd=e'],
  ['$$2b$$APP_PORT', '$2b$APP_PORT'],
  ['${APP_PORT:?set it}', '4000'],
  ['${EMPTY:-${APP_PORT}}', '4000'],
  ['a${EMPTY-b}${UNSET-c}${APP_PORT:+d}', 'acd'],
])('%s in a compose file is %s', async (written, value) => {
  const { text } = await init({
    ...clewInstalled,
    '.env.example': 'APP_PORT=4000\nEMPTY=\nADDRESS=host:${APP_PORT}',
    'compose.yml': `services: { app: { build: ., environment: ['X=${written}', 'ADMIN=\${ADMIN?not set}'] } }`,
  });
  expect(text).toContain(`  X: '${value}',`);
  expect(text.match(/.*ADMIN.*/g)).toEqual(['// TODO: the compose file requires ADMIN.']);
});

it('files may have a byte order mark, or be in UTF-16', async () => {
  const { text } = await init({
    'package.json': '\uFEFF{}',
    '.env.example': '\uFEFFPORT=4100\r\n',
    'requirements.txt': Buffer.from('\uFEFFdjango\r\npsycopg2\r\n', 'utf16le'),
    'manage.py': '',
  });
  expect(text).toMatch(/port: 4100[^]*postgres\(\)/);
});

it.each([
  ['REDIS_ADDR', 'localhost:6379', 'redis:6379'],
  ['MAY_DROP_DATABASE', '0', '0'],
  ['SERVER_ADDRESS', '127.0.0.1:8080', '0.0.0.0:8080'],
  ['APP_URL', 'http://localhost', 'http://localhost'],
  ['MAIL_HOST', 'localhost', 'localhost'],
  ['RATE_LIMIT_MAX', '10', '1000000'],
  ['RATE_LIMIT_WINDOW', '10', '10'],
])('%s=%s becomes %s', async (name, example, value) => {
  const { text } = await init({
    'package.json': '{ "dependencies": { "pg": "8", "redis": "5" } }',
    '.env.example': `${name}=${example}`,
  });
  expect(text).toContain(`  ${name}: '${value}',`);
});

it('the variable that chooses the database is set', async () => {
  const { text } = await init({
    'requirements.txt': 'django\npsycopg',
    'manage.py': '',
    'shop/settings.py':
      'if os.getenv("ENGINE", "sqlite") == "postgresql": pass\nif os.getenv("ENGINE") == "mysql": pass',
  });
  expect(text).toContain(`ENGINE: 'postgresql'`);
});

it('the compose file decides between variants, and its volumes are left behind', async () => {
  const { text } = await init({
    'package.json': '{ "dependencies": { "pg": "8", "mongoose": "8" } }',
    '.env.example.a': 'DB_TYPE=mongodb',
    '.env.example.b': 'DB_TYPE=postgres\nDB_HOST=localhost',
    'compose.yml': `services:
      db: { image: postgres }
      mail: { build: { context: ., dockerfile: mail.Dockerfile }, ports: ['1080:1080'] }
      app:
        build: .
        ports: ['80:4200']
        volumes: ['cache:/var/shop']
        environment: { CACHE: 'sqlite:////var/shop/cache.db', PREFIX: /var/shopping }`,
  });
  expect(text).toMatch(/DB_TYPE: 'postgres'[^]*PREFIX[^]*port: 4200[^]*needs: \{ db: postgres\(\) \}/);
  expect(text).not.toContain('CACHE');
});
