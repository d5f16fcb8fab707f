package dev.concordat.verification.benchmark.tpcc.customers;

import dev.concordat.verification.benchmark.tpcc.Address;
import dev.concordat.verification.benchmark.tpcc.Terminal;
import java.math.BigDecimal;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** The parts of New-Order and Payment that concern the customer. */
@RestController
public class CustomerController {

    private final Customer.Repository customers;
    private final History.Repository history;

    public record Terms(String lastName, String credit, BigDecimal discount) {}

    public record PaymentRequest(Terminal.Payment payment, String recipient) {}

    public record Receipt(
            int customer, String lastName, @Nullable Address address, BigDecimal balance, String details) {}

    CustomerController(Customer.Repository customers, History.Repository history) {
        this.customers = customers;
        this.history = history;
    }

    @GetMapping("/customers/{id}")
    @Transactional(readOnly = true)
    public Terms terms(@PathVariable int id) {
        Customer customer = customers.findById(id).orElseThrow();
        return new Terms(customer.lastName, customer.credit, customer.discount);
    }

    @PostMapping("/payments")
    @Transactional
    public Receipt pay(@RequestBody PaymentRequest request) {
        Customer customer = customers.lock(payerOf(request.payment()));
        customer.pay(request.payment());
        history.save(new History(customer, request));
        String details = customer.hasBadCredit() ? customer.details.substring(0, 200) : "";
        return new Receipt(customer.id, customer.lastName, customer.address, customer.balance, details);
    }

    private int payerOf(Terminal.Payment payment) {
        String lastName = payment.lastName();
        if (lastName == null) {
            return payment.customer();
        }
        List<Integer> namesakes = customers.findIds(payment.customerDistrict(), lastName);
        return namesakes.get((namesakes.size() - 1) / 2);
    }
}
