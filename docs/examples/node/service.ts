// A stock service whose reservations commit or roll back with the caller's transaction.
// docs/start/other-languages.md shows how to run it.
import { createServer, type IncomingMessage } from "node:http";
import { Participant, type Query, type Reply } from "./concordat/participant.js";

async function reserve(query: Query, item: string): Promise<Reply> {
  const { rows } = await query(
    "update stock set available = available - 1 where item = $1 and available > 0 returning item, available",
    [item],
  );
  return rows[0] ? { status: 201, body: rows[0] } : { status: 422, body: { detail: `No ${item} is in stock.` } };
}

async function show(query: Query, item: string): Promise<Reply> {
  const { rows } = await query("select item, available from stock where item = $1", [item]);
  return rows[0] ? { status: 200, body: rows[0] } : { status: 404, body: { detail: `There is no item ${item}.` } };
}

async function route({ method, url = "" }: IncomingMessage, query: Query): Promise<Reply> {
  const [, resource, item = ""] = /^\/(\w+)\/([\w-]+)(?:\?|$)/.exec(url) ?? [];
  switch (`${method} ${resource}`) {
    case "POST reservations":
      return reserve(query, item);
    case "GET stock":
      return show(query, item);
    default:
      return { status: 404, body: { detail: "Send POST /reservations/{item} or GET /stock/{item}." } };
  }
}

function variable(name: string, fallback?: string): string {
  const value = process.env[name]?.trim() || fallback;
  if (value === undefined) {
    throw new Error(`Set the environment variable ${name}.`);
  }
  return value;
}

const participant = await Participant.start({
  name: variable("PARTICIPANT_NAME", "stock"),
  database: variable("DATABASE_URL"),
  secrets: variable("TRANSACTION_SECRET").split(/\s*,\s*/),
  coordinators: variable("COORDINATOR_URLS", "http://127.0.0.1:8700").split(/\s*,\s*/),
  cluster: variable("CLUSTER_ID", "concordat"),
  token: process.env.CONCORDAT_TOKEN,
});

const port = Number(variable("PORT", "9000"));
createServer(async (request, response) => {
  const reply = await participant.handle(request.headers, (query) => route(request, query));
  response.setHeader("Content-Type", "application/json");
  response.writeHead(reply.status, reply.headers).end(JSON.stringify(reply.body));
}).listen(port, "127.0.0.1", () => console.log(`Listening on http://127.0.0.1:${port}`));
