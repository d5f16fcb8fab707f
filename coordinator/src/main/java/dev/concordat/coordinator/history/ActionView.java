package dev.concordat.coordinator.history;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The API representation of an operator action.
 *
 * @param id the value for {@code after}
 * @param at log time
 * @param action {@code resolve}, {@code retry}, or a cluster action
 * @param operator the operator's name, if known
 * @param transaction the affected transaction
 * @param branch the affected branch
 * @param outcome the branch outcome that the operator recorded
 * @param subject the affected node or other target
 * @param reason the operator's reason
 * @param result {@code done}, {@code unchanged}, {@code refused}, {@code failed} or {@code unknown}
 * @param detail why it is not done
 */
record ActionView(
        String id,
        Instant at,
        String action,
        @Nullable String operator,
        @Nullable String transaction,
        @Nullable String branch,
        @Nullable String outcome,
        @Nullable String subject,
        @Nullable String reason,
        String result,
        @Nullable String detail) {}
