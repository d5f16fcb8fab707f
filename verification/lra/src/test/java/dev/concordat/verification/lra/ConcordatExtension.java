package dev.concordat.verification.lra;

import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.Ports;
import org.eclipse.microprofile.lra.tck.service.spi.LRARecoveryService;
import org.jboss.arquillian.container.test.spi.client.deployment.ApplicationArchiveProcessor;
import org.jboss.arquillian.core.spi.LoadableExtension;
import org.jboss.arquillian.test.spi.TestClass;
import org.jboss.shrinkwrap.api.Archive;
import org.jboss.shrinkwrap.api.spec.WebArchive;

/** Points each Arquillian deployment at the cluster, and adds the classes that the TCK expects from an implementation. */
public final class ConcordatExtension implements LoadableExtension, ApplicationArchiveProcessor {

    @Override
    public void register(ExtensionBuilder builder) {
        builder.service(ApplicationArchiveProcessor.class, ConcordatExtension.class);
    }

    @Override
    public void process(Archive<?> archive, TestClass test) {
        System.setProperty("quarkus.lra.coordinator-url", CoordinatorCluster.INSTANCE.url() + "/lra-coordinator");
        System.getProperties().putIfAbsent("quarkus.http.test-port", String.valueOf(Ports.free()));
        archive.as(WebArchive.class)
                .addClasses(DeploymentUrl.class, RecoveryService.class, Requests.class, Http.class)
                .addAsServiceProvider(LRARecoveryService.class, RecoveryService.class);
    }
}
