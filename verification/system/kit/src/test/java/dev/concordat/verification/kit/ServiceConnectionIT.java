package dev.concordat.verification.kit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.annotation.DirtiesContext;
import org.testcontainers.containers.GenericContainer;

@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.NONE, properties = "spring.application.name=shop")
@DirtiesContext
@Tag("slow")
class ServiceConnectionIT extends Shop.OnPostgres {

    @ServiceConnection
    static final GenericContainer<?> COORDINATOR = new ProcessAsContainer()
            .withEnv("CONCORDAT_CLUSTERID", RealCoordinator.CLUSTER)
            .withEnv("CONCORDAT_SECURITY_TOKEN", RealCoordinator.TOKEN);

    @Test
    void takesUrlClusterAndTokenFromTheContainer(@Autowired Shop.Orders orders, @Autowired JdbcClient jdbc) {
        orders.place("lamp", () -> {});

        await().until(() -> orders.has("lamp"));
        jdbc.sql("delete from orders").update();
    }

    /** Presents the coordinator process as a running container, so that the test needs no container engine. */
    private static final class ProcessAsContainer extends GenericContainer<ProcessAsContainer> {
        private static final String IMAGE = "concordat-coordinator:latest";

        ProcessAsContainer() {
            super(IMAGE);
        }

        @Override
        public String getDockerImageName() {
            return IMAGE;
        }

        @Override
        public void start() {}

        @Override
        public boolean isRunning() {
            return true;
        }

        @Override
        public String getHost() {
            return RealCoordinator.URL.getHost();
        }

        @Override
        public Integer getMappedPort(int port) {
            assertThat(port).isEqualTo(8700);
            return RealCoordinator.URL.getPort();
        }
    }
}
