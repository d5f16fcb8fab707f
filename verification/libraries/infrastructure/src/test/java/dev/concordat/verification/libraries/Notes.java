package dev.concordat.verification.libraries;

import dev.concordat.participant.GlobalTransactional;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.modulith.events.ApplicationModuleListener;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** The application's own writes. It is public because JobRunr calls it by reflection. */
@Component
public class Notes {

    private final JdbcTemplate jdbc;

    record Requested(String id) {}

    Notes(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    @Transactional
    public void add(String id) {
        jdbc.update("insert into note values (?)", id);
    }

    @ApplicationModuleListener
    void onRequest(Requested event) {
        add(event.id());
    }

    @GlobalTransactional
    @CacheEvict(cacheNames = "notes", key = "#id")
    void evictAround(String id, Runnable work) {
        work.run();
    }
}
