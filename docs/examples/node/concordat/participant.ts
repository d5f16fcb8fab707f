import type { IncomingHttpHeaders } from "node:http";
import type pg from "pg";
import { Branches } from "./branches.js";
import { type Context, checkContext, checkMarker, parseContext, timeoutOf } from "./context.js";
import { Coordinators } from "./coordinators.js";
import { type Handler, LocalTransaction } from "./local-transaction.js";
import { Recovery } from "./recovery.js";
import { errorReply, Problem, type Reply } from "./reply.js";
import { checkSettings, type Settings } from "./settings.js";
import { checkTicket, reportCall, reportRefusal } from "./tickets.js";

export type { Handler, Query } from "./local-transaction.js";
export type { Reply, Settings };

interface CallResult {
  reply: Reply;
  /** Undefined if it is unknown whether the coordinators have counted the call. */
  decision: "kept" | "undone" | "failed" | undefined;
}

/** Runs HTTP handlers in their callers' global transactions. Start one per process. */
export class Participant {
  private constructor(
    private readonly settings: Settings,
    private readonly coordinators: Coordinators,
    private readonly pool: pg.Pool,
  ) {}

  /** Checks the settings and the database, and starts the recovery. Unreachable coordinators only delay the start. */
  static async start(settings: Settings): Promise<Participant> {
    checkSettings(settings);
    const branches = new Branches(settings);
    await branches.checkDatabase();
    const coordinators = new Coordinators(settings);
    await coordinators.renewLease().catch((error) => {
      if (error instanceof Problem) {
        throw error;
      }
      console.warn(`No coordinator responded. Transactions are refused until one does: ${error.cause ?? error}`);
    });
    new Recovery(settings, coordinators, branches).start();
    return new Participant(settings, coordinators, LocalTransaction.createPool(settings.database));
  }

  /** Runs the handler for a request with these headers. Never throws. Send the reply's status and headers unchanged. */
  async handle(headers: IncomingHttpHeaders, handler: Handler): Promise<Reply> {
    const context = headers["concordat-transaction"]?.toString();
    const marker = headers["concordat-read-only"]?.toString();
    const call = context === undefined ? this.handleLocally(marker, handler) : this.handleEnlisted(context, handler);
    return call.catch(errorReply);
  }

  private async handleLocally(marker: string | undefined, handler: Handler): Promise<Reply> {
    if (marker !== undefined) {
      checkMarker(marker);
    }
    return LocalTransaction.run(this.pool, marker === undefined ? "read write" : "read only", async (local) => {
      const reply = await local.execute(handler);
      if (reply.status < 400) {
        await local.commit();
      }
      return reply;
    });
  }

  private async handleEnlisted(header: string, handler: Handler): Promise<Reply> {
    const context = parseContext(header);
    let result: CallResult;
    try {
      const timeout = await this.admit(context);
      result = await LocalTransaction.run(this.pool, "read write", (local) =>
        this.work(local, context, timeout, handler),
      );
    } catch (error) {
      result = { reply: errorReply(error), decision: "failed" };
    }
    return this.withHeaders(context, context.ticket === undefined ? result : await this.report(context, result));
  }

  /** Returns the transaction's remaining milliseconds, or throws if the call must not run. */
  private async admit(context: Context): Promise<number> {
    checkContext(context, this.settings);
    if (!this.coordinators.isOpen()) {
      throw new Problem(503, "unavailable", "The coordinators are unreachable or were just restored. Retry later.");
    }
    return context.ticket === undefined ? timeoutOf(context) : checkTicket(this.coordinators, context);
  }

  private async work(
    local: LocalTransaction,
    context: Context,
    timeout: number,
    handler: Handler,
  ): Promise<CallResult> {
    await local.claim(this.settings, context, timeout);
    try {
      const reply = await local.execute(handler);
      if (reply.status >= 400) {
        // The query fails after an SQL error, which may have undone writes.
        const written = await local.hasWritten().catch(() => true);
        return { reply, decision: written ? "undone" : "failed" };
      }
      if (reply.status >= 300 && reply.status !== 304) {
        throw new Problem(409, "redirect-in-transaction", "This route redirects. Call its target directly.");
      }
      await local.prepare(this.settings, context, timeout);
      return { reply, decision: "kept" };
    } catch (error) {
      // If only the prepare's response was lost, no commit lists the branch, so an inquiry rolls it back.
      return { reply: errorReply(error), decision: "undone" };
    }
  }

  /** Sends the coordinators what a caller with the starter would read from the response's headers. */
  private async report(context: Context, result: CallResult): Promise<CallResult> {
    const refusal = result.reply.headers?.["Concordat-Refusal"];
    if (refusal) {
      await reportRefusal(this.coordinators, context, this.settings.name, refusal);
    }
    if (result.decision !== "kept") {
      return result;
    }
    try {
      await reportCall(this.coordinators, context, this.settings.name);
      return result;
    } catch (error) {
      const aborted = error instanceof Problem && error.slug === "transaction-aborted";
      return { reply: errorReply(error), decision: aborted ? "undone" : undefined };
    }
  }

  private withHeaders({ transaction, branch, ticket, parameters }: Context, result: CallResult): Reply {
    const { name, cluster } = this.settings;
    const { reply, decision } = result;
    const headers = new Headers(reply.headers);
    headers.append("Vary", "Concordat-Transaction");
    headers.set("Cache-Control", "no-store");
    if (decision) {
      headers.set("Concordat-Call", `${decision};transaction="${transaction}";call="${branch}"`);
    }
    if (ticket === undefined) {
      const vote = decision === "kept" ? "prepared" : "read-only";
      headers.set("Concordat-Branches", `"${branch}";participant="${name}";vote=${vote};cluster="${cluster}"`);
    }
    if (String(parameters.get("rules")) === "single-transaction") {
      headers.set("Concordat-Rules", "single-transaction");
    }
    return { ...reply, headers: Object.fromEntries(headers) };
  }
}
