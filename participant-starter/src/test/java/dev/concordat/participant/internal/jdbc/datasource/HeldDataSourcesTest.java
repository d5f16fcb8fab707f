package dev.concordat.participant.internal.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;

import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Whatever a bean writes through is found, whichever library it has it from. */
class HeldDataSourcesTest {

    private static final DataSource SHARED = new DriverManagerDataSource();

    private final DataSource dataSource = new DriverManagerDataSource();

    @Test
    void whatABeanTellsIsFound() {
        assertThat(HeldDataSources.of(new JdbcTemplate(dataSource))).containsExactly(dataSource);
        assertThat(HeldDataSources.of(new Object())).isEmpty();
    }

    /** As jOOQ's DSLContext has it. */
    record Context(Configuration configuration) {}

    record Configuration(Provider connectionProvider) {}

    record Provider(DataSource dataSource) {}

    @Test
    void theSettingsOfALibraryAreFollowed() {
        assertThat(HeldDataSources.of(new Context(new Configuration(new Provider(dataSource)))))
                .containsExactly(dataSource);
    }

    /** As MyBatis' SqlSessionFactory has it. */
    static final class Sessions {

        private final Environment environment = new Environment();

        public Sessions getConfiguration() {
            return this;
        }

        public Environment getEnvironment() {
            return environment;
        }
    }

    static final class Environment {

        public DataSource getDataSource() {
            return SHARED;
        }
    }

    @Test
    void gettersOfALibraryAreFollowed() {
        assertThat(HeldDataSources.of(new Sessions())).containsExactly(SHARED);
    }

    static class Repository {

        static final DataSource OF_THE_CLASS = SHARED;

        final Object template;
        final JdbcTemplate jdbc;
        final NamedParameterJdbcTemplate named;
        final JdbcClient client;

        Repository(DataSource dataSource) {
            jdbc = new JdbcTemplate(dataSource);
            template = jdbc;
            named = new NamedParameterJdbcTemplate(dataSource);
            client = JdbcClient.create(dataSource);
        }

        String name() {
            return "repository";
        }
    }

    static final class Orders extends Repository {

        final DataSource own;

        Orders(DataSource inherited, DataSource own) {
            super(inherited);
            this.own = own;
        }
    }

    @Test
    void theFieldsOfAnApplicationsClassAreLookedInto() {
        assertThat(HeldDataSources.of(new Orders(dataSource, SHARED)))
                .containsExactly(SHARED, dataSource, dataSource, dataSource);
    }

    @Test
    void behindAProxyAreTheFieldsOfItsTarget() {
        ProxyFactory proxies = new ProxyFactory(new Repository(dataSource));
        proxies.setProxyTargetClass(true);

        assertThat(HeldDataSources.of(proxies.getProxy())).hasSize(3).containsOnly(dataSource);
    }

    @SuppressWarnings("DoNotCallSuggester") // the starter must bear it when it does
    static final class Silent {

        public DataSource getDataSource() {
            throw new IllegalStateException("not started");
        }
    }

    @SuppressWarnings("DoNotCallSuggester") // the starter must not
    static final class Factory {

        @Bean
        public DataSource getDataSource() {
            throw new AssertionError("this would make another one");
        }
    }

    @Test
    void whoDoesNotTellHasNone() {
        assertThat(HeldDataSources.of(new Silent())).isEmpty();
        assertThat(HeldDataSources.of(new Factory())).isEmpty();
    }
}
