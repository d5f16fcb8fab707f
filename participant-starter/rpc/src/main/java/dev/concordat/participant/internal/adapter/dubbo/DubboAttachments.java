package dev.concordat.participant.internal.adapter.dubbo;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The headers of the HTTP contract as attachments. Their names are in lower case, as the {@code tri} protocol sends them. */
final class DubboAttachments {

    /** The consumer's application name. A service without the starter forwards this attachment, but sends its own name to Dubbo. */
    static final String CALLER = "concordat-caller";

    /** The HTTP status with the same meaning. Another filter may turn an exception into a value after its work is undone. */
    static final String STATUS = "concordat-status";

    /** The last part of a problem's type. */
    static final String PROBLEM = "concordat-problem";

    /** Present if a filter of the provider has thrown the result's exception, after which Dubbo would fail over. */
    static final String THROWN = "concordat-thrown";

    /** The instance that returns {@link #HELD_ELSEWHERE}. */
    static final String INSTANCE = "concordat-instance";

    /** The scope of a call to a service of the same application. It never leaves the JVM. */
    static final String SCOPE = "concordat-scope";

    static final String HELD_ELSEWHERE = "held-elsewhere";
    static final int SUCCEEDED = 200;
    static final int FAILED = 500;

    private static final String PREFIX = "concordat-";

    private final Map<String, Object> values = new HashMap<>();

    private DubboAttachments() {}

    /** Removes and returns Concordat's attachments. Dubbo would forward them to nested calls, and those of a response to the caller. */
    static DubboAttachments takeFrom(Map<String, Object> attachments) {
        DubboAttachments taken = new DubboAttachments();
        attachments.forEach((name, value) -> {
            if (isOwn(name)) {
                taken.values.put(key(name), value);
            }
        });
        removeFrom(attachments);
        return taken;
    }

    static void removeFrom(Map<String, Object> attachments) {
        attachments.keySet().removeIf(DubboAttachments::isOwn);
    }

    private static boolean isOwn(@Nullable String name) {
        return name != null && name.regionMatches(true, 0, PREFIX, 0, PREFIX.length());
    }

    static String key(String header) {
        return header.toLowerCase(Locale.ROOT);
    }

    boolean isEmpty() {
        return values.isEmpty();
    }

    @Nullable
    String get(String header) {
        return values.get(key(header)) instanceof String value ? value : null;
    }

    List<String> values(String header) {
        String value = get(header);
        return value == null ? List.of() : List.of(value);
    }

    Optional<BranchScope> scope() {
        return values.get(SCOPE) instanceof BranchScope scope ? Optional.of(scope) : Optional.empty();
    }
}
