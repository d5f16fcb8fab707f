package dev.concordat.verification.benchmark.tpcc.orders;

import dev.concordat.verification.benchmark.tpcc.InsertedRow;
import dev.concordat.verification.benchmark.tpcc.Keys;
import dev.concordat.verification.benchmark.tpcc.Terminal;
import jakarta.persistence.Entity;
import java.math.BigDecimal;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.springframework.data.jpa.repository.JpaRepository;

@Entity
class OrderLine extends InsertedRow {

    long orderId;
    int district;
    int lineNumber;
    int item;
    int supplier;

    @Nullable
    Instant delivered;

    int quantity;
    BigDecimal amount = BigDecimal.ZERO;
    String distInfo = "";

    OrderLine() {}

    OrderLine(CustomerOrder order, int lineNumber, Terminal.Line line, BigDecimal price, String distInfo) {
        this.id = Keys.child(order.getId(), lineNumber);
        this.orderId = order.getId();
        this.district = order.district;
        this.lineNumber = lineNumber;
        this.item = line.item();
        this.supplier = line.supplier();
        this.quantity = line.quantity();
        this.amount = price.multiply(BigDecimal.valueOf(line.quantity()));
        this.distInfo = distInfo;
    }

    interface Repository extends JpaRepository<OrderLine, Long> {}
}
