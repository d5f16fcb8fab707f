package dev.concordat.verification.deployments;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.ProcessReaper;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.util.ClassUtils;

/** Tests the starter's check of its coordinator URLs against real nodes. */
@Tag("slow")
class SplitClusterIT {

    private static final String CONFIGURATION = "dev.concordat.participant.autoconfigure.ConcordatAutoConfiguration";

    private final URI shared = SharedServers.shared().coordinator();

    @Test
    void startupFailsIfEachNodeIsAClusterOfItsOwn(@TempDir Path data) {
        try (ProcessReaper leash = ProcessReaper.start(data)) {
            JavaProcess other = SharedServers.loneCoordinator("second-cluster", data, leash);
            other.start();
            other.awaitReady();

            serviceWith(shared + "," + other.url())
                    .run(context -> assertThat(context)
                            .getFailure()
                            .rootCause()
                            .hasMessageContainingAll(
                                    shared.toString(), other.url().toString(), "are not one cluster"));
        }
    }

    @Test
    void oneNodeMayBeListedUnderTwoNames() {
        serviceWith(shared + ",http://localhost:" + shared.getPort())
                .run(context -> assertThat(context).hasNotFailed());
    }

    private static ApplicationContextRunner serviceWith(String urls) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(ClassUtils.resolveClassName(CONFIGURATION, null)))
                .withPropertyValues(
                        "spring.application.name=shop",
                        "concordat.propagation.accept-unsigned=true",
                        "concordat.coordinator.urls=" + urls);
    }
}
