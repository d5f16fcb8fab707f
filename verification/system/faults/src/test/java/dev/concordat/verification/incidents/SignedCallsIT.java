package dev.concordat.verification.incidents;

import static dev.concordat.verification.incidents.ScriptServices.isLocked;
import static dev.concordat.verification.incidents.ScriptServices.withItems;
import static dev.concordat.verification.incidents.ScriptServices.writes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which callers can put a request into a transaction. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SignedCallsIT {

    private final SharedServers servers = SharedServers.shared();
    private final ScriptServices services = new ScriptServices(servers.coordinator());
    private final Database orderRows = withItems(servers.createDatabase("signed_orders"));
    private final Database stockRows = withItems(servers.createDatabase("signed_stock"));
    private final JavaProcess orders =
            services.start(orderRows, Map.of("concordat.propagation.accept-unsigned", "true"));
    private final JavaProcess stock = services.start(stockRows, Map.of());

    SignedCallsIT() throws IOException {}

    @BeforeAll
    void start() {
        Stream.of(orders, stock).forEach(ServiceProcess::awaitReady);
    }

    @AfterAll
    void stop() {
        services.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "timeout=60000",
                "saga-timeout=60000",
                "timeout=60000;prepare=on-request;held-by=\"signed-stock/other\""
            })
    void handWrittenContextIsRefusedAndLocksNothing(String parameters) {
        assertThat(write(stock, 1, TransactionHeader.NAME, context(Duration.ZERO, parameters)))
                .contains("invalid-signature", "403");
        assertThat(isLocked(stockRows, 1)).isFalse();
        assertThat(writes(stockRows, 1)).isZero();
        assertThat(stock.log()).content().contains("Refused a call").doesNotContain(ScriptServices.SECRET);
    }

    @Test
    void requestWithoutAContextIsUnaffected() {
        assertThat(write(stock, 2, "Accept", "*/*")).isEmpty();
        assertThat(writes(stockRows, 2)).isOne();
    }

    @Test
    void idOverAnHourAheadIsRefusedWhereUnsignedCallsAreAccepted() {
        assertThat(write(orders, 3, TransactionHeader.NAME, context(Duration.ofMinutes(70), "timeout=60000")))
                .contains("id-from-the-future");
        assertThat(isLocked(orderRows, 3)).isFalse();
    }

    @Test
    void unlistedHostGetsNoSignatureAndTheCallerIsToldToListIt() {
        assertThat(services.run(
                                orders,
                                "read",
                                "try-get http://localhost:" + stock.url().getPort() + "/paused")
                        .join())
                .contains("unlisted-host", "has no signature", "concordat.propagation.hosts");
    }

    private static String context(Duration ahead, String parameters) {
        return "\"" + TransactionId.of(Instant.now().plus(ahead).toEpochMilli(), new byte[TransactionId.RANDOM_BYTES])
                + "\";branch=\"1\";" + parameters;
    }

    private String write(JavaProcess service, int row, String header, String value) {
        return services.postWithHeader(service.url().resolve("/rows/" + row), header, value)
                .join();
    }
}
