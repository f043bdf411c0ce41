import { createRequire, register } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { registerInstrumentations } from '@opentelemetry/instrumentation';
import { ExpressInstrumentation } from '@opentelemetry/instrumentation-express';
import { HttpInstrumentation } from '@opentelemetry/instrumentation-http';
import { InMemorySpanExporter, NodeTracerProvider, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-node';
import { serve } from '../serve.mjs';

register('@opentelemetry/instrumentation/hook.mjs', import.meta.url);
const exporter = new InMemorySpanExporter();
new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] }).register();
registerInstrumentations({ instrumentations: [new HttpInstrumentation(), new ExpressInstrumentation()] });
await import('express');
const ask = createRequire(import.meta.url)('./traced.cjs');
serve(async () => {
  await ask();
  await sleep(100);
  const spans = exporter.getFinishedSpans();
  const nameOf = (id) => spans.find((span) => span.spanContext().spanId === id)?.name ?? null;
  return spans.map(({ name, kind, parentSpanContext }) => [name, kind, nameOf(parentSpanContext?.spanId)]).sort();
});
