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

/** Tests finding the DataSources that a bean writes through, whichever library holds them. */
class DataSourceFinderTest {

    private static final DataSource SHARED = new DriverManagerDataSource();

    private final DataSource dataSource = new DriverManagerDataSource();

    @Test
    void findsTheDataSourceThatABeanExposes() {
        assertThat(DataSourceFinder.of(new JdbcTemplate(dataSource))).containsExactly(dataSource);
        assertThat(DataSourceFinder.of(new Object())).isEmpty();
    }

    /** Mirrors the structure of jOOQ's DSLContext. */
    record Context(Configuration configuration) {}

    record Configuration(Provider connectionProvider) {}

    record Provider(DataSource dataSource) {}

    @Test
    void followsTheConfigurationOfALibrary() {
        assertThat(DataSourceFinder.of(new Context(new Configuration(new Provider(dataSource)))))
                .containsExactly(dataSource);
    }

    /** Mirrors the structure of MyBatis' SqlSessionFactory. */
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
        assertThat(DataSourceFinder.of(new Sessions())).containsExactly(SHARED);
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
    void inspectsTheFieldsOfAnApplicationClass() {
        assertThat(DataSourceFinder.of(new Orders(dataSource, SHARED)))
                .containsExactly(SHARED, dataSource, dataSource, dataSource);
    }

    @Test
    void inspectsTheFieldsOfAProxysTarget() {
        ProxyFactory proxies = new ProxyFactory(new Repository(dataSource));
        proxies.setProxyTargetClass(true);

        assertThat(DataSourceFinder.of(proxies.getProxy())).hasSize(3).containsOnly(dataSource);
    }

    @SuppressWarnings("DoNotCallSuggester") // the starter must tolerate the exception
    static final class Silent {

        public DataSource getDataSource() {
            throw new IllegalStateException("not started");
        }
    }

    @SuppressWarnings("DoNotCallSuggester") // the starter must not call it
    static final class Factory {

        @Bean
        public DataSource getDataSource() {
            throw new AssertionError("this would make another one");
        }
    }

    @Test
    void ignoresFailingGettersAndBeanMethods() {
        assertThat(DataSourceFinder.of(new Silent())).isEmpty();
        assertThat(DataSourceFinder.of(new Factory())).isEmpty();
    }
}
