package dev.concordat.verification.benchmark.tpcc.stock;

import dev.concordat.verification.benchmark.tpcc.Keys;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.util.List;
import org.hibernate.annotations.DynamicUpdate;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.NativeQuery;

@Entity
@DynamicUpdate
class Stock {

    private static final int DIST_INFO_LENGTH = 24;

    @Id
    int id;

    int quantity;

    /** S_DIST_01 to S_DIST_10, concatenated. */
    String distInfo = "";

    int ytd;
    int orderCount;
    int remoteCount;
    String details = "";

    /** The number of orders that began with this row. Not in the specification; it lets the audit count inconsistent orders. */
    int firstLines;

    void withdraw(int ordered, boolean remote, boolean firstLine) {
        quantity -= ordered;
        if (quantity < 10) {
            quantity += 91;
        }
        ytd += ordered;
        orderCount++;
        if (remote) {
            remoteCount++;
        }
        if (firstLine) {
            firstLines++;
        }
    }

    String distInfo(int district) {
        int start = (district % Keys.DISTRICTS) * DIST_INFO_LENGTH;
        return distInfo.substring(start, start + DIST_INFO_LENGTH);
    }

    interface Repository extends JpaRepository<Stock, Integer> {

        @NativeQuery("select * from stock where id in (:ids) order by id for update")
        List<Stock> lockAll(List<Integer> ids);
    }
}
