package dev.concordat.participant.autoconfigure;

import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;

/**
 * The connection to the coordinators. A bean of this type, such as one from {@code @ServiceConnection}, replaces the
 * properties {@code concordat.coordinator.urls}, {@code token}, {@code token-file} and {@code ssl-bundle}.
 */
public interface ConcordatConnectionDetails extends ConnectionDetails {

    /** Returns the base URLs of the coordinator nodes. */
    List<URI> getUrls();

    /** Returns the cluster id, or null to use {@code concordat.cluster-id}. */
    default @Nullable String getClusterId() {
        return null;
    }

    /** Returns the bearer token for the coordinators, or null to send none. */
    default @Nullable String getToken() {
        return null;
    }

    /** Returns the name of the SSL bundle for HTTPS, or null for the JVM's default trust. */
    default @Nullable String getSslBundleName() {
        return null;
    }
}
