package dev.concordat.participant;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.Journeys;
import dev.concordat.participant.testapp.Notes;
import dev.concordat.participant.testapp.RateLimits;
import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.batch.core.BatchStatus;
import org.springframework.batch.core.job.JobExecution;
import org.springframework.batch.core.job.builder.JobBuilder;
import org.springframework.batch.core.job.parameters.JobParameters;
import org.springframework.batch.core.repository.JobRepository;
import org.springframework.batch.core.repository.support.JdbcJobRepositoryFactoryBean;
import org.springframework.batch.core.step.Step;
import org.springframework.batch.core.step.builder.StepBuilder;
import org.springframework.batch.infrastructure.item.ExecutionContext;
import org.springframework.batch.infrastructure.item.support.ListItemReader;
import org.springframework.batch.infrastructure.repeat.RepeatStatus;
import org.springframework.batch.infrastructure.support.transaction.ResourcelessTransactionManager;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.session.jdbc.JdbcIndexedSessionRepository;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionOperations;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests libraries that run their own local transactions in the application's database. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class InfrastructureIT {

    private final StubCoordinator coordinator = new StubCoordinator();
    private final RunningNotes app = RunningNotes.start(
            "app", coordinator, "concordat.participant.independent-packages=" + RateLimits.class.getName());
    private final DataSource dataSource = app.bean(DataSource.class);
    private final PlatformTransactionManager manager = app.bean(PlatformTransactionManager.class);
    private final Journeys journeys = app.bean(Journeys.class);
    private final Notes notes = app.bean(Notes.class);
    private final TransactionTemplate required = new TransactionTemplate(manager);
    private final RateLimits limits = new RateLimits(dataSource, required);

    @BeforeAll
    void createTables() {
        new ResourceDatabasePopulator(
                        new ClassPathResource("org/springframework/session/jdbc/schema-postgresql.sql"),
                        new ClassPathResource("org/springframework/batch/core/schema-postgresql.sql"))
                .execute(dataSource);
        app.execute(
                "create table shedlock (name text primary key, lock_until timestamp, locked_at timestamp, locked_by text)");
    }

    @AfterAll
    void stop() {
        app.close();
        coordinator.close();
    }

    @BeforeEach
    void clear() {
        app.clear();
        app.execute("delete from shedlock");
        coordinator.reset();
    }

    @Test
    void sessionIsSavedImmediatelyInEachCallOfATransaction() {
        TransactionTemplate requiresNew = new TransactionTemplate(manager);
        requiresNew.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        countCalls(new JdbcIndexedSessionRepository(new JdbcTemplate(dataSource), requiresNew));

        assertThat(app.prepared()).isEmpty();
    }

    private static <S extends Session> void countCalls(SessionRepository<S> sessions) {
        S created = sessions.createSession();
        sessions.save(created);
        TransactionId id = TransactionId.of(System.currentTimeMillis(), new byte[TransactionId.RANDOM_BYTES]);
        for (String call : new String[] {"1", "2"}) {
            BranchRegistry registry = BranchRegistry.ofCall(new BranchId(call), new ParticipantName("app"));
            BranchScope.Binding binding = TestDefaults.scope(id, registry, Duration.ofMinutes(1), System::nanoTime)
                    .bind();
            try {
                S session = requireNonNull(sessions.findById(created.getId()));
                session.setAttribute("calls", session.getAttributeOrDefault("calls", "") + call);
                session.setLastAccessedTime(Instant.now());
                sessions.save(session);
            } finally {
                binding.close();
            }
        }
        assertThat(requireNonNull(sessions.findById(created.getId())).<String>getAttribute("calls"))
                .isEqualTo("12");
    }

    @Test
    void schedulerLockIsVisibleImmediately() throws Exception {
        JdbcTemplateLockProvider locks = new JdbcTemplateLockProvider(new JdbcTemplate(dataSource), manager);
        LockConfiguration nightly =
                new LockConfiguration(Instant.now(), "nightly", Duration.ofMinutes(1), Duration.ZERO);

        journeys.run(() -> {
            assertThat(locks.lock(nightly)).isPresent();
            assertThat(app.query("select name from shedlock")).containsExactly("nightly");
        });

        assertThat(app.prepared()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void schedulerLockWithItsOwnTransactionManagerIsIndependent(boolean inLocalTransaction, boolean lazy)
            throws Exception {
        JdbcTemplateLockProvider locks = new JdbcTemplateLockProvider(JdbcTemplateLockProvider.Configuration.builder()
                .withJdbcTemplate(new JdbcTemplate(lazy ? new LazyConnectionDataSourceProxy(dataSource) : dataSource))
                .usingDbTime()
                .build());
        LockConfiguration hourly = new LockConfiguration(Instant.now(), "hourly", Duration.ofHours(1), Duration.ZERO);
        TransactionOperations around = inLocalTransaction ? required : TransactionOperations.withoutTransaction();

        journeys.run(() -> around.executeWithoutResult(status -> {
            notes.write("before");
            SimpleLock lock = locks.lock(hourly).orElseThrow();
            assertThat(app.query("select name from shedlock")).containsExactly("hourly");
            notes.write("branch");
            lock.unlock();
        }));

        assertThat(app.prepared()).hasSize(1);
        assertThat(app.notes()).isEmpty();
        assertThat(locks.lock(hourly)).isPresent();
    }

    @Test
    void listedClassWithItsOwnTransactionManagerIsIndependentUnlessItJoins() throws Exception {
        TransactionTemplate own = new TransactionTemplate(new DataSourceTransactionManager(dataSource));
        RateLimits ownLimits = new RateLimits(dataSource, own);

        journeys.run(() -> {
            ownLimits.inTemplate("begun");
            own.executeWithoutResult(status -> ownLimits.inTemplate("joined"));
        });

        assertThat(app.notes()).containsExactly("begun");
        assertThat(app.prepared()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void batchJobInAGlobalTransactionFailsWithTheCauseAndTheRemedy(boolean chunks) throws Exception {
        JobRepository jobs = jobRepository();
        String name = "inside-" + chunks;
        JobParameters none = new JobParameters();
        JobExecution execution =
                jobs.createJobExecution(jobs.createJobInstance(name, none), none, new ExecutionContext());
        StepBuilder builder = new StepBuilder("step", jobs);
        Step step = chunks
                ? builder.<String, String>chunk(1)
                        .transactionManager(manager)
                        .reader(new ListItemReader<>(List.of("a", "b")))
                        .writer(items -> items.forEach(notes::write))
                        .build()
                : builder.tasklet((contribution, chunk) -> RepeatStatus.FINISHED, manager)
                        .build();

        assertThatThrownBy(() -> journeys.run(
                        () -> new JobBuilder(name, jobs).start(step).build().execute(execution)))
                .hasMessageContainingAll("Spring Batch", "REQUIRES_NEW");

        assertThat(execution.getAllFailureExceptions())
                .singleElement()
                .satisfies(failure -> assertThat(failure).hasStackTraceContaining("a Spring Batch job cannot run"));
        assertThat(requireNonNull(jobs.getJobExecution(execution.getId())).getStatus())
                .isEqualTo(BatchStatus.FAILED);
        assertThat(app.prepared()).isEmpty();
        assertThat(app.notes()).isEmpty();
    }

    private JobRepository jobRepository() throws Exception {
        JdbcJobRepositoryFactoryBean factory = new JdbcJobRepositoryFactoryBean();
        factory.setDataSource(dataSource);
        factory.setTransactionManager(manager);
        factory.afterPropertiesSet();
        return factory.getObject();
    }

    @Test
    void jobRepositoryIsIndependent() throws Exception {
        JobRepository jobs = jobRepository();

        journeys.run(() -> jobs.createJobInstance("launched", new JobParameters()));

        assertThat(app.query("select job_name from batch_job_instance")).contains("launched");
        assertThat(app.prepared()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void requiresNewSuspendsTheTransactionOfABatchStep(boolean resourceless) throws Exception {
        JobRepository jobs = jobRepository();
        String name = "job-" + resourceless;
        JobParameters none = new JobParameters();
        JobExecution execution =
                jobs.createJobExecution(jobs.createJobInstance(name, none), none, new ExecutionContext());

        new JobBuilder(name, jobs)
                .start(new StepBuilder("step", jobs)
                        .tasklet(
                                (contribution, chunk) -> {
                                    notes.write("before");
                                    app.bean(GlobalTransactionTemplate.class)
                                            .execute(
                                                    GlobalTransactionOptions.DEFAULTS.withPropagation(
                                                            Propagation.REQUIRES_NEW),
                                                    transaction -> {
                                                        notes.write("branch");
                                                        return "done";
                                                    });
                                    notes.write("after");
                                    return RepeatStatus.FINISHED;
                                },
                                resourceless ? new ResourcelessTransactionManager() : manager)
                        .build())
                .build()
                .execute(execution);

        assertThat(execution.getAllFailureExceptions()).isEmpty();
        assertThat(execution.getStatus()).isEqualTo(BatchStatus.COMPLETED);
        assertThat(app.notes()).containsExactly("after", "before");
        assertThat(app.prepared()).hasSize(1);
        assertThat(coordinator.decisions())
                .singleElement()
                .satisfies(request -> assertThat(request.path()).endsWith("/commit"));
    }

    /** Spring Batch repeats a chunk item by item to find the one to skip. */
    @ParameterizedTest
    @CsvSource({"true,1 2 4", "false,1 2 1 2 4"})
    void idempotencyKeyCommitsEachItemOfARepeatedChunkOnce(boolean withKey, String committed) throws Exception {
        JobRepository jobs = jobRepository();
        String name = "skipping-" + withKey;
        JobParameters none = new JobParameters();
        JobExecution execution =
                jobs.createJobExecution(jobs.createJobInstance(name, none), none, new ExecutionContext());
        GlobalTransactionOptions perItem =
                GlobalTransactionOptions.DEFAULTS.withName(name).withPropagation(Propagation.REQUIRES_NEW);
        List<String> written = new ArrayList<>();

        new JobBuilder(name, jobs)
                .start(new StepBuilder("step", jobs)
                        .<String, String>chunk(4)
                        .transactionManager(manager)
                        .reader(new ListItemReader<>(List.of("1", "2", "3", "4")))
                        .writer(items -> items.forEach(item -> {
                            writeItem(withKey ? perItem.withIdempotencyKey(item) : perItem, item);
                            app.commitPrepared().forEach(note -> written.add(item));
                        }))
                        .faultTolerant()
                        .skip(IllegalArgumentException.class)
                        .build())
                .build()
                .execute(execution);

        assertThat(execution.getStatus()).isEqualTo(BatchStatus.COMPLETED);
        assertThat(String.join(" ", written)).isEqualTo(committed);
    }

    private void writeItem(GlobalTransactionOptions options, String item) {
        app.bean(GlobalTransactionTemplate.class).execute(options, transaction -> {
            notes.write(item + " " + requireNonNull(transaction).id());
            if (item.equals("3")) {
                throw new IllegalArgumentException("invalid item");
            }
            return item;
        });
    }

    @Test
    void writesOfAListedClassSurviveTheAbort() {
        assertThatThrownBy(() -> journeys.run(() -> {
                    limits.inTemplate("template");
                    limits.withoutTransaction("auto-commit");
                    required.executeWithoutResult(status -> {
                        limits.byHand("by-hand");
                        notes.write("branch");
                    });
                    throw new IllegalStateException("failed");
                }))
                .hasMessage("failed");

        assertThat(app.notes()).containsExactly("auto-commit", "by-hand", "template");
    }

    @Test
    void listedClassThatJoinsTheApplicationsTransactionIsPartOfTheBranch() throws Exception {
        journeys.run(() -> required.executeWithoutResult(status -> {
            limits.inTemplate("joined");
            notes.write("own");
        }));

        assertThat(app.notes()).isEmpty();
        assertThat(app.prepared()).hasSize(1);
    }

    @Test
    void applicationCodeCalledByAListedClassIsABranch() throws Exception {
        journeys.run(() -> limits.limit(() -> {
            notes.write("annotated");
            required.executeWithoutResult(status -> notes.writeWithoutTransaction("template"));
        }));

        assertThat(app.notes()).isEmpty();
        assertThat(app.prepared()).hasSize(1);
    }
}
