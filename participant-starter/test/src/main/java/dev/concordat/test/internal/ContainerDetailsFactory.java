package dev.concordat.test.internal;

import dev.concordat.participant.autoconfigure.ConcordatConnectionDetails;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;
import org.testcontainers.containers.Container;

/** Derives the connection details from a coordinator container that is annotated with {@code @ServiceConnection}. */
final class ContainerDetailsFactory
        extends ContainerConnectionDetailsFactory<Container<?>, ConcordatConnectionDetails> {

    private static final int PORT = 8700;

    ContainerDetailsFactory() {
        super(List.of("concordat", "concordat-coordinator", "concordat/coordinator"));
    }

    @Override
    protected ConcordatConnectionDetails getContainerConnectionDetails(ContainerConnectionSource<Container<?>> source) {
        return new Details(source);
    }

    private static final class Details extends ContainerConnectionDetails<Container<?>>
            implements ConcordatConnectionDetails {

        Details(ContainerConnectionSource<Container<?>> source) {
            super(source);
        }

        @Override
        public List<URI> getUrls() {
            return List.of(URI.create(
                    "http://" + getContainer().getHost() + ":" + getContainer().getMappedPort(PORT)));
        }

        @Override
        public String getClusterId() {
            Map<String, String> variables = getContainer().getEnvMap();
            return variables.getOrDefault(
                    "CONCORDAT_CLUSTERID", variables.getOrDefault("CONCORDAT_CLUSTER_ID", "concordat"));
        }

        @Override
        public @Nullable String getToken() {
            return getContainer().getEnvMap().get("CONCORDAT_SECURITY_TOKEN");
        }
    }
}
