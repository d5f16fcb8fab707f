package dev.concordat.verification.kit;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.annotation.DirtiesContext;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;

/** Uses {@code @ServiceConnection} on the coordinator's image, which {@code .ci/containers} builds. */
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.NONE, properties = "spring.application.name=shop")
@DirtiesContext
@EnabledIfSystemProperty(named = "test.coordinator-image", matches = ".+")
class CoordinatorImageIT extends Shop.OnPostgres {

    @ServiceConnection(name = "concordat")
    static final GenericContainer<?> COORDINATOR = new GenericContainer<>(
                    System.getProperty("test.coordinator-image", "concordat-coordinator"))
            .withEnv("SERVER_ADDRESS", "0.0.0.0")
            .withEnv("CONCORDAT_SECURITY_TOKEN", "token-of-the-image-test")
            .withEnv("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1")
            .withExposedPorts(8700)
            .waitingFor(Wait.forHttp("/actuator/health/readiness").withStartupTimeout(Duration.ofMinutes(4)));

    @Test
    void commitsThroughTheContainer(@Autowired Shop.Orders orders, @Autowired JdbcClient jdbc) {
        orders.place("desk", () -> {});

        await().until(() -> orders.has("desk") && orders.prepared() == 0);
        jdbc.sql("delete from orders").update();
    }
}
