package dev.concordat.verification.support;

import java.util.List;
import java.util.stream.Stream;

/** The software layer to which a CPU sample is attributed. If a class matches two layers, the first one wins. */
enum Layer {
    RULES("Concordat: rules and state", "dev.concordat.coordinator.transaction.", "org.pcollections."),
    LOG("Concordat: entries and their codec", "dev.concordat.coordinator.log.", "com.google.protobuf."),
    DELIVERY("Concordat: delivery", "dev.concordat.coordinator.dispatch.", "io.github.resilience4j."),
    REQUESTS("Concordat: requests and answers", "dev.concordat.coordinator."),
    STARTER("Concordat: starter", "dev.concordat.participant."),
    GRPC("gRPC, between nodes", "org.apache.ratis.thirdparty.io.", "org.apache.ratis.grpc."),
    RATIS("Ratis, with its writes and flushes", "org.apache.ratis."),
    PEERS("Narayana or Atomikos", "com.arjuna.", "com.atomikos."),
    JDBC("JDBC driver and pool", "org.postgresql.", "com.zaxxer."),
    SERVER("HTTP server", "org.apache.catalina.", "org.apache.coyote.", "org.apache.tomcat."),
    CLIENT("HTTP clients", "org.apache.hc.", "jdk.internal.net.http."),
    JSON("JSON", "tools.jackson."),
    SPRING("Spring and Micrometer", "org.springframework.", "io.micrometer."),
    THREADS("none of these: pools, pollers, timers");

    private final String title;

    @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list.
    private final List<String> packages;

    Layer(String title, String... packages) {
        this.title = title;
        this.packages = List.of(packages);
    }

    String title() {
        return title;
    }

    /**
     * Returns the layer of the innermost class that has one, so JDK and kernel time is attributed to the calling layer.
     *
     * @param classes the classes of a stack trace, innermost first
     */
    static Layer of(Stream<String> classes) {
        return classes.flatMap(name -> Stream.of(values()).filter(layer -> layer.has(name)))
                .findFirst()
                .orElse(THREADS);
    }

    private boolean has(String name) {
        return packages.stream().anyMatch(name::startsWith);
    }
}
