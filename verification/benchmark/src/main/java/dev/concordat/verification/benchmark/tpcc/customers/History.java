package dev.concordat.verification.benchmark.tpcc.customers;

import dev.concordat.verification.benchmark.tpcc.InsertedRow;
import dev.concordat.verification.benchmark.tpcc.Keys;
import jakarta.persistence.Entity;
import java.math.BigDecimal;
import java.time.Instant;
import org.springframework.data.jpa.repository.JpaRepository;

@Entity
class History extends InsertedRow {

    int customer;
    int district;
    int warehouse;
    Instant paid = Instant.now();
    BigDecimal amount = BigDecimal.ZERO;
    String details = "";

    History() {}

    History(Customer customer, CustomerController.PaymentRequest request) {
        this.id = Keys.child(customer.id, customer.paymentCount);
        this.customer = customer.id;
        this.district = request.payment().district();
        this.warehouse = request.payment().warehouse();
        this.amount = request.payment().amount();
        this.details = request.recipient();
    }

    interface Repository extends JpaRepository<History, Long> {}
}
