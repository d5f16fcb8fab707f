package dev.concordat.verification.benchmark.comparison;

import dev.concordat.verification.benchmark.app.Load;
import dev.concordat.verification.benchmark.app.Load.Flow;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * One load in one environment.
 *
 * @param name its name in {@code benchmark.cases}
 * @param title its name in the table and the chart
 */
record Case(String name, String title, Environment environment, Kind kind, Load load) {

    static final int README_POOL = 20;
    private static final int DEFAULT_POOL = 10;
    private static final int MANY = Load.MAX_CALLERS;

    /** The README's rule: twice the concurrent transactions. */
    private static final int SIZED_POOL = 2 * MANY;

    private static final Environment POSTGRESQL =
            new Environment(Engine.POSTGRESQL, Topology.USUAL, README_POOL, Compilers.DEFAULT);
    private static final Environment SIZED_POOLS =
            new Environment(Engine.POSTGRESQL, Topology.USUAL, SIZED_POOL, Compilers.DEFAULT);
    private static final Environment MYSQL = new Environment(Engine.MYSQL, Topology.USUAL, README_POOL);
    private static final Environment MARIADB = new Environment(Engine.MARIADB, Topology.USUAL, DEFAULT_POOL);
    private static final Environment DEFAULT_POOLS = new Environment(Engine.POSTGRESQL, Topology.USUAL, DEFAULT_POOL);

    private static final Load ORDERS = new Load.Orders(MANY, MANY);
    private static final Load HOT_ORDERS = new Load.Orders(MANY, 1);
    private static final Load SINGLE_ORDERS = new Load.Orders(1, MANY);
    private static final Load TRANSFER = new Load.Transfer(MANY, Flow.REMOTE);
    private static final Load TEN_CALLS = new Load.Transfer(1, Flow.REMOTE, 5, Duration.ZERO);

    /** The cases of the performance page, which run by default. */
    static final List<Case> PUBLISHED = List.of(
            rate("orders", "New-Order, 32 warehouses", POSTGRESQL, ORDERS),
            rate("orders-hot", "New-Order, one warehouse", POSTGRESQL, HOT_ORDERS),
            new Case("orders-1ms", "New-Order, one caller, 1 ms", POSTGRESQL, Kind.DELAYED_RATE, SINGLE_ORDERS),
            rate("transfer", "transfer", POSTGRESQL, TRANSFER),
            rate("waiting", "waiting method", POSTGRESQL, waiting(Flow.REMOTE)),
            rate("waiting-sized-pools", "waiting method, pools of 64", SIZED_POOLS, waiting(Flow.REMOTE)),
            rate("waiting-default-pools", "waiting method, pools of 10", DEFAULT_POOLS, waiting(Flow.REMOTE)),
            rate("mysql-orders", "New-Order, 32 warehouses", MYSQL, ORDERS),
            rate("mysql-orders-hot", "New-Order, one warehouse", MYSQL, HOT_ORDERS),
            new Case("mysql-orders-1ms", "New-Order, one caller, 1 ms", MYSQL, Kind.DELAYED_RATE, SINGLE_ORDERS));

    private static final List<Case> FURTHER = List.of(
            rate("transfer-one", "transfer, one caller", POSTGRESQL, new Load.Transfer(1, Flow.REMOTE)),
            rate("transfer-early", "transfer, early prepare", POSTGRESQL, new Load.Transfer(MANY, Flow.EARLY_PREPARE)),
            rate("waiting-early", "waiting method, early prepare", POSTGRESQL, waiting(Flow.EARLY_PREPARE)),
            rate("rest", "transfer, plain REST callers", POSTGRESQL, new Load.Transfer(MANY, Flow.REST)),
            rate("two-instances", "transfer, two instances", deployedAs(Topology.TWO_INSTANCES), TRANSFER),
            rate("three-nodes", "transfer, three nodes", deployedAs(Topology.THREE_NODES), TRANSFER),
            rate(
                    "local",
                    "transfer in one process",
                    deployedAs(Topology.ONE_PROCESS),
                    new Load.Transfer(MANY, Flow.LOCAL)),
            rate("mysql-transfer", "transfer", MYSQL, TRANSFER),
            rate("mariadb-transfer", "transfer, pools of 10", MARIADB, TRANSFER),
            new Case("calls", "more calls", DEFAULT_POOLS, Kind.MORE_CALLS, TEN_CALLS),
            new Case("sessions", "more sessions", DEFAULT_POOLS, Kind.MORE_SESSIONS, TEN_CALLS),
            new Case("mariadb-calls", "more calls", MARIADB, Kind.MORE_CALLS, TEN_CALLS),
            new Case("mariadb-sessions", "more sessions", MARIADB, Kind.MORE_SESSIONS, TEN_CALLS));

    static final List<Case> ALL =
            Stream.concat(PUBLISHED.stream(), FURTHER.stream()).toList();

    /** What is measured. */
    enum Kind {
        RATE,
        /** The rate with 1 ms added to every round trip. */
        DELAYED_RATE,
        /** The cost of a call as its transaction gets longer. */
        MORE_CALLS,
        /** The cost of a call as the database gets more sessions. */
        MORE_SESSIONS
    }

    enum Engine {
        POSTGRESQL("PostgreSQL"),
        MYSQL("MySQL"),
        MARIADB("MariaDB");

        final String title;

        Engine(String title) {
            this.title = title;
        }
    }

    enum Topology {
        /** Three services, and one coordinator or Seata server. */
        USUAL,
        /** Each called service has two instances behind nginx. */
        TWO_INSTANCES,
        /** Three coordinators or Seata servers. */
        THREE_NODES,
        /** One service has two databases. */
        ONE_PROCESS
    }

    /** What is deployed. Cases with the same environment share their processes. */
    record Environment(Engine engine, Topology topology, int poolSize, Compilers compilers) {

        Environment {
            compilers = compilers.unlessOverridden();
        }

        Environment(Engine engine, Topology topology, int poolSize) {
            this(engine, topology, poolSize, Compilers.C1);
        }
    }

    private static Case rate(String name, String title, Environment environment, Load load) {
        return new Case(name, title, environment, Kind.RATE, load);
    }

    private static Environment deployedAs(Topology topology) {
        return new Environment(Engine.POSTGRESQL, topology, README_POOL);
    }

    private static Load waiting(Flow flow) {
        return new Load.Transfer(MANY, flow, 1, Duration.ofMillis(100));
    }

    String fullTitle() {
        return environment.engine().title + (environment.compilers() == Compilers.C1 ? " (C1): " : ": ") + title;
    }

    /** Whether a transaction has several local transactions in one database, which Seata's XA mode runs as separate branches. */
    boolean revisitsDatabase() {
        return !(load instanceof Load.Transfer transfer) || transfer.count() > 1;
    }
}
