package dev.concordat.test;

import dev.concordat.test.internal.DevelopmentConfiguration;
import org.springframework.context.annotation.Import;

/**
 * Runs the in-memory coordinator inside a service on a developer's machine. Import it in the class that {@code mvn
 * spring-boot:test-run} starts:
 *
 * <pre>{@code
 * SpringApplication.from(OrdersApplication::main).with(DevelopmentCoordinator.class).run(arguments);
 * }</pre>
 *
 * <p>It listens on 127.0.0.1, at the port of a loopback URL in {@code concordat.coordinator.urls}, or else at 8700. Services with this
 * import share one coordinator and one secret. The coordinator stores nothing, so its end can leave a transaction partly committed.
 */
@Import(DevelopmentConfiguration.class)
public final class DevelopmentCoordinator {

    DevelopmentCoordinator() {}
}
