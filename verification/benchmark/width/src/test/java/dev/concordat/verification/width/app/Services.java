package dev.concordat.verification.width.app;

import java.util.concurrent.atomic.AtomicLong;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.util.ClassUtils;

/** Starts a caller and a callee, each with its own database. They share a JVM, so that their code is compiled once. */
@EnableAutoConfiguration
@Import({Store.class, Events.class, Dubbo.class})
public class Services {

    static final boolean HAS_STARTER = ClassUtils.isPresent("dev.concordat.participant.GlobalTransactional", null);

    /** The number of listeners, messages and confirm handlers that have yet to run or arrive. */
    static final class Pending {
        final AtomicLong count = new AtomicLong();
    }

    public static void main(String[] arguments) {
        Pending pending = new Pending();
        ConfigurableApplicationContext callee = service("callee", pending)
                .sources(Callee.class)
                .properties("server.port=0", "concordat.participant.snapshots=true")
                .run();
        service("caller", pending)
                .sources(Runs.class, Cases.class, Clients.class, Methods.class, PlainCaller.class, Messages.class)
                .properties(
                        "server.port=${caller.port}",
                        "callee.http=http://127.0.0.1:"
                                + callee.getEnvironment().getProperty("local.server.port") + "/work",
                        "callee.grpc=" + callee.getBean(Callee.class).grpcPort(),
                        "callee.dubbo=" + callee.getBean(Callee.class).dubboPort())
                .run();
    }

    private static SpringApplicationBuilder service(String name, Pending pending) {
        return new SpringApplicationBuilder(Services.class)
                .initializers((GenericApplicationContext context) -> context.registerBean(Pending.class, () -> pending))
                .properties(
                        "spring.application.name=" + name,
                        "spring.datasource.url=${" + name + ".url}",
                        "spring.datasource.username=${" + name + ".user}",
                        "spring.datasource.password=${" + name + ".password}",
                        "spring.jpa.open-in-view=false",
                        "server.address=127.0.0.1",
                        "logging.level.root=warn");
    }
}
