package dev.concordat.verification.resources;

import org.junit.jupiter.api.BeforeAll;
import java.util.Collections;
import java.util.List;
import dev.concordat.verification.support.Database;
import java.util.ArrayList;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import dev.concordat.participant.spi.ParticipantResource;
import dev.concordat.participant.spi.Enlister;
import dev.concordat.test.spi.ParticipantResourceContract;
import dev.concordat.verification.site.Site;
import org.springframework.context.ConfigurableApplicationContext;
import dev.concordat.participant.internal.resource.ResourceRegistry;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs the SPI's contract against the prepared transactions of PostgreSQL, alternating between two instances. */
class JdbcResourceContractIT extends ParticipantResourceContract<ParticipantResource> {

    private static final Database DATABASE = Site.shared().createDatabase("jdbc_contract");
    private static final List<ConfigurableApplicationContext> INSTANCES = new ArrayList<>();

    private int calls;

    @BeforeAll
    static void start() {
        Site.execute(DATABASE, "create table item (text text)");
        Map<String, String> settings = Applications.settings("jdbc-contract", DATABASE);
        settings.put("concordat.recovery.interval", "100ms");
        settings.put("concordat.recovery.grace", "1h");
        INSTANCES.add(Applications.start(settings));
        INSTANCES.add(Applications.start(settings));
    }

    @AfterAll
    static void stop() {
        INSTANCES.forEach(ConfigurableApplicationContext::close);
    }

    @Override
    protected ParticipantResource instance(Enlister enlister) {
        return INSTANCES.get(calls++ % 2).getBean(ResourceRegistry.class).defaultResource();
    }

    /** The DataSource enlists by itself, in the instance that {@link #instance} returned last. */
    @Override
    protected void work(ParticipantResource resource, String item) {
        ConfigurableApplicationContext context = INSTANCES.get((calls - 1) % 2);
        context.getBean(TransactionTemplate.class)
                .executeWithoutResult(status -> context.getBean(JdbcTemplate.class).update("insert into item values (?)", item));
    }

    @Override
    protected int timesCommitted(String item) {
        return Collections.frequency(Site.query(DATABASE, "select text from item"), item);
    }
}
