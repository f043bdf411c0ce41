import { PrismaPg } from '@prisma/adapter-pg';
import { serve } from '../serve.mjs';
import { PrismaClient } from './generated/client.ts';

const prisma = new PrismaClient({ adapter: new PrismaPg({ connectionString: 'postgres://postgres@db/postgres' }) });
serve(async () => {
  await prisma.$executeRaw`create table "Note" (id serial primary key, text text not null unique)`;
  await prisma.$transaction(['a', 'b'].map((text) => prisma.note.create({ data: { text } })));
  const twice = await prisma.note.create({ data: { text: 'a' } }).catch((error) => error.code);
  return [await prisma.note.findMany({ orderBy: { id: 'asc' } }), twice];
});
