package dev.concordat.verification.pools;

/** One way in which an application configures its DataSource. */
record PoolSetup(Server server, Pool pool, boolean autoCommit, JdbcProxy proxy) {}
