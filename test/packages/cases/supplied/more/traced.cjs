// A request to an Express server, for whoever has hooked into `require` by now.
const { once } = require('node:events');
const http = require('node:http');
const express = require('express');

const app = express().get('/hello/:name', (request, response) => response.send(request.params.name));
app.listen(3000);
module.exports = async () => {
  const [response] = await once(http.get('http://127.0.0.1:3000/hello/anna'), 'response');
  await once(response.resume(), 'end');
};
