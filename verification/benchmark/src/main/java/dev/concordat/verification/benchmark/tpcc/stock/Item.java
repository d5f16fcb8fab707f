package dev.concordat.verification.benchmark.tpcc.stock;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.math.BigDecimal;
import org.springframework.data.jpa.repository.JpaRepository;

@Entity
class Item {

    @Id
    int id;

    int image;
    String name = "";
    BigDecimal price = BigDecimal.ZERO;
    String details = "";

    interface Repository extends JpaRepository<Item, Integer> {}
}
