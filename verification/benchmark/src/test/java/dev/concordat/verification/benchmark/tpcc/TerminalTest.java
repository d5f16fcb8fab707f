package dev.concordat.verification.benchmark.tpcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TerminalTest {

    private final Terminal terminal = new Terminal(3, 32, new SplittableRandom(1));

    @Test
    void ordersHaveTheSpecifiedShares() {
        List<Terminal.Order> orders =
                Stream.generate(terminal::nextOrder).limit(100_000).toList();
        List<Terminal.Line> lines =
                orders.stream().flatMap(order -> order.lines().stream()).toList();

        assertThat(orders)
                .allMatch(order -> order.lines().size() >= 5 && order.lines().size() <= 15);
        assertThat(lines).hasSizeBetween(990_000, 1_010_000);
        assertThat(percent(orders, order -> order.lines().getLast().item() == Terminal.UNUSED_ITEM))
                .isBetween(0.9, 1.1);
        assertThat(percent(lines, line -> line.supplier() != 3)).isBetween(0.95, 1.05);
    }

    @Test
    void paymentsHaveTheSpecifiedShares() {
        List<Terminal.Payment> payments =
                Stream.generate(terminal::nextPayment).limit(100_000).toList();

        assertThat(percent(payments, payment -> payment.customerDistrict() / Keys.DISTRICTS != 3))
                .isBetween(14.0, 16.0);
        assertThat(percent(payments, payment -> payment.lastName() != null)).isBetween(57.0, 63.0);
    }

    private static <T> double percent(List<T> all, Predicate<T> counted) {
        return 100.0 * all.stream().filter(counted).count() / all.size();
    }
}
