package dev.concordat.verification.benchmark.tpcc.orders;

import dev.concordat.verification.benchmark.tpcc.Address;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.math.BigDecimal;
import org.hibernate.annotations.DynamicUpdate;
import org.jspecify.annotations.Nullable;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.NativeQuery;

@Entity
@DynamicUpdate
class Warehouse {

    @Id
    int id;

    String name = "";

    @Nullable
    Address address;

    BigDecimal tax = BigDecimal.ZERO;
    BigDecimal ytd = BigDecimal.ZERO;

    /** Not in the specification. It lets the audit count inconsistent payments. */
    int payments;

    void receive(BigDecimal amount) {
        ytd = ytd.add(amount);
        payments++;
    }

    interface Repository extends JpaRepository<Warehouse, Integer> {

        @NativeQuery("select * from warehouse where id = :id for update")
        Warehouse lock(int id);
    }
}
