package dev.concordat.participant.onephase;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.spi.OutcomeListener;
import dev.concordat.participant.testapp.Letter;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.verification.support.Database;
import jakarta.persistence.EntityManagerFactory;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** A service with one database and one-phase commit, which writes by JDBC and JPA. */
@EnableAutoConfiguration
@Import(OnePhaseApplication.Methods.class)
class OnePhaseApplication {

    private static final String USED =
            ".*(concordat|\\.jackson\\.|\\.context\\.|\\.aop\\.|\\.(DataSource|JdbcTemplate|Transaction)AutoConfiguration).*";

    final Set<BranchKey> committed = ConcurrentHashMap.newKeySet();

    static ConfigurableApplicationContext start(StubCoordinator coordinator, Database database, String url) {
        String excluded = ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                .filter(name -> !name.matches(USED))
                .collect(Collectors.joining(","));
        return new SpringApplicationBuilder(OnePhaseApplication.class)
                .web(WebApplicationType.NONE)
                .run(
                        "--spring.main.banner-mode=off",
                        "--spring.application.name=letters",
                        "--spring.autoconfigure.exclude=" + excluded,
                        "--spring.datasource.url=" + url,
                        "--spring.datasource.username=" + database.user(),
                        "--spring.datasource.password=" + database.password(),
                        "--spring.datasource.hikari.minimum-idle=0",
                        "--concordat.one-phase-commit=true",
                        "--concordat.await-completion=1m",
                        "--concordat.coordinator.urls=" + coordinator.url(),
                        "--concordat.propagation.hosts=127.0.0.1",
                        "--concordat.recovery.start-wait=0s",
                        "--concordat.recovery.grace=1h",
                        "--concordat.participant.drain=0s");
    }

    @Bean
    OutcomeListener outcomes() {
        return (branch, isCommitted) -> {
            if (isCommitted) {
                committed.add(branch);
            }
        };
    }

    @Bean
    LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource) {
        LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
        jpa.setDataSource(dataSource);
        jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        jpa.setManagedTypes(PersistenceManagedTypes.of(Letter.class.getName()));
        return jpa;
    }

    @Bean
    @Primary
    JdbcTransactionManager jdbc(DataSource dataSource) {
        return new JdbcTransactionManager(dataSource);
    }

    @Bean
    JpaTransactionManager jpa(EntityManagerFactory factory) {
        return new JpaTransactionManager(factory);
    }

    /** Runs work under each combination of annotations. */
    public static class Methods {

        private final JdbcTemplate jdbc;

        Methods(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @Transactional
        public void local(Runnable work) {
            work.run();
        }

        @GlobalTransactional
        @Transactional
        public void jdbc(Runnable work) {
            work.run();
        }

        @GlobalTransactional
        @Transactional("jpa")
        public void jpa(Runnable work) {
            work.run();
        }

        @GlobalTransactional
        @Transactional(propagation = Propagation.SUPPORTS)
        public void conversation(Runnable work) {
            work.run();
        }

        @GlobalTransactional(prepare = Prepare.ON_RETURN)
        public void early(Runnable work) {
            work.run();
        }

        @GlobalTransactional(prepare = Prepare.ON_RETURN)
        @Transactional
        public void earlyJdbc(Runnable work) {
            work.run();
        }

        @GlobalTransactional(prepare = Prepare.ON_RETURN)
        @Transactional("jpa")
        public void earlyJpa(Runnable work) {
            work.run();
        }

        @GlobalTransactional(idempotencyKey = "#p0")
        @Transactional
        public void keyed(long id) {
            jdbc.update("insert into Letter (id, text) values (?, 'a')", id);
        }

        @GlobalTransactional(timeout = "300ms")
        @Transactional
        public void hurried(Runnable work) {
            work.run();
        }

        @GlobalTransactional(rollbackFor = Exception.class)
        @Transactional
        public <T> T strict(Callable<T> work) throws Exception {
            return work.call();
        }
    }
}
