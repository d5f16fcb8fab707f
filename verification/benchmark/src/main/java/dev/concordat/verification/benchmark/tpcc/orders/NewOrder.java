package dev.concordat.verification.benchmark.tpcc.orders;

import dev.concordat.verification.benchmark.tpcc.InsertedRow;
import jakarta.persistence.Entity;
import org.springframework.data.jpa.repository.JpaRepository;

/** Marks an order as not yet delivered. */
@Entity
class NewOrder extends InsertedRow {

    int district;
    int orderNumber;

    NewOrder() {}

    NewOrder(CustomerOrder order) {
        this.id = order.getId();
        this.district = order.district;
        this.orderNumber = order.orderNumber;
    }

    interface Repository extends JpaRepository<NewOrder, Long> {}
}
