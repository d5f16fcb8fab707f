package dev.concordat.verification.width.app;

import org.apache.dubbo.config.ApplicationConfig;
import org.apache.dubbo.config.ProtocolConfig;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.RegistryConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.rpc.model.ApplicationModel;
import org.apache.dubbo.rpc.model.FrameworkModel;
import org.apache.dubbo.rpc.model.ModuleModel;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;

/** Configures Dubbo through its API, without a registry. */
public final class Dubbo {

    /** 127.0.0.1 as one number. Dubbo replaces {@code localhost} and hosts that start with 127 by other interfaces. */
    private static final String LOOPBACK = "2130706433";

    private final ApplicationModel application = new FrameworkModel().newApplication();

    /** The callee's service. */
    public interface Work {
        String handle(String request);
    }

    Dubbo(@Value("${spring.application.name}") String name) {
        ApplicationConfig settings = new ApplicationConfig(name);
        settings.setQosEnable(false);
        // Otherwise the metadata service listens on all interfaces.
        settings.setRegisterMode("interface");
        application.getApplicationConfigManager().setApplication(settings);
    }

    @Bean(destroyMethod = "")
    ModuleModel dubboModule() {
        return application.getDefaultModule();
    }

    void export(Work work, int port) {
        ProtocolConfig protocol = new ProtocolConfig("dubbo", port);
        protocol.setHost(LOOPBACK);
        ServiceConfig<Work> service = new ServiceConfig<>(application.getDefaultModule());
        service.setInterface(Work.class);
        service.setRef(work);
        service.setProtocol(protocol);
        service.setRegistry(new RegistryConfig(RegistryConfig.NO_AVAILABLE));
        service.export();
    }

    Work refer(int port) {
        ReferenceConfig<Work> reference = new ReferenceConfig<>(application.getDefaultModule());
        reference.setInterface(Work.class);
        reference.setUrl("dubbo://" + LOOPBACK + ":" + port);
        reference.setTimeout(15_000);
        return reference.get();
    }
}
