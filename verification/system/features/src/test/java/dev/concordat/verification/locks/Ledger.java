package dev.concordat.verification.locks;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.tcc.TccBranch;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpStatus;
import org.springframework.http.client.ReactorClientHttpRequestFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** A service with accounts, which can also begin transactions. */
@RestController
class Ledger {

    static final String SCHEMA = "create table account as select id, 0 as balance from generate_series(0, 999) id;"
            + " alter table account add primary key (id)";

    private final JdbcTemplate jdbc;

    private final RestClient http;

    Ledger(JdbcTemplate jdbc, RestClient http) {
        this.http = http;
        this.jdbc = jdbc;
    }

    /** PostgreSQL does not queue fairly for a row that changes, so a call may wait longer than the default 10 s. */
    @Bean
    static RestClient ledgerClient() {
        ReactorClientHttpRequestFactory requests = new ReactorClientHttpRequestFactory();
        requests.setReadTimeout(Duration.ofMinutes(2));
        return RestClient.builder().requestFactory(requests).build();
    }

    @PostMapping("/add/{id}")
    @Transactional
    public void add(@PathVariable int id) {
        jdbc.update("update account set balance = balance + 1 where id = ?", id);
    }

    /** Adds 1 immediately. The cancel is slow, so that a holder that does not wait for it sees the try. */
    @PostMapping("/try/{id}")
    @TccBranch(name = "add", cancel = "subtract")
    public void tryAdd(@PathVariable int id) {
        add(id);
    }

    @PostMapping("/lock-in-try/{id}")
    @TccBranch(name = "lock-and-add", cancel = "subtract")
    public void lockInTry(@PathVariable int id) {
        GlobalTransactionContext.lock("customer:" + id);
        add(id);
    }

    @TccBranch(name = "nothing", cancel = "undoNothing")
    public void tryNothing() {}

    void undoNothing() {}

    /** Fails after a nested call, whose branches a commit then leaves out. */
    @PostMapping("/fail-after")
    @ResponseStatus(HttpStatus.CONFLICT)
    public void failAfter(@RequestParam String url) {
        http.post().uri(url).retrieve().toBodilessEntity();
    }

    void subtract(int id) {
        LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        jdbc.update("update account set balance = balance - 1 where id = ?", id);
    }

    @GetMapping("/balance/{id}")
    public int balance(@PathVariable int id) {
        return Objects.requireNonNull(
                jdbc.queryForObject("select balance from account where id = ?", Integer.class, id));
    }

    @GetMapping("/logged-id")
    public @Nullable String loggedId() {
        return MDC.get("globalTransactionId");
    }

    @PostMapping("/lock/{name}")
    public void lock(@PathVariable String name) {
        GlobalTransactionContext.lock(name);
    }

    @GlobalTransactional(locks = "'customer:' + #id")
    public void forCustomer(int id, Runnable work) {
        work.run();
    }

    @GlobalTransactional(locks = "#names", lockWait = "0s")
    public void ifFree(List<String> names, Runnable work) {
        work.run();
    }

    @GlobalTransactional(locks = "'customer:' + #customerId")
    public void forOptionalCustomer(@Nullable Integer customerId) {}

    @GlobalTransactional
    @Transactional
    public void inBoth(Runnable work) {
        work.run();
    }

    @GlobalTransactional(prepare = Prepare.ON_RETURN)
    @Transactional
    public void inBothWithEarlyPrepare(Runnable work) {
        work.run();
    }

    @Transactional
    public void locally(Runnable work) {
        work.run();
    }
}
