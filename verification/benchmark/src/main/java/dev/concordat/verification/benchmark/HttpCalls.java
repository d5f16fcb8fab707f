package dev.concordat.verification.benchmark;

import dev.concordat.participant.GlobalTransactionOptions;
import java.util.Objects;
import dev.concordat.participant.GlobalTransactionTemplate;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.HttpComponentsClientHttpRequestFactoryBuilder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.web.client.RestClient;

/**
 * A subject that calls both banks over HTTP, with or without a global transaction, using the same services and client.
 */
final class HttpCalls implements Subject {

    private static final int MAX_CALLERS = 64;

    private final Services services;
    private final Coordinators coordinators;
    private final Kind kind;
    private final ConfigurableApplicationContext context;
    private final GlobalTransactionTemplate globalTemplate;
    private final RestClient rest;

    /** How the banks book a transfer. */
    enum Kind {
        /** Without a global transaction. */
        LOCAL("/accounts/"),
        PREPARED("/accounts/"),
        /** As TCC branches without a confirm handler. */
        COMPENSATED("/compensated/"),
        /** As TCC branches whose confirm handler updates the row again. */
        CONFIRMED("/confirmed/");

        private final String path;

        Kind(String path) {
            this.path = path;
        }
    }

    /**
     * Starts the caller. The services and coordinators are shared, and their creator closes them.
     *
     * @param properties the caller's properties, as {@code name=value}
     */
    HttpCalls(Services services, Coordinators coordinators, Kind kind, String... properties) {
        this.services = services;
        this.coordinators = coordinators;
        this.kind = kind;
        this.context = new SpringApplicationBuilder(Caller.class)
                .web(WebApplicationType.NONE)
                .properties(properties)
                .run(
                        "--spring.main.banner-mode=off",
                        "--spring.application.name=caller",
                        "--concordat.coordinator.urls=" + coordinators.urls());
        this.globalTemplate = context.getBean(GlobalTransactionTemplate.class);
        this.rest = context.getBean(RestClient.Builder.class).build();
    }

    static HttpCalls local(Services services, Coordinators coordinators) {
        return new HttpCalls(services, coordinators, Kind.LOCAL);
    }

    static HttpCalls prepared(Services services, Coordinators coordinators) {
        return new HttpCalls(services, coordinators, Kind.PREPARED);
    }

    /** The initiating application, which has no database. */
    @SpringBootConfiguration
    @EnableAutoConfiguration(exclude = DataSourceAutoConfiguration.class)
    static class Caller {

        /** Enlarges the HTTP pool. With the default of five connections per service, most callers would wait. */
        @Bean
        HttpComponentsClientHttpRequestFactoryBuilder connections() {
            return ClientHttpRequestFactoryBuilder.httpComponents()
                    .withConnectionManagerCustomizer(
                            manager -> manager.setMaxConnPerRoute(MAX_CALLERS).setMaxConnTotal(2 * MAX_CALLERS));
        }
    }

    @Override
    public void transfer(int from, int to) {
        if (kind != Kind.LOCAL) {
            globalTemplate.execute(transaction -> callBothBanks(from, to));
        } else {
            callBothBanks(from, to);
        }
    }

    /** Returns the sum of both banks' balances from one snapshot of the named participants. */
    long consistentTotal(String... participants) {
        return globalTemplate.execute(
                GlobalTransactionOptions.DEFAULTS.withSnapshot(participants),
                transaction -> total(services.first()) + total(services.second()));
    }

    private long total(URI bank) {
        return Objects.requireNonNull(rest.get().uri(bank.resolve("/total")).retrieve().body(Long.class));
    }

    private boolean callBothBanks(int from, int to) {
        updateBalance(services.first(), from, -1);
        updateBalance(services.second(), to, 1);
        return true;
    }

    private void updateBalance(URI bank, int account, int amount) {
        rest.post()
                .uri(bank.resolve(kind.path + account + "/" + amount))
                .retrieve()
                .toBodilessEntity();
    }

    @Override
    public Map<String, ProcessHandle> processes() {
        Map<String, ProcessHandle> all = new TreeMap<>(services.processes());
        all.putAll(coordinators.processes());
        return all;
    }

    @Override
    public List<URI> coordinators() {
        return kind == Kind.LOCAL ? List.of() : coordinators.addresses();
    }

    @Override
    public void close() {
        context.close();
    }
}
