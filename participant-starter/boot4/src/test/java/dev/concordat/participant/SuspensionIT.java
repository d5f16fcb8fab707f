package dev.concordat.participant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.testapp.Journeys;
import dev.concordat.participant.testapp.Notes;
import dev.concordat.participant.testapp.Parcel;
import dev.concordat.participant.testapp.Parcels;
import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import java.sql.Connection;
import java.sql.Statement;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.integration.jdbc.lock.DefaultLockRepository;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Tests which local transaction becomes the branch when connections have auto-commit off, so that only Spring's
 * transaction state distinguishes them.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class SuspensionIT {

    private final StubCoordinator coordinator = new StubCoordinator();
    private RunningNotes app;
    private Journeys journeys;
    private Notes notes;
    private TransactionTemplate outer;
    private TransactionTemplate requiresNew;

    @BeforeAll
    void start() {
        app = RunningNotes.start(
                "app",
                coordinator,
                "concordat.participant.requires-new=independent",
                "spring.datasource.hikari.auto-commit=false",
                "spring.jpa.properties.hibernate.connection.provider_disables_autocommit=true");
        app.execute("create table parcel (id bigint primary key, version bigint not null, text text)");
        app.execute("create table parcel_numbers (sequence_name text primary key, next_val bigint)");
        app.execute(
                "create table int_lock (lock_key char(36), region varchar(100), client_id char(36),"
                        + " created_date timestamp not null, expired_after timestamp not null, primary key (lock_key, region))");
        journeys = app.bean(Journeys.class);
        notes = app.bean(Notes.class);
        outer = app.bean(TransactionTemplate.class);
        requiresNew = new TransactionTemplate(Objects.requireNonNull(outer.getTransactionManager()));
        requiresNew.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
    }

    @AfterAll
    void stop() {
        app.close();
        coordinator.close();
    }

    @BeforeEach
    void clear() {
        app.clear();
        app.execute("truncate parcel, parcel_numbers");
        coordinator.reset();
    }

    @Test
    void innerTransactionIsIndependentEvenIfItWritesFirst() throws Exception {
        journeys.run(() -> outer.executeWithoutResult(status -> {
            notes.audit("audit");
            notes.write("trip");
        }));

        assertThat(app.notes()).containsExactly("audit");
        assertThat(app.prepared()).hasSize(1);
    }

    @Test
    void innerTransactionsRowSurvivesAFailureOfTheOuterOne() {
        assertThatThrownBy(() -> journeys.run(() -> outer.executeWithoutResult(status -> {
                    notes.audit("audit");
                    notes.write("trip");
                    throw new IllegalStateException("no");
                })))
                .hasMessage("no");

        assertThat(app.notes()).containsExactly("audit");
        assertThat(app.unfinished()).isEmpty();
    }

    @Test
    void requiresNewSurvivesTheAbortEvenWithNothingToSuspend() {
        assertThatThrownBy(() -> journeys.run(() -> {
                    notes.write("trip");
                    notes.audit("audit");
                    throw new IllegalStateException("no");
                }))
                .hasMessage("no");

        assertThat(app.notes()).containsExactly("audit");
        assertThat(app.unfinished()).isEmpty();
    }

    @Test
    void workThatJoinsRequiresNewIsAlsoIndependent() throws Exception {
        journeys.run(() -> notes.auditBy(() -> notes.write("audit")));

        assertThat(app.notes()).containsExactly("audit");
        assertThat(app.unfinished()).isEmpty();
    }

    @Test
    void requiresNewOnTheInitiatingMethodIsABranch() throws Exception {
        journeys.runInBothNew(() -> notes.write("trip"));

        assertThat(app.notes()).isEmpty();
        assertThat(app.prepared()).hasSize(1);
    }

    /** Follows the advice of the messages about work that cannot join. */
    @Test
    void notSupportedMethodOptsOutInsideALocalTransaction() {
        Executor executor = app.bean(ThreadPoolTaskExecutor.class);

        assertThatThrownBy(() -> journeys.runInBoth(() -> {
                    notes.write("trip");
                    journeys.runWithoutTransaction(() -> {
                        notes.write("own thread");
                        CompletableFuture.runAsync(() -> notes.write("task"), executor)
                                .join();
                    });
                    throw new IllegalStateException("no");
                }))
                .hasMessage("no");

        assertThat(app.notes()).containsExactly("own thread", "task");
    }

    @Test
    void requiresNewOfATemplateIsABranchUnlessRunOutside() throws Exception {
        journeys.run(() -> {
            requiresNew.executeWithoutResult(status -> notes.writeWithoutTransaction("branch"));
            GlobalTransactionContext.outside(
                            () -> requiresNew.executeWithoutResult(status -> notes.writeWithoutTransaction("outside")))
                    .run();
        });

        assertThat(app.notes()).containsExactly("outside");
        assertThat(app.prepared()).hasSize(1);
    }

    @Test
    void rowBasedLockIsVisibleImmediately() throws Exception {
        DefaultLockRepository rows = new DefaultLockRepository(app.bean(DataSource.class));
        rows.setTransactionManager(Objects.requireNonNull(outer.getTransactionManager()));
        rows.afterPropertiesSet();
        rows.afterSingletonsInstantiated();
        Lock lock = new JdbcLockRegistry(rows).obtain("room");

        journeys.run(() -> {
            assertThat(lock.tryLock()).isTrue();
            assertThat(app.query("select count(*) from int_lock")).containsExactly("1");
            lock.unlock();
        });

        assertThat(app.query("select count(*) from int_lock")).containsExactly("0");
        assertThat(app.unfinished()).isEmpty();
    }

    @Test
    void manualTransactionAlongsideABranchParticipates() throws Exception {
        journeys.run(() -> outer.executeWithoutResult(status -> {
            notes.write("spring");
            byHand("hand");
        }));

        assertThat(app.notes()).isEmpty();
        assertThat(app.commitPrepared()).containsExactly("hand", "spring");
    }

    private void byHand(String text) {
        try (Connection connection = app.bean(DataSource.class).getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("insert into note values ('" + text + "')");
            connection.commit();
        } catch (java.sql.SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void readOutsideALocalTransactionDoesNotAbort() throws Exception {
        journeys.run(() -> {
            notes.write("trip");
            notes.read();
        });

        assertThat(coordinator.decisions())
                .singleElement()
                .satisfies(request -> assertThat(request.path()).endsWith("/commit"));
    }

    @Test
    void uncommittedWriteAbortsTheTransaction() {
        assertThatThrownBy(() -> journeys.run(() -> {
                    notes.write("trip");
                    notes.writeWithoutTransaction("lost");
                    notes.read();
                }))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContaining("(rolled-back)");
    }

    @Test
    void hibernateTableGeneratorStaysOutsideTheTransaction() throws Exception {
        journeys.run(() -> outer.executeWithoutResult(status -> {
            app.bean(Parcels.class).save(new Parcel("one"));
            app.bean(Parcels.class).save(new Parcel("two"));
        }));

        assertThat(app.prepared()).hasSize(1);
        assertThat(app.query("select next_val from parcel_numbers")).hasSize(1);
        assertThat(app.query("select text from parcel")).isEmpty();
    }

    @Test
    void unpreparableWorkIsExplainedThroughJpa() {
        assertThatThrownBy(() -> journeys.run(() -> outer.executeWithoutResult(status -> {
                    notes.write("x");
                    notes.tell();
                })))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasStackTraceContaining("it has used NOTIFY");
    }

    @Test
    void aLocalTransactionWithoutAStatementCostsNothing() throws Exception {
        journeys.run(() -> requiresNew.executeWithoutResult(status -> {}));

        assertThat(coordinator.decisions()).isEmpty();
    }

    /** Each local transaction prepares when it ends. */
    @Nested
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    @SuppressWarnings("JUnitMethodInvoked") // Repeats some of the enclosing tests in this mode.
    class WithEarlyPrepare {

        @BeforeAll
        void selectEarlyPrepare() {
            journeys = app.create(Journeys.Early.class);
        }

        @AfterAll
        void selectConversations() {
            journeys = app.bean(Journeys.class);
        }

        @Test
        void requiresNewInAnAfterCommitCallbackIsIndependent() throws Exception {
            journeys.run(() -> outer.executeWithoutResult(status -> {
                notes.read();
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public int getOrder() {
                        return 0;
                    }

                    @Override
                    public void afterCommit() {
                        notes.audit("after");
                    }
                });
            }));

            assertThat(app.notes()).containsExactly("after");
            assertThat(app.prepared()).isEmpty();
        }

        @Test
        void savingTwiceWithoutALocalTransactionIsExplained() {
            Parcels parcels = app.bean(Parcels.class);
            assertThatThrownBy(() -> journeys.run(() -> {
                        Parcel saved = parcels.save(new Parcel("first"));
                        saved.setText("second");
                        parcels.save(saved);
                    }))
                    .isInstanceOf(BranchRefusedException.class)
                    .hasMessageContaining("put @Transactional on the method")
                    .hasMessageContaining("parcel");
            assertThat(coordinator.decisions())
                    .singleElement()
                    .satisfies(request -> assertThat(request.path()).endsWith("/abort"));
        }

        @Test
        void updatingTwiceWithoutALocalTransactionIsExplained() {
            Parcels parcels = app.bean(Parcels.class);
            AtomicReference<Parcel> stored = new AtomicReference<>(parcels.save(new Parcel("first")));
            assertThatThrownBy(() -> journeys.run(() -> {
                        stored.get().setText("second");
                        stored.set(parcels.save(stored.get()));
                        stored.get().setText("third");
                        parcels.save(stored.get());
                    }))
                    .isInstanceOf(BranchRefusedException.class)
                    .hasMessageContaining("put @Transactional on the method")
                    .hasMessageContaining("parcel");
        }

        @Test
        void readOutsideALocalTransactionDoesNotAbortAConversation() {
            journeys.inConversation(() -> {
                notes.read();
                notes.write("trip");
                assertThat(notes.read()).containsExactly("trip");
            });

            assertThat(coordinator.decisions())
                    .singleElement()
                    .satisfies(request -> assertThat(request.path()).endsWith("/commit"));
        }

        @Test
        void requiresNewSurvivesTheAbortEvenWithNothingToSuspend() {
            assertThatThrownBy(() -> journeys.run(() -> {
                        notes.write("trip");
                        notes.audit("audit");
                        throw new IllegalStateException("no");
                    }))
                    .hasMessage("no");

            assertThat(app.notes()).containsExactly("audit");
            assertThat(app.prepared()).as("the trip, which is to be aborted").hasSize(1);
        }

        @Test
        void manualTransactionAlongsideABranchIsASeparateBranch() throws Exception {
            journeys.run(() -> outer.executeWithoutResult(status -> {
                notes.write("spring");
                byHand("hand");
            }));

            assertThat(app.notes()).isEmpty();
            assertThat(app.prepared()).hasSize(2);
        }

        @Test
        void unpreparableWorkIsExplainedThroughJpa() {
            assertThatThrownBy(() -> journeys.run(() -> outer.executeWithoutResult(status -> {
                        notes.write("x");
                        notes.tell();
                    })))
                    .hasRootCauseInstanceOf(org.postgresql.util.PSQLException.class)
                    .hasStackTraceContaining("it has used NOTIFY");
        }

        @Test
        void innerTransactionIsIndependentEvenIfItWritesFirst() throws Exception {
            SuspensionIT.this.innerTransactionIsIndependentEvenIfItWritesFirst();
        }

        @Test
        void requiresNewOnTheInitiatingMethodIsABranch() throws Exception {
            SuspensionIT.this.requiresNewOnTheInitiatingMethodIsABranch();
        }

        @Test
        void requiresNewOfATemplateIsABranchUnlessRunOutside() throws Exception {
            SuspensionIT.this.requiresNewOfATemplateIsABranchUnlessRunOutside();
        }

        @Test
        void readOutsideALocalTransactionDoesNotAbort() throws Exception {
            SuspensionIT.this.readOutsideALocalTransactionDoesNotAbort();
        }

        @Test
        void uncommittedWriteAbortsTheTransaction() {
            SuspensionIT.this.uncommittedWriteAbortsTheTransaction();
        }

        @Test
        void hibernateTableGeneratorStaysOutsideTheTransaction() throws Exception {
            SuspensionIT.this.hibernateTableGeneratorStaysOutsideTheTransaction();
        }
    }
}
