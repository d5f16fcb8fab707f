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
import dev.concordat.verification.tcc.Seats;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs the SPI's contract against the starter's own resources on PostgreSQL, alternating between two instances. */
@Tag("slow")
class ResourceContractsIT {

    private static final Database DATABASE = SharedServers.shared().createDatabase("contracts");
    private static final List<ConfigurableApplicationContext> INSTANCES = new ArrayList<>();

    @BeforeAll
    static void start() {
        SharedServers.execute(DATABASE, Seats.SCHEMA);
        Map<String, String> settings = Applications.settings("contracts", DATABASE);
        settings.put("concordat.recovery.interval", "100ms");
        settings.put("concordat.recovery.grace", "1h");
        INSTANCES.add(Applications.start(settings, Seats.class));
        INSTANCES.add(Applications.start(settings, Seats.class));
    }

    @AfterAll
    static void stop() {
        INSTANCES.forEach(ConfigurableApplicationContext::close);
    }

    /** The starter's resources enlist by themselves, so the work goes to the instance that was returned last. */
    abstract static class OwnResource extends ParticipantResourceContract<ParticipantResource> {

        private final BranchKey sample;
        private final String effect;
        private int calls;

        OwnResource(String branch, String effect) {
            this.sample =
                    new BranchKey(TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]), new BranchId(branch));
            this.effect = effect;
        }

        @Override
        protected ParticipantResource instance(Enlister enlister) {
            return INSTANCES
                    .get(++calls % 2)
                    .getBean(ResourceRegistry.class)
                    .of(sample)
                    .orElseThrow();
        }

        Seats seats() {
            return INSTANCES.get(calls % 2).getBean(Seats.class);
        }

        @Override
        protected int timesCommitted(String item) {
            return Collections.frequency(
                    SharedServers.query(DATABASE, "select item from effect where text = '" + effect + "'"), item);
        }
    }

    @Nested
    class Jdbc extends OwnResource {

        Jdbc() {
            super("1", "write");
        }

        @Override
        protected void work(ParticipantResource resource, String item) {
            seats().write(item);
        }
    }

    @Nested
    class Tcc extends OwnResource {

        Tcc() {
            super("1.0tcc", "confirm 1");
        }

        @Override
        protected void work(ParticipantResource resource, String item) {
            seats().reserveSeat(item, 1);
        }
    }
}
