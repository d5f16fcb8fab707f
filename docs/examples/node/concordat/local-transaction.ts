import pg from "pg";
import { gidOf, insertFenceRow } from "./branches.js";
import type { Branch } from "./context.js";
import { createPool } from "./pool.js";
import { Problem, type Reply } from "./reply.js";
import type { Settings } from "./settings.js";

const READ_ONLY_VIOLATION = "25006";
const MAX_TIMEOUT_MS = 2 ** 31 - 1;

/** Runs a statement in the call's transaction. */
export type Query = <Row extends pg.QueryResultRow>(sql: string, values?: unknown[]) => Promise<pg.QueryResult<Row>>;

/** The application's work. An exception, or a status of 400 or above, rolls it back. */
export type Handler = (query: Query) => Promise<Reply>;

type Access = "read write" | "read only";

/** The PostgreSQL transaction of one call. */
export class LocalTransaction {
  private ended = false;

  private constructor(
    private readonly client: pg.PoolClient,
    private readonly access: Access,
  ) {}

  /**
   * The sessions are read-only by default, so a handler that sends ROLLBACK cannot go on to write in auto-commit mode.
   * The lock timeout ends deadlocks across services.
   */
  static createPool(database: string): pg.Pool {
    return createPool(database, 10, "set default_transaction_read_only = on; set lock_timeout = '10s'");
  }

  /** Runs `work` in a new transaction, which is rolled back unless `work` commits or prepares it. */
  static async run<T>(pool: pg.Pool, access: Access, work: (local: LocalTransaction) => Promise<T>): Promise<T> {
    const client = await pool.connect();
    const local = new LocalTransaction(client, access);
    try {
      await client.query(`begin ${access}`);
      return await work(local);
    } finally {
      const rollback = local.ended ? Promise.resolve() : client.query("rollback");
      await rollback.then(
        () => client.release(),
        (broken) => client.release(broken),
      );
    }
  }

  /** Refuses a second call, which would miss the first one's writes. The lock outlives the prepare and this process. */
  async claim({ name }: Settings, { transaction }: Branch, timeout: number): Promise<void> {
    const { rows } = await this.client.query(
      `select pg_try_advisory_xact_lock(hashtextextended($1, 0)) as claimed,
         set_config('statement_timeout', $2, true), set_config('idle_in_transaction_session_timeout', $2, true)`,
      [`${name}:${transaction}`, Math.min(Math.max(timeout, 1), MAX_TIMEOUT_MS)],
    );
    if (!rows[0].claimed) {
      throw new Problem(409, "branch-refused", `${name} accepts one call per transaction. Combine the calls into one.`);
    }
  }

  /** Runs the handler. A success is returned only if the transaction is still intact. */
  async execute(handler: Handler): Promise<Reply> {
    // A COMMIT evaluates this cursor, and so fails. Closing it fails after a ROLLBACK, or an error that was caught.
    await this.client.query(
      "declare handler_must_not_roll_back cursor with hold for select current_setting('a handler must not commit')",
    );
    const reply = await this.lendTo(handler);
    if (reply.status < 400) {
      await this.client.query("close handler_must_not_roll_back");
    }
    return reply;
  }

  /** Whether the transaction has written or locked a row. */
  async hasWritten(): Promise<boolean> {
    const { rows } = await this.client.query("select pg_current_xact_id_if_assigned() is not null as written");
    return rows[0].written;
  }

  async commit(): Promise<void> {
    await this.client.query("commit");
    this.ended = true;
  }

  async prepare(settings: Settings, branch: Branch, timeout: number): Promise<void> {
    // Recovery reads the fence table of the default search path, and can end only what its own role has prepared.
    // Deferred triggers need the handler's settings, so they run first.
    // This also throws in a failed transaction, which PREPARE would roll back without an error.
    await this.client.query(
      "set constraints all immediate; set local search_path to default; set local role to default",
    );
    if (!(await insertFenceRow(this.client, settings, branch, "work"))) {
      throw new Problem(409, "branch-refused", "This call is late or repeated: its branch has already ended.");
    }
    await this.client.query(`prepare transaction ${pg.escapeLiteral(gidOf(settings, branch, timeout))}`);
    this.ended = true;
  }

  private lendTo(handler: Handler): Promise<Reply> {
    let returned = false;
    let writeRefused = false;
    const query: Query = async (sql, values) => {
      if (returned) {
        throw new Error("The call has ended, so this statement was not run. Await every query in the handler.");
      }
      return this.client.query(sql, values).catch((error) => {
        writeRefused ||= this.access === "read only" && error.code === READ_ONLY_VIOLATION;
        throw error;
      });
    };
    return Promise.resolve(query)
      .then(handler)
      .finally(() => {
        returned = true;
        if (writeRefused) {
          const detail = "A read-only call tried to write. Add this host to the caller's concordat.propagation.hosts.";
          throw new Problem(409, "branch-refused", detail, "unlisted-host");
        }
      });
  }
}
