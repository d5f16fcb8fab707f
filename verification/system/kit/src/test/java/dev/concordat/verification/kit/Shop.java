package dev.concordat.verification.kit;

import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.branch.CancelReason;
import dev.concordat.participant.tcc.CannotCancelException;
import dev.concordat.participant.tcc.TccBranch;
import dev.concordat.participant.tcc.TccContext;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** A small service that both begins global transactions and is called in them. */
@SpringBootConfiguration
@EnableAutoConfiguration
@Import({Shop.Orders.class, Shop.Endpoints.class, Shop.Seats.class})
class Shop {

    /** Points a test at the database that all of them share. */
    abstract static class OnPostgres {
        static final Database DATABASE = PostgresServer.shared().createDatabase();

        @DynamicPropertySource
        static void database(DynamicPropertyRegistry registry) {
            registry.add("spring.datasource.url", DATABASE::url);
            registry.add("spring.datasource.username", DATABASE::user);
            registry.add("spring.datasource.password", DATABASE::password);
            registry.add("spring.sql.init.mode", () -> "always");
        }
    }

    static class Orders {
        private final JdbcClient jdbc;

        Orders(JdbcClient jdbc) {
            this.jdbc = jdbc;
        }

        @GlobalTransactional
        @Transactional
        public void place(String item, Runnable more) {
            jdbc.sql("insert into orders values (?)").param(item).update();
            more.run();
        }

        @GlobalTransactional(locks = "'stock:' + #item")
        public void locked(String item, Runnable work) {
            work.run();
        }

        public boolean has(String item) {
            return jdbc.sql("select count(*) from orders where item = ?")
                            .param(item)
                            .query(Integer.class)
                            .single()
                    > 0;
        }

        public int prepared() {
            return jdbc.sql("select count(*) from pg_prepared_xacts where database = current_database()")
                    .query(Integer.class)
                    .single();
        }
    }

    @RestController
    static class Seats {

        /** Seats whose next cancel fails. */
        static final Set<String> OCCUPIED = ConcurrentHashMap.newKeySet();

        static final Map<String, CancelReason> REASONS = new ConcurrentHashMap<>();

        private final JdbcClient jdbc;

        Seats(JdbcClient jdbc) {
            this.jdbc = jdbc;
        }

        @TccBranch(name = "reserve-seat", cancel = "release")
        @Transactional
        @PostMapping("/seats/{seat}")
        public void reserve(@PathVariable String seat) {
            jdbc.sql("insert into orders values (?)").param(seat).update();
        }

        public void release(String seat) {
            REASONS.put(seat, TccContext.current().cancelReason());
            if (OCCUPIED.remove(seat)) {
                throw new CannotCancelException("the seat is occupied");
            }
            jdbc.sql("delete from orders where item = ?").param(seat).update();
        }
    }

    @RestController
    static class Endpoints {

        /** Items whose slow after-commit callback has run. */
        static final Set<String> ANNOUNCED = ConcurrentHashMap.newKeySet();

        private final JdbcClient jdbc;

        private final TransactionTemplate transactions;

        Endpoints(JdbcClient jdbc, TransactionTemplate transactions) {
            this.transactions = transactions;
            this.jdbc = jdbc;
        }

        @PostMapping("/announced/{item}")
        @Transactional
        public void addAndAnnounce(@PathVariable String item) {
            add(item);
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    await().pollDelay(Duration.ofMillis(100)).until(() -> ANNOUNCED.add(item));
                }
            });
        }

        @PostMapping("/later/{item}")
        public Callable<String> addLater(@PathVariable String item) {
            return () -> transactions.execute(status -> add(item));
        }

        @PostMapping("/orders/{item}")
        @Transactional
        public String add(@PathVariable String item) {
            jdbc.sql("insert into orders values (?)").param(item).update();
            if (item.equals("sold-out")) {
                throw new ResponseStatusException(HttpStatus.CONFLICT);
            }
            return String.join(
                    ",",
                    jdbc.sql("select item from orders order by item")
                            .query(String.class)
                            .list());
        }
    }
}
