package dev.concordat.verification.boot35.dubbo;

import dev.concordat.verification.support.Ports;
import java.util.concurrent.CompletableFuture;
import org.apache.dubbo.common.constants.CommonConstants;
import org.apache.dubbo.common.stream.StreamObserver;
import org.apache.dubbo.config.ApplicationConfig;
import org.apache.dubbo.config.ProtocolConfig;
import org.apache.dubbo.config.RegistryConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.rpc.model.ApplicationModel;
import org.apache.dubbo.rpc.model.FrameworkModel;

/** A provider without a Spring context, in which the starter's filters are as good as absent. It forwards what it cannot answer. */
final class Facade implements Stock, AutoCloseable {

    private final int port = Ports.free();
    private final FrameworkModel framework = new FrameworkModel();
    private final Stock next;

    Facade(String nextUrl) {
        ApplicationModel application = framework.newApplication();
        ApplicationConfig settings = new ApplicationConfig("facade");
        settings.setQosEnable(false);
        // Otherwise the metadata service listens on all interfaces.
        settings.setRegisterMode("interface");
        application.modelEnvironment().getAppConfigMap().put(CommonConstants.SHUTDOWN_WAIT_KEY, "1");
        application.getApplicationConfigManager().setApplication(settings);
        ProtocolConfig protocol = new ProtocolConfig("dubbo", port);
        protocol.setHost(Node.LOOPBACK);
        ServiceConfig<Stock> service = new ServiceConfig<>(application.getDefaultModule());
        service.setInterface(Stock.class);
        service.setRef(this);
        service.setProtocol(protocol);
        service.setRegistry(new RegistryConfig(RegistryConfig.NO_AVAILABLE));
        service.export();
        next = Node.refer(application.getDefaultModule(), nextUrl, "timeout", "60000");
    }

    String url() {
        return "dubbo://" + Node.LOOPBACK + ":" + port;
    }

    @Override
    public String add(String request) {
        return request.equals("ping") ? "pong" : next.add(request);
    }

    @Override
    public CompletableFuture<String> addLater(String request) {
        return next.addLater(request);
    }

    @Override
    public String addUnique(String request) {
        return next.addUnique(request);
    }

    @Override
    public void watch(String request, StreamObserver<String> response) {
        next.watch(request, response);
    }

    @Override
    public void close() {
        framework.destroy();
    }
}
