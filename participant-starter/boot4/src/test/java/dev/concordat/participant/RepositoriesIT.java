package dev.concordat.participant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.internal.jdbc.connection.EnlistingDataSource;
import dev.concordat.participant.internal.jdbc.datasource.TypedDataSource;
import dev.concordat.participant.testapp.Card;
import dev.concordat.participant.testapp.Cards;
import dev.concordat.participant.testapp.CommitListener;
import dev.concordat.participant.testapp.Journeys;
import dev.concordat.participant.testapp.Letter;
import dev.concordat.participant.testapp.Letters;
import dev.concordat.participant.testapp.Notes;
import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import jakarta.persistence.EntityManagerFactory;
import java.util.Objects;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.boot.jdbc.DataSourceUnwrapper;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.support.OpenEntityManagerInViewInterceptor;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.context.request.ServletWebRequest;
import org.springframework.web.context.request.WebRequest;

/** Tests unmodified JPA and Data JDBC repositories under their own transaction managers. */
@Tag("slow")
class RepositoriesIT {

    private static final String WITHOUT_JPA =
            "spring.autoconfigure.exclude=org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration,"
                    + "org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration,"
                    + RunningNotes.RESILIENCE4J;

    /** Shares one application among the tests of one repository type. */
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Repositories {

        final StubCoordinator coordinator = new StubCoordinator();
        final RunningNotes app;

        Repositories(String... properties) {
            app = RunningNotes.start("app", coordinator, properties);
        }

        @BeforeEach
        void clear() {
            app.clear();
            app.execute("truncate letter, card");
            coordinator.reset();
        }

        @AfterAll
        void stop() {
            app.close();
            coordinator.close();
        }
    }

    @Nested
    class Jpa extends Repositories {

        @Test
        void flushesIntoThePreparedTransaction() throws Exception {
            assertThat(app.bean(PlatformTransactionManager.class)).isInstanceOf(JpaTransactionManager.class);
            Letters letters = app.bean(Letters.class);
            letters.save(new Letter(1, "before"));
            TransactionTemplate local = app.bean(TransactionTemplate.class);

            app.bean(Journeys.class)
                    .run(() -> local.executeWithoutResult(status -> {
                        letters.findById(1L).orElseThrow().setText("after");
                        letters.save(new Letter(2, "new"));
                    }));

            assertThat(app.prepared()).hasSize(1);
            assertThat(app.query("select text from letter")).containsExactly("before");
            app.execute("commit prepared '" + app.prepared().get(0) + "'");
            assertThat(app.query("select text from letter order by id")).containsExactly("after", "new");
        }

        @Test
        void reportsWhyTheBranchCannotBePrepared() {
            assertThatThrownBy(() -> app.bean(Journeys.class).runInBoth(() -> {
                        app.bean(Letters.class).save(new Letter(1, "never"));
                        app.bean(JdbcTemplate.class).execute("notify news");
                    }))
                    .isInstanceOf(GlobalTransactionAbortedException.class)
                    .hasMessageContaining("notify after the outcome");

            assertThat(app.query("select text from letter")).isEmpty();
        }

        /** The EntityManager lives as long as the request, and writes all columns of the entities that it manages. */
        @Test
        void abortedChangesAreNotWrittenLaterInTheSameRequest() {
            Letters letters = app.bean(Letters.class);
            letters.save(new Letter(1, "before"));
            TransactionTemplate local = app.bean(TransactionTemplate.class);
            OpenEntityManagerInViewInterceptor openInView = new OpenEntityManagerInViewInterceptor();
            openInView.setEntityManagerFactory(app.bean(EntityManagerFactory.class));
            WebRequest request = new ServletWebRequest(new MockHttpServletRequest());
            openInView.preHandle(request);
            try {
                assertThatThrownBy(() -> app.bean(Journeys.class).run(() -> {
                            local.executeWithoutResult(
                                    status -> letters.findById(1L).orElseThrow().setText("aborted"));
                            throw new IllegalStateException("a call fails");
                        }))
                        .hasMessage("a call fails");

                assertThat(letters.findById(1L).orElseThrow().getText()).isEqualTo("before");
            } finally {
                openInView.afterCompletion(request, null);
            }
        }

        @Test
        void readsAreReadOnly() throws Exception {
            app.bean(Journeys.class).run(() -> app.bean(Letters.class).findAll());

            assertThat(coordinator.decisions()).isEmpty();
            assertThat(app.prepared()).isEmpty();
        }
    }

    @Nested
    class DataJdbc extends Repositories {

        DataJdbc() {
            super(WITHOUT_JPA, "concordat.participant.requires-new=independent");
        }

        @Test
        void savesIntoThePreparedTransaction() throws Exception {
            assertThat(app.bean(PlatformTransactionManager.class)).isInstanceOf(JdbcTransactionManager.class);
            Cards cards = app.bean(Cards.class);

            app.bean(Journeys.class).run(() -> {
                cards.save(new Card(null, "hello"));
                app.bean(Notes.class).write("note");
            });

            assertThat(cards.findAll()).isEmpty();
            assertThat(app.bean(CommitListener.class).received()).isEmpty();
            assertThat(app.prepared()).hasSize(1);
            app.prepared().forEach(gid -> app.execute("commit prepared '" + gid + "'"));
            assertThat(cards.findAll()).extracting(Card::text).containsExactly("hello");
        }

        @Test
        void requiresNewAndDeferredConstraintsBehaveAlike() {
            Notes notes = app.bean(Notes.class);

            assertThatThrownBy(() -> app.bean(Journeys.class).run(() -> {
                        notes.writeWithIndependentAudit("trip", () -> notes.audit("audit"));
                        notes.writeViolatingDeferred("twice");
                    }))
                    .isInstanceOf(RuntimeException.class);

            assertThat(app.notes()).containsExactly("audit");
            assertThat(app.prepared()).isEmpty();
        }

        @Test
        void poolCanBeUnwrappedAndLeaksNoConnections() {
            DataSource dataSource = app.bean(DataSource.class);

            assertThat(TypedDataSource.untyped(dataSource)).isInstanceOf(EnlistingDataSource.class);
            HikariDataSource pool =
                    Objects.requireNonNull(DataSourceUnwrapper.unwrap(dataSource, HikariDataSource.class));
            for (int i = 0; i < 30; i++) {
                app.bean(Notes.class).readInTransaction();
            }
            assertThat(pool.getHikariPoolMXBean().getActiveConnections()).isZero();
        }
    }
}
