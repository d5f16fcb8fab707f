package dev.concordat.verification.support;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the planner's cost estimate for a query, which alone decides whether PostgreSQL JIT-compiles it. */
public final class PlanCost {

    /** PostgreSQL's default for {@code jit_above_cost}. */
    public static final double JIT_THRESHOLD = 100_000;

    private static final Pattern TOTAL = Pattern.compile("cost=[0-9.]+\\.\\.([0-9.]+)");

    private PlanCost() {}

    /** Returns the cost of the generic plan, which a statement with JDBC placeholders gets after some executions. */
    public static double generic(Connection connection, String sql) throws SQLException {
        AtomicInteger count = new AtomicInteger();
        String numbered = Pattern.compile("\\?").matcher(sql).replaceAll(found -> "\\$" + count.incrementAndGet());
        String nulls = count.get() == 0 ? "" : "(" + String.join(", ", Collections.nCopies(count.get(), "null")) + ")";
        try (Statement statement = connection.createStatement()) {
            statement.execute("set plan_cache_mode = force_generic_plan");
            statement.execute("prepare costed as " + numbered);
            double cost = of(connection, "execute costed" + nulls);
            statement.execute("deallocate costed; reset plan_cache_mode");
            return cost;
        }
    }

    /** Returns the cost of a statement without placeholders. */
    public static double of(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet plan = statement.executeQuery("explain " + sql)) {
            Matcher total = TOTAL.matcher(plan.next() ? plan.getString(1) : "");
            if (!total.find()) {
                throw new IllegalStateException("EXPLAIN returned no cost for: " + sql);
            }
            return Double.parseDouble(total.group(1));
        }
    }
}
