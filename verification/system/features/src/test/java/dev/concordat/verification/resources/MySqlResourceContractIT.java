package dev.concordat.verification.resources;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.resource.ResourceRegistry;
import dev.concordat.participant.spi.Enlister;
import dev.concordat.participant.spi.ParticipantResource;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import dev.concordat.test.spi.ParticipantResourceContract;
import dev.concordat.verification.site.Applications;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlDriver;
import dev.concordat.verification.support.MySqlServer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs the SPI's contract against XA transactions, alternating between two instances that use different drivers. */
@Tag("slow")
@Tag("mysql")
class MySqlResourceContractIT extends ParticipantResourceContract<ParticipantResource> {

    private static final Database DATABASE = MySqlServer.shared().createDatabase();
    private static final BranchKey UNTAGGED =
            new BranchKey(TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]), new BranchId("1"));
    private static final List<ConfigurableApplicationContext> INSTANCES = new ArrayList<>();

    private int calls;

    @BeforeAll
    static void start() {
        SharedServers.execute(DATABASE, "create table item (text varchar(64))");
        for (MySqlDriver driver : MySqlDriver.values()) {
            Map<String, String> settings = Applications.settings("mysql-contract", driver.of(DATABASE));
            settings.put("concordat.recovery.interval", "100ms");
            settings.put("concordat.recovery.grace", "1h");
            INSTANCES.add(Applications.start(settings));
        }
    }

    @AfterAll
    static void stop() {
        INSTANCES.forEach(ConfigurableApplicationContext::close);
    }

    @Override
    protected ParticipantResource instance(Enlister enlister) {
        return INSTANCES
                .get(++calls % 2)
                .getBean(ResourceRegistry.class)
                .of(UNTAGGED)
                .orElseThrow();
    }

    /** The DataSource enlists by itself, so the work goes to the instance that was returned last. */
    @Override
    protected void work(ParticipantResource resource, String item) {
        ConfigurableApplicationContext context = INSTANCES.get(calls % 2);
        context.getBean(TransactionTemplate.class)
                .executeWithoutResult(
                        status -> context.getBean(JdbcTemplate.class).update("insert into item values (?)", item));
    }

    @Override
    protected int timesCommitted(String item) {
        return Collections.frequency(SharedServers.query(DATABASE, "select text from item"), item);
    }
}
