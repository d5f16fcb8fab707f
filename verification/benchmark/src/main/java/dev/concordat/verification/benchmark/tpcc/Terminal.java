package dev.concordat.verification.benchmark.tpcc;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Generates the input of one caller.
 *
 * @param home the caller's warehouse
 * @param warehouses the number of warehouses in use
 */
public record Terminal(int home, int warehouses, RandomGenerator random) {

    /** An item that does not exist, and whose stock key belongs to no warehouse. */
    static final int UNUSED_ITEM = -1_000_000;

    public record Order(int warehouse, int district, int customer, List<Line> lines) {}

    public record Line(int item, int supplier, int quantity) {

        public int stock() {
            return Keys.stock(supplier, item);
        }
    }

    /** Selects the customer by last name if it has one, and otherwise by key. */
    public record Payment(
            int warehouse,
            int district,
            int customerDistrict,
            int customer,
            @Nullable String lastName,
            BigDecimal amount) {}

    /** Clause 2.4.1. */
    public Order nextOrder() {
        int district = districtOf(home);
        List<Line> lines = Stream.generate(
                        () -> new Line(nonUniform(1023, Keys.ITEMS), warehouse(1), random.nextInt(1, 11)))
                .limit(random.nextInt(5, 16))
                .collect(Collectors.toCollection(ArrayList::new));
        if (occurs(1)) {
            lines.set(lines.size() - 1, new Line(UNUSED_ITEM, home, 1));
        }
        return new Order(home, district, customerOf(district), lines);
    }

    /** Clause 2.5.1. */
    public Payment nextPayment() {
        int district = districtOf(home);
        int customerWarehouse = warehouse(15);
        int customerDistrict = customerWarehouse == home ? district : districtOf(customerWarehouse);
        return new Payment(
                home,
                district,
                customerDistrict,
                customerOf(customerDistrict),
                occurs(60) ? "last-" + nonUniform(31, Keys.LAST_NAMES) : null,
                BigDecimal.valueOf(random.nextInt(100, 500_001), 2));
    }

    private int warehouse(int percentRemote) {
        return warehouses > 1 && occurs(percentRemote) ? (home + random.nextInt(1, warehouses)) % warehouses : home;
    }

    private int districtOf(int warehouse) {
        return Keys.district(warehouse, random.nextInt(Keys.DISTRICTS));
    }

    private int customerOf(int district) {
        return Keys.customer(district, nonUniform(127, Keys.CUSTOMERS));
    }

    /** NURand of clause 2.1.6, with C = 0. The masks shrink with the tables. */
    private int nonUniform(int mask, int count) {
        return (random.nextInt(mask + 1) | random.nextInt(count)) % count;
    }

    private boolean occurs(int percent) {
        return random.nextInt(100) < percent;
    }
}
