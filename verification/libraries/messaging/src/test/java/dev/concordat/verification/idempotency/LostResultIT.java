package dev.concordat.verification.idempotency;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.verification.outbox.Shop;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalMySql;
import dev.concordat.verification.support.LocalPostgres;
import dev.concordat.verification.support.TcpRelay;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Silently drops the connection that stores a key's result, while the server keeps its identity and the deadline is far away. */
@Tag("slow")
class LostResultIT {

    private static final GlobalTransactionOptions LONG_SAGA = GlobalTransactionOptions.DEFAULTS
            .withName("once")
            .withIdempotencyKey("a")
            .withSaga()
            .withTimeout(Duration.ofDays(30));

    private final AtomicBoolean hasDropped = new AtomicBoolean();

    @Test
    void theCallFailsAndItsRetryCommitsOnPostgres() {
        try (LocalPostgres server = LocalPostgres.start()) {
            verify(server.port(), server.createDatabase());
        }
    }

    @Test
    void theCallFailsAndItsRetryCommitsOnMariaDb() {
        try (LocalMySql server = LocalMySql.start()) {
            verify(server.port(), server.createDatabase());
        }
    }

    private void verify(int port, Database database) {
        try (InMemoryCoordinator coordinator = new InMemoryCoordinator("concordat");
                TcpRelay relay = TcpRelay.to(TcpRelay.loopback(port), connection -> new DropsFirstResult());
                ConfigurableApplicationContext service = start(relay.route(database), coordinator)) {
            GlobalTransactionTemplate template = service.getBean(GlobalTransactionTemplate.class);

            assertThat(CompletableFuture.supplyAsync(() -> template.execute(LONG_SAGA, saga -> "lost")))
                    .failsWithin(Duration.ofMinutes(1))
                    .withThrowableOfType(ExecutionException.class);

            assertThat(hasDropped).isTrue();
            String retried = template.execute(LONG_SAGA, saga -> "retried");
            assertThat(retried).isEqualTo("retried");
        }
    }

    private final class DropsFirstResult implements TcpRelay.Hook {
        private boolean drops;

        @Override
        public boolean onRequest(byte[] chunk) {
            drops |= new String(chunk, StandardCharsets.ISO_8859_1).contains("set result =")
                    && !hasDropped.getAndSet(true);
            return !drops;
        }
    }

    private static ConfigurableApplicationContext start(Database database, InMemoryCoordinator coordinator) {
        return new SpringApplicationBuilder(Shop.class)
                .run(
                        "--spring.autoconfigure.exclude=" + Shop.JPA,
                        "--spring.main.web-application-type=none",
                        "--spring.datasource.url=" + database.url(),
                        "--spring.datasource.username=" + database.user(),
                        "--spring.datasource.password=" + database.password(),
                        "--concordat.coordinator.urls=" + coordinator.url());
    }
}
