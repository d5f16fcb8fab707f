package dev.concordat.verification.benchmark;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.GlobalTransactional;
import dev.concordat.verification.support.Database;
import java.util.Map;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** A subject that updates one row of one database, in a local transaction or as the only branch of a global one. */
final class SingleBranch implements Subject {

    private final Coordinators coordinators;
    private final ConfigurableApplicationContext context;
    private final Bookings bookings;
    private final boolean global;

    private SingleBranch(
            String name, Database database, Coordinators coordinators, boolean global, String... properties) {
        this.coordinators = coordinators;
        this.global = global;
        this.context = new SpringApplicationBuilder(Concordat.Application.class, Bookings.class)
                .web(WebApplicationType.NONE)
                .properties(properties)
                .initializers(beans -> ((GenericApplicationContext) beans)
                        .registerBean("dataSource", HikariDataSource.class, () -> Pools.of(database)))
                .run(
                        "--spring.main.banner-mode=off",
                        "--spring.application.name=" + name,
                        "--concordat.coordinator.urls=" + coordinators.urls());
        this.bookings = context.getBean(Bookings.class);
    }

    static SingleBranch local(Database database, Coordinators coordinators) {
        return new SingleBranch("local", database, coordinators, false, "concordat.enabled=false");
    }

    static SingleBranch onePhase(Database database, Coordinators coordinators) {
        return new SingleBranch("one-phase", database, coordinators, true, "concordat.one-phase-commit=true");
    }

    static SingleBranch twoPhases(String name, Database database, Coordinators coordinators) {
        return new SingleBranch(name, database, coordinators, true);
    }

    /** Writes a new row version with the same balance, so that the balances still sum to zero. */
    static class Bookings {
        private final JdbcTemplate jdbc;

        Bookings(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @Transactional
        public void bookLocally(int account) {
            jdbc.update(Accounts.UPDATE_BALANCE, 0, account);
        }

        @GlobalTransactional
        @Transactional
        public void bookGlobally(int account) {
            jdbc.update(Accounts.UPDATE_BALANCE, 0, account);
        }
    }

    @Override
    public void transfer(int from, int to) {
        if (global) {
            bookings.bookGlobally(from);
        } else {
            bookings.bookLocally(from);
        }
    }

    @Override
    public Map<String, ProcessHandle> processes() {
        return coordinators.processes();
    }

    @Override
    public void close() {
        context.close();
    }
}
