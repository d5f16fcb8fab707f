package dev.concordat.participant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchException;
import static org.junit.jupiter.api.Named.named;

import dev.concordat.participant.internal.support.Closing;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.TransactionRules;
import dev.concordat.participant.testapp.Journeys;
import dev.concordat.participant.testapp.Journeys.Work;
import dev.concordat.participant.testapp.Notes;
import dev.concordat.participant.testapp.NotesApplication;
import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.internal.id.TransactionIds;
import dev.concordat.verification.support.PostgresServer;
import java.io.IOException;
import java.text.ParseException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.annotation.Import;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.RollbackOn;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.NoRollbackRuleAttribute;
import org.springframework.transaction.interceptor.RollbackRuleAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Tests which exceptions abort in applications with different transaction configurations, and what their callers get. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class RollbackRulesIT {

    private final StubCoordinator coordinator = new StubCoordinator();
    private RunningNotes allExceptions;
    private RunningNotes ownRules;
    private RunningNotes single;

    @Import({NotesApplication.class, Methods.class})
    @EnableTransactionManagement(rollbackOn = RollbackOn.ALL_EXCEPTIONS, proxyTargetClass = true)
    static class AllExceptions {}

    @Import({NotesApplication.class, Methods.class})
    static class Plain {}

    @Import({NotesApplication.class, Methods.class, Callee.class, DefaultRules.class})
    static class OwnRules {}

    static class DefaultRules implements BeanPostProcessor, PriorityOrdered {

        @Override
        public Object postProcessBeforeInitialization(Object bean, String name) {
            if (bean instanceof AnnotationTransactionAttributeSource source) {
                source.addDefaultRollbackRule(new RollbackRuleAttribute(TimeoutException.class));
                source.addDefaultRollbackRule(new NoRollbackRuleAttribute(ArithmeticException.class));
            }
            return bean;
        }

        @Override
        public int getOrder() {
            return 0;
        }
    }

    static class Methods {

        @GlobalTransactional(noRollbackFor = IOException.class)
        public void tolerating(Work work) throws Exception {
            work.run();
        }

        @GlobalTransactional(noRollbackFor = ExecutionException.class)
        public void toleratingTasks(Work work) throws Exception {
            work.run();
        }

        @GlobalTransactional
        @Transactional(rollbackFor = Exception.class)
        public void rollingBackLocally(Work work) throws Exception {
            work.run();
        }

        @GlobalTransactional(prepare = Prepare.ON_RETURN)
        public void early(Work work) throws Exception {
            work.run();
        }
    }

    @RestController
    record Callee(Journeys journeys, Notes notes) {

        @PostMapping("/swallow")
        void swallow() {
            assertThatThrownBy(() -> journeys.runInBoth(() -> {
                        notes.write("callee");
                        throw new IOException("checked");
                    }))
                    .isInstanceOf(IOException.class);
        }
    }

    interface Style {
        void run(RunningNotes application, Work work) throws Exception;
    }

    @BeforeAll
    void start() {
        // These two run in a saga. In any other transaction, every exception aborts whatever they configure.
        allExceptions = start(AllExceptions.class, "all");
        ownRules = start(OwnRules.class, "own");
        single = start(Plain.class, "single");
    }

    private RunningNotes start(Class<?> application, String name) {
        return RunningNotes.start(application, PostgresServer.shared().createDatabase(), name, coordinator);
    }

    @AfterAll
    void stop() {
        Stream.of(allExceptions, ownRules, single).forEach(RunningNotes::close);
        coordinator.close();
    }

    static Stream<Named<Style>> styles() {
        return Stream.of(
                named("annotation", (app, work) -> app.bean(Journeys.class).run(work)),
                named(
                        "both annotations",
                        (app, work) -> app.bean(Journeys.class).runInBoth(work)),
                named("early prepare", (app, work) -> app.bean(Methods.class).early(work)),
                named("template", (app, work) -> execute(app, GlobalTransactionOptions.DEFAULTS, work)));
    }

    private static void execute(RunningNotes application, GlobalTransactionOptions options, Work work)
            throws Exception {
        application.bean(GlobalTransactionTemplate.class).execute(options, transaction -> {
            work.run();
            return "done";
        });
    }

    /** Writes and then throws. Returns whether the transaction can commit, and checks that the caller got the exception. */
    private boolean commits(RunningNotes application, Style style, Exception failure) {
        application.clear();
        coordinator.reset();
        Runnable failing = () -> assertThatThrownBy(() -> style.run(application, () -> {
                    application.bean(Notes.class).write(UUID.randomUUID().toString());
                    throw failure;
                }))
                .isSameAs(failure);
        if (!application.equals(single)) {
            return keepsASagaOpen(failing);
        }
        failing.run();
        return coordinator.decisions().stream()
                .anyMatch(request -> request.path().endsWith("/commit"));
    }

    /** Runs work whose methods join a transaction with the rules of a saga, and returns whether that can still commit. */
    private static boolean keepsASagaOpen(Runnable work) {
        BranchRegistry registry = BranchRegistry.ofInitiator(new ParticipantName("saga"), false);
        BranchScope scope = new BranchScope(
                new TransactionIds(Clock.systemUTC()).next(),
                registry,
                Duration.ofMinutes(1),
                System::nanoTime,
                new TransactionRules(false, PrepareMode.ON_RETURN),
                OwningCluster.STANDARD);
        try (BranchScope.Binding binding = scope.bind()) {
            work.run();
        }
        return registry.rollbackCause().isEmpty();
    }

    @ParameterizedTest
    @MethodSource("styles")
    void checkedExceptionFollowsTheApplicationsConfiguration(Style style) {
        assertThat(commits(allExceptions, style, new IOException())).isFalse();
        assertThat(commits(ownRules, style, new TimeoutException())).isFalse();
        assertThat(commits(ownRules, style, new IOException())).isTrue();
    }

    @ParameterizedTest
    @MethodSource("styles")
    void defaultRuleMakesNoUncheckedExceptionCommit(Style style) {
        assertThat(commits(ownRules, style, new ArithmeticException())).isFalse();
    }

    @ParameterizedTest
    @MethodSource("styles")
    void executionExceptionAbortsIfItsCauseWould(Style style) {
        assertThat(commits(ownRules, style, new ExecutionException(new IllegalStateException())))
                .isFalse();
        assertThat(commits(ownRules, style, new ExecutionException(new ExecutionException(new TimeoutException()))))
                .isFalse();
        assertThat(commits(ownRules, style, new ExecutionException(new IOException())))
                .isTrue();
    }

    @ParameterizedTest
    @MethodSource("styles")
    void anyExceptionAbortsASingleTransaction(Style style) {
        assertThat(commits(single, style, new IOException())).isFalse();
    }

    @Test
    void anyExceptionAbortsUnderAKey() {
        GlobalTransactionOptions once = GlobalTransactionOptions.DEFAULTS.withIdempotencyKey("once");

        assertThat(commits(single, (app, work) -> execute(app, once, work), new IOException()))
                .isFalse();
    }

    /** Lets a callback of an injected client throw an exception that the client's method does not declare. */
    private void throwThroughClient(Exception failure) {
        ownRules.bean(RestClient.class).get().uri(builder -> {
            throw Closing.<RuntimeException>rethrow(failure);
        });
    }

    private Style throughClient(Style style) {
        return (app, work) -> style.run(app, () -> {
            try {
                work.run();
            } catch (IOException failure) {
                throwThroughClient(failure);
            }
        });
    }

    @ParameterizedTest
    @MethodSource("styles")
    void undeclaredExceptionOfAClientAborts(Style style) {
        assertThat(commits(ownRules, throughClient(style), new IOException())).isFalse();
    }

    @Test
    void undeclaredExceptionOfAClientAbortsTheSuspendedTransactionThatItLeaves() {
        for (Propagation propagation : List.of(Propagation.NOT_SUPPORTED, Propagation.REQUIRES_NEW)) {
            GlobalTransactionOptions inner = GlobalTransactionOptions.DEFAULTS.withPropagation(propagation);
            Style nested = (app, work) -> app.bean(Journeys.class).run(() -> {
                Exception failure = catchException(work::run);
                execute(app, inner, () -> throwThroughClient(failure));
            });

            assertThat(commits(ownRules, nested, new IOException())).isFalse();
        }
    }

    @Test
    void noRollbackForAppliesToAnUndeclaredException() {
        Style tolerating = (app, work) -> app.bean(Methods.class).tolerating(work);

        assertThat(commits(ownRules, throughClient(tolerating), new IOException()))
                .isTrue();
    }

    @Test
    void caughtUndeclaredExceptionDoesNotChangeTheRulesForOthers() {
        Style catching = (app, work) -> app.bean(Journeys.class).run(() -> {
            assertThatThrownBy(() -> throwThroughClient(new ParseException("caught", 0)))
                    .isInstanceOf(ParseException.class);
            work.run();
        });

        assertThat(commits(ownRules, catching, new IOException())).isTrue();
    }

    @Test
    void caughtUndeclaredExceptionOfAnInterceptorEndsItsCall() {
        RestClient client = single.bean(RestClient.class)
                .mutate()
                .requestInterceptor((request, body, execution) -> {
                    throw Closing.<RuntimeException>rethrow(new ParseException("no token", 0));
                })
                .build();
        Work calling = () -> assertThatThrownBy(() ->
                        client.post().uri(ownRules.url("/swallow")).retrieve().toBodilessEntity())
                .isInstanceOf(ParseException.class);

        assertThatThrownBy(() -> single.bean(Journeys.class).run(calling))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContainingAll("lost-call", "ParseException");
    }

    @Test
    void caughtExceptionOfAJoiningMethodAborts() {
        Journeys journeys = single.bean(Journeys.class);
        Work failing = () -> {
            throw new IOException();
        };

        assertThatThrownBy(() -> journeys.run(
                        () -> assertThatThrownBy(() -> journeys.run(failing)).isInstanceOf(IOException.class)))
                .isInstanceOf(GlobalTransactionAbortedException.class);
        assertThatThrownBy(() -> journeys.run(
                        () -> assertThatThrownBy(() -> execute(single, GlobalTransactionOptions.DEFAULTS, failing))
                                .isInstanceOf(IOException.class)))
                .isInstanceOf(GlobalTransactionAbortedException.class);
    }

    @Test
    void noRollbackForOverridesEveryDefault() {
        Style tolerating = (app, work) -> app.bean(Methods.class).tolerating(work);

        assertThat(List.of(allExceptions, single)).allMatch(app -> commits(app, tolerating, new IOException()));
        assertThat(commits(
                        ownRules,
                        (app, work) -> app.bean(Methods.class).toleratingTasks(work),
                        new ExecutionException(new IllegalStateException())))
                .isTrue();
    }

    @Test
    void transactionalOnTheSameMethodSetsTheDefault() {
        assertThat(commits(
                        ownRules, (app, work) -> app.bean(Methods.class).rollingBackLocally(work), new IOException()))
                .isFalse();
    }

    @Test
    void localCommitThatWouldFailDoesNotReplaceTheException() {
        Style afterLocalRollback = (app, work) -> app.bean(Journeys.class).runInBoth(() -> {
            assertThatThrownBy(() -> app.bean(Notes.class).writeAndFail("inner"))
                    .hasMessage("no");
            work.run();
        });

        assertThat(commits(single, afterLocalRollback, new IOException())).isFalse();
        assertThat(commits(ownRules, afterLocalRollback, new ExecutionException(new IllegalStateException())))
                .isFalse();
    }

    @Test
    void joiningMethodOfACalleeInheritsTheCallersRules() {
        assertThat(keepsASagaOpen(() -> assertThatCode(() -> callSwallowingCallee(allExceptions))
                        .doesNotThrowAnyException()))
                .isTrue();

        assertThatThrownBy(() -> callSwallowingCallee(single))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContaining("vote-refused");
    }

    private void callSwallowingCallee(RunningNotes caller) throws Exception {
        try {
            caller.bean(Methods.class)
                    .early(() -> caller.bean(RestClient.class)
                            .post()
                            .uri(ownRules.url("/swallow"))
                            .retrieve()
                            .toBodilessEntity());
        } finally {
            ownRules.clear();
        }
    }
}
