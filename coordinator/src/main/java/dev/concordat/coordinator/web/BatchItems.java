package dev.concordat.coordinator.web;

import dev.concordat.coordinator.runtime.PendingCall;
import dev.concordat.coordinator.security.RateLimit;
import dev.concordat.coordinator.web.auth.Callers;
import dev.concordat.coordinator.web.problem.HistoryLink;
import dev.concordat.coordinator.web.problem.ProblemAdvice;
import dev.concordat.coordinator.web.problem.ProblemException;
import dev.concordat.protocol.GroupedAnswer;
import dev.concordat.protocol.TransactionId;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Component;

/** Handles each part of a batch request as if it were a separate request. Thread-safe. */
@Component
public final class BatchItems {

    private final RateLimit limit;
    private final HistoryLink link;

    BatchItems(RateLimit limit, HistoryLink link) {
        this.limit = limit;
        this.link = link;
    }

    /**
     * Starts one part. Its failure, now or later, does not affect the other parts.
     *
     * @param alreadyCounted whether the request itself has already counted against the caller's rate limit for this part
     * @param item starts the part's work
     * @return the part's pending response, which never throws
     */
    public PendingCall<GroupedAnswer> begin(
            HttpServletRequest request,
            boolean alreadyCounted,
            TransactionId id,
            Supplier<? extends PendingCall<?>> item) {
        try {
            if (!alreadyCounted) {
                Callers.checkRateLimit(Callers.of(request), limit);
            }
            return new Item(request, id, item.get());
        } catch (RuntimeException failure) {
            return new Item(request, id, new Failed(failure));
        }
    }

    private record Failed(RuntimeException failure) implements PendingCall<Object> {

        @Override
        public Object awaitFirstEntry() {
            throw failure;
        }

        @Override
        public Object await() {
            throw failure;
        }
    }

    private final class Item implements PendingCall<GroupedAnswer> {

        private final HttpServletRequest request;
        private final TransactionId id;
        private final PendingCall<?> call;

        private Item(HttpServletRequest request, TransactionId id, PendingCall<?> call) {
            this.request = request;
            this.id = id;
            this.call = call;
        }

        @Override
        public @Nullable GroupedAnswer awaitFirstEntry() {
            return toResponse(call::awaitFirstEntry);
        }

        @Override
        public GroupedAnswer await() {
            return Objects.requireNonNull(toResponse(call::await));
        }

        @Override
        public boolean isInFlight() {
            return call.isInFlight();
        }

        private @Nullable GroupedAnswer toResponse(Supplier<? extends @Nullable Object> view) {
            try {
                Object result = view.get();
                return result == null ? null : new GroupedAnswer(id.value(), HttpStatus.OK.value(), result);
            } catch (RuntimeException failure) {
                ProblemException problem = ProblemAdvice.problemOf(failure).forClientOf(request);
                return new GroupedAnswer(id.value(), problem.problem().status(), problem.view(id, link));
            }
        }
    }
}
