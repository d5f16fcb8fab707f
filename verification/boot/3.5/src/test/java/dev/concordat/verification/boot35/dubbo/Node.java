package dev.concordat.verification.boot35.dubbo;

import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.Ports;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.dubbo.common.utils.CollectionUtils;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.spring.context.DubboSpringInitCustomizerHolder;
import org.apache.dubbo.rpc.model.FrameworkModel;
import org.apache.dubbo.rpc.model.ModuleModel;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.simple.JdbcClient;

/** One application that provides {@link Stock} over both protocols. It has its own Dubbo framework, as a process would. */
final class Node implements AutoCloseable {

    /** 127.0.0.1 as one number. Dubbo replaces {@code localhost} and hosts that start with 127 by other interfaces. */
    static final String LOOPBACK = "2130706433";

    private static final String UNUSED = ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
            .filter(name -> !name.matches("dev\\.concordat\\.participant\\..*|org\\.apache\\.dubbo\\..*"
                    + "|.*\\.(Aop|TaskExecution|Jackson|DataSource|DataSourceTransactionManager|JdbcTemplate|JdbcClient"
                    + "|Transaction|PropertyPlaceholder)AutoConfiguration"))
            .collect(Collectors.joining(","));

    private final Map<String, Integer> ports = Map.of("dubbo", Ports.free(), "tri", Ports.free());
    private final FrameworkModel framework = new FrameworkModel();
    private final Map<String, Stock> references = new HashMap<>();
    private final ConfigurableApplicationContext context;

    @EnableAutoConfiguration
    static class Application {}

    Node(String name, Database database, URI coordinator, Class<?> beans, String... properties) {
        DubboSpringInitCustomizerHolder.get()
                .addCustomizer(
                        dubbo -> dubbo.setModuleModel(framework.newApplication().getDefaultModule()));
        SpringApplicationBuilder builder = new SpringApplicationBuilder(Application.class, beans)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(
                        "spring.application.name=" + name,
                        "spring.autoconfigure.exclude=" + UNUSED,
                        "spring.main.banner-mode=off",
                        "spring.datasource.url=" + database.url(),
                        "spring.datasource.username=" + database.user(),
                        "spring.datasource.password=" + database.password(),
                        "concordat.coordinator.urls=" + coordinator,
                        "concordat.await-completion=1m",
                        "concordat.participant.snapshots=true",
                        "concordat.participant.writes-outside=allow",
                        "concordat.recovery.grace=200ms",
                        "concordat.recovery.interval=500ms",
                        "dubbo.application.qos-enable=false",
                        "dubbo.application.register-mode=interface",
                        "dubbo.service.shutdown.wait=1",
                        "dubbo.registry.address=N/A",
                        "dubbo.consumer.timeout=60000",
                        "dubbo.scan.base-packages=" + Node.class.getPackageName())
                .properties(properties);
        ports.forEach((protocol, port) -> builder.properties(
                "dubbo.protocols." + protocol + ".name=" + protocol,
                "dubbo.protocols." + protocol + ".host=" + LOOPBACK,
                "dubbo.protocols." + protocol + ".port=" + port));
        context = builder.run();
        bean(JdbcClient.class)
                .sql("create table if not exists items (name text)")
                .update();
    }

    <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    <T> T bean(String name, Class<T> type) {
        return context.getBean(name, type);
    }

    String url(String protocol) {
        return protocol + "://" + LOOPBACK + ":" + ports.get(protocol);
    }

    /** Returns a reference of this application, configured through Dubbo's API with pairs of URL parameters. */
    Stock refer(String url, String... parameters) {
        return references.computeIfAbsent(
                url + List.of(parameters), key -> refer(bean(ModuleModel.class), url, parameters));
    }

    static Stock refer(ModuleModel module, String url, String... parameters) {
        ReferenceConfig<Stock> reference = new ReferenceConfig<>(module);
        reference.setInterface(Stock.class);
        reference.setUrl(url);
        reference.setParameters(CollectionUtils.toStringMap(parameters));
        reference.setCheck(!"false".equals(reference.getParameters().get("check")));
        return reference.get();
    }

    @Override
    public void close() {
        context.close();
        framework.destroy();
    }
}
