package dev.concordat.verification.benchmark.comparison;

import dev.concordat.verification.benchmark.app.Load;
import dev.concordat.verification.benchmark.app.Load.Flow;
import java.util.List;

/**
 * One table of the comparison.
 *
 * @param name its name in {@code benchmark.cases}
 */
record Case(String name, Environment environment, Kind kind, Load load) {

    private static final Environment USUAL = new Environment(Engine.POSTGRESQL, 1, 1, false, 250);

    private static final Environment MYSQL = new Environment(Engine.MYSQL, 1, 1, false, 250);
    private static final Load MANY = new Load(Flow.REMOTE, 32, Databases.ROWS, 1);
    private static final Load ONE = new Load(Flow.REMOTE, 1, Databases.ROWS, 1);
    private static final Load HOT = new Load(Flow.REMOTE, 16, 4, 1);
    private static final Load TEN_CALLS = new Load(Flow.REMOTE, 1, Databases.ROWS, 5);

    static final List<Case> ALL = List.of(
            new Case("many", USUAL, Kind.RATE, MANY),
            new Case("one", USUAL, Kind.RATE, ONE),
            new Case("one-1ms", USUAL, Kind.DELAYED_RATE, ONE),
            new Case("hot", USUAL, Kind.RATE, HOT),
            new Case("hot-1ms", USUAL, Kind.DELAYED_RATE, HOT),
            new Case("order", USUAL, Kind.RATE, new Load(Flow.ORDER, 32, Databases.ROWS, 1)),
            new Case("order-joined", USUAL, Kind.RATE, new Load(Flow.ORDER_JOINED, 32, Databases.ROWS, 1)),
            new Case("local-many", USUAL, Kind.RATE, new Load(Flow.LOCAL, 32, Databases.ROWS, 1)),
            new Case("local-one", USUAL, Kind.RATE, new Load(Flow.LOCAL, 1, Databases.ROWS, 1)),
            new Case("rest", USUAL, Kind.REST_CALLER, MANY),
            new Case("rest-one", USUAL, Kind.REST_CALLER, ONE),
            new Case("mysql", MYSQL, Kind.RATE, MANY),
            new Case("mysql-one", MYSQL, Kind.RATE, ONE),
            new Case("mysql-hot", MYSQL, Kind.RATE, HOT),
            new Case("two-instances", twoInstances(Engine.POSTGRESQL), Kind.RATE, MANY),
            new Case("two-instances-mysql", twoInstances(Engine.MYSQL), Kind.RATE, MANY),
            new Case("mariadb", new Environment(Engine.MARIADB, 1, 1, false, 250), Kind.RATE, MANY),
            new Case("default-pools", new Environment(Engine.POSTGRESQL, 1, 1, true, 250), Kind.RATE, MANY),
            new Case("three-nodes", new Environment(Engine.POSTGRESQL, 3, 1, false, 250), Kind.RATE, MANY),
            new Case("calls", scaling(Engine.POSTGRESQL), Kind.MORE_CALLS, TEN_CALLS),
            new Case("sessions", scaling(Engine.POSTGRESQL), Kind.MORE_SESSIONS, TEN_CALLS),
            new Case("calls-mariadb", scaling(Engine.MARIADB), Kind.MORE_CALLS, TEN_CALLS),
            new Case("sessions-mariadb", scaling(Engine.MARIADB), Kind.MORE_SESSIONS, TEN_CALLS));

    /** What is measured. */
    enum Kind {
        RATE,
        /** The rate with 1 ms added to every round trip. */
        DELAYED_RATE,
        /** The rate of plain REST callers, compared with that of callers which have the starter. */
        REST_CALLER,
        /** The cost of a call as its transaction gets longer. */
        MORE_CALLS,
        /** The cost of a call as the database gets more sessions. */
        MORE_SESSIONS
    }

    enum Engine {
        POSTGRESQL,
        MYSQL,
        MARIADB
    }

    /**
     * What is deployed. Cases with the same environment share their processes.
     *
     * @param nodes the number of coordinators or Seata servers
     * @param instances the number of instances of each service; several are behind nginx
     * @param defaultPools whether the connection pools keep HikariCP's defaults
     * @param maxSessions the database server's connection limit
     */
    record Environment(Engine engine, int nodes, int instances, boolean defaultPools, int maxSessions) {}

    private static Environment twoInstances(Engine engine) {
        return new Environment(engine, 1, 2, false, 400);
    }

    /** Default pools have a fixed size, so the usual number of sessions does not depend on the warm-up. */
    private static Environment scaling(Engine engine) {
        return new Environment(engine, 1, 1, true, 800);
    }

    /** Whether a transaction has several local transactions in one database, which early prepare and XA keep apart. */
    boolean revisitsDatabase() {
        return load.flow() == Flow.ORDER || load.transfers() > 1;
    }
}
