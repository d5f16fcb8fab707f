package dev.concordat.verification.services.app;

import dev.concordat.verification.services.client.DubboCalls;
import dev.concordat.verification.support.Ports;
import org.apache.dubbo.common.constants.CommonConstants;
import org.apache.dubbo.config.ApplicationConfig;
import org.apache.dubbo.config.ProtocolConfig;
import org.apache.dubbo.config.RegistryConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.rpc.model.ApplicationModel;
import org.apache.dubbo.rpc.model.FrameworkModel;
import org.apache.dubbo.rpc.model.ModuleModel;
import org.springframework.context.annotation.Bean;

/** Serves the handlers of {@link Endpoints} over Dubbo, which is configured through its API. */
public final class DubboEndpoints implements AutoCloseable {

    private final FrameworkModel framework = new FrameworkModel();
    private final ApplicationModel application = framework.newApplication();
    private final int port = Ports.free();

    DubboEndpoints(Surroundings surroundings) {
        ApplicationConfig settings = new ApplicationConfig("service-" + port);
        settings.setQosEnable(false);
        // Otherwise the metadata service listens on all interfaces.
        settings.setRegisterMode("interface");
        application.modelEnvironment().getAppConfigMap().put(CommonConstants.SHUTDOWN_WAIT_KEY, "1");
        application.getApplicationConfigManager().setApplication(settings);
        ProtocolConfig protocol = new ProtocolConfig("dubbo", port);
        protocol.setHost(DubboCalls.LOOPBACK);
        ServiceConfig<DubboCalls.Paths> paths = new ServiceConfig<>(application.getDefaultModule());
        paths.setInterface(DubboCalls.Paths.class);
        paths.setRef(new Handlers(surroundings));
        paths.setProtocol(protocol);
        paths.setRegistry(new RegistryConfig(RegistryConfig.NO_AVAILABLE));
        paths.export();
    }

    /** Public for Dubbo's generated invoker. */
    public record Handlers(Surroundings surroundings) implements DubboCalls.Paths {

        @Override
        public String post(String path) {
            try {
                return surroundings
                        .handler(Integer.parseInt(path.substring(path.lastIndexOf('/') + 1)))
                        .call();
            } catch (Exception e) {
                throw new IllegalStateException(e.toString());
            }
        }
    }

    @Bean(destroyMethod = "")
    ModuleModel dubboModule() {
        return application.getDefaultModule();
    }

    public int port() {
        return port;
    }

    @Override
    public void close() {
        framework.destroy();
    }
}
