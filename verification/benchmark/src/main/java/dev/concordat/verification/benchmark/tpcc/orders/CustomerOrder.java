package dev.concordat.verification.benchmark.tpcc.orders;

import dev.concordat.verification.benchmark.tpcc.InsertedRow;
import dev.concordat.verification.benchmark.tpcc.Keys;
import dev.concordat.verification.benchmark.tpcc.Terminal;
import jakarta.persistence.Entity;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.springframework.data.jpa.repository.JpaRepository;

/** The specification's ORDER. */
@Entity
class CustomerOrder extends InsertedRow {

    int district;
    int orderNumber;
    int customer;
    Instant entered = Instant.now();

    @Nullable
    Integer carrier;

    int lineCount;
    int allLocal;

    CustomerOrder() {}

    CustomerOrder(Terminal.Order input, int orderNumber) {
        this.id = Keys.child(input.district(), orderNumber);
        this.district = input.district();
        this.orderNumber = orderNumber;
        this.customer = input.customer();
        this.lineCount = input.lines().size();
        this.allLocal = input.lines().stream().allMatch(line -> line.supplier() == input.warehouse()) ? 1 : 0;
    }

    interface Repository extends JpaRepository<CustomerOrder, Long> {}
}
