package dev.concordat.participant.internal.adapter.contextpropagation;

import dev.concordat.participant.internal.feature.tcc.ContextSource;
import io.micrometer.context.ContextRegistry;
import io.micrometer.context.ThreadLocalAccessor;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.ListableBeanFactory;

/** A thread local that the application has registered for Micrometer's context propagation. Loaded only with that library. */
record MicrometerContext<V>(ThreadLocalAccessor<V> accessor) implements ContextSource {

    /** Their values, such as requests, credentials, spans and transactions, must not outlive the call. */
    private static final List<String> FRAMEWORKS = List.of(
            "org.springframework.",
            "io.micrometer.observation.",
            "io.micrometer.tracing.",
            "io.micrometer.context.integration.",
            "reactor.",
            "dev.concordat.participant.internal.adapter.contextpropagation.");

    /** Returns a view of the accessors that are beans or in the global registry, to which more can be added at any time. */
    static Supplier<Stream<ContextSource>> sources(ListableBeanFactory beans) {
        List<ThreadLocalAccessor<?>> declared = new ArrayList<>();
        beans.getBeanProvider(ThreadLocalAccessor.class).forEach(declared::add);
        return () -> Stream.concat(declared.stream(), ContextRegistry.getInstance().getThreadLocalAccessors().stream())
                .distinct()
                .filter(accessor ->
                        FRAMEWORKS.stream().noneMatch(accessor.getClass().getName()::startsWith))
                .map(accessor -> new MicrometerContext<>(accessor));
    }

    /** The text of a key that is a plain object differs at each start. */
    @Override
    public String key() {
        return THREAD_LOCAL
                + (BeanUtils.isSimpleValueType(accessor.key().getClass())
                        ? accessor.key()
                        : accessor.getClass().getName());
    }

    @Override
    public @Nullable Object get() {
        return accessor.getValue();
    }

    @Override
    @SuppressWarnings("unchecked") // The value came from an accessor with this key.
    public Runnable set(Object value) {
        V previous = accessor.getValue();
        accessor.setValue((V) value);
        return previous == null ? accessor::restore : () -> accessor.restore(previous);
    }
}
