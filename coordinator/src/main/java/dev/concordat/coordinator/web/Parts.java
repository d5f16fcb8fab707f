package dev.concordat.coordinator.web;

import dev.concordat.coordinator.runtime.PendingCall;
import dev.concordat.coordinator.security.Caller;
import dev.concordat.coordinator.security.RateLimit;
import dev.concordat.coordinator.web.auth.Callers;
import dev.concordat.coordinator.web.problem.HistoryLink;
import dev.concordat.coordinator.web.problem.ProblemAdvice;
import dev.concordat.coordinator.web.problem.ProblemException;
import dev.concordat.protocol.GroupedAnswer;
import dev.concordat.protocol.TransactionId;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Component;

/** Handles each part of a batch request as if it were a separate request. Thread-safe. */
@Component
public final class Parts {

    private final RateLimit limit;
    private final HistoryLink link;

    Parts(RateLimit limit, HistoryLink link) {
        this.limit = limit;
        this.link = link;
    }

    /**
     * Starts one part. Its failure, now or later, does not affect the other parts.
     *
     * @param counted whether the request itself has already counted against the caller's rate limit for this part
     * @param part starts the part's work
     * @return the part's pending response, which never throws
     */
    public PendingCall<GroupedAnswer> begin(
            Caller caller, boolean counted, TransactionId id, Supplier<? extends PendingCall<?>> part) {
        try {
            if (!counted) {
                Callers.admit(caller, limit);
            }
            return new Part(id, part.get());
        } catch (RuntimeException failure) {
            return new Part(id, new Failed(failure));
        }
    }

    private record Failed(RuntimeException why) implements PendingCall<Object> {

        @Override
        public Object soon() {
            throw why;
        }

        @Override
        public Object end() {
            throw why;
        }
    }

    private final class Part implements PendingCall<GroupedAnswer> {

        private final TransactionId id;
        private final PendingCall<?> begun;

        private Part(TransactionId id, PendingCall<?> begun) {
            this.id = id;
            this.begun = begun;
        }

        @Override
        public @Nullable GroupedAnswer soon() {
            return answer(begun::soon);
        }

        @Override
        public GroupedAnswer end() {
            return Objects.requireNonNull(answer(begun::end));
        }

        @Override
        public boolean isUnderWay() {
            return begun.isUnderWay();
        }

        private @Nullable GroupedAnswer answer(Supplier<? extends @Nullable Object> view) {
            try {
                Object reached = view.get();
                return reached == null ? null : new GroupedAnswer(id.value(), HttpStatus.OK.value(), reached);
            } catch (RuntimeException failure) {
                ProblemException problem = ProblemAdvice.problemOf(failure);
                return new GroupedAnswer(id.value(), problem.problem().status(), problem.view(id, link));
            }
        }
    }
}
