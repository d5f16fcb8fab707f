package dev.concordat.verification.benchmark.comparison;

import dev.concordat.verification.benchmark.tpcc.Keys;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.springframework.jdbc.core.JdbcTemplate;

/** Checks the three databases against each other, and against what the callers have counted. */
record Audit(JdbcTemplate orders, JdbcTemplate customers, JdbcTemplate stock) {

    /**
     * The result of an audit.
     *
     * @param inconsistent the number of transactions whose writes one database has and another lacks. Errors in opposite
     *     directions cancel out here, but violate a condition
     * @param violated the names of the conditions that do not hold
     */
    record Findings(long inconsistent, List<String> violated) {

        static final Findings NONE = new Findings(0, List.of());
    }

    Findings run(Ledger ledger) {
        long placed = number(orders, "count(*) from customer_order");
        long paid = number(customers, "count(*) from history");
        long credited = number(stock, "sum(balance) from account");
        long inconsistent = Math.abs(placed - number(stock, "sum(first_lines) from stock"))
                + Math.abs(paid - number(orders, "sum(payments) from warehouse"))
                + Math.abs(credited + number(customers, "sum(balance) from account"));
        Map<String, Boolean> conditions = specifiedConditions();
        conditions.put(
                "stock",
                sums(stock, "id", "sum(ytd)", "stock where ytd <> 0")
                        .equals(sums(orders, "supplier * " + Keys.ITEMS + " + item", "sum(quantity)", "order_line")));
        conditions.put("acknowledged commits", ledger.matches(placed, paid, credited));
        conditions.values().removeIf(holds -> holds);
        return new Findings(inconsistent, List.copyOf(conditions.keySet()));
    }

    /** The twelve conditions of TPC-C's clause 3.3.2, for databases in which no order has been delivered. */
    private Map<String, Boolean> specifiedConditions() {
        var warehouseYtd = sums(orders, "id", "sum(ytd)", "warehouse");
        var lastOrder = sums(orders, "id", "sum(next_order - 1)", "district");
        var newOrders = byDistrict("count(*)", "new_order");
        var debts = sums(customers, "id", "sum(-balance)", "customer where balance <> 0");
        Map<String, Boolean> conditions = new LinkedHashMap<>();
        conditions.put("1", warehouseYtd.equals(sums(orders, "warehouse", "sum(ytd)", "district")));
        conditions.put(
                "2",
                lastOrder.equals(byDistrict("max(order_number)", "customer_order"))
                        && lastOrder.equals(byDistrict("max(order_number)", "new_order")));
        conditions.put("3", newOrders.equals(byDistrict("max(order_number) - min(order_number) + 1", "new_order")));
        conditions.put(
                "4", byDistrict("sum(line_count)", "customer_order").equals(byDistrict("count(*)", "order_line")));
        conditions.put(
                "5",
                sums(orders, "id", "count(*)", "customer_order where carrier is null")
                        .equals(sums(orders, "id", "count(*)", "new_order")));
        conditions.put(
                "6",
                sums(orders, "id", "sum(line_count)", "customer_order")
                        .equals(sums(orders, "order_id", "count(*)", "order_line")));
        conditions.put(
                "7",
                sums(orders, "id", "sum(line_count)", "customer_order where carrier is not null")
                        .equals(sums(orders, "order_id", "count(*)", "order_line where delivered is not null")));
        conditions.put("8", warehouseYtd.equals(sums(customers, "warehouse", "sum(amount)", "history")));
        conditions.put(
                "9",
                sums(orders, "id", "sum(ytd)", "district")
                        .equals(sums(customers, "district", "sum(amount)", "history")));
        conditions.put("10", debts.equals(sums(customers, "customer", "sum(amount)", "history")));
        conditions.put("11", newOrders.equals(byDistrict("count(*)", "customer_order")));
        conditions.put("12", number(customers, "count(*) from customer where balance + ytd_payment <> 0") == 0);
        return conditions;
    }

    private Map<Long, BigDecimal> byDistrict(String aggregate, String table) {
        return sums(orders, "district", aggregate, table);
    }

    /** Returns the aggregate for each key. It leaves out zeros, which thus equal a missing row. */
    private static Map<Long, BigDecimal> sums(JdbcTemplate jdbc, String key, String aggregate, String rows) {
        Map<Long, BigDecimal> sums = new HashMap<>();
        jdbc.query("select " + key + ", " + aggregate + " from " + rows + " group by 1", row -> {
            sums.put(row.getLong(1), row.getBigDecimal(2).stripTrailingZeros());
        });
        sums.values().removeIf(sum -> sum.signum() == 0);
        return sums;
    }

    static long number(JdbcTemplate jdbc, String selected) {
        return Objects.requireNonNullElse(jdbc.queryForObject("select " + selected, Long.class), 0L);
    }
}
