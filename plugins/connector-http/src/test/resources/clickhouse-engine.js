// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
//
// ClickHouse's own engine (the npm package chdb) behind the part of its HTTP interface that the sink uses.
// The arguments are the port and the data folder. Settings stay in force after their request.
const [port, folder] = process.argv.slice(2);
const session = new (require('chdb').Session)(folder);
session.query("SET session_timezone = 'UTC'");

function run(parameters, body) {
  for (const [name, value] of parameters) {
    if (name !== 'query' && name !== 'wait_end_of_query') session.query(`SET ${name} = '${value}'`);
  }
  return session.query(`${parameters.get('query') ?? ''}\n${body}`.trimStart(), 'TabSeparated') ?? '';
}

require('node:http').createServer(async (request, response) => {
  const body = await require('node:stream/consumers').text(request);
  try {
    response.end(run(new URL(request.url, 'http://localhost').searchParams, body));
  } catch (failure) {
    const text = failure.message.slice(Math.max(0, failure.message.indexOf('Code: ')));
    response.writeHead(500, {'X-ClickHouse-Exception-Code': /Code: (\d+)/.exec(text)?.[1] ?? '1'}).end(text);
  }
}).listen(port, '127.0.0.1');
