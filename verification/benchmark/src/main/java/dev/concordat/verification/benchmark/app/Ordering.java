package dev.concordat.verification.benchmark.app;

import dev.concordat.verification.benchmark.tpcc.Terminal;
import dev.concordat.verification.benchmark.tpcc.orders.OrderService;
import dev.concordat.verification.benchmark.tpcc.orders.PaymentService;
import org.springframework.context.annotation.Profile;

/** Runs a New-Order and then a Payment, each as a global transaction. */
@Profile("orders")
record Ordering(Product product, OrderService orders, PaymentService payments) {

    void run(Terminal terminal, Samples samples) {
        Terminal.Order order = terminal.nextOrder();
        samples.measured.record(() -> product.runAtomically(() -> orders.place(order)));
        Terminal.Payment payment = terminal.nextPayment();
        samples.payments.record(() -> product.runAtomically(() -> payments.pay(payment)));
    }
}
