// A careless user of the example's module: it runs the statements in the URL, ignores their errors, and returns `status`.
import { createServer } from "node:http";
import { Participant } from "./build/concordat/participant.js";

const participant = await Participant.start({
  name: process.env.PARTICIPANT_NAME,
  database: process.env.DATABASE_URL,
  secrets: process.env.TRANSACTION_SECRET.split(","),
  coordinators: process.env.COORDINATOR_URLS.split(","),
  cluster: "concordat",
});

createServer(async (request, response) => {
  const script = new URLSearchParams(request.url.split("?")[1]);
  const reply = await participant.handle(request.headers, async (query) => {
    for (const sql of script.get("sql").split(";")) {
      await query(sql).catch((error) => console.log("Ignored:", error.message));
    }
    return { status: Number(script.get("status")) };
  });
  response.writeHead(reply.status, reply.headers).end(JSON.stringify(reply.body));
}).listen(Number(process.env.PORT), "127.0.0.1", () => console.log("Listening"));
