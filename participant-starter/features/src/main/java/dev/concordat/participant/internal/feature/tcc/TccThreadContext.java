package dev.concordat.participant.internal.feature.tcc;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.feature.json.ValueComparison;
import dev.concordat.participant.internal.feature.tcc.StoredArguments.ContextValue;
import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeanUtils;
import org.springframework.util.ClassUtils;

/** Captures the thread locals and Hibernate tenants of a try, and restores them for its handlers. Thread-safe. */
public final class TccThreadContext {

    private static final Logger LOG = LoggerFactory.getLogger(TccThreadContext.class);

    private final @Nullable ClassLoader loader;
    private final Supplier<Stream<ContextSource>> threadLocals;
    private final List<ContextSource> tenants;

    /** {@code loader} finds the classes of stored values. */
    public TccThreadContext(
            @Nullable ClassLoader loader, Supplier<Stream<ContextSource>> threadLocals, List<ContextSource> tenants) {
        this.loader = loader;
        this.threadLocals = threadLocals;
        this.tenants = tenants;
    }

    /** Thread locals come first, because a tenant resolver may read them. */
    private Stream<ContextSource> sources() {
        return Stream.concat(threadLocals.get(), tenants.stream());
    }

    /** Whether the application has any context that a try could store. */
    boolean isUsed() {
        return sources().findAny().isPresent();
    }

    /** Returns the values to store, without the thread locals whose keys are in {@code omitted}. */
    List<ContextValue> capture(List<String> omitted) {
        List<ContextValue> captured = new ArrayList<>();
        sources().forEach(source -> {
            String threadLocal = source.key().startsWith(ContextSource.THREAD_LOCAL)
                    ? source.key().substring(ContextSource.THREAD_LOCAL.length())
                    : null;
            Object value = threadLocal != null && omitted.contains(threadLocal) ? null : source.get();
            if (value == null) {
                return;
            }
            if (!isStorable(value)) {
                throw new IllegalStateException(
                        "The TCC try did not run, because its context '" + source.key() + "' of type "
                                + value.getClass().getName()
                                + " could not be restored for its handlers. Use a string, number, UUID, enum or a record of those"
                                + (threadLocal == null
                                        ? ""
                                        : ". If the handlers do not need it, set omitThreadLocals = \"" + threadLocal
                                                + "\" in @TccBranch"));
            }
            captured.add(new ContextValue(
                    source.key(), typeOf(value).getName(), Json.wire().write(value)));
        });
        return captured;
    }

    private static boolean isStorable(Object value) {
        try {
            return isPlain(typeOf(value))
                    && ValueComparison.difference(
                                    "", value, Json.wire().read(Json.wire().write(value), typeOf(value)))
                            .isEmpty();
        } catch (JsonException e) {
            LOG.debug("Could not convert a context value to JSON and back, type={}", value.getClass(), e);
            return false;
        }
    }

    /** The class name comes from the database, so arbitrary classes are not instantiated. */
    private static boolean isPlain(Class<?> type) {
        return type.isRecord() || (type != Class.class && BeanUtils.isSimpleValueType(type));
    }

    private static Class<?> typeOf(Object value) {
        return value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
    }

    /**
     * Sets the values on this thread, and returns the action that removes them.
     *
     * @throws IllegalStateException if this instance cannot restore one of them
     */
    Runnable restore(BranchKey branch, List<ContextValue> values) {
        if (values.isEmpty() && !tenants.isEmpty()) {
            LOG.warn(
                    "A TCC record has no tenant, so its handler runs as the default tenant. Check its effect, transaction={}, branch={}",
                    branch.transaction(),
                    branch.branch());
        }
        Deque<Runnable> resets = new ArrayDeque<>();
        Runnable reset = () -> resets.forEach(Runnable::run);
        try {
            values.forEach(value -> resets.push(sourceOf(value).set(read(value))));
        } catch (RuntimeException e) {
            reset.run();
            throw e;
        }
        return reset;
    }

    private ContextSource sourceOf(ContextValue value) {
        return sources()
                .filter(source -> source.key().equals(value.key()))
                .findFirst()
                .orElseThrow(
                        () -> new IllegalStateException(
                                "cannot restore the try's context '" + value.key()
                                        + "'. Start an instance that has this ThreadLocalAccessor or multi-tenant EntityManagerFactory"));
    }

    private Object read(ContextValue value) {
        Class<?> type = ClassUtils.resolveClassName(value.type(), loader);
        if (!isPlain(type)) {
            throw new IllegalStateException(
                    "cannot restore the try's context '" + value.key() + "' of type " + value.type());
        }
        return Json.wire().read(value.json(), type);
    }
}
