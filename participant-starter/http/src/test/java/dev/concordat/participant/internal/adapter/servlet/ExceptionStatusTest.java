package dev.concordat.participant.internal.adapter.servlet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.get;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalDeadlockException;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.IdempotencyKeyInUseException;
import dev.concordat.participant.IdempotencyKeyReusedException;
import dev.concordat.participant.InvalidIdempotencyKeyException;
import dev.concordat.participant.InvalidSagaIdException;
import dev.concordat.participant.ResultUnavailableException;
import dev.concordat.participant.SagaAbortedException;
import dev.concordat.participant.SagaNotSuspendedException;
import dev.concordat.participant.SagaNotSuspendedException.State;
import dev.concordat.participant.SnapshotUnavailableException;
import dev.concordat.participant.StrayThreadException;
import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.participant.branch.CancelReason;
import dev.concordat.participant.lock.StaleTokenException;
import dev.concordat.protocol.TransactionId;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.mock.web.MockServletContext;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestAttribute;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.context.support.AnnotationConfigWebApplicationContext;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.servlet.config.annotation.DelegatingWebMvcConfiguration;
import org.springframework.web.servlet.mvc.method.annotation.ResponseEntityExceptionHandler;

class ExceptionStatusTest {

    private static final TransactionId ID = TransactionId.of(1, new byte[TransactionId.RANDOM_BYTES]);
    private static final String INTERNAL = "db-7.internal";
    private static final AnnotationConfigWebApplicationContext PLAIN = start();
    private static final AnnotationConfigWebApplicationContext PROBLEMS = start(ProblemDetails.class);
    private static final AnnotationConfigWebApplicationContext CATCHING = start(CatchAll.class);

    @RestController
    static class Throwing {
        @GetMapping("/")
        void fail(@RequestAttribute("thrown") RuntimeException thrown) {
            throw thrown;
        }
    }

    /** What {@code spring.mvc.problemdetails.enabled} declares. */
    @RestControllerAdvice
    static class ProblemDetails extends ResponseEntityExceptionHandler {}

    @RestControllerAdvice
    static class CatchAll {
        @ExceptionHandler
        ResponseEntity<String> handle(Exception thrown) {
            return ResponseEntity.status(HttpStatus.GONE).body(thrown.getClass().getSimpleName());
        }
    }

    private static AnnotationConfigWebApplicationContext start(Class<?>... advice) {
        AnnotationConfigWebApplicationContext context = new AnnotationConfigWebApplicationContext();
        context.setServletContext(new MockServletContext());
        context.register(
                DelegatingWebMvcConfiguration.class, ExceptionStatusResolver.Registration.class, Throwing.class);
        Stream.of(advice).forEach(context::register);
        context.refresh();
        return context;
    }

    @AfterAll
    static void stop() {
        Stream.of(PLAIN, PROBLEMS, CATCHING).forEach(AnnotationConfigWebApplicationContext::close);
    }

    private static MockHttpServletResponse respond(
            AnnotationConfigWebApplicationContext context, RuntimeException thrown) throws Exception {
        return MockMvcBuilders.webAppContextSetup(context)
                .build()
                .perform(get("/").requestAttr("thrown", thrown))
                .andReturn()
                .getResponse();
    }

    private static GlobalTransactionAbortedException aborted(String reason) {
        return new GlobalTransactionAbortedException(ID, reason, INTERNAL, null);
    }

    static Stream<Arguments> statuses() {
        return Stream.of(
                arguments(new InvalidIdempotencyKeyException(INTERNAL, null), 400),
                arguments(new InvalidSagaIdException(INTERNAL, new IllegalArgumentException(INTERNAL)), 400),
                arguments(new IdempotencyKeyReusedException(ID, INTERNAL), 422),
                arguments(new IdempotencyKeyInUseException(ID, INTERNAL), 409),
                arguments(new ResultUnavailableException(ID, INTERNAL, null), 409),
                arguments(new StaleTokenException(INTERNAL, 1, 2), 409),
                arguments(aborted("vote-refused"), 409),
                arguments(
                        new SagaAbortedException(
                                ID, "deadline-passed", new CancelReason(CancelReason.Kind.EXPIRED, null)),
                        409),
                arguments(aborted("coordinator-unavailable"), 503),
                arguments(new GlobalDeadlockException(aborted("deadlock")), 503),
                arguments(new SnapshotUnavailableException(INTERNAL, null), 503),
                arguments(new IllegalStateException(BranchRefusedException.overloaded(ID, INTERNAL, null)), 503),
                arguments(new SagaNotSuspendedException(ID, State.RUNNING, INTERNAL), 409),
                arguments(new SagaNotSuspendedException(ID, State.NOT_FOUND, INTERNAL), 404),
                arguments(new SagaNotSuspendedException(ID, State.UNAVAILABLE, INTERNAL), 503),
                arguments(new UnknownOutcomeException(ID, INTERNAL, aborted("lost-call")), 504));
    }

    @ParameterizedTest
    @MethodSource("statuses")
    void respondsWithTheStatusAndWithoutTheMessage(RuntimeException thrown, int status) throws Exception {
        MockHttpServletResponse page = respond(PLAIN, thrown);
        MockHttpServletResponse problem = respond(PROBLEMS, thrown);

        assertThat(Stream.of(page, problem)).allSatisfy(response -> {
            assertThat(response.getStatus()).isEqualTo(status);
            assertThat(response.getHeader("Retry-After")).isEqualTo(status == 503 ? "1" : null);
        });
        assertThat(page.getErrorMessage()).isNotBlank().doesNotContain(INTERNAL);
        assertThat(problem.getContentType()).isEqualTo("application/problem+json");
        assertThat(problem.getContentAsString()).contains("\"detail\"").doesNotContain(INTERNAL);
    }

    @Test
    void applicationsAdviceGetsTheExceptionItself() throws Exception {
        MockHttpServletResponse response = respond(CATCHING, aborted("lost-call"));

        assertThat(response.getStatus() + " " + response.getContentAsString())
                .isEqualTo("410 GlobalTransactionAbortedException");
    }

    @Test
    void wrappingExceptionKeepsItsOwnStatus() throws Exception {
        assertThat(respond(PLAIN, new ResponseStatusException(HttpStatus.GONE, "gone", aborted("lost-call")))
                        .getStatus())
                .isEqualTo(410);
    }

    @Test
    void mistakeOfTheApplicationReachesTheContainer() {
        assertThatThrownBy(() -> respond(PROBLEMS, new StrayThreadException(ID, "worker", INTERNAL)))
                .hasCauseInstanceOf(StrayThreadException.class);
    }
}
