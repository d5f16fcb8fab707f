package dev.concordat.verification.reads;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.verification.site.Deployment;
import dev.concordat.verification.support.Database;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.web.client.RestClient;

/** One instance of a service in this JVM. With a database, it uses JPA with open-in-view and all of Hibernate's caches. */
record WalletService(ConfigurableApplicationContext context, RestClient client) implements AutoCloseable {

    private static final String ALWAYS =
            ".*(concordat|\\.aop\\.|\\.context\\.|\\.jackson\\.|\\.converter\\.|\\.task\\.|boot\\.(restclient|webclient|http\\.client)\\.).*";
    private static final String WITH_DATABASE =
            ".*(\\.(transaction|jdbc|hibernate)\\.auto|\\.tomcat\\.autoconfigure\\.servlet|\\.webmvc\\.autoconfigure\\.(Disp|WebMvcAuto|error)).*";

    @EnableAutoConfiguration
    @EnableCaching
    static class Application {

        @Bean
        CacheManager cacheManager() {
            return new ConcurrentMapCacheManager();
        }
    }

    static WalletService start(
            String name,
            @Nullable Database database,
            boolean consents,
            Map<String, String> coordinators,
            Database... furtherDatabases) {
        Map<String, String> settings = new LinkedHashMap<>(coordinators);
        settings.put("spring.application.name", name);
        settings.put("concordat.participant.snapshots", String.valueOf(consents));
        settings.put("concordat.propagation.hosts", "127.0.0.1");
        settings.put("concordat.await-completion", "30s");
        settings.put(
                "spring.autoconfigure.exclude",
                ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                        .filter(each -> !each.matches(ALWAYS) && !(database != null && each.matches(WITH_DATABASE)))
                        .collect(Collectors.joining(",")));
        SpringApplicationBuilder builder = new SpringApplicationBuilder(Application.class);
        for (Database further : furtherDatabases) {

            builder.initializers((GenericApplicationContext context) ->
                    context.registerBean(further.name(), DataSource.class, () -> pool(further)));
        }
        if (database == null) {
            settings.put("spring.main.web-application-type", "none");
        } else {
            builder.sources(WalletController.class, WalletController.Reads.class);
            settings.put("server.port", "0");
            settings.put("spring.datasource.url", database.url());
            settings.put("spring.datasource.username", database.user());
            settings.put("spring.datasource.password", database.password());
            settings.put("spring.datasource.hikari.minimum-idle", "1");
            settings.put(
                    "spring.jpa.properties.hibernate.cache.region.factory_class", MapRegionFactory.class.getName());
            settings.put("spring.jpa.properties.hibernate.cache.use_query_cache", "true");
        }
        ConfigurableApplicationContext context =
                builder.run(Deployment.arguments(settings).toArray(String[]::new));
        return new WalletService(
                context, context.getBean(RestClient.Builder.class).build());
    }

    private static HikariDataSource pool(Database database) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(database.url());
        pool.setUsername(database.user());
        pool.setPassword(database.password());
        pool.setMinimumIdle(1);
        return pool;
    }

    <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    int port() {
        return context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    long call(WalletService callee, String path) {
        return get(client, callee.port(), path);
    }

    static long get(RestClient client, int port, String path) {
        return client.get()
                .uri("http://127.0.0.1:" + port + "/" + path)
                .retrieve()
                .requiredBody(Long.class);
    }

    @Override
    public void close() {
        context.close();
    }
}
