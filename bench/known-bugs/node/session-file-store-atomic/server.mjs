// Sessions in files.
import express from 'express';
import session from 'express-session';
import fileStore from 'session-file-store';

const store = new (fileStore(session))({ path: `${process.env.DATA}/sessions` });

const app = express().use(express.json());
app.use(session({ store, secret: 'not a secret', resave: false, saveUninitialized: false }));
app.post('/session', (request, response, next) => {
  request.session.name = request.body.name;
  request.session.save((error) => (error ? next(error) : response.end()));
});
app.get('/session', (request, response) => response.json(request.session.name ?? null));
app.use((error, request, response, _next) => response.status(500).json({ error: error.message }));
app.listen(3000);
