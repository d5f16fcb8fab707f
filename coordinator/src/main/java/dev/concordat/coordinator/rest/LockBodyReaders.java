package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.runtime.LockService;
import dev.concordat.coordinator.transaction.LockResult;
import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.request.BodyReaders;
import dev.concordat.coordinator.web.request.Durations;
import dev.concordat.coordinator.web.request.JsonFields;
import dev.concordat.coordinator.web.request.Texts;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TimedLockRequest;
import dev.concordat.protocol.TransactionLocksRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Reads the bodies of requests for locks. */
@Component
final class LockBodyReaders implements BodyReaders {

    private final LockService locks;

    LockBodyReaders(LockService locks) {
        this.locks = locks;
    }

    @Override
    public Map<Class<?>, Function<JsonFields, ?>> all() {
        return Map.of(TransactionLocksRequest.class, this::forTransaction, TimedLockRequest.class, this::timed);
    }

    private TransactionLocksRequest forTransaction(JsonFields fields) {
        List<String> names = fields.values("names", name -> new LockName(name).value()).stream()
                .distinct()
                .toList();
        if (names.isEmpty()) {
            throw Problem.INVALID_REQUEST.because("names is empty: name at least one lock.");
        }
        if (names.size() > Limits.MAX_LOCKS) {
            throw LockProblems.limitReached(LockResult.Limit.LOCKS_OF_TRANSACTION);
        }
        return new TransactionLocksRequest(
                names,
                maxWait(fields),
                fields.optionalDuration("timeout", maxLifetime()),
                fields.optionalText("name", Texts.MAX_NAME),
                fields.optionalValue("participant", name -> new ParticipantName(name).value()));
    }

    private TimedLockRequest timed(JsonFields fields) {
        String holder = fields.text("holder", Texts.MAX_NAME);
        if (holder.isBlank()) {
            throw Problem.INVALID_REQUEST.because("holder is blank: send a name that no other acquirer uses.");
        }
        return new TimedLockRequest(
                holder,
                fields.value("ttl", text -> Durations.parse(text, locks.maxTtl(), "concordat.max-lock-ttl")),
                fields.optionalPositive("token"),
                maxWait(fields));
    }

    /** Unlike other durations, a wait may be zero. */
    private @Nullable Duration maxWait(JsonFields fields) {
        return fields.optionalValue(
                "wait",
                text -> Durations.parse(text).isZero()
                        ? Duration.ZERO
                        : Durations.parse(text, maxLifetime(), "concordat.max-lifetime"));
    }

    private Duration maxLifetime() {
        return locks.applied().policy().maxLifetime();
    }
}
