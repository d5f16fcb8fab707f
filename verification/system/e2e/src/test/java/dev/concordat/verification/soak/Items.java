package dev.concordat.verification.soak;

import dev.concordat.participant.tcc.TccBranch;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** The writes of {@link OrderService}. A committed order has two confirmed items, and any other has none. */
@RestController
public class Items {

    static final String TABLE =
            "create table item (order_id text not null, line int not null, confirmed boolean not null); create index on item (order_id)";

    private final JdbcTemplate jdbc;

    Items(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    @PostMapping("/items/add")
    @Transactional
    public void add(String order, int line) {
        jdbc.update("insert into item values (?, ?, true)", order, line);
    }

    /** Adds an item only if the order's first item is visible, as it is in a conversation. */
    @PostMapping("/items/copy")
    @Transactional
    public void copy(String order, int line) {
        jdbc.update("insert into item select order_id, ?, confirmed from item where order_id = ?", line, order);
    }

    @PostMapping("/items/reserve")
    @TccBranch(name = "item", confirm = "confirm", cancel = "cancel")
    public void reserve(String order, int line) {
        jdbc.update("insert into item values (?, ?, false)", order, line);
    }

    void confirm(String order, int line) {
        jdbc.update("update item set confirmed = true where order_id = ? and line = ?", order, line);
    }

    void cancel(String order, int line) {
        jdbc.update("delete from item where order_id = ? and line = ?", order, line);
    }
}
