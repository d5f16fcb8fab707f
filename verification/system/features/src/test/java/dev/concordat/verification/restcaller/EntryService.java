package dev.concordat.verification.restcaller;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.tcc.TccBranch;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.server.ResponseStatusException;

/** A service that stores entries, in each of the ways that a call can work and end. */
@RestController
public class EntryService {

    static final String SCHEMA = "create table entry (item varchar(100))";

    private final JdbcClient jdbc;
    private final RestClient http;
    private final ApplicationEventPublisher events;
    private final Set<String> announced = ConcurrentHashMap.newKeySet();

    record Announcement(String item) {}

    EntryService(JdbcClient jdbc, RestClient http, ApplicationEventPublisher events) {
        this.jdbc = jdbc;
        this.http = http;
        this.events = events;
    }

    @Bean
    static RestClient http() {
        return RestClient.create();
    }

    /** Adds an entry, calls {@code next}, and returns the number of this item's entries that it sees. */
    @PostMapping("/entries/{item}")
    @Transactional
    public int add(
            @PathVariable String item,
            @RequestParam Optional<String> next,
            @RequestParam(defaultValue = "false") boolean fail) {
        insert(item);
        next.ifPresent(
                url -> http.post().uri(url + "/entries/" + item).retrieve().toBodilessEntity());
        if (fail) {
            throw new ResponseStatusException(HttpStatus.UNPROCESSABLE_CONTENT);
        }
        return jdbc.sql("select 1 from entry where item = ?")
                .param(item)
                .query()
                .listOfRows()
                .size();
    }

    @PostMapping("/later/{item}")
    public Callable<Integer> addLater(@PathVariable String item) {
        return () -> insert(item);
    }

    @PostMapping("/locked/{item}")
    public void addUnderLock(@PathVariable String item) {
        GlobalTransactionContext.lock(item);
        insert(item);
    }

    /** Returns 200 although the transaction cannot commit. */
    @PostMapping("/rollback-only/{item}")
    public void addAndSetRollbackOnly(@PathVariable String item) {
        insert(item);
        GlobalTransactionContext.current().orElseThrow().setRollbackOnly("out of stock");
    }

    @PostMapping("/redirect")
    public void redirect(@RequestParam String to, HttpServletResponse response) throws IOException {
        response.sendRedirect(to, HttpStatus.TEMPORARY_REDIRECT.value());
    }

    @PostMapping("/reservations/{item}")
    @TccBranch(name = "reserve", confirm = "confirm", cancel = "cancel")
    @Transactional
    public void reserve(@PathVariable String item) {
        insert(item + " reserved");
    }

    void confirm(String item) {
        insert(item + " confirmed");
    }

    void cancel(String item) {
        insert(item + " cancelled");
    }

    /** Writes nothing, so only an outcome marker represents the call. */
    @PostMapping("/announcements/{item}")
    @Transactional
    public void announce(@PathVariable String item) {
        events.publishEvent(new Announcement(item));
    }

    @TransactionalEventListener
    public void afterCommit(Announcement announcement) {
        announced.add(announcement.item());
    }

    public Set<String> announced() {
        return announced;
    }

    private int insert(String item) {
        return jdbc.sql("insert into entry values (?)").param(item).update();
    }
}
