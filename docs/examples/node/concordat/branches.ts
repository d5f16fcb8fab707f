import pg from "pg";
import type { Branch } from "./context.js";
import { createPool } from "./pool.js";
import type { Settings } from "./settings.js";

export type Result = "prepared" | "refused" | "done" | "retry" | "hazard";
type FenceKind = "work" | "tombstone";

export interface PreparedBranch extends Branch {
  gid: string;
  /** The milliseconds since the prepare. */
  age: number;
  timeout: number;
}

/** Returns the name of a prepared transaction. It has all that recovery needs, in the form that `audit` reads. */
export function gidOf({ cluster, name }: Settings, { transaction, branch }: Branch, timeout: number): string {
  return ["concordat", cluster, transaction, branch, name, timeout].join(":");
}

/** Returns false if the branch already has a row. Waits while another transaction is inserting it. */
export async function insertFenceRow(
  database: pg.Pool | pg.PoolClient,
  { cluster, name }: Settings,
  { transaction, branch }: Branch,
  kind: FenceKind,
): Promise<boolean> {
  const { rowCount } = await database.query(
    `insert into concordat_fence (transaction_id, branch, participant, kind, coordinator)
     values ($1, $2, $3, $4, $5) on conflict do nothing`,
    [transaction, branch, name, kind, cluster],
  );
  return rowCount === 1;
}

/** The prepared transactions and fence rows. No state is in memory, so any instance can complete any branch. */
export class Branches {
  /** Separate from the calls' pool, whose connections may all be waiting for a prepared branch's locks. */
  private readonly pool: pg.Pool;

  constructor(private readonly settings: Settings) {
    this.pool = createPool(settings.database, 4, "set lock_timeout = '1s'; set synchronous_commit = on");
  }

  async checkDatabase(): Promise<void> {
    const { rows } = await this.pool.query(
      "select current_setting('max_prepared_transactions')::int as slots, to_regclass('concordat_fence') as fence",
    );
    if (rows[0].slots === 0) {
      throw new Error("Prepared transactions are disabled. Set max_prepared_transactions, and restart PostgreSQL.");
    }
    if (rows[0].fence === null) {
      throw new Error("The table concordat_fence is missing. Run concordat/fence.sql in this database.");
    }
  }

  /** Lists the prepared branches of this participant and cluster. */
  async listPrepared(): Promise<PreparedBranch[]> {
    const { rows } = await this.pool.query<PreparedBranch>(
      `select gid, part[3] as transaction, part[4] as branch, part[6]::float8 as timeout,
         extract(epoch from now() - prepared)::float8 * 1000 as age
       from pg_prepared_xacts, string_to_array(gid, ':') as part
       where database = current_database() and part[1] = 'concordat' and part[2] = $1 and part[5] = $2`,
      [this.settings.cluster, this.settings.name],
    );
    return rows;
  }

  /** Repeats the vote of a call's response, for coordinators whose log is newer than the transaction. */
  async prepare(branch: Branch): Promise<Result> {
    if (await this.findPrepared(branch)) {
      return "prepared";
    }
    // A refusal is final, so no late call may prepare the branch.
    await insertFenceRow(this.pool, this.settings, branch, "tombstone");
    return (await this.fenceKind(branch)) === "work" ? "prepared" : "refused";
  }

  async commit(branch: Branch): Promise<Result> {
    // Without a prepared transaction, only the fence row proves an earlier commit.
    const committed = (await this.end("commit", branch)) || (await this.fenceKind(branch)) === "work";
    return committed ? "done" : "hazard";
  }

  async abort(branch: Branch): Promise<Result> {
    await this.end("rollback", branch);
    // If a late call has prepared meanwhile, this insert times out, and the repeated order rolls that call back.
    await insertFenceRow(this.pool, this.settings, branch, "tombstone");
    return (await this.fenceKind(branch)) === "tombstone" ? "done" : "retry";
  }

  /** Returns a page of the fence rows that are older than the default of `audit --fence-retention`. */
  async listOldFenceRows(limit: number, after?: Branch): Promise<Branch[]> {
    const { rows } = await this.pool.query<Branch>(
      `select transaction_id as transaction, branch from concordat_fence
       where participant = $1 and coordinator = $2 and created_at < now() - interval '7 days'
         and (transaction_id, branch) > ($3, $4)
       order by transaction_id, branch limit $5`,
      [this.settings.name, this.settings.cluster, after?.transaction ?? "", after?.branch ?? "", limit],
    );
    return rows;
  }

  async deleteFenceRows(rows: Branch[]): Promise<void> {
    await this.pool.query(
      `delete from concordat_fence
       where participant = $1 and (transaction_id, branch) in (select * from unnest($2::char(26)[], $3::text[]))`,
      [this.settings.name, rows.map((row) => row.transaction), rows.map((row) => row.branch)],
    );
  }

  /** Returns false if the branch is not prepared. */
  private async end(command: "commit" | "rollback", branch: Branch): Promise<boolean> {
    const found = await this.findPrepared(branch);
    if (found) {
      await this.pool.query(`${command} prepared ${pg.escapeLiteral(found.gid)}`);
    }
    return found !== undefined;
  }

  private async findPrepared({ transaction, branch }: Branch): Promise<PreparedBranch | undefined> {
    return (await this.listPrepared()).find((one) => one.transaction === transaction && one.branch === branch);
  }

  private async fenceKind({ transaction, branch }: Branch): Promise<FenceKind | null> {
    const { rows } = await this.pool.query(
      `select pg_is_in_recovery() as standby,
         (select kind from concordat_fence where transaction_id = $1 and branch = $2 and participant = $3)`,
      [transaction, branch, this.settings.name],
    );
    if (rows[0].standby) {
      throw new Error("The database is a standby, which lists no prepared transactions. Connect to the primary.");
    }
    return rows[0].kind;
  }
}
