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
class District {

    @Id
    int id;

    int warehouse;
    String name = "";

    @Nullable
    Address address;

    BigDecimal tax = BigDecimal.ZERO;
    BigDecimal ytd = BigDecimal.ZERO;
    int nextOrder;

    int takeOrderNumber() {
        return nextOrder++;
    }

    void receive(BigDecimal amount) {
        ytd = ytd.add(amount);
    }

    interface Repository extends JpaRepository<District, Integer> {

        @NativeQuery("select * from district where id = :id for update")
        District lock(int id);
    }
}
