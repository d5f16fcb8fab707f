package dev.concordat.participant.internal.annotation;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.internal.feature.OptionRules;
import dev.concordat.participant.internal.guard.StrictMode;
import dev.concordat.participant.internal.settings.InvalidSettingException;
import dev.concordat.protocol.TransactionId;
import java.lang.reflect.AnnotatedElement;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;

/** Reports a {@code @GlobalTransactional} that can never work, or whose attributes are ignored. */
record AnnotationConflicts(StrictMode mode) {

    private static final Logger LOG = LoggerFactory.getLogger(AnnotationConflicts.class);
    private static final TransactionId ANY_SAGA = TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]);

    void check(AnnotatedElement element, String location) {
        GlobalTransactional annotation = AnnotatedElementUtils.findMergedAnnotation(element, GlobalTransactional.class);
        if (annotation != null) {
            conflict(annotation)
                    .ifPresent(conflict -> mode.warnOrFail(
                            () -> LOG.warn(
                                    "A @GlobalTransactional cannot work as declared, at={}, problem={}",
                                    location,
                                    conflict),
                            () -> new InvalidSettingException(
                                    "@GlobalTransactional on " + location + " cannot work as declared. " + conflict
                                            + ".",
                                    "Correct the annotation. Without concordat.strict, this is only a warning.")));
        }
    }

    /** The values of the expressions do not matter to the rules. */
    private static Optional<String> conflict(GlobalTransactional annotation) {
        GlobalTransactionOptions options;
        try {
            options = GlobalTransactionalSource.options(annotation, "").withLocks(annotation.locks());
        } catch (IllegalArgumentException invalidDuration) {
            return Optional.of(String.valueOf(invalidDuration.getMessage()));
        }
        if (!annotation.idempotencyKey().isEmpty()) {
            options = options.withIdempotencyKey("any");
        }
        return OptionRules.conflict(annotation.resume().isEmpty() ? options : options.withResume(ANY_SAGA));
    }
}
