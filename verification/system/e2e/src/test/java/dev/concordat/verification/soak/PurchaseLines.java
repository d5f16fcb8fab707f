package dev.concordat.verification.soak;

import java.util.concurrent.CompletableFuture;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Async;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** The statements of a purchase, none of which has {@code @Transactional}. A committed purchase has two lines. */
@RestController
public class PurchaseLines {

    static final String TABLE =
            "create table purchase (order_id text not null, line int not null); create index on purchase (order_id)";

    private final JdbcTemplate jdbc;

    PurchaseLines(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    @CacheEvict("lines")
    public void addFirst(String order) {
        jdbc.update("insert into purchase values (?, 1)", order);
    }

    @Async
    public CompletableFuture<Integer> copyFirst(String order) {
        return CompletableFuture.completedFuture(
                jdbc.update("insert into purchase select order_id, 2 from purchase where order_id = ?", order));
    }

    @GetMapping("/lines")
    @Cacheable("lines")
    public int count(String order) {
        return jdbc.queryForList("select line from purchase where order_id = ?", order)
                .size();
    }
}
