package dev.concordat.verification.soak;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;

/** The stock that an order takes. Its key is generated, so a repeated write shows as a second row. */
@Entity
public class Reservation {

    static final String TABLE = """
            create table reservation (
                id bigint auto_increment primary key, order_id varchar(80) not null, quantity int not null, key (order_id))
            """;

    @Id
    @GeneratedValue(strategy = GenerationType.IDENTITY)
    long id;

    String orderId = "";
    int quantity;
}
