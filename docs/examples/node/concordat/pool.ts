import pg from "pg";

/** Creates a pool that runs `setup` on each new connection, and survives a restart of the server. */
export function createPool(connectionString: string, max: number, setup: string): pg.Pool {
  const pool = new pg.Pool({
    connectionString,
    max,
    connectionTimeoutMillis: 10_000,
    keepAlive: true,
    keepAliveInitialDelayMillis: 10_000,
    onConnect: async (client) => {
      client.on("error", (error) => console.warn("A database connection broke:", error.message));
      await client.query(setup);
    },
  });
  // An error event without a listener would end the process. The client's listener logs it.
  return pool.on("error", () => {});
}
