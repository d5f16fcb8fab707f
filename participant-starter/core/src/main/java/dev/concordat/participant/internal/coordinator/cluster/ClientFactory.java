package dev.concordat.participant.internal.coordinator.cluster;

import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.coordinator.client.CoordinatorSettings;
import dev.concordat.participant.internal.coordinator.client.NodeSource;
import dev.concordat.participant.internal.coordinator.cluster.ClustersProperties.Entry;
import dev.concordat.participant.internal.coordinator.discovery.NodeSources;
import dev.concordat.participant.internal.spring.settings.ClientBundle;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.participant.internal.spring.settings.TokenFile;
import dev.concordat.participant.internal.spring.settings.TrainingRun;
import dev.concordat.protocol.internal.UserInput;
import dev.concordat.protocol.internal.discovery.ServiceEntry;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.ssl.SslBundles;

/** Creates the client of a coordinator cluster from its properties. */
public final class ClientFactory {

    /** The default cluster's properties. */
    private final Entry defaults;

    private final Timing timing;
    private final NodeSources sources;
    private final ObjectProvider<SslBundles> bundles;
    private final ObjectProvider<ObservationRegistry> observations;

    public ClientFactory(
            Entry defaults,
            Timing timing,
            NodeSources sources,
            ObjectProvider<SslBundles> bundles,
            ObjectProvider<ObservationRegistry> observations) {
        this.defaults = defaults;
        this.timing = timing;
        this.sources = sources;
        this.bundles = bundles;
        this.observations = observations;
    }

    /** The settings of {@link CoordinatorSettings} that all clusters share. */
    public record Timing(
            Duration connectTimeout, Duration requestTimeout, Duration hedgeAfter, boolean awaitsCompletion) {}

    boolean hasService() {
        return defaults.service() != null && !defaults.service().isBlank();
    }

    private List<String> allowedHosts(Entry entry) {
        return Objects.requireNonNullElse(
                entry.allowedHosts(), Objects.requireNonNullElse(defaults.allowedHosts(), List.of()));
    }

    /** Returns the entries of the default service that may be used. Blocks, and throws if the registry is unreachable. */
    List<ServiceEntry> trustedEntries() {
        return sources.trustedEntries(
                ClustersProperties.PREFIX,
                String.valueOf(defaults.service()).strip(),
                allowedHosts(defaults),
                defaults.sslBundle());
    }

    public CoordinatorClient createDefault(String id) {
        return TrainingRun.orSubstitute(() -> connectDefault(id), this::withoutNodes);
    }

    private CoordinatorClient connectDefault(String id) {
        if (!defaults.hasNodes()) {
            throw new InvalidSettingException(
                    "No coordinator is configured, so global transactions cannot be committed.",
                    "Set concordat.coordinator.urls to the URLs of the coordinators, such"
                            + " as http://127.0.0.1:8700, or set concordat.enabled=false, which"
                            + " turns global transactions off and gives up atomicity."
                            + (AotDetector.useGeneratedArtifacts()
                                    ? " With Spring AOT, set that in the build too."
                                    : ""));
        }
        return connect(ClustersProperties.PREFIX, id, defaults);
    }

    /** Every request of this client fails without being sent. */
    private CoordinatorClient withoutNodes() {
        return new CoordinatorClient(
                new CoordinatorSettings(
                        new NodeSource(List.of(), List::of, "this training run"),
                        null,
                        timing.connectTimeout(),
                        timing.requestTimeout(),
                        timing.hedgeAfter(),
                        null,
                        timing.awaitsCompletion()),
                ObservationRegistry.NOOP);
    }

    /**
     * Creates a client, and checks that its nodes are one cluster.
     *
     * @param entry overrides the default cluster's credentials and service
     */
    CoordinatorClient create(String prefix, String id, Entry entry) {
        return TrainingRun.orSubstitute(() -> connect(prefix, id, entry), this::withoutNodes);
    }

    private CoordinatorClient connect(String prefix, String id, Entry entry) {

        String bundle = entry.sslBundle() == null
                ? defaults.sslBundle()
                : entry.sslBundle().strip();
        CoordinatorSettings settings = new CoordinatorSettings(
                sources.of(
                        prefix,
                        id,
                        entry.urls(),
                        entry.hasNodes() ? entry.service() : defaults.service(),
                        allowedHosts(entry),
                        bundle),
                token(prefix, entry),
                timing.connectTimeout(),
                timing.requestTimeout(),
                timing.hedgeAfter(),
                bundle == null ? null : ClientBundle.open(bundles.getIfAvailable(), bundle, prefix + ".ssl-bundle"),
                timing.awaitsCompletion());
        CoordinatorClient client =
                new CoordinatorClient(settings, observations.getIfUnique(() -> ObservationRegistry.NOOP));
        client.checkCluster().ifPresent(conflict -> {
            throw new InvalidSettingException(
                    conflict + ". They could decide one transaction differently.",
                    "List only the nodes of one cluster, or give all nodes the same concordat.raft.members.");
        });
        return client;
    }

    private @Nullable Supplier<String> token(String prefix, Entry entry) {
        String token = entry.token();
        String file = entry.tokenFile();
        return token == null && file == null
                ? TokenFile.clientToken(defaults.token(), defaults.tokenFile())
                : TokenFile.clientToken(
                        prefix + ".token",
                        token == null ? null : UserInput.trim(token),
                        file == null ? null : UserInput.path(file));
    }
}
