package dev.concordat.verification.tcc;

import dev.concordat.participant.tcc.TccBranch;
import dev.concordat.participant.tcc.TccContext;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** TCC methods that log each of their effects as a row. A row in {@code fault} makes the effect of that text fail. */
public class Seats {

    @SuppressWarnings("MutablePublicArray") // Only passed as variable arguments.
    public static final String[] SCHEMA = {
        "create table effect (item varchar(100), text varchar(200))", "create table fault (text varchar(200))"
    };

    /** System property: handlers and external tries of items that begin with "doomed" never return. */
    public static final String HANGS = "seats.hang";

    private final JdbcTemplate jdbc;
    private final List<String> outside = new CopyOnWriteArrayList<>();

    record Reservation(String code, Instant at) {}

    Seats(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    /** The effects that no transaction undoes. */
    List<String> outside() {
        return outside;
    }

    @TccBranch(name = "reserve-seat", confirm = "confirmSeat", cancel = "releaseSeat")
    @Transactional
    public Reservation reserveSeat(String item, int seat) {
        effect(item, "try " + seat);
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                outside.add(item + " after commit");
            }
        });
        return new Reservation("R" + seat, Instant.EPOCH);
    }

    void confirmSeat(String item, int seat) {
        effect(item, "confirm " + seat);
    }

    void releaseSeat(String item, int seat, Reservation reserved) {
        effect(item, "cancel " + seat + " " + reserved.code() + " " + reserved.at());
    }

    @TccBranch(name = "debit", cancel = "refund")
    public void debit(String item, List<Reservation> reservations) throws IOException {
        effect(item, "debit");
        if (reservations.isEmpty()) {
            throw new IOException("nothing to pay");
        }
    }

    void refund(String item, List<Reservation> reservations) {
        effect(item, "refund " + reservations.getFirst().code());
    }

    @TccBranch(name = "charge", confirm = "capture", cancel = "voidCharge", external = true)
    public String charge(String item, Duration takes) throws InterruptedException {
        outside.add(item + " charging");
        Thread.sleep(takes);
        outside.add(item + " charge " + TccContext.current().idempotencyKey());
        effect(item, "charge");
        return "receipt";
    }

    void capture(String item, Duration takes, String receipt) {
        effect(item, "capture " + receipt);
    }

    void voidCharge(String item, Duration takes, @Nullable String receipt) {
        outside.add(item + " void " + TccContext.current().idempotencyKey());
        effect(item, "void " + receipt);
    }

    @TccBranch(name = "careless", cancel = "undo")
    public void swallowError(Object item) {
        effect(item.toString(), "careless");
        try {
            jdbc.execute("select * from no_such_table");
        } catch (DataAccessException e) {
            outside.add(item + " swallowed");
        }
    }

    void undo(Object item) {
        effect(item.toString(), "undo");
    }

    @TccBranch(name = "unreadable", cancel = "undo")
    public void unreadable(Runnable item) {
        item.run();
    }

    @TccBranch(name = "second-connection", cancel = "undo")
    public void writeOnAnotherConnection(String item) throws SQLException {
        try (Connection other = Objects.requireNonNull(jdbc.getDataSource()).getConnection();
                PreparedStatement insert = other.prepareStatement("insert into effect values (?, 'other')")) {
            other.setAutoCommit(false);
            insert.setString(1, item);
            insert.executeUpdate();
            other.commit();
        }
    }

    @TccBranch(name = "touch", cancel = "undo")
    public void touch(String item) {
        jdbc.update("update fault set text = text where text = ?", item);
        effect(item, "touch");
    }

    @Transactional
    public void write(String item) {
        effect(item, "write");
    }

    @Transactional
    public int count(String item) {
        return jdbc.queryForList("select 1 from effect where item = ?", item).size();
    }

    /** Blocks until the process is killed. */
    public static void hang() {
        new Semaphore(0).acquireUninterruptibly();
    }

    private void effect(String item, String text) {
        jdbc.update("insert into effect values (?, ?)", item, text);
        if (Boolean.getBoolean(HANGS) && item.startsWith("doomed") && text.matches("(confirm|cancel|charge).*")) {
            hang();
        }
        if (!jdbc.queryForList("select 1 from fault where text = ?", item + " " + text)
                .isEmpty()) {
            throw new IllegalStateException("planned fault in " + text);
        }
    }
}
