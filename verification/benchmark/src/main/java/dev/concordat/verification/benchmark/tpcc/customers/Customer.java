package dev.concordat.verification.benchmark.tpcc.customers;

import dev.concordat.verification.benchmark.tpcc.Address;
import dev.concordat.verification.benchmark.tpcc.Terminal;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import org.hibernate.annotations.DynamicUpdate;
import org.jspecify.annotations.Nullable;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.NativeQuery;
import org.springframework.data.jpa.repository.Query;

@Entity
@DynamicUpdate
class Customer {

    private static final int MAX_DETAILS = 500;

    @Id
    int id;

    int district;
    String firstName = "";
    String middleName = "";
    String lastName = "";

    @Nullable
    Address address;

    String phone = "";
    Instant since = Instant.EPOCH;
    String credit = "";
    BigDecimal creditLimit = BigDecimal.ZERO;
    BigDecimal discount = BigDecimal.ZERO;
    BigDecimal balance = BigDecimal.ZERO;
    BigDecimal ytdPayment = BigDecimal.ZERO;
    int paymentCount;
    int deliveryCount;
    String details = "";

    void pay(Terminal.Payment payment) {
        balance = balance.subtract(payment.amount());
        ytdPayment = ytdPayment.add(payment.amount());
        paymentCount++;
        if (hasBadCredit()) {
            String noted = id + " " + payment.district() + " " + payment.amount() + " " + details;
            details = noted.substring(0, Math.min(noted.length(), MAX_DETAILS));
        }
    }

    boolean hasBadCredit() {
        return credit.equals("BC");
    }

    interface Repository extends JpaRepository<Customer, Integer> {

        @NativeQuery("select * from customer where id = :id for update")
        Customer lock(int id);

        @Query("select id from Customer where district = :district and lastName = :lastName order by firstName")
        List<Integer> findIds(int district, String lastName);
    }
}
